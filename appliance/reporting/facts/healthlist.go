package facts

import (
	"slices"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
)

// A HealthList says for which women the register has section II of the paper book: the methods and
// pregnancies that they had when they were registered. Without it, a wife who has no method in the register
// may only lack the entry.
//
// Lists come by area, so an area is listed or not as a whole; see [listedSince]. A woman belongs to the area in
// which she entered the register. Moving her household, or splitting, merging or renumbering areas, therefore
// changes nothing that is known about her.
//
// A nil HealthList lacks nothing.
type HealthList struct {
	opening  population.Date
	areas    []areaList // like Facts.Areas
	entrants []entrant  // like Facts.Persons
}

// An areaList is what the register has of one area's list.
type areaList struct {
	id          population.ID
	since       population.Period // the first month whose report has its methods: 0 for all months, Open for none
	pregnancies bool              // it has a pregnancy from before the opening
}

// An entrant is a person as she entered the register.
type entrant struct {
	area       uint16
	methodFrom population.Period // see personRecorded.MethodFrom
}

// HealthList returns the list of the whole register, even if f holds only some of its rows.
func (f *Facts) HealthList() *HealthList {
	if f.healthList == nil {
		return nil
	}
	return f.healthList()
}

// deferHealthList arranges for f's HealthList to be computed when it is first needed.
func (f *Facts) deferHealthList() { f.healthList = sync.OnceValue(f.newHealthList) }

// areaEvidence holds what the persons who entered the register in one area tell about its list.
type areaEvidence struct {
	wives       int                 // who were first registered there
	users       []population.Period // for each such person who already had a method: when it counts, or 0 if from the start
	pregnancies bool
	confirmed   bool
}

// wivesPerUser is the most wives that a listed area has for each user. About three in four Vietnamese couples use a
// method, so any real list has far more users, and a few stray entries have far fewer.
const wivesPerUser = 5

// listedSince returns the first month whose report has an area's methods, or Open if the register lacks them.
//
// An area is listed if the officer has said so, or if a fifth of its first wives were already using a method. Of
// 200 wives that takes 40. New users on slips, and wives who move in with a method, are no evidence.
func listedSince(a areaEvidence) population.Period {
	if a.confirmed {
		return 0
	}

	needed := max(1, (a.wives+wivesPerUser-1)/wivesPerUser)
	if len(a.users) < needed {
		return Open
	}
	slices.Sort(a.users)
	return a.users[needed-1]
}

// mayBeWife reports whether a person may be a married woman of 15 to 49. Some lists have no marital status.
func mayBeWife(t *Traits, per population.Period) bool {
	const adult = 18
	age := Age(t.Born, per)
	married := t.Marital == population.Married || t.Marital == 0 && age >= adult
	return t.Sex == population.Female && married && 15 <= age && age <= 49
}

func (f *Facts) newHealthList() *HealthList {
	l := &HealthList{opening: f.Opening.Date, entrants: make([]entrant, len(f.Persons))}
	evidence := f.findEvidence(l.entrants)

	first := Open
	for i, a := range evidence {
		since := listedSince(a)
		l.areas = append(l.areas, areaList{f.Areas[i], since, a.pregnancies})
		first = min(first, since)
	}

	// An area that began without wives, as after a split, had no list to enter. It is known if any other is.
	for i, a := range evidence {
		if a.wives == 0 {
			l.areas[i].since = min(l.areas[i].since, first)
		}
	}

	if !slices.ContainsFunc(l.areas, func(a areaList) bool { return a.since != 0 }) {
		return nil
	}
	return l
}

// findEvidence returns the evidence of each of f.Areas, and fills in entrants.
func (f *Facts) findEvidence(entrants []entrant) []areaEvidence {
	evidence := make([]areaEvidence, len(f.Areas))
	entered := make([]bool, len(f.Persons))
	registered := make([]population.Period, len(f.Persons)) // 0 for those who were born or arrived later
	for e := range f.Events.All() {
		if !e.Marks.Has(Enters) || entered[e.Person] {
			continue
		}
		entered[e.Person] = true
		entrants[e.Person].area = e.Area
		if e.Kind != Registered {
			continue
		}
		registered[e.Person] = e.Period
		if mayBeWife(&e.Traits, e.Period) {
			evidence[e.Area].wives++
		}
	}

	for _, r := range f.recorded {
		entrants[r.Person].methodFrom = r.MethodFrom
		a := &evidence[entrants[r.Person].area]
		a.confirmed = a.confirmed || r.Has(recordedConfirmation) && entered[r.Person]
		if registered[r.Person] == 0 {
			continue
		}
		a.pregnancies = a.pregnancies || r.Has(RecordedPregnancyAtOpening)
		if r.Has(RecordedMethodAtOpening) {
			enteredLater := r.MethodFrom > registered[r.Person]
			a.users = append(a.users, when(enteredLater, r.MethodFrom))
		}
	}
	return evidence
}

// inConfirmedArea reports whether r entered the register in an area whose list the officer has confirmed.
func (d *deriver) inConfirmedArea(r *record) bool {
	if r == nil || len(d.settings) == 0 {
		return false
	}
	i := slices.IndexFunc(r.history, func(t Transition) bool { return t.To.Present })
	return i >= 0 && d.settings[coverage.MethodsSetting(r.history[i].To.Area)] != ""
}

// Unlisted reports whether a person belongs to an area whose list the register lacks. A rate must leave out all
// such wives: those whose method is known are the new users, and so are no sample of the others.
func (l *HealthList) Unlisted(person uint32) bool {
	return l != nil && l.areas[l.entrants[person].area].since == Open
}

// Unknown returns which of RecordedMethod and RecordedPregnancy a woman with the traits t may have at the end of
// a month, although the register shows neither.
//
// It uses the entries that count by the month countedBy. A report passes its last month, because a list that was
// entered after that month was closed does not fill its rows. Open uses all entries.
func (l *HealthList) Unknown(person uint32, t *Traits, month, countedBy population.Period) Recorded {
	if l == nil || t.Method != 0 {
		return 0
	}

	e := l.entrants[person]
	area := l.areas[e.area]
	listed := area.since != Open && area.since <= countedBy
	hasOwnEntry := t.Flags.Has(HealthRecorded) && e.methodFrom <= countedBy
	if listed || hasOwnEntry {
		return 0
	}

	mayPredateOpening := month.Last().Days()-l.opening.Days() <= ScreeningDays
	return RecordedMethod | when(mayPredateOpening && !area.pregnancies, RecordedPregnancy)
}

// SameAreas reports whether l and o know the same about every area, so that a person with the same rows counts
// alike under both.
func (l *HealthList) SameAreas(o *HealthList) bool {
	if l == nil || o == nil {
		return l == o
	}
	return slices.Equal(l.areas, o.areas)
}

// An UnlistedArea is an area whose list of methods the register lacks.
type UnlistedArea struct {
	ID    population.ID // 0 stands for the households without an area
	Wives int           // whose method is unknown; see mayBeWife
}

// UnlistedAreas returns the areas that have wives with an unknown method at the end of a month.
func (f *Facts) UnlistedAreas(month population.Period) []UnlistedArea {
	l := f.HealthList()
	if l == nil {
		return nil
	}

	wives := make([]int, len(l.areas))
	for run := range f.Residents.At(month) {
		for i := range run {
			r := &run[i]
			if mayBeWife(&r.Traits, month) && l.Unknown(r.Person, &r.Traits, month, Open) != 0 {
				wives[l.entrants[r.Person].area]++
			}
		}
	}

	var list []UnlistedArea
	for i, n := range wives {
		if n > 0 {
			list = append(list, UnlistedArea{l.areas[i].id, n})
		}
	}
	return list
}
