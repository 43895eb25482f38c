package rules

import "tramxa/appliance/population"

func spouses(h *population.Household, members []*population.Person) []*population.Person {
	var out []*population.Person
	for _, p := range members {
		if p.Relation == population.RelSpouse && p.ID != h.Head {
			out = append(out, p)
		}
	}
	return out
}

// ruleSpouseAge (R01) checks that the head's spouse is at least 15.
func ruleSpouseAge(x *Validation, h *population.Household, members []*population.Person) []violation {
	var out []violation
	for _, p := range spouses(h, members) {
		if _, most, ok := ages(p.Born, x.today); ok && most < x.pack.Limits.MinSpouseAge {
			out = append(out, personViolation("R01", p, "born", "", args("age", itoa(most))))
		}
	}
	return out
}

// ruleSpouseSex (R02) reports a head and spouse of the same sex, which is usually a typing error.
func ruleSpouseSex(_ *Validation, h *population.Household, members []*population.Person) []violation {
	head := headOf(h, members)
	if head == nil || head.Sex == population.SexUnknown {
		return nil
	}
	var out []violation
	for _, p := range spouses(h, members) {
		if p.Sex == head.Sex {
			out = append(out, pairViolation("R02", p, head, "sex", nil))
		}
	}
	return out
}

// ruleSpouseOne (R03) reports a head with more than one spouse.
func ruleSpouseOne(_ *Validation, h *population.Household, members []*population.Person) []violation {
	var out []violation
	for i, p := range spouses(h, members) {
		if i > 0 {
			out = append(out, personViolation("R03", p, "relation", "", nil))
		}
	}
	return out
}

// ruleSpouseGap (R04) reports a large age gap between head and spouse.
func ruleSpouseGap(x *Validation, h *population.Household, members []*population.Person) []violation {
	head := headOf(h, members)
	if head == nil {
		return nil
	}
	var out []violation
	for _, p := range spouses(h, members) {
		if n, ok := yearsApart(head.Born, p.Born); ok && n > x.pack.Limits.AskSpouseGap {
			out = append(out, pairViolation("R04", p, head, "born", args("gap", itoa(n))))
		}
	}
	return out
}

// yearsApart returns the minimum number of years between two dates of birth.
func yearsApart(a, b population.Date) (int, bool) {
	if a.IsZero() || b.IsZero() {
		return 0, false
	}
	least, most := a.AgeOn(b)
	switch {
	case least > 0:
		return least, true
	case most < 0:
		return -most - 1, true
	}
	return 0, true
}

// ruleSpouseMarried (R05, R08) checks that head and spouse are both recorded as married. It
// does not apply to Divorce entries.
func ruleSpouseMarried(x *Validation, h *population.Household, members []*population.Person) []violation {
	if _, ok := x.e.(population.Divorce); ok {
		return nil
	}
	var out []violation
	head := headOf(h, members)
	for _, p := range spouses(h, members) {
		if p.Marital != 0 && p.Marital != population.Married {
			out = append(out, personViolation("R05", p, "marital", "", nil))
		}
		if head != nil && head.Marital != 0 && head.Marital != population.Married {
			out = append(out, personViolation("R08", head, "marital", "", nil))
		}
	}
	return out
}

// ruleChildYounger (R06) checks that the head's own child is at least eight years younger.
// Adopted children and in-laws have another code and are not checked.
func ruleChildYounger(x *Validation, h *population.Household, members []*population.Person) []violation {
	head := headOf(h, members)
	if head == nil {
		return nil
	}
	var out []violation
	for _, p := range members {
		if p.Relation != population.RelChild {
			continue
		}
		if _, most, ok := ages(head.Born, p.Born); ok && most < x.pack.Limits.MinChildGap {
			out = append(out, pairViolation("R06", p, head, "born", args("min", itoa(x.pack.Limits.MinChildGap))))
		}
	}
	return out
}

// ruleParentOlder (R07) reports a parent younger than the head. The finding is soft, because a
// stepmother is also listed as mother.
func ruleParentOlder(_ *Validation, h *population.Household, members []*population.Person) []violation {
	head := headOf(h, members)
	if head == nil {
		return nil
	}
	var out []violation
	for _, p := range members {
		if p.Relation == population.RelParent && surelyBefore(head.Born, p.Born) {
			out = append(out, pairViolation("R07", p, head, "born", nil))
		}
	}
	return out
}

func pairViolation(rule string, p, head *population.Person, field string, a map[string]string) violation {
	return violation{violationKey: violationKey{rule: rule, id: p.ID, other: head.ID}, field: field, args: a, about: []population.ID{head.ID}}
}
