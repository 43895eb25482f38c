package commands

import (
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/appliancetest"
)

func TestHouseholdNamedAfterAMerger(t *testing.T) {
	now := time.Date(2027, 1, 5, 2, 0, 0, 0, time.UTC)
	opened, merged := population.Date{Year: 2026, Month: 1, Day: 1}, population.Date{Year: 2026, Month: 6, Day: 1}
	s := appliancetest.New(t, appliancetest.Options{Now: func() time.Time { return now }, Built: now})
	s.AddUsers()
	add := func(number uint32, name string) (area, home population.ID) {
		area = s.MustConfirm(2, "test", population.AreaDefined{Number: number, Unit: 23764, Hamlet: "Thôn 1", Date: opened}).IDs[0]
		head := appliancetest.Member(name, population.RelHead, population.Male, population.Date{Year: 1950}, population.Widowed)
		return area, s.MustConfirm(2, "test", population.HouseholdOpened{Type: population.KindFamily, Area: area,
			Number: population.HouseholdNumber{Number: 12}, Date: opened, Members: []population.Member{head}}).IDs[0]
	}
	check := func(text string, want population.ID) {
		t.Helper()
		s.View(func(v *register.View) {
			if got, err := householdNamed(v, text); got != want || (err != nil) != (want == 0) {
				t.Errorf("%s: got %v, %v, want %v", text, got, err, want)
			}
		})
	}
	target, stayed := add(1, "Lê Văn An")
	closed, moved := add(3, "Võ Văn Ba")
	s.MustConfirm(2, "test", population.HouseholdChanged{Household: moved, Area: target, Number: population.HouseholdNumber{Number: 13}, Date: merged},
		population.AreaDefined{ID: closed, Number: 3, Unit: 23764, Hamlet: "Thôn 1", Closed: true, Date: merged})
	check("1-12", stayed)
	check("3-12", moved)
	add(3, "Hồ Văn Tư")
	check("3-12", 0)
	check(moved.String(), moved)
}
