package report

import (
	"cmp"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/facts"
)

// findLater records the persons who have entries after the months s. Population counts need these
// persons as they were at the end of s, not as they are now.
func (t *walker) findLater(v *register.View, s span) error {
	if !slices.ContainsFunc(t.formulas, func(f formula) bool { return f.source == ofStock }) {
		return nil
	}
	var err error
	if t.health, err = readWalkGaps(v); err != nil {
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
func (t *walker) stockRows(v *register.View, brief *population.Person, s span, group uint8) {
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
			then = &subject{r: t.timelines, p: p, per: s.to, now: brief}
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

// tooYoung reports whether e is a health check for the elderly and p does not reach elderlyAge in its
// year. Adding the age to the rows' formulas would orphan the CarriedTotals, which are keyed by
// formula.
func tooYoung(e population.Entry, p *population.Person) bool {
	c, ok := e.(population.HealthChecked)
	return ok && c.What == facts.CheckElderly && p.Born.Year != 0 && c.Date.Year != 0 && int(c.Date.Year)-int(p.Born.Year) < elderlyAge
}

// meets reports whether formula f counts p as a subject of entry l. If that cannot be decided,
// it returns false and the missing facts.
func (t *walker) meets(v *register.View, f formula, l population.LiveEntry, p *population.Person) (bool, gap) {
	if !t.completesScreening(v, l, f.conds) || tooYoung(l.Entry, p) {
		return false, 0
	}
	per := max(population.EffectivePeriod(l.Entry), p.Stays[0].FromPer)
	then := cmp.Or(v.PersonInPeriod(p.ID, per), p)
	yes, why := (&subject{r: t.timelines, p: then, now: p, per: per, month: population.EffectivePeriod(l.Entry)}).all(f.conds)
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

// walkGaps says for whom section II of the A0 book (contraception and pregnancies) was not entered. It shares
// that rule with the product; healthlist_test.go tests it.
type walkGaps struct{ f *facts.Facts }

func readWalkGaps(v *register.View) (walkGaps, error) {
	f, err := facts.Of(v)
	return walkGaps{f}, err
}

// affects reports whether health data that was never entered makes it unknown whether a woman meets
// conds: she has no health entries, and no other condition excludes her.
func (s walkGaps) affects(v *register.View, who *subject, conds []cond) bool {
	var traits facts.Traits
	if slices.ContainsFunc(timeline.MergedIDs(v, who.p.ID), func(id population.ID) bool { return v.Health(id) != nil }) {
		traits.Flags = facts.HealthRecorded
	}
	unknown := s.f.HealthList().Unknown(s.f.PersonIndex(who.p.ID), &traits, who.per, who.per)
	lacks := func(c cond) bool {
		return unknown.Has(facts.RecordedMethod) && (c.word == "using" || c.word == "using_none") || unknown.Has(facts.RecordedPregnancy) && c.word == "pregnant"
	}
	if !slices.ContainsFunc(conds, lacks) {
		return false
	}
	fertile := cond{word: "age", numbers: []intRange{{15, 49}}}
	yes, why := who.all(append(slices.DeleteFunc(slices.Clone(conds), lacks), fertile))
	return (yes || why != 0) && who.method() == nil
}

// subject evaluates row conditions for one person at the end of a period. It caches its reads,
// because many rows share conditions.
type subject struct {
	r   *timeline.Reader // may be nil for conditions on sex and age
	p   *population.Person
	now *population.Person // if not nil, it decides the sex and age
	per population.Period
	// month, if not 0, is the month at whose end ages and durations count. An entry may precede the person's first stay.
	month population.Period

	marital  *population.Code
	status   *timeline.Status
	children *timeline.ChildCount
}

func cached[T any](s *subject, slot **T, read func(*population.Person, population.Period) T) T {
	if *slot == nil {
		value := read(s.p, s.per)
		*slot = &value
	}
	return **slot
}

// all reports whether the person meets all the personConditions in conds. If that cannot be
// decided, it returns false and the missing facts.
func (s *subject) all(conds []cond) (yes bool, why gap) {
	for _, c := range conds {
		if _, ok := personConditions[c.word]; !ok {
			continue
		}
		yes, lacks := s.meets(c)
		if !yes && lacks == 0 {
			return false, 0
		}
		why |= lacks
	}
	return why == 0, why
}

// meets reports whether the person meets c. If that cannot be decided, it returns the missing facts.
func (s *subject) meets(c cond) (yes bool, why gap) {
	switch p := cmp.Or(s.now, s.p); c.word {
	case "women", "men":
		if p.Sex == population.SexUnknown {
			return false, gapSex
		}
		return p.Sex == population.Female == (c.word == "women"), 0
	case "age":
		if p.Born.Year == 0 {
			return false, gapBorn
		}
		least, _ := p.Born.First().AgeOn(cmp.Or(s.month, s.per).Last())
		return least >= 0 && c.contains(least), 0
	case "married":
		return s.hasMarital(population.Married)
	case "unmarried":
		return s.hasMarital(population.NeverMarried)
	case "insured":
		return s.p.Insurance != "", 0
	case "children":
		n := cached(s, &s.children, s.r.Children)
		if n.Known {
			return c.contains(n.Total), 0
		}
		return c.covers(n.Total, -1, gapChildren)
	case "one_sex":
		switch n := cached(s, &s.children, s.r.Children); {
		case n.Sons > 0 && n.Daughters > 0:
			return false, 0
		case !n.Known:
			return false, gapChildren
		case n.Total > 1 && n.Sons+n.Daughters < n.Total:
			return false, gapChildSex
		default:
			return n.Total > 0, 0
		}
	case "married_months":
		from, to := s.r.Wedding(s.p, s.per)
		least, most := max(int(cmp.Or(s.month, s.per))-int(to), 0), -1
		if from != 0 {
			most = max(int(cmp.Or(s.month, s.per))-int(from), 0)
		}
		return c.covers(least, most, gapMarriedSince)
	case "using":
		m := s.method()
		return m != nil && c.contains(int(m.Method)), 0
	case "using_none":
		return s.method() == nil, 0
	case "pregnant":
		return s.r.PregnantIn(s.p, s.per), 0
	}
	return false, 0
}

func (s *subject) method() *timeline.MethodUse { return cached(s, &s.status, s.r.StatusIn).Method }

func (s *subject) hasMarital(want population.Code) (bool, gap) {
	status := cached(s, &s.marital, s.r.MaritalStatus)
	if status == 0 {
		// Imported lists leave the column blank for children.
		if under(marriageAgeFemale, cmp.Or(s.now, s.p).Born, cmp.Or(s.month, s.per).Last()) != population.Yes {
			return false, gapMarital
		}
		status = population.NeverMarried
	}
	return status == want, 0
}
