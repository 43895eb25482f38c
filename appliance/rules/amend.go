package rules

import (
	"slices"

	"tramxa/appliance/population"
)

// An amendment or annulment must not leave the register inconsistent:
//
//   - Only entries about persons, households, couples and areas can be amended or annulled.
//     Users and operations are changed by new entries. Closed months and signed reports are
//     final. An amendment is amended again, not annulled.
//   - Annulling an annulment restores its entries, if they are still valid.
//   - Amending an entry of a closed month requires a reason, which is stored. Annulling one
//     also requires that the last closed month's report is signed, so that the next report can
//     show the correction. Otherwise the sent report could no longer be compared, and a scope
//     correction must be used.
//   - Later entries must remain valid. The histories of all affected persons are checked again,
//     and any new violation rejects the change.

// amendment checks the target of an amendment and makes its replacement the entry to validate. It
// returns false if validation cannot continue.
func (x *Validation) amendment(a population.Amendment) bool {
	old, live := x.v.Entry(a.Target)
	switch {
	case old == nil || !live:
		x.add("A01", "target", args("seq", utoa(a.Target)))
		return false
	case a.By == nil || !amendable(old):
		x.add("A02", "target", nil)
		return false
	case a.By.Kind() != old.Kind():
		x.add("A03", "by", nil)
		return false
	}
	x.path, x.e, x.old, x.seq = "by.", a.By, old, a.Target
	x.touch(old)
	x.touch(a.By)
	if !slices.Equal(created(old), created(a.By)) {
		x.add("A07", "", nil)
		return false
	}
	if p := old.Counted(); p != 0 && x.v.PeriodClosed(p) {
		rule := "A06"
		if x.lastIsSigned() {
			rule = "A09"
		}
		x.add(rule, "", args("period", p.String()))
	}
	return true
}

// annulment checks the targets of an annulment. It returns false if validation cannot continue.
func (x *Validation) annulment(a population.Annulment) bool {
	if a.First == 0 || a.Last < a.First || a.Last-a.First >= population.MaxEntities {
		x.add("A01", "first", args("seq", utoa(a.First)))
		return false
	}
	any := false
	for seq := a.First; seq <= a.Last; seq++ {
		e, live := x.v.Entry(seq)
		if e == nil {
			x.add("A01", "last", args("seq", utoa(seq)))
			return false
		}
		if !live {
			continue
		}
		any = true
		if !x.target(e) {
			return false
		}
	}
	if !any {
		x.add("A01", "first", args("seq", utoa(a.First)))
		return false
	}
	return true
}

// withinLimit (A08) checks that an annulment affects few enough entities to be validated.
func (x *Validation) withinLimit() bool {
	if len(x.persons)+len(x.houses)+len(x.areas) > population.MaxEntities {
		x.add("A08", "", args("max", itoa(population.MaxEntities)))
		return false
	}
	return true
}

// target checks that one entry may be annulled, or restored if it is an annulment.
func (x *Validation) target(e population.Entry) bool {
	if back, ok := e.(population.Annulment); ok {
		for seq := back.First; seq <= back.Last; seq++ {
			t, live := x.v.Entry(seq)
			if t == nil || live {
				continue
			}
			if !x.mayAnnul(t.Counted()) {
				return false
			}
			x.touch(t)
		}
		return true
	}
	if !annullable(e) {
		x.add("A02", "first", nil)
		return false
	}
	if !x.mayAnnul(e.Counted()) {
		return false
	}
	x.touch(e)
	return true
}

// mayAnnul reports whether an entry that counts in month p may be annulled or restored. It adds
// a finding if p is closed.
func (x *Validation) mayAnnul(p population.Period) bool {
	if p == 0 || !x.v.PeriodClosed(p) {
		return true
	}
	if !x.lastIsSigned() {
		x.add("A05", "first", args("period", p.String()))
		return false
	}
	x.add("A09", "", args("period", p.String()))
	return true
}

func (x *Validation) lastIsSigned() bool {
	last := x.v.LastClosed()
	return slices.ContainsFunc(x.v.LiveEntries(population.Ref{Type: population.TypeMonth, ID: population.ID(last)}), func(l population.LiveEntry) bool {
		r, ok := l.Entry.(population.ReportSigned)
		return ok && r.From == last && r.To == last
	})
}

func amendable(e population.Entry) bool {
	switch e.(type) {
	case population.SamePerson, population.SamePersonUndone:
		return false
	case population.AreaDefined, population.HouseholdVerified, population.UnitChanged, population.FiguresGiven,
		population.HamletDefined, population.AreasAssigned, population.HandoverGiven, population.HandoverTaken:
		return true
	}
	return population.GroupOf(e) != population.Office
}

// annullable reports whether e can be annulled. It allows more kinds than amendable, such as a merge.
func annullable(e population.Entry) bool {
	switch e.(type) {
	case population.SamePerson, population.SamePersonUndone, population.NoticeAnswered, population.DocumentKept,
		population.AreaOriginSet, population.ListCompared, population.RoundAnswered:
		return true
	}
	return amendable(e)
}

// created returns the ids that an entry creates, in a fixed order. It omits the members of
// HouseholdOpened: an amendment may add or remove them, and their histories are checked
// instead.
func created(e population.Entry) []population.ID {
	switch e := e.(type) {
	case population.HouseholdOpened:
		return []population.ID{e.ID}
	case population.HouseholdSplit:
		return []population.ID{e.New}
	case population.AreaDefined:
		return []population.ID{e.ID}
	case population.HandoverGiven:
		return []population.ID{e.ID}
	case population.PersonRegistered:
		return []population.ID{e.Member.ID}
	case population.Birth:
		return []population.ID{e.Child.ID}
	case population.Arrival:
		return []population.ID{e.Member.ID}
	}
	return nil
}
