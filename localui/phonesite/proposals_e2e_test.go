//go:build e2e

package phonesite_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"testing"

	"tramxa/appliance/lib/testfiles"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui/phonesite"
)

// TestShortDates runs the cases of slipentry's TestShortDates in the phone's script.
func TestShortDates(t *testing.T) {
	cases, err := os.ReadFile(testfiles.Path(t, "appliance/fieldwork/slipentry/testdata/dates.json"))
	if err != nil {
		t.Fatal(err)
	}
	site, err := phonesite.NewSite(nil)
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(site)
	defer srv.Close()
	got := start(t, "").Open(srv.URL).Eval(`import("/dom.js").then((m) => JSON.stringify(` + string(cases) + `.map((c) => {
		const d = m.readDate(c.typed, c.month, m.parseDate(c.today), c.column);
		return {...c, got: d ? m.showDate(d) : ""};
	}).filter((c) => c.got !== c.want)))`)
	if got != "[]" {
		t.Errorf("wrong: %s", got)
	}
}

// The phone shows the lines of the printed sheet, proposes the birth order, and offers a
// marriage without the detour through the changes of table 6.
func TestPhoneProposes(t *testing.T) {
	w := newFixture(t)
	member := func(name string, relation, marital population.Code, sex population.Sex, age uint16) population.Member {
		born := population.Date{Year: w.desk.Today().Year - age, Month: 1, Day: 1}
		return population.Member{Relation: relation, Facts: population.Facts{Name: name, Sex: sex, Born: born, Marital: marital, Residence: population.ResPresent}}
	}
	record := func(e population.Entry) []population.ID {
		a, err := w.desk.Registrar.Record(t.Context(), officer, registrar.Command{Entries: []population.Entry{e}, ConfirmAll: "đã hỏi"})
		if err != nil || a.Status != registrar.StatusRecorded {
			t.Fatal(a, err)
		}
		return a.IDs
	}
	ids := record(population.HouseholdOpened{Type: population.KindFamily, Area: w.area, Number: population.HouseholdNumber{Number: 9002}, Date: w.desk.Today(), Members: []population.Member{
		member("Lê Văn Cha", population.RelHead, population.Married, population.Male, 44),
		member("Võ Thị Mẹ", population.RelSpouse, population.Married, population.Female, 41),
		member("Lê Văn Chú", population.RelSibling, population.NeverMarried, population.Male, 38),
		member("Lê Văn Cả", population.RelChild, population.NeverMarried, population.Male, 21),
		member("Lê Văn Út", population.RelChild, population.NeverMarried, population.Male, 9)}})
	record(population.Departure{Household: ids[0], Persons: ids[3:4], Date: w.desk.Today()})

	h := newThumb(t, start(t, ""))
	h.pair(w, w.invite())
	h.hasRules()
	h.write(entry{"9002", "Trẻ sinh ra", []string{"Họ và tên con=Lê Thị Nụ", "Nữ", "Hôm nay"}})
	h.looked("40-birth-order")
	h.save()
	h.Until(`[...document.querySelectorAll("details.person .no")].map((e) => e.textContent).join(" ")`, "1 2 4 5")
	h.tap("Ghi việc mới")
	h.tap("Kết hôn")
	h.title("Kết hôn")
	h.tap("Lê Văn Cả")
	h.fill("Vợ hoặc chồng", "Nay Thị Xa Xôi")
	h.tap("Hôm nay")
	h.tap("Có")
	h.looked("41-marriage")
	h.save()
	h.tap("Phiếu")
	h.tap("Xong phiếu")
	h.tap("Đúng, nộp phiếu")
	h.shows("Đã báo xong")
	w.byHub(h)
	w.approve(w.slip().Key)

	var got []string
	err := w.desk.View(t.Context(), func(v *register.View) error {
		return v.EntriesOfPeriod(population.PeriodOf(w.desk.Today()), func(l population.LiveEntry) bool {
			switch e := l.Entry.(type) {
			case population.Birth:
				got = append(got, "order "+strconv.Itoa(int(e.Order)))
			case population.Marriage:
				got = append(got, fmt.Sprint(e.A == ids[4], " kin ", e.Kin))
			}
			return true
		})
	})
	if want := []string{"order 3", "true kin true"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the book has %q, want %q; %v", got, want, err)
	}
}
