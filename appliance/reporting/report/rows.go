package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// findLater records the persons who have entries after the months s. Population counts need these
// persons as they were at the end of s, not as they are now.
func (t *tally) findLater(v *register.View, s span) error {
	if !slices.ContainsFunc(t.formulas, func(f formula) bool { return f.source == ofStock }) {
		return nil
	}
	var err error
	if t.health, err = readHealthGaps(v, s.to); err != nil {
		return err
	}
	t.later = make(map[population.ID]bool)
	return v.EntriesAfter(s.to, func(l population.LiveEntry) bool {
		for _, r := range l.Entry.Refs() {
			if r.Type == population.TypePerson {
				t.later[r.ID] = true
			}
		}
		return true
	})
}

// stockRows counts a person who is resident at the end of the months s in the rows that count population.
func (t *tally) stockRows(v *register.View, brief *population.Person, s span, group uint8) {
	var then *subject
	for _, f := range t.formulas {
		if f.source != ofStock || !mayMatchSexAndAge(brief, f.conds, s.to) {
			continue
		}
		if then == nil {
			p := v.Person(brief.ID)
			if t.later[brief.ID] {
				p = v.PersonInPeriod(brief.ID, s.to)
			}
			if p == nil {
				return // v records the error
			}
			then = &subject{r: t.timelines, p: p, per: s.to}
		}
		yes, why := then.all(f.conds)
		if t.health.affects(v, then, f.conds) {
			why |= gapHealth
		}
		t.classify(f.what, brief, group, yes, why)
	}
}

// mayMatchSexAndAge is a quick check of whether p may meet the conditions on sex and age in conds.
func mayMatchSexAndAge(p *population.Person, conds []cond, per population.Period) bool {
	for _, c := range conds {
		switch c.word {
		case "women", "men", "age":
			if yes, why := (&subject{p: p, per: per}).meets(c); !yes && why == 0 {
				return false
			}
		}
	}
	return true
}

// matchesCodes reports whether an entry's codes satisfy the conditions on them.
func matchesCodes(codes []population.CodeField, conds []cond) bool {
	for _, c := range conds {
		for _, has := range codes {
			if has.Path == c.word && !c.contains(int(has.Code)) {
				return false
			}
		}
	}
	return true
}

const elderlyAge = 60

// tooYoung reports whether e is a health check for the elderly and p does not reach elderlyAge in its
// year. Adding the age to the rows' formulas would orphan the CarriedTotals, which are keyed by
// formula.
func tooYoung(e population.Entry, p *population.Person) bool {
	c, ok := e.(population.HealthChecked)
	return ok && c.What == checkElderly && p.Born.Year != 0 && c.Date.Year != 0 && int(c.Date.Year)-int(p.Born.Year) < elderlyAge
}

// meets reports whether formula f counts p as a subject of entry l. If that cannot be decided,
// it returns false and the missing facts.
func (t *tally) meets(v *register.View, f formula, l population.LiveEntry, p *population.Person) (bool, gap) {
	if !t.completesScreening(v, l, f.conds) || tooYoung(l.Entry, p) {
		return false, 0
	}
	yes, why := (&subject{r: t.timelines, p: p, per: population.EffectivePeriod(l.Entry)}).all(f.conds)
	if !yes || !slices.ContainsFunc(f.conds, func(c cond) bool { return c.word == "once" }) {
		return yes, why
	}
	if t.once[f.what] == nil {
		t.once[f.what] = make(map[population.ID]bool)
	}
	was := t.once[f.what][p.ID]
	t.once[f.what][p.ID] = true
	return !was, 0
}

// healthGaps records which parts of section II of the A0 book (contraception and pregnancies)
// were not entered when the register opened. Without them, "none" cannot be distinguished from
// "not recorded".
type healthGaps struct{ noMethods, noPregnancies bool }

func readHealthGaps(v *register.View, end population.Period) (healthGaps, error) {
	o := v.Opening()
	s := healthGaps{true, end.Last().Days()-o.Date.Days() <= screeningDays}
	err := v.EachHealth(func(h *population.HealthState) bool {
		if slices.ContainsFunc(h.Methods, func(m population.MethodUse) bool { return m.How == timeline.HowInUse || o.IsAfter(m.From) }) {
			s = healthGaps{}
		}
		if slices.ContainsFunc(h.Pregnancies, func(g population.Pregnancy) bool { return o.IsAfter(g.From) }) {
			s.noPregnancies = false
		}
		return s.noMethods
	})
	return s, err
}

// affects reports whether health data that was never entered makes it unknown whether a woman meets
// conds: she has no health entries, and no other condition excludes her.
func (s healthGaps) affects(v *register.View, who *subject, conds []cond) bool {
	lacks := func(c cond) bool {
		return s.noMethods && (c.word == "using" || c.word == "using_none") || s.noPregnancies && c.word == "pregnant"
	}
	recorded := func(p *population.Person, _ population.Period) bool {
		return slices.ContainsFunc(timeline.MergedIDs(v, p.ID), func(id population.ID) bool { return v.Health(id) != nil })
	}
	if !slices.ContainsFunc(conds, lacks) || cached(who, &who.recorded, recorded) {
		return false
	}
	fertile := cond{"age", []intRange{{15, 49}}}
	yes, why := who.all(append(slices.DeleteFunc(slices.Clone(conds), lacks), fertile))
	return (yes || why != 0) && who.method() == nil
}
