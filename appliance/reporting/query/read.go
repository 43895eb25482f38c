package query

import (
	"encoding/binary"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// A reader returns a field's raw value for the scanner's current row, whose traits are t.
// Raw values are small integers, so that filters and groups are table lookups.
type reader func(s *scanner, t *facts.Traits) int

// Raw values. A code or number n is stored as rawBase+n.
const (
	rawUnknown = iota
	rawNotApplicable
	rawBase
)

// many stands for all numbers above maxChildren in a pair of bounds.
const many = maxChildren + 1

// between returns the raw value of a number that is known to lie in [least, most].
func between(least, most int) int { return rawBase + min(least, many)*(many+1) + min(most, many) }

// rawSize returns the number of raw values of a Choice, Text or Number field.
func (f *Field) rawSize() int {
	switch {
	case f.Kind == Choice, f.Kind == Text:
		return rawBase + 256
	case f.bounded:
		return between(many, many) + 1
	case f.OnDay():
		return rawBase + (f.max+1)*ageSpans + 1
	}
	return rawBase + f.max + 2 // larger numbers are stored as f.max+1
}

// bounds returns the numbers that a raw value of a Number field may stand for.
func (f *Field) bounds(raw int) (least, most int) {
	raw -= rawBase
	if f.bounded {
		return raw / (many + 1), raw % (many + 1)
	}
	if f.OnDay() {
		return raw / ageSpans, min(raw/ageSpans+raw%ageSpans, f.max+1)
	}
	return raw, raw
}

func rawCode[T ~uint8](code T) int {
	if code == 0 {
		return rawUnknown
	}
	return rawBase + int(code)
}

func rawBool(yes bool) int {
	if yes {
		return rawBase + codeYes
	}
	return rawBase + codeNo
}

func rawYear(year int) int {
	if year < population.MinYear || year > population.MaxYear {
		return rawUnknown
	}
	return rawBase + year
}

func rawAge(age int) int {
	if age < 0 {
		return rawUnknown
	}
	return rawBase + min(age, maxAge+1)
}

// The codes of the list health_check.
const (
	checkPrenatal = iota + 1
	checkNewborn
	checkPremarital
	checkElderly
)

const (
	minMarriageAge = 18
	maxChildAge    = 15 // by the law on children
	minOlderAge    = 60 // by the law on older people
)

// prenatalMonths is the number of months in which a prenatal screening may belong to the current pregnancy.
const prenatalMonths = 10

// readerOf returns the reader of a field that is not a place.
func readerOf(subject Subject, f *Field) reader {
	if f.OnDay() {
		return f.readDayAge
	}
	read, ok := eventReaders[f.Code]
	if subject != Events || !ok {
		return readers[f.Code]
	}
	if f.Events == nil {
		return read
	}
	has := kindsOf(f.Events)
	return func(s *scanner, t *facts.Traits) int {
		if !has[s.event.Kind] {
			return rawNotApplicable
		}
		return read(s, t)
	}
}

// readers holds the fields of a person, who may be the head of a household or the subject of an
// event, and the fields of a household.
var readers = map[string]reader{
	"sex":         func(_ *scanner, t *facts.Traits) int { return rawCode(t.Sex) },
	"age":         func(s *scanner, t *facts.Traits) int { return rawAge(facts.Age(t.Born, s.month)) },
	"birth-year":  func(_ *scanner, t *facts.Traits) int { return rawYear(int(t.Born.Year)) },
	"birth-month": func(_ *scanner, t *facts.Traits) int { return rawCode(t.Born.Month) },
	"relation":    func(_ *scanner, t *facts.Traits) int { return rawCode(t.Relation) },
	"numbered":    func(_ *scanner, t *facts.Traits) int { return rawBool(t.Flags.Has(facts.Numbered)) },
	"ethnicity":   func(_ *scanner, t *facts.Traits) int { return rawCode(t.Ethnicity) },
	"schooling":   func(_ *scanner, t *facts.Traits) int { return rawCode(t.Education) },
	"residence":   func(_ *scanner, t *facts.Traits) int { return rawCode(t.Residence) },
	"marital":     readMarital,
	"wedding-year": func(s *scanner, t *facts.Traits) int {
		switch status := readMarital(s, t); {
		case status != rawUnknown && t.Marital != population.Married:
			return rawNotApplicable
		case status == rawUnknown || t.WedFrom == 0 || t.WedFrom.Year() != t.WedTo.Year():
			return rawUnknown
		}
		return rawYear(t.WedTo.Year())
	},
	"children":  func(_ *scanner, t *facts.Traits) int { return childrenOf(t, t.Children, 0) },
	"sons":      func(_ *scanner, t *facts.Traits) int { return childrenOf(t, t.Sons, t.Daughters) },
	"daughters": func(_ *scanner, t *facts.Traits) int { return childrenOf(t, t.Daughters, t.Sons) },
	"method": func(s *scanner, t *facts.Traits) int {
		switch {
		case t.Method != 0:
			return rawCode(t.Method)
		case t.Sex == population.Male: // a couple's method is recorded for the wife
			return rawNotApplicable
		case s.unrecorded.Has(facts.RecordedMethod), s.unlisted(t, facts.RecordedMethod):
			return rawUnknown
		}
		return rawBase
	},
	"pregnant": func(s *scanner, t *facts.Traits) int {
		if t.Sex == population.Male {
			return rawNotApplicable
		}
		if s.unlisted(t, facts.RecordedPregnancy) {
			return rawUnknown
		}
		return s.recorded(t.Flags.Has(facts.Pregnant), facts.RecordedPregnancy)
	},
	"prenatal-screening": func(s *scanner, t *facts.Traits) int {
		if t.Sex == population.Male {
			return rawNotApplicable
		}
		return s.recorded(t.LastPrenatal+prenatalMonths > s.month, facts.RecordedCheck(checkPrenatal))
	},
	"newborn-screening": func(s *scanner, t *facts.Traits) int { return s.checked(t.Checks, checkNewborn) },
	"premarital-check":  func(s *scanner, t *facts.Traits) int { return s.checked(t.Checks, checkPremarital) },
	"elderly-check": func(s *scanner, t *facts.Traits) int {
		return s.recorded(t.LastElderly.Year() == s.month.Year(), facts.RecordedCheck(checkElderly))
	},
	"insured": func(_ *scanner, t *facts.Traits) int { return rawBool(t.Flags.Has(facts.Insured)) },
	"head":    func(_ *scanner, t *facts.Traits) int { return rawBool(t.Flags.Has(facts.Head)) },
	"household-type": func(_ *scanner, t *facts.Traits) int {
		switch {
		case t.Flags.Has(facts.Family):
			return rawCode(population.KindFamily)
		case t.Flags.Has(facts.Collective):
			return rawCode(population.KindCollective)
		}
		return rawUnknown
	},
	"household-size": func(s *scanner, _ *facts.Traits) int {
		if n := int(s.homes[s.household].size); n > 0 {
			return rawBase + min(n, maxMembers+1)
		}
		return rawNotApplicable // only visitors live there
	},
	"young-members": func(s *scanner, _ *facts.Traits) int {
		h := &s.homes[s.household]
		return between(int(h.young), int(h.young+h.ageUnknown))
	},
	"older-members": func(s *scanner, _ *facts.Traits) int {
		h := &s.homes[s.household]
		return between(int(h.older), int(h.older+h.ageUnknown))
	},
}

func readMarital(s *scanner, t *facts.Traits) int {
	// Imported lists leave the column blank for children.
	if t.Marital == 0 && uint(facts.Age(t.Born, s.month)) < minMarriageAge {
		return rawCode(population.NeverMarried)
	}
	return rawCode(t.Marital)
}

// childrenOf returns the raw number of a woman's children of some kind, given how many are known to be
// of that kind and how many are known not to be.
func childrenOf(t *facts.Traits, are, areNot uint8) int {
	switch {
	case t.Sex == population.Male:
		return rawNotApplicable
	case t.Flags.Has(facts.ChildrenKnown):
		return between(int(are), max(int(are), int(t.Children)-int(areNot)))
	}
	return between(int(are), many)
}

// recorded is like rawBool, but "no" is unknown in a register that has not recorded that kind of data.
func (s *scanner) recorded(yes bool, kind facts.Recorded) int {
	if !yes && s.unrecorded.Has(kind) {
		return rawUnknown
	}
	return rawBool(yes)
}

// unlisted reports whether the current person may have a method or pregnancy that her area's missing list would show.
func (s *scanner) unlisted(t *facts.Traits, kind facts.Recorded) bool {
	if !s.health.Unknown(s.person, t, s.month, facts.Open).Has(kind) {
		return false
	}
	age := facts.Age(t.Born, s.month)
	return t.Born.Year == 0 || 15 <= age && age <= 49
}

func (s *scanner) checked(checks uint8, what population.Code) int {
	return s.recorded(checks&(1<<(what-1)) != 0, facts.RecordedCheck(what))
}

// kindsOf returns the set of facts.Kind for keys of the field "event".
func kindsOf(keys []string) *[256]bool {
	verdicts, set := FieldOf(Events, "event").verdicts(keys), new([256]bool)
	for kind, code := range eventCodes {
		set[kind] = code != 0 && verdicts[rawCode(code)] == pass
	}
	return set
}

// eventReaders holds the fields that only events have, or that differ for them.
var eventReaders = map[string]reader{
	"event":           func(s *scanner, _ *facts.Traits) int { return rawCode(eventCodes[s.event.Kind]) },
	"age":             func(s *scanner, t *facts.Traits) int { return ageAt(s.event, t.Born, s.event.Kind == facts.Birth) },
	"mother-age":      func(s *scanner, _ *facts.Traits) int { return ageAt(s.event, s.event.MotherBorn, false) },
	"birth-order":     readOrder,
	"pregnancy-order": readOrder,
	"birth-weight": func(s *scanner, _ *facts.Traits) int {
		if grams := int(binary.BigEndian.Uint16(s.detail().Weight[:])); grams != 0 {
			return rawBase + min(grams, maxWeight+1)
		}
		return rawUnknown
	},
	"first-marriage": func(s *scanner, _ *facts.Traits) int {
		if marks := s.event.Marks; marks.Has(facts.FirstMarriage | facts.Remarriage) {
			return rawBool(marks.Has(facts.FirstMarriage))
		}
		return rawUnknown
	},
	"mother-ethnicity": func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().MotherEthnicity) },
	"mother-schooling": func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().MotherEducation) },
	"kin-marriage":     func(s *scanner, _ *facts.Traits) int { return rawBool(s.detail().Kin) },
	"counselled":       func(s *scanner, _ *facts.Traits) int { return rawBool(s.detail().CoupleExamined()) },
	"service-place":    func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Place) },
	"screening-result": func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Result) },
	"follow-up":        func(s *scanner, _ *facts.Traits) int { return rawBool(s.detail().After.FollowUp) },
	"birth-place":      func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Place) },
	"death-place":      func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Place) },
	"move-reason":      func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Reason) },
	"method":           func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Method) },
	"start-type":       func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().How) },
	"stop-reason":      func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Reason) },
	"outcome":          func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().Outcome) },
	"screening":        func(s *scanner, _ *facts.Traits) int { return rawCode(s.detail().What) },
	"month":            readMonth,
	"quarter":          readMonth,
	"year":             readMonth,
}

func readOrder(s *scanner, _ *facts.Traits) int { return rawCode(min(s.detail().Order, many)) }

func readMonth(s *scanner, _ *facts.Traits) int { return rawBase + int(s.month-s.from) }

func (s *scanner) detail() *facts.Detail { return &s.facts.Details[s.event.Detail] }

// ageAt returns the raw age at an event of a person born on born. With partial dates it is the
// highest possible age, so that only those who are certainly under an age count as under it.
func ageAt(e *facts.Event, born population.Date, newborn bool) int {
	if newborn {
		return rawAge(0)
	}
	if born.IsZero() {
		return rawUnknown
	}
	day := e.Date.Last()
	if day.IsZero() || population.PeriodOf(day) > e.Period {
		day = e.Period.Last()
	}
	age, _ := born.First().AgeOn(day)
	return rawAge(age)
}
