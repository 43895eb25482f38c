package query

import (
	"math/bits"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
)

// recordedFields maps the fields of persons to the health data that they need.
var recordedFields = map[string]facts.Recorded{
	"method":             facts.RecordedMethod,
	"pregnant":           facts.RecordedPregnancy,
	"prenatal-screening": facts.RecordedCheck(checkPrenatal),
	"newborn-screening":  facts.RecordedCheck(checkNewborn),
	"premarital-check":   facts.RecordedCheck(checkPremarital),
	"elderly-check":      facts.RecordedCheck(checkElderly),
}

// recordedBy returns the kind of health data that an event records, or 0.
func recordedBy(kind facts.Kind, check population.Code) facts.Recorded {
	switch kind {
	case facts.MethodStarted, facts.MethodStopped:
		return facts.RecordedMethod
	case facts.Pregnancy, facts.PregnancyEnded:
		return facts.RecordedPregnancy
	case facts.Check:
		return facts.RecordedCheck(check)
	}
	return 0
}

// healthData returns the kinds of health data that the plan reads. For events it returns 0 unless
// the question counts only health events.
func (p *plan) healthData() (kinds facts.Recorded) {
	if p.q.Subject != Events {
		for _, f := range p.reads {
			kinds |= recordedFields[f.Code]
		}
		return kinds
	}
	var excluded [256]bool
	for _, filter := range p.q.Filters {
		keys := FieldOf(Events, filter.Field).Events
		if filter.Field == "event" {
			keys = filter.Values
		}
		if keys != nil {
			for kind, has := range kindsOf(keys) {
				excluded[kind] = excluded[kind] || !has
			}
		}
	}
	checks := FieldOf(Events, "screening").verdicts(p.q.Filter("screening"))
	for kind, code := range eventCodes {
		if code == 0 || excluded[kind] {
			continue
		}
		if recordedBy(facts.Kind(kind), 0) == 0 {
			return 0
		}
		for check := range 256 {
			if p.q.Filter("screening") == nil || checks[rawBase+check] == pass {
				kinds |= recordedBy(facts.Kind(kind), population.Code(check))
			}
		}
	}
	return kinds
}

// healthList returns the book's list of methods and pregnancies, or nil if the given kinds do not depend on it.
func (b *bookPlan) healthList(kinds facts.Recorded) *facts.HealthList {
	if !kinds.Has(facts.RecordedMethod | facts.RecordedPregnancy) {
		return nil
	}
	return b.Facts.HealthList()
}

// unrecorded returns those of the given kinds that the book had not recorded for anybody by the end of b.last.
func (b *bookPlan) unrecorded(kinds facts.Recorded) facts.Recorded {
	if kinds == 0 {
		return 0
	}
	f := b.Facts
	never, sought := kinds&^f.Recorded, kinds&f.Recorded
	if f.Recorded.Has(facts.RecordedPregnancyAtOpening) {
		sought &^= facts.RecordedPregnancy
	}
	blocks := f.During(0, b.last)
	// Search backward, so that the cost does not usually grow with the age of the book.
	for n := len(blocks) - 1; n >= 0 && sought != 0; n-- {
		for i := range blocks[n] {
			if e := &blocks[n][i]; e.Kind >= facts.MethodStarted {
				sought &^= recordedBy(e.Kind, f.Details[e.Detail].What)
			}
		}
	}
	if sought == 0 {
		return never
	}
	// An entry dated before the opening is no event, but shows in the traits.
	for run := range f.Residents.At(b.last) {
		for i := 0; i < len(run) && sought != 0; i++ {
			t := &run[i].Traits
			if t.Method != 0 {
				sought &^= facts.RecordedMethod
			}
			if t.Flags.Has(facts.Pregnant) {
				sought &^= facts.RecordedPregnancy
			}
			for checks := t.Checks; checks != 0; checks &= checks - 1 {
				sought &^= facts.RecordedCheck(population.Code(bits.TrailingZeros8(checks) + 1))
			}
		}
	}
	return never | sought
}
