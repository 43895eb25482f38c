package importer_test

import (
	"testing"

	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// The households 2-1, 2-7 and 2-8 become 1-11, 1-17 and 1-18. There never was a 2-3.
func TestListOfAMergedArea(t *testing.T) {
	const known = "Làng Kép;2;7;Mai Văn Năm;Chủ hộ;Nam;05/06/1970\nLàng Kép;2;8;Hà Văn Tư;Chủ hộ;Nam;03/04/1950\n"
	const added = "Làng Kép;2;1;Vũ Thị Nụ;Con;Nữ;03/03/2010\nLàng Kép;2;3;Cao Thị Lạ;Con;Nữ;04/04/2011\n"
	s := newestStation(t)
	s.run(s.list(storyHeader+firstList+"Làng Kép;2;1;Vũ Văn Mới;Chủ hộ;Nam;01/02/1980\n"+known, day(1, 1)), s.options())
	var merger []population.Entry
	s.View(func(v *register.View) {
		for _, h := range v.HouseholdsOf(v.AreaByNumber(2)) {
			n := population.HouseholdNumber{Number: h.Number.Number + 10}
			merger = append(merger, population.HouseholdChanged{Household: h.ID, Area: v.AreaByNumber(1), Number: n, Date: day(3, 1)})
		}
		merger = append(merger, population.AreaDefined{ID: v.AreaByNumber(2), Number: 2, Unit: 23764, Hamlet: "Làng Kép", Closed: true, Date: day(3, 1)})
	})
	s.MustConfirm(2, "test", merger...)
	s.review(s.list(storyHeader+added+known, day(7, 1)), importer.Decisions{"place": importer.Reject})
	for name, want := range map[string]int{"Vũ Văn Mới": 2, "Lê Văn An": 4, "Tô Văn Minh": 1} {
		head := s.resident(name)
		s.View(func(v *register.View) {
			if got := len(v.Members(head.Household())); got != want {
				t.Errorf("got %d members in the household of %s, want %d", got, name, want)
			}
		})
	}
}
