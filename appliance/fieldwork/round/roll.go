package round

import (
	"cmp"
	"iter"
	"slices"

	"tramxa/appliance/fieldwork/questionnaire"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A Subject is a person or household on a roll.
type Subject struct {
	ID        population.ID // never a merged duplicate
	Household population.ID // the current or last one
	Area      population.ID // of Household
	Born      population.Date
	Sex       population.Sex
	State     State
	Examined  bool // in a health check

	flags  flags
	number population.HouseholdNumber
	answer packedAnswer // empty unless State is Answered
}

type flags uint8

const (
	wasListed  flags = 1 << iota // on the roll at the opening
	isSelected                   // meets the roll's condition
	hasAnswers
	hasLeft
	isDisputed
	isBlanked
)

// Facts returns what an interview on day knows about s.
func (s Subject) Facts(day population.Date) questionnaire.Facts {
	return questionnaire.Facts{Today: day, Born: s.Born, Sex: s.Sex}
}

// IsPending reports whether s is still to be visited.
func (s Subject) IsPending() bool { return s.State == Open || s.State == Absent }

// AwaitsCheck reports whether s has answered "not yet examined" in a health check, and can still be examined.
func (d *Definition) AwaitsCheck(s Subject) bool {
	return d.CheckYear != 0 && s.State == Answered && !s.Examined && !s.HasLeft()
}

// HasLeft reports whether s has died or left the commune, even after answering.
func (s Subject) HasLeft() bool { return s.flags&hasLeft != 0 }

// States holds the number of subjects in each State.
type States [len(StateNames)]int

// Total returns the size of the roll.
func (s States) Total() (n int) {
	for _, count := range s {
		n += count
	}
	return n
}

// Pending returns the number of subjects who are still to be visited.
func (s States) Pending() int { return s[Open] + s[Absent] }

// Add adds o to s.
func (s *States) Add(o States) {
	for i, count := range o {
		s[i] += count
	}
}

// An Area is the part of a roll that is in one area.
type Area struct {
	ID       population.ID
	Subjects []Subject // by household number; must not be modified
	States   States

	byID              []int32 // indexes of Subjects
	disputed, blanked int     // see Roll.Conflicts
	bytes             int     // an estimate of the memory
}

// subjectBytes is the memory of a subject and its indexes, without its answer.
const subjectBytes = 78

// set sorts list and makes it the subjects of a.
func (a *Area) set(list []Subject) {
	slices.SortFunc(list, func(a, b Subject) int {
		return cmp.Or(cmp.Compare(a.number.Number, b.number.Number), cmp.Compare(a.number.Sheet, b.number.Sheet), cmp.Compare(a.Household, b.Household), cmp.Compare(a.ID, b.ID))
	})
	*a = Area{ID: a.ID, Subjects: list, byID: make([]int32, len(list)), bytes: len(list) * subjectBytes}
	answers := make(map[packedAnswer]packedAnswer) // equal answers share their memory
	for i := range list {
		if shared, ok := answers[list[i].answer]; ok {
			list[i].answer = shared
		} else {
			answers[list[i].answer] = list[i].answer
			a.bytes += len(list[i].answer)
		}
		a.byID[i] = int32(i)
		a.States[list[i].State]++
		if list[i].flags&isDisputed != 0 {
			a.disputed++
		} else if list[i].flags&isBlanked != 0 {
			a.blanked++
		}
	}
	slices.SortFunc(a.byID, func(i, j int32) int { return cmp.Compare(list[i].ID, list[j].ID) })
}

// A Roll is a round with its subjects, as of one view of the register. It does not change.
type Roll struct {
	*Round
	Areas []Area // by number; only those with subjects that the view shows

	all                []Area          // with the empty and hidden ones
	opening, selected  []population.ID // sorted; they may hold merged duplicates
	hints              []uint16        // for each id of opening: the index in all at which find starts
	ended              bool            // see hasEnded
	bytes, respondents int             // in all areas

	span       register.RoundSpan
	columns    columns
	registered registrations   // only in a sample
	merged     []population.ID // sorted; the households that are or were on either side of a merge
	counter    *counter
}

// States returns the counts of the roll's areas together.
func (r *Roll) States() (sum States) {
	for _, a := range r.Areas {
		sum.Add(a.States)
	}
	return sum
}

// Subjects iterates over the subjects of the roll's areas.
func (r *Roll) Subjects() iter.Seq[Subject] {
	return func(yield func(Subject) bool) {
		for _, a := range r.Areas {
			for _, s := range a.Subjects {
				if !yield(s) {
					return
				}
			}
		}
	}
}

// Find returns the subject with the given id, if it is in one of the roll's areas.
func (r *Roll) Find(id population.ID) (Subject, bool) {
	if s := r.find(id); s != nil && slices.ContainsFunc(r.Areas, func(a Area) bool { return a.ID == s.Area }) {
		return *s, true
	}
	return Subject{}, false
}

func (r *Roll) find(id population.ID) *Subject {
	first := 0
	if i, ok := slices.BinarySearch(r.opening, id); ok {
		first = int(r.hints[i])
	}
	for n := range r.all {
		a := &r.all[(first+n)%len(r.all)]
		if i, ok := slices.BinarySearchFunc(a.byID, id, func(i int32, id population.ID) int { return cmp.Compare(a.Subjects[i].ID, id) }); ok {
			return &a.Subjects[a.byID[i]]
		}
	}
	return nil
}

// area returns an element of r.all. It adds one for an area that the register lacks, so that no subject is lost.
func (r *Roll) area(id population.ID) *Area {
	i := slices.IndexFunc(r.all, func(a Area) bool { return a.ID == id })
	if i < 0 {
		i, r.all = len(r.all), append(r.all, Area{ID: id})
	}
	return &r.all[i]
}

// orderAreas gives r.all the areas of v in their order, followed by any others that have subjects.
func (r *Roll) orderAreas(v *register.View) {
	old := slices.SortedFunc(slices.Values(r.all), func(a, b Area) int { return cmp.Compare(a.ID, b.ID) })
	r.all = nil
	for _, a := range v.Areas() {
		r.all = append(r.all, Area{ID: a.ID})
	}
	for _, a := range old {
		if len(a.Subjects) > 0 {
			*r.area(a.ID) = a
		}
	}
	r.setHints()
	r.listAreas()
}

func (r *Roll) setHints() {
	r.hints = make([]uint16, len(r.opening))
	for n, a := range r.all {
		for _, s := range a.Subjects {
			if i, ok := slices.BinarySearch(r.opening, s.ID); ok {
				r.hints[i] = uint16(n)
			}
		}
	}
}

// listAreas sets Areas, bytes and respondents from all.
func (r *Roll) listAreas() {
	r.Areas = slices.DeleteFunc(slices.Clone(r.all), func(a Area) bool { return len(a.Subjects) == 0 })
	r.bytes, r.respondents = 0, r.States()[Answered]
	for _, a := range r.Areas {
		r.bytes += a.bytes
	}
}

// within returns the part of r that v shows.
func (r *Roll) within(v *register.View) *Roll {
	if v.OnlyAreas() == nil {
		return r
	}
	part := *r
	part.counter = new(counter)
	part.Areas = slices.DeleteFunc(slices.Clone(r.Areas), func(a Area) bool { return v.HidesArea(a.ID) })
	return &part
}

// Part returns some subjects of r, for [Count]. They keep the weight of the whole sample.
func (r *Roll) Part(keep func(Subject) bool) *Roll {
	part := *r
	part.counter, part.Areas = new(counter), slices.Clone(r.Areas)
	for i, a := range r.Areas {
		part.Areas[i].set(slices.DeleteFunc(slices.Clone(a.Subjects), func(s Subject) bool { return !keep(s) }))
	}
	return &part
}
