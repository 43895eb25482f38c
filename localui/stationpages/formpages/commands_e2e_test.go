//go:build e2e

package formpages_test

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// One form records the departure of more persons than fit in one entry, and one annulment reverts it.
func TestLargeDepartureIsOneCommand(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	person := func(i int) population.Member {
		m := population.Member{Relation: population.RelOther, Facts: population.Facts{Name: "Lê " + string(rune('A'+i%26)) + string(rune('a'+i/26)), Sex: population.Male, Born: pagetest.Day(1950+i%50, 1+i%12, 1+i%28), Marital: population.NeverMarried}}
		if i == 0 {
			m.Relation = population.RelHead
		}
		return m
	}
	home := population.HouseholdOpened{Type: population.KindCollective, Area: area, Number: population.HouseholdNumber{Number: 50}, Date: pagetest.Day(2027, 1, 1)}
	for i := range 499 {
		home.Members = append(home.Members, person(i))
	}
	house := w.MustRecord(2, home).IDs[0]
	var more []population.Entry
	for i := 499; i < 513; i++ {
		more = append(more, population.PersonRegistered{Household: house, Member: person(i), Date: pagetest.Day(2027, 1, 2)})
	}
	w.MustRecord(2, more...)
	b := w.Login("nam")
	saved := w.SubmitForm(b, "/ghi/chuyen-di?ho="+house.String(), url.Values{"whole": {"1"}, "date": {"05/03/2027"}, "to": {"Bình Dương"}}).
		Is(http.StatusOK).MustContain("Đã lưu tại trạm", "cả hộ")
	members := func() (n int) {
		w.View(func(v *register.View) { n = len(v.Members(house)) })
		return n
	}
	if n := members(); n != 0 {
		t.Fatalf("%d stay", n)
	}
	w.SubmitForm(b, regexp.MustCompile(`/huy/\d+`).FindString(saved.Body), url.Values{"reason": {"nhầm khu"}}).Is(http.StatusOK).MustContain("đã hủy")
	if n := members(); n != 513 {
		t.Errorf("%d came back", n)
	}
}
