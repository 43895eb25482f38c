package forms

import (
	"strconv"

	"tramxa/appliance/population"
)

// A review may find whole households that are missing from the register or do not belong in it.
// Each member is recorded as a scope correction, not as an arrival or departure.

// householdMissed creates a household that the register had omitted, with a correction for each member.
func householdMissed(rd *Parser) {
	opensWith(rd, func(open population.HouseholdOpened, m population.Member) population.Entry {
		return population.ScopeCorrection{Scope: population.ScopeMissed, Household: population.PlaceholderID(1), Member: m, Date: open.Date}
	})
}

// opensWith opens an empty household and adds the entry that enter returns for each member.
func opensWith(rd *Parser, enter func(population.HouseholdOpened, population.Member) population.Entry) {
	if rd.target != 0 {
		return
	}
	rd.finish = func(e population.Entry) ([]population.Entry, []map[string]string) {
		open := e.(population.HouseholdOpened)
		members := open.Members
		open.Members = nil
		list, names := []population.Entry{open}, []map[string]string{nil}
		for i, m := range members {
			list = append(list, population.Normalize(enter(open, m)))
			alias := map[string]string{"date": "date", "from": "from", "reason": "reason"}
			at := "members[" + strconv.Itoa(i) + "]"
			alias["member"] = rd.alias[at]
			for _, c := range RowColumns() {
				alias["member."+c.Path] = rd.alias[at+"."+c.Path]
			}
			names = append(names, alias)
		}
		return list, names
	}
}

// householdOut removes all members of a household from the register and closes it.
func householdOut(rd *Parser) {
	if rd.sub.Household == nil || rd.target != 0 {
		return
	}
	members := rd.sub.Members
	if len(members) == 0 || len(members) >= population.MaxCommandEntries {
		rd.fail("", "fault.household_out")
		return
	}
	home := rd.sub.Household.ID
	rd.tree["scope"], rd.tree["person"] = "out", members[0].ID.String()
	rd.finish = func(e population.Entry) ([]population.Entry, []map[string]string) {
		var list []population.Entry
		var names []map[string]string
		for _, p := range members {
			one := e.(population.ScopeCorrection)
			one.Person = p.ID
			list, names = append(list, one), append(names, map[string]string{"date": "date"})
		}
		close := population.HouseholdChanged{Household: home, Closed: true, Date: e.When()}
		return append(list, close), append(names, map[string]string{"date": "date"})
	}
}
