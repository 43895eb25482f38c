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

	recorded State // as the entries give it
	flags    flags
	place    int32 // of Household in the order of visits
}

type flags uint8

const (
	wasListed  flags = 1 << iota // on the roll at the opening
	isSelected                   // meets the roll's condition
	hasAnswers
	hasLeft
)

// Facts returns what an interview on day knows about s.
func (s Subject) Facts(day population.Date) questionnaire.Facts {
	return questionnaire.Facts{Today: day, Born: s.Born, Sex: s.Sex}
}

// IsPending reports whether s is still to be visited.
func (s Subject) IsPending() bool { return s.State == Open || s.State == Absent }

// HasLeft reports whether s has died or left the commune, even after answering.
func (s Subject) HasLeft() bool { return s.flags&hasLeft != 0 }

// setState derives State. An answer outlives its subject's death or departure; nothing else does.
func (s *Subject) setState() {
	s.State = s.recorded
	if s.State != Answered && (s.flags&hasLeft != 0 || s.flags&(isSelected|hasAnswers) == 0) {
		s.State = Gone
	}
}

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
}

// A Roll is a round with its subjects, as of one view of the register. It does not change.
type Roll struct {
	*Round
	Areas []Area // by number; only those with subjects that the view shows

	all         []Subject // of all areas
	byID        []int32   // indexes of all
	respondents int       // in all areas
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
	if i := r.index(id); i >= 0 && slices.ContainsFunc(r.Areas, func(a Area) bool { return a.ID == r.all[i].Area }) {
		return r.all[i], true
	}
	return Subject{}, false
}

func (r *Roll) index(id population.ID) int {
	if i, ok := slices.BinarySearchFunc(r.byID, id, func(i int32, id population.ID) int { return cmp.Compare(r.all[i].ID, id) }); ok {
		return int(r.byID[i])
	}
	return -1
}

// countAreas sets Areas and respondents from all.
func (r *Roll) countAreas() {
	r.Areas, r.respondents = nil, 0
	for first, i := 0, 0; i < len(r.all); first = i {
		a := Area{ID: r.all[i].Area}
		for ; i < len(r.all) && r.all[i].Area == a.ID; i++ {
			a.States[r.all[i].State]++
		}
		a.Subjects = r.all[first:i:i]
		r.Areas, r.respondents = append(r.Areas, a), r.respondents+a.States[Answered]
	}
}

// within returns the part of r that v shows.
func (r *Roll) within(v *register.View) *Roll {
	if v.OnlyAreas() == nil {
		return r
	}
	part := *r
	part.Areas = slices.DeleteFunc(slices.Clone(r.Areas), func(a Area) bool { return v.HidesArea(a.ID) })
	return &part
}

// canonical returns the person into whom id was merged, or id.
func canonical(v *register.View, id population.ID) population.ID {
	for i := 0; i < 64 && v.MergedInto(id) != 0; i++ { // a contradictory journal can make the chain circular
		id = v.MergedInto(id)
	}
	return id
}
