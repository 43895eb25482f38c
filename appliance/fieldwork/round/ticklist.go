package round

import (
	"slices"

	"tramxa/appliance/fieldwork/questionnaire"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// This file decides who was asked a tick list. An empty list stores no value, but belongs in the denominator.

// CountedValues returns a function that returns the values of [Round.AnswerOf], and "" for each tick list in which
// the subject was asked and ticked nothing. A question's shares are of the subjects who have its key.
func (r *Round) CountedValues(v *register.View) func(Subject) map[string]string {
	filled := make(columns)
	return func(s Subject) map[string]string { return r.read(v.Whole(), s.ID).countedValues(s, filled) }
}

// CountedValues is like [Round.CountedValues], but faster if v is the view that the roll came from.
func (r *Roll) CountedValues(v *register.View) func(Subject) map[string]string {
	return r.in(v).CountedValues(v)
}

// countedValues implements [Round.CountedValues]. It modifies m.
func (m *combined) countedValues(s Subject, filled columns) values {
	if m.state != Answered {
		return nil
	}
	for _, c := range m.all {
		if m.round.CheckYear != 0 && c.legacy && c.isExamination() {
			c.Asked = m.legacyAsked(c, filled)
		}
	}
	a := m.answer()
	mayBeUnticked := func(it *questionnaire.Item) bool {
		// A clinic asks nothing but the check.
		return it.Type == questionnaire.SelectMultiple && (a.Asked == nil || slices.Contains(a.Asked, it.Name))
	}
	if form := m.round.Form; slices.ContainsFunc(form.Questions(), mayBeUnticked) { // evaluating is slow
		for _, name := range form.Evaluate(a.Values, s.Facts(a.Day)).Unticked() {
			if mayBeUnticked(form.Item(name)) {
				a.Values[name] = ""
			}
		}
	}
	return a.Values
}

// columns caches, by the operation of an imported table, the questions for which some row has a value.
type columns map[journal.Seq][]string

func (c columns) of(v *register.View, round string, op journal.Seq) []string {
	names, ok := c[op]
	if ok {
		return names
	}
	for _, seq := range v.SeqsOfOperation(uint64(op)) {
		entry, live := v.Entry(seq)
		if e, ok := entry.(population.RoundAnswered); ok && live && e.Round == round {
			for _, x := range e.Values {
				if !slices.Contains(names, x.Question) {
					names = append(names, x.Question)
				}
			}
		}
	}
	c[op] = names
	return names
}

// mayChange reports whether ch may change the columns of a table through its row seq, and so the counts of the other rows.
func (c columns) mayChange(v *register.View, ch register.Change, seq uint64) bool {
	e, ok := v.OriginalEntry(seq).(population.RoundAnswered)
	if !ok || len(c) == 0 {
		return false
	}
	meta, _ := v.Meta(seq)
	names, used := c[meta.Envelope.Op]
	isNew := func(x population.RoundValue) bool { return !slices.Contains(names, x.Question) }
	return used && (seq != ch.Seq || slices.ContainsFunc(e.Values, isNew))
}

// legacyAsked returns origin.Asked for an examination that release 0.5.0 recorded. That release did not store a
// table's columns, so only the filled ones tell a clinic's list from a collaborator's.
func (m *combined) legacyAsked(c *claim, filled columns) []byte {
	meta, _ := m.view.Meta(c.seq)
	if meta.Envelope.Op == 0 { // typed, or from a phone
		return nil
	}
	return m.round.askedBits(filled.of(m.view, m.round.ID, meta.Envelope.Op))
}

// markOverstated sets Figures.Overstated in the total. unticked says whether res counts empty tick lists, which
// a result of release 0.5.0 does not.
func (res *Result) markOverstated(form *questionnaire.Form, unticked bool) {
	for _, it := range form.Questions() {
		if !it.IsOptionalTickList() || unticked && form.KnowsCondition(it) {
			continue
		}
		missing := res.Total.States[Answered]
		if f := res.Total.Questions[it.Name]; f != nil {
			missing -= f.N
		}
		if missing > 0 {
			entry(&res.Total.Questions, it.Name).Overstated = true
		}
	}
}

// asksMore reports whether c has an empty tick list that the source of old lacks, and so changes a denominator.
func (m *combined) asksMore(c, old *claim) bool {
	for i, it := range m.round.Form.Questions() {
		if it.IsOptionalTickList() && m.values[it.Name] == "" && c.asks(i) && !old.asks(i) {
			return true
		}
	}
	return false
}

// AsksMore reports whether asked, as in [Answer], has a tick list that no source has asked of a subject.
func (r *Round) AsksMore(v *register.View, id population.ID, asked []string) bool {
	m := r.read(v.Whole(), id)
	var row, stored claim
	row.Asked, stored.Asked = r.askedBits(asked), r.askedBits(m.asked())
	return m.asksMore(&row, &stored)
}
