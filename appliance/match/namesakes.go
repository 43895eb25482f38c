package match

import (
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// AreNamesakes reports whether the residents a and b are evidently two persons. A birthday may be mistyped, so
// they must also live with different spouses, or be the children of different fathers or of different mothers.
func AreNamesakes(v *register.View, a, b *population.Person) bool {
	if !a.Active() || !b.Active() || a.Household() == b.Household() || !factsConflict(a.Facts, b.Facts) {
		return false
	}
	differ := func(ofA, ofB population.ID) bool {
		x, y := v.Person(ofA), v.Person(ofB)
		return x != nil && y != nil && x.Household() == a.Household() && y.Household() == b.Household() &&
			x.Sex == y.Sex && x.Sex != population.SexUnknown && factsConflict(x.Facts, y.Facts) &&
			population.LooseNameKey(x.Name) != population.LooseNameKey(y.Name)
	}
	return differ(v.SpouseOf(a), v.SpouseOf(b)) || differ(headIfParent(v, a), headIfParent(v, b))
}

// factsConflict reports whether a and b have different birthdays and share no number.
func factsConflict(a, b population.Facts) bool {
	if a.Number != "" && a.Number == b.Number || a.Insurance != "" && a.Insurance == b.Insurance || a.Born.IsZero() || b.Born.IsZero() {
		return false
	}
	return a.Born.Before(b.Born) == population.Yes || b.Born.Before(a.Born) == population.Yes
}

// headIfParent returns the head of p's household if p is the head's unmarried child, or 0. Lists often call
// a child-in-law a child.
func headIfParent(v *register.View, p *population.Person) population.ID {
	h := v.Household(p.Household())
	if h == nil || p.Relation != population.RelChild || p.Marital != 0 && p.Marital != population.NeverMarried || v.SpouseOf(p) != 0 {
		return 0
	}
	return h.Head
}
