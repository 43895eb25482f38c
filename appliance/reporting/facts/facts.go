package facts

import (
	"iter"
	"slices"
	"sort"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Facts holds what can be counted in one register. It is immutable and safe for concurrent use.
type Facts struct {
	Seq      uint64 // the newest record included
	Level    uint8  // the data level of the register's rows
	Opening  register.Opening
	Recorded Recorded // what the register has ever recorded for anybody

	// Rows refer to these sorted tables by index. Index 0 is the zero value, which means none.
	Persons, Households, Areas []population.ID
	Details                    []Detail

	Residents Spells // usual residents: the population
	Visitors  Spells // registered persons whom reports do not count
	Events    Events // of residents only

	// These rows are sorted by person.
	recorded  []personRecorded
	revisions []revision
	links     [linkKinds][]link

	rowCounts []int32 // by person: the number of spells and events; nil in facts that were read from a file
	places    *placesCache
	memos     memoMap // see Memo

	healthList func() *HealthList
}

type personRecorded struct {
	Person uint32
	Recorded
	MethodFrom population.Period // with RecordedMethodAtOpening: the month in which the first such method counts
	_          uint16
}

// Recorded is a set of kinds of data. If a register has never recorded one, its count is unknown and not zero.
type Recorded uint32

// The members of a Recorded.
const (
	RecordedMethod             Recorded = 1 << iota
	RecordedMethodAtOpening             // a method that was already in use when it was entered, or began before the opening
	RecordedPregnancy                   // its notice or its end
	RecordedPregnancyAtOpening          // a pregnancy that was noticed before the opening
	RecordedChildren                    // a reported number of children
	recordedManMethod                   // see timeline.HasManMethod
	recordedConfirmation                // see deriver.inConfirmedArea
	recordedCheck                       // the first of the bits that RecordedCheck returns
)

// RecordedCheck returns the member of a Recorded for a code of the list health_check. Codes above 8 share one member.
func RecordedCheck(what population.Code) Recorded { return recordedCheck << min(what, 9) }

// Has reports whether r contains any member of o.
func (r Recorded) Has(o Recorded) bool { return r&o != 0 }

// Traits describes a person at the end of a month. A zero code means unknown.
type Traits struct {
	Born population.Date // as known now; may be partial or zero
	// A married person's wedding was between these months. WedFrom is 0 if only the upper bound is known.
	WedFrom, WedTo population.Period
	// The months of the last prenatal screening and of the last check for the elderly, or 0.
	LastPrenatal, LastElderly population.Period
	Flags                     Flags
	Checks                    uint8          // bit n-1 is set once the person has had a check with code n of the list health_check, up to 8
	Sex                       population.Sex // as known now; at most population.Female

	Ethnicity, Education, Residence population.Code
	Relation                        population.Code // to the head of the household
	Marital                         population.Code // reflects the spouse's death or divorce
	Method                          population.Code // the person's own or her husband's; 0 if none, but see HealthList

	// A woman's living children. The numbers are lower bounds unless ChildrenKnown is set. Sons and
	// Daughters add up to less than Children if the sex of some children is unknown.
	Children, Sons, Daughters uint8
}

// Status holds the traits that weddings, divorces, methods and pregnancies decide.
type Status struct {
	WedFrom, WedTo  population.Period
	Marital, Method population.Code
	Flags           Flags // Pregnant or 0
}

// With returns t with the status s.
func (t Traits) With(s Status) Traits {
	t.WedFrom, t.WedTo, t.Marital, t.Method, t.Flags = s.WedFrom, s.WedTo, s.Marital, s.Method, t.Flags&^Pregnant|s.Flags
	return t
}

// Flags is a set of yes-or-no traits.
type Flags uint8

// The members of a Flags.
const (
	Insured        Flags = 1 << iota // has a health insurance number
	Numbered                         // has a personal number
	Pregnant                         // implies that Method is 0
	ChildrenKnown                    // Traits.Children is exact
	HealthRecorded                   // a method or pregnancy was recorded for this person at some time
	Head                             // of the household
	Family                           // the household is a family (hộ gia đình)
	Collective                       // the household is collective (hộ tập thể)
)

// Has reports whether f contains any member of o.
func (f Flags) Has(o Flags) bool { return f&o != 0 }

// Age returns the completed years at the end of a month of a person born on born. A partial date counts
// as its first day. The result is negative if the date is unknown or after that month.
func Age(born population.Date, per population.Period) int {
	months := int(per) - int(born.Year)*12 - int(max(born.Month, 1)) + 1
	if born.Day == 29 && born.Month == 2 && per%12 == 1 && per.Last().Day == 28 {
		months-- // in common years the birthday is on 1 March
	}
	if born.Year == 0 || months < 0 {
		return -1
	}
	return int(uint(months) / 12)
}

// Open is the To of a spell that has not ended.
const Open = ^population.Period(0)

// A Spell says that a person had the same household, area and traits at the end of each month in [From, To).
type Spell struct {
	Person, Household uint32
	From, To          population.Period
	Area              uint16
	Traits            // by the dates of the events; see timeline.StateMonth

	// Reported replaces part of Traits in reports, where a late entry must not change a closed month.
	Reported Status

	// The birth date and sex that the register stated in those months, before any later change.
	StatedBorn population.Date
	StatedSex  population.Sex

	// Newborn marks the first spell of a visitor who was born here. Such a birth has no Event.
	Newborn bool
}

// Spells is a list sorted by To, From and Person.
type Spells []Spell

// At returns the spells that cover the end of a month, one for each person, in runs. Its cost does not
// depend on the number of other spells.
func (s Spells) At(per population.Period) iter.Seq[[]Spell] { return s.Overlapping(per, per) }

// Overlapping returns, in runs, the spells that cover the end of any month from first through last.
func (s Spells) Overlapping(first, last population.Period) iter.Seq[[]Spell] {
	return func(yield func([]Spell) bool) {
		rest := s[sort.Search(len(s), func(i int) bool { return s[i].To > first }):]
		for len(rest) > 0 {
			to := rest[0].To
			n := prefix(rest, func(r *Spell) bool { return r.To == to && r.From <= last })
			if n > 0 && !yield(rest[:n]) {
				return
			}
			rest = rest[n:]
			rest = rest[prefix(rest, func(r *Spell) bool { return r.To == to }):]
		}
	}
}

// prefix returns the length of the prefix of s for which in is true. It is fast if the prefix is short.
func prefix(s []Spell, in func(*Spell) bool) int {
	limit := 1
	for limit < len(s) && in(&s[limit-1]) {
		limit *= 2
	}
	low := limit / 2
	return low + sort.Search(min(limit, len(s))-low, func(i int) bool { return !in(&s[low+i]) })
}

// Count returns the number of persons at the end of a month.
func (s Spells) Count(per population.Period) (n int) {
	for run := range s.At(per) {
		n += len(run)
	}
	return n
}

// Kind says what happened in an Event.
type Kind uint8

// The kinds of events. Those up to Moved are the lines of the population balance. Questions treat those
// from MethodStarted on as health data.
const (
	Registered Kind = iota + 1 // first registration
	Birth                      // the event's person is the child
	Arrival                    // from another commune
	Missed                     // added by a review, or a visitor became a usual resident
	Death
	Departure      // to another commune
	Duplicate      // removed or merged as a duplicate
	OutOfScope     // removed by a review, or became a visitor
	Moved          // to another household, or with the household to another area; with Enters or Leaves, between a commune's registers
	Marriage       // one event for each resident partner
	Divorce        // likewise
	MethodStarted  // as package timeline derives it; Detail.How tells new users from others
	MethodStopped  // includes stops that a pregnancy or another method implies
	Pregnancy      // its notice
	PregnancyEnded // without a child being added to the register
	Check          // a health check, or one step of a screening
	Other          // any other entry about the person
)

// An Event is something that happened to a resident, in the month in which reports count it.
type Event struct {
	Person        uint32
	Household     uint32 // after the event, or the last one of a person who has left
	FromHousehold uint32 // before a Moved event
	Mother        uint32 // of a person who Enters: stated or inferred, following merges; 0 if she is not in the register
	Seq           uint32 // of the entry
	Detail        uint32

	Date           population.Date // when it happened; may be partial or zero
	MotherBorn     population.Date // zero if unknown
	Period         population.Period
	Area, FromArea uint16 // like Household and FromHousehold
	Kind           Kind
	Marks          Marks
	Traits         // as reported at the end of Period, even if the person had left by then
}

// Marks is a set of yes-or-no properties of an event.
type Marks uint8

// The members of a Marks.
const (
	Enters        Marks = 1 << iota // the person joins the population
	Leaves                          // the person leaves it
	OfEntry                         // formulas over entries of the kind Detail.Entry count the event
	Backlog                         // a vital event or migration that rates leave out; see coverage.IsBacklog
	FirstPartner                    // of a Marriage or Divorce: the couple counts with this event
	FirstMarriage                   // the register had the person as never married
	Remarriage                      // it had the person as divorced, widowed or separated
)

// Has reports whether m contains any member of o.
func (m Marks) Has(o Marks) bool { return m&o != 0 }

// Detail holds the codes of an event's entry. Many events share one Detail. Fields that the entry lacks are zero.
type Detail struct {
	Entry population.Kind

	Method, How   population.Code // of contraception
	Reason, Place population.Code
	Outcome       population.Code    // of a pregnancy
	Member        [5]population.Code // the relation, ethnicity, education, marital status and residence that the entry states
	Order         uint8              // of a birth or pregnancy; 0 if unknown
	Weight        [2]uint8           // of a birth, in grams, the high byte first; 0 if unknown

	MotherEthnicity, MotherEducation population.Code // of a birth: the mother's, at the end of the event's period

	Kin, Counselled bool // of a marriage, as its entry states
	BothExamined    bool // the register has a premarital check of each spouse; see CoupleExamined

	Prenatal, Newborn, Premarital bool // the birth or marriage was screened; see package screening

	// A screening may take several checks. Before and After describe it around this one.
	What          population.Code        // the kind of check
	Result        population.TestOutcome // this check's gravest: confirmed, suspected, awaited, normal, not done
	Repeated      bool                   // the same check was recorded for a duplicate of the person; the event's Kind is Other
	Continued     bool                   // the screening began with an earlier check
	Before, After Screening
}

// Code returns the code with the given path in the entry's [population.CodeFields].
func (d *Detail) Code(path string) population.Code {
	if field := d.code(path); field != nil {
		return *field
	}
	return 0
}

// code returns the field that holds the code with the given path, or nil if there is none, as for the items of a list.
func (d *Detail) code(path string) *population.Code {
	name := path[strings.LastIndexByte(path, '.')+1:]
	switch name {
	case "method":
		return &d.Method
	case "how":
		return &d.How
	case "reason":
		return &d.Reason
	case "place":
		return &d.Place
	case "outcome":
		return &d.Outcome
	case "what":
		return &d.What
	}
	if i := slices.Index([]string{"relation", "ethnicity", "education", "marital", "residence"}, name); i >= 0 && !strings.Contains(path, "[") {
		return &d.Member[i]
	}
	return nil
}

// Screening is the progress of a screening.
type Screening struct {
	Diseases [32]uint8 // a bit set; see Tested
	FollowUp bool      // a check has asked for follow-up in the community
}

// Tested reports whether the test for a disease has been done.
func (s *Screening) Tested(disease population.Code) bool {
	return s.Diseases[disease/8]&(1<<(disease%8)) != 0
}

// PersonIndex returns the index of a person in f.Persons, or 0.
func (f *Facts) PersonIndex(id population.ID) uint32 {
	if i, ok := slices.BinarySearch(f.Persons, id); ok {
		return uint32(i)
	}
	return 0
}

// Equal reports whether f and o hold the same facts.
func (f *Facts) Equal(o *Facts) bool {
	return f.Seq == o.Seq && f.Level == o.Level && f.Opening == o.Opening && f.Recorded == o.Recorded &&
		slices.Equal(f.Persons, o.Persons) &&
		slices.Equal(f.Households, o.Households) &&
		slices.Equal(f.Areas, o.Areas) &&
		slices.Equal(f.Details, o.Details) &&
		slices.Equal(f.Residents, o.Residents) &&
		slices.Equal(f.Visitors, o.Visitors) &&
		slices.EqualFunc(f.Events, o.Events, slices.Equal) &&
		slices.Equal(f.recorded, o.recorded) &&
		slices.Equal(f.revisions, o.revisions) &&
		slices.EqualFunc(f.links[:], o.links[:], slices.Equal) &&
		(f.rowCounts == nil || o.rowCounts == nil || slices.Equal(f.rowCounts, o.rowCounts))
}
