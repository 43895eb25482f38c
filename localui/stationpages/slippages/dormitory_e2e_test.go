//go:build e2e

package slippages_test

import (
	"fmt"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// A household larger than one entry can hold departs completely, by form and by slip.
func TestDormitoryLeavesWhole(t *testing.T) {
	const size = 505
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	dormitory := func(number uint32) population.ID {
		home := w.OpenHousehold(number, pagetest.Resident(fmt.Sprintf("Lê Trưởng %c", 'A'+number), population.RelHead, population.Male, 1960))[0]
		for n := 1; n < size; {
			var batch []population.Entry
			for ; n < size && len(batch) < population.MaxCommandEntries; n++ {
				m := pagetest.Resident(fmt.Sprintf("Lê %c%c%c", 'A'+number, 'a'+n/26%26, 'a'+n%26), population.RelOther, population.Male, 1950+n%50)
				batch = append(batch, population.PersonRegistered{Household: home, Member: m, Date: pagetest.Day(2027, 1, 1)})
			}
			w.RecordConfirmed(batch...)
		}
		return home
	}
	homes := []population.ID{dormitory(1), dormitory(2)}
	b := w.Login("nam")
	form := b.Get("/ghi/chuyen-di?ho=" + homes[0].String()).HiddenFields()
	form["persons"] = form["persons.all"]
	form.Del("persons.all")
	form.Set("whole", "1")
	form.Set("date", "10/2")
	b.Post("/ghi/chuyen-di", form).Is(200).MustContain("Đã lưu tại trạm")
	b.Post(w.SlipURL(), pagetest.SlipRow("5", "a", "ho", "2", "persons", "cả hộ", "date", "10")).Is(200)
	b.ApproveSlip(w.SlipURL()).MustContain("Đã duyệt")
	w.View(func(v *register.View) {
		for _, id := range homes {
			if left := len(v.Members(id)); left > 0 || !v.Household(id).Closed {
				t.Errorf("household %v has %d members left, closed: %t", id, left, v.Household(id).Closed)
			}
		}
	})
}
