package rules

import (
	"tramxa/appliance/population"
)

// ruleAreaNumberFree (E01, G01) checks that an area has a commune, a hamlet and a number that
// is unique in the station.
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
	if other := x.v.AreaByNumber(a.Number); other != 0 && other != a.ID && !a.Closed {
		x.add("E01", "number", nil, other)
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
		return nil
	}
	if len(x.v.HouseholdsOf(id)) == 0 {
		return nil
	}
	return []violation{{violationKey: violationKey{rule: "A04", id: id}, about: []population.ID{id}}}
}
