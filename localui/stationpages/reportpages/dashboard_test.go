package reportpages_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/muddletest"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

func TestDashboardAndHamletPoints(t *testing.T) {
	papers, err := cryptfile.Open(t.TempDir(), make([]byte, 32), nil)
	if err != nil {
		t.Fatal(err)
	}
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Documents = papers }).WithUsers()
	b := w.Login("nam")
	b.Get("/thong-ke").Is(http.StatusOK).MustContain("chưa có ai")
	w.AddFamily()
	for _, page := range []string{"/thong-ke", "/du-bao", "/nien-giam?so-nho=1"} {
		b.Get(page).Is(http.StatusOK).MustContain("Tháp dân số", "chưa chốt sổ")
	}
	b.Get("/nien-giam").Is(http.StatusOK).MustContain("làm tròn đến 5")
	var hamlet string
	w.View(func(v *register.View) { hamlet = v.Areas()[0].Hamlet })
	b.Get("/ban-do").MustContain(hamlet, "Thôn chưa đặt vị trí")
	b.Post("/ban-do/thon", url.Values{"thon." + hamlet: {"gần suối"}}).Is(http.StatusUnprocessableEntity).MustContain("Cần vĩ độ", `value="gần suối"`)
	if page := b.Post("/ban-do/thon", url.Values{"thon." + hamlet: {"13,9718 108,0151"}}).Is(http.StatusOK); strings.Contains(page.Body, "Thôn chưa đặt vị trí") {
		t.Error("the hamlet still has no place")
	}
	b.Get("/ban-do/thon").MustContain(`value="13.97180, 108.01510"`)
	w.Login("tho").Get("/thong-ke").Is(http.StatusForbidden)
}

func TestDashboardCoversTheReportedMonths(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2027, 1, 1))
	b := w.Login("nam")
	b.Get("/thong-ke").Is(http.StatusOK).MustContain("<b>2</b> tháng đã qua chưa chốt sổ", `href="/thang?ky=2027-01"`, "chưa có tỷ suất", "chưa rõ tỷ lệ sử dụng", "theo sổ hiện nay")

	imported := pagetest.Day(2027, 2, 15)
	area := w.MustRecord(2, population.AreaDefined{Number: 9, Unit: 23764, Hamlet: "Làng Mới", Date: imported}).IDs[0]
	ids := w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 1}, Date: imported,
		Members: []population.Member{
			pagetest.Resident("Hồ Văn Tư", population.RelHead, population.Male, 1980), pagetest.Resident("Hồ Thị Năm", population.RelParent, population.Female, 1950),
		}}).IDs
	w.MustRecord(2, population.Death{Person: ids[2], Date: pagetest.Day(2027, 2, 20)})
	for month := 1; month <= 2; month++ {
		w.MustRecord(2, population.PeriodClosed{Period: population.MonthPeriod(2027, month)})
	}
	// The new hamlet has one death, and one person for 14 days: 1000 * 365 / 14.
	b.Get("/thong-ke/bang?chi-so=death_rate&ky=2027-02").Is(http.StatusOK).MustContain("Làng Mới", "26.071,4")
	b.Get("/thang?ky=2027-02").MustContain("Số liệu theo sổ hiện nay")
}

// TestYearbookEqualsThatOfNewPages compares pages that have kept their hamlets with pages that have
// kept nothing, after saves, changes of the territory and new days.
func TestYearbookEqualsThatOfNewPages(t *testing.T) {
	var options *stationpages.Options
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { options = o })
	m := muddletest.New(1, 12, 40)
	opening := m.Opening()
	w.WriteUnchecked(0, opening...)
	w.WriteUnchecked(0, m.Add(population.UserCreated{Number: 1, Login: "nam", Name: "Nam", Role: population.RoleOfficer}))
	kept, path := w.Server, fmt.Sprint("/nien-giam?ky=", muddletest.Start.Year())
	for step := range population.Period(9) {
		switch per := muddletest.Start + step; step % 4 {
		case 2:
			area := opening[step/4].(population.AreaDefined).ID
			w.WriteUnchecked(0, m.Add(population.HamletDefined{Name: "Thôn 3", Areas: []population.ID{area}, Date: per.First()}))
		case 3:
			w.ClockOffset.Add(int64(8 * 24 * time.Hour))
		default:
			w.WriteUnchecked(0, m.Month(per, 30)...)
		}
		got := w.Login("nam").Get(path).Is(http.StatusOK).MustContain("Thôn 2", "×").Text()
		pages, err := stationpages.New(*options)
		if err != nil {
			t.Fatal(err)
		}
		w.Server = httptest.NewServer(pages)
		want := w.Login("nam").Get(path).Is(http.StatusOK).Text()
		w.Server.Close()
		w.Server = kept
		if got != want {
			t.Fatalf("step %d: got the yearbook\n%s\nwant\n%s", step, got, want)
		}
	}
}

func TestDashboardHasNoRateWithoutAClosedMonth(t *testing.T) {
	w, ids := pagetest.NewOpenedOn(t, pagetest.Day(2027, 2, 27))
	w.MustRecord(2, population.Death{Person: ids[3], Date: pagetest.Day(2027, 2, 28)})
	b := w.Login("nam")
	b.Get("/thong-ke/bang?chi-so=death_rate&ky=2027").Is(http.StatusOK).MustContain(`>⚠ Kỳ này chưa chốt tháng nào`)
	page := b.Get("/thong-ke?ky=2027").Is(http.StatusOK).MustContain("chưa có tỷ suất")
	if got, want := page.Text(), "Mức sinh – Chưa chốt tháng"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}

func TestDashboardOffersItsYearsNewestFirst(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 1, 1))
	page := w.Login("nam").Get("/thong-ke?ky=2026").Is(http.StatusOK).Body
	var years []string
	for _, m := range regexp.MustCompile(`href="/thong-ke\?ky=(20\d\d)"[^>]*>Cả năm<`).FindAllStringSubmatch(page, -1) {
		years = append(years, m[1])
	}
	if got, want := strings.Join(years, " "), "2027 2026"; got != want {
		t.Errorf("got the years %s, want %s", got, want)
	}
}

func TestDashboardIncludesCarriedTotals(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 7, 1))
	january := population.MonthPeriod(2026, 1)
	w.MustRecord(2, population.TotalsCarried{From: january, To: january + 2, Totals: []population.RowTotal{{Formula: "births", Value: 17}}})
	b := w.Login("nam")
	for _, period := range []string{"2026", "2026-Q1"} {
		b.Get("/thong-ke?ky="+period).Is(http.StatusOK).MustContain("<b>17</b>", "sinh 0/17")
	}
}
