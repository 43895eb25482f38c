package rules

import (
	"tramxa/appliance/population"
)

// ruleAreaNumberFree (E01, G01) checks that an area has a commune, a hamlet and a number that
// no other open area has.
func ruleAreaNumberFree(x *Validation) {
	a, ok := x.e.(population.AreaDefined)
	if !ok {
		return
	}
	if a.ID == 0 {
		x.add("G01", "id", nil)
	}
	if a.Number == 0 {
		x.add("G01", "number", nil)
	}
	if a.Hamlet == "" {
		x.add("G01", "hamlet", nil)
	}
	if a.Unit == 0 || a.Unit > 99999 {
		x.add("G01", "unit", nil)
	}
	if other := x.v.Area(x.v.AreaByNumber(a.Number)); other != nil && other.ID != a.ID && !other.Closed && !a.Closed {
		x.add("E01", "number", nil, other.ID)
	}
}

// ruleAreaOpen (G02) checks that an area's collaborator is a user.
func ruleAreaOpen(x *Validation) {
	a, ok := x.e.(population.AreaDefined)
	if ok && a.Collaborator != 0 && x.v.User(a.Collaborator) == nil {
		x.add("G02", "collaborator", nil)
	}
}

// rulePeriodClosing (C01, C02) checks that months are closed in order, and only after they end.
func rulePeriodClosing(x *Validation) {
	c, ok := x.e.(population.PeriodClosed)
	if !ok {
		return
	}
	switch last := x.v.LastClosed(); {
	case c.Period == 0:
		x.add("G01", "period", nil)
	case last != 0 && c.Period != last.Next():
		x.add("C02", "period", args("next", last.Next().String()))
	case c.Period >= population.PeriodOf(x.today):
		x.addFuture("C01", "period", nil)
	}
}

// ruleClockTrusted (C03) requires a trusted clock to close a month or sign a report, because
// neither can be undone.
func ruleClockTrusted(x *Validation) {
	switch x.e.(type) {
	case population.PeriodClosed, population.ReportSigned:
		if !x.trusted {
			x.add("C03", "", nil)
		}
	}
}

// areaViolations (A04) checks that an area with open households is open.
func (x *Validation) areaViolations(id population.ID) []violation {
	if a := x.v.Area(id); a != nil && !a.Closed {
		return x.sharedAreaNumber(a)
	}
	if len(x.v.HouseholdsOf(id)) == 0 {
		return nil
	}
	return []violation{{violationKey: violationKey{rule: "A04", id: id}, about: []population.ID{id}}}
}

// sharedAreaNumber (E01) checks that an annulment does not reopen an area whose number has been reused.
func (x *Validation) sharedAreaNumber(a *population.Area) []violation {
	book, ok := x.v.(interface{ Areas() []*population.Area })
	if _, annuls := x.e.(population.Annulment); !ok || !annuls {
		return nil
	}
	for _, listed := range book.Areas() {
		if other := x.v.Area(listed.ID); other != nil && other.ID != a.ID && other.Number == a.Number && !other.Closed {
			return []violation{{violationKey: violationKey{rule: "E01", id: a.ID}, about: []population.ID{other.ID}}}
		}
	}
	return nil
}
