//go:build e2e

package phonesite_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// Two sisters marry men called Đỗ Văn Khoa. One is their neighbor. The other is from another commune, although
// the area has a second bachelor of that name.
func TestPhoneSaysWhoTheSpouseIs(t *testing.T) {
	w := newFixture(t)
	single := func(name string, relation population.Code, sex population.Sex, age uint16) population.Member {
		born := population.Date{Year: w.desk.Today().Year - age, Month: 1, Day: 1}
		facts := population.Facts{Name: name, Sex: sex, Born: born, Marital: population.NeverMarried, Residence: population.ResPresent}
		return population.Member{Relation: relation, Facts: facts}
	}
	open := func(number uint32, members ...population.Member) []population.ID {
		e := population.HouseholdOpened{Type: population.KindFamily, Area: w.area, Number: population.HouseholdNumber{Number: number}, Date: w.desk.Today(), Members: members}
		a, err := w.desk.Registrar.Record(t.Context(), officer, registrar.Command{Entries: []population.Entry{e}, ConfirmAll: "đã hỏi"})
		if err != nil || a.Status != registrar.StatusRecorded {
			t.Fatal(a, err)
		}
		return a.IDs[1:]
	}
	sisters := open(9002, single("Lê Thị Gấm", population.RelHead, population.Female, 26), single("Lê Thị Lụa", population.RelSibling, population.Female, 23))
	neighbor := open(9003, single("Đỗ Thị Mây", population.RelHead, population.Female, 55), single("Đỗ Văn Khoa", population.RelChild, population.Male, 28))[1]
	bachelor := open(9004, single("Đỗ Văn Khoa", population.RelHead, population.Male, 31))[0]

	h := newThumb(t, start(t, ""))
	h.pair(w, w.invite())
	h.hasRules()
	for bride, answer := range []string{"Đỗ Văn Khoa, 28 tuổi, hộ 9003 (Đỗ Thị Mây)", "Người xã khác"} {
		h.write(entry{"9002", "Kết hôn", []string{[]string{"Lê Thị Gấm", "Lê Thị Lụa"}[bride], "Hôm nay", "Vợ hoặc chồng=Đỗ Văn Khoa"}})
		h.shows("Đỗ Văn Khoa, 31 tuổi, hộ 9004 (chủ hộ)")
		h.looked("42-namesakes")
		h.tap(answer)
		h.save()
	}
	h.tap("Phiếu")
	h.tap("Xong phiếu")
	h.tap("Đúng, nộp phiếu")
	h.shows("Đã báo xong")
	w.byHub(h)
	w.approve(w.slip().Key)

	err := w.desk.View(t.Context(), func(v *register.View) error {
		for id, want := range map[population.ID]population.ID{sisters[0]: neighbor, sisters[1]: 0} {
			if p := v.Person(id); p.Marital != population.Married || p.Spouse != want {
				t.Errorf("%s: got marital status %d and spouse %v, want her married with spouse %v", p.Name, p.Marital, p.Spouse, want)
			}
		}
		if got := v.Person(bachelor).Marital; got != population.NeverMarried {
			t.Errorf("the other Đỗ Văn Khoa: got marital status %d, want him unmarried", got)
		}
		return v.Err()
	})
	if err != nil {
		t.Fatal(err)
	}
}
