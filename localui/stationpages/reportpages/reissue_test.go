package reportpages_test

import (
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/stationstatus"
)

const reissue = pagekit.ReissuePath

// A commune has three persons, one of whom died in the opening month.
type commune struct {
	*pagetest.Station
	officer *pagetest.Browser
	ids     []population.ID
	death   uint64
	acked   atomic.Uint64 // the newest record at the province
}

func newCommune(t *testing.T, opened population.Date) *commune {
	c := new(commune)
	c.Station = pagetest.New(t, pagetest.WithLists, func(w *pagetest.Station, o *stationpages.Options) {
		o.Status = func() stationstatus.Status { st := w.Status(); st.Acked = c.acked.Load(); return st }
	}).WithUsers()
	c.ids = c.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: c.AreaID(1), Number: population.HouseholdNumber{Number: 1}, Date: opened,
		Members: []population.Member{
			pagetest.Resident("Lê Văn An", population.RelHead, population.Male, 1970),
			pagetest.Resident("Lê Văn Tài", population.RelOther, population.Male, 1940),
			pagetest.Resident("Hà Thị Mận", population.RelOther, population.Female, 1945),
		}}).IDs
	c.RecordConfirmed(population.Death{Person: c.ids[2], Date: opened.AddDays(9)})
	c.death, c.officer = c.LastSeq(), c.Login("nam")
	return c
}

func (c *commune) sign(periods ...string) {
	c.T.Helper()
	for _, p := range periods {
		c.officer.SignReport(p).MustContain("đã ký, lần 1")
	}
}

func (c *commune) annulDeath() {
	c.RecordConfirmed(population.Annulment{First: c.death, Last: c.death, Common: population.Common{Note: "ghi nhầm"}})
}

// Nineteen editions need two commands.
func TestOneFormReissuesEverything(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 1, 1))
	b := c.officer
	for p := population.MonthPeriod(2026, 1); p <= population.MonthPeriod(2027, 2); p++ {
		c.sign(p.String())
	}
	c.sign("2026-Q1", "2026-Q2", "2026-Q3", "2026-Q4", "2026")
	c.acked.Store(c.LastSeq())
	c.RecordConfirmed(population.Death{Person: c.ids[3], Date: pagetest.Day(2027, 2, 3)}) // late
	omits(b.Get("/"), t, reissue)
	omits(b.Get("/thang?ky=2027-02"), t, reissue)
	first := b.Get("/thang.csv?ky=2026").Body

	c.annulDeath()
	b.Get("/").MustContain(`class="btn main-act" href="`+reissue, "và 16 báo cáo khác")
	b.Get("/thang?ky=2026").MustContain(`class="btn main-act" href="` + reissue)
	b.Get("/thong-ke").MustContain(reissue)
	form, otherTab := b.Get(reissue).HiddenFields(), b.Get(reissue).HiddenFields()
	reader := c.Login("kiem")
	reader.Get("/").MustContain(reissue)
	omits(reader.Get(reissue).MustContain("Năm 2026"), t, "nguoi-lap")
	reader.Post(reissue, form).Is(http.StatusForbidden)

	before := c.LastSeq()
	var clicks sync.WaitGroup
	for _, f := range []url.Values{form, form, otherTab} {
		tab := *b
		clicks.Go(func() { tab.Post(reissue, f).MustContain("đều khớp với sổ", "Năm 2026: đã ký, lần 2") })
	}
	clicks.Wait()
	if got := c.LastSeq() - before; got != 19 {
		t.Errorf("got %d new records, want 19", got)
	}
	c.View(func(v *register.View) {
		for m, k := range report.LatestEditions(v) {
			r, err := report.FromSigned(v, k)
			if err != nil {
				t.Fatal(err)
			}
			if r.Line("deaths").Total != 0 || r.Line("end").Total != 3 || r.Line("corrected_in").Total != 0 {
				t.Errorf("%s: got %v, want 3 persons, no death and no correction", m, r.Balance)
			}
		}
	})
	omits(b.Get("/").MustContain("Báo cáo chưa tới tỉnh: Tháng 01/2026 lần 2"), t, reissue, "Tỉnh đã nhận:")
	c.acked.Store(c.LastSeq())
	omits(b.Get("/").MustContain("Tỉnh đã nhận: Tháng 01/2026 lần 2"), t, "chưa tới tỉnh")

	b.Get("/thang?ky=2026").MustContain("Xem lần 1")
	b.Get("/thang?ky=2026&lan=1").MustContain("đã ký, lần 1", "Đây là bản cũ")
	b.Get("/thang.pdf?ky=2026&lan=1").MustBePDF()
	b.Get("/thang?ky=2026&lan=3").Is(http.StatusNotFound)
	if got := b.Get("/thang.csv?ky=2026&lan=1").Body; got != first {
		t.Errorf("first edition: got\n%s\nwant\n%s", got, first)
	}
}

func TestSigningWhileAnEditionIsDue(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 9, 1))
	b := c.officer
	c.sign("2026-09", "2026-Q3", "2026-10", "2026-11", "2026-12", "2027-01")
	c.annulDeath()
	omits(b.Get("/thang/khoa?ky=2027-02").MustContain(reissue), t, "Không có gì vướng")
	stale := b.Get(reissue).HiddenFields()

	b.Get("/thang/khoa?ky=2026-Q4").MustContain("phát hành lại luôn 5 báo cáo")
	omits(b.SignReport("2026-Q4").MustContain("đã ký, lần 1"), t, "Đính chính kỳ trước", reissue)
	b.Get("/thang?ky=2026-12").MustContain("đã ký, lần 2")
	b.Get("/").MustContain("Cần phát hành lại: Tháng 01/2027<")

	fresh := b.Post(reissue, stale).Is(http.StatusUnprocessableEntity).MustContain("Số liệu đã đổi").HiddenFields()
	b.Post(reissue, fresh).MustContain("đều khớp với sổ")
}

func TestHomeLeadsThroughTheYearsEnd(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 10, 1))
	b := c.officer
	const december, next, compared = "/thang/khoa?ky=2026-12", `class="btn main-act" href="`, `class="done" id="buoc-lists"`
	compare := func(event population.ListEvent, to population.Date) {
		c.MustRecord(2, population.ListCompared{Source: population.SourceCivilRegistry, Event: event, Date: pagetest.Day(2027, 1, 5), From: pagetest.Day(2026, 1, 1), To: to, Both: 1})
	}
	c.sign("2026-10", "2026-11")
	omits(b.Get("/").MustContain("Năm 2026 · 03-DSX", "Quý 4/2026: chưa ký 02-DSX, đã quá hạn 21/01/2027"), t, compared, "Quý 3/2026")
	b.Get(december).MustContain("danh sách sinh, chết")
	compare(population.ListBirths, pagetest.Day(2026, 11, 30))
	compare(population.ListDeaths, pagetest.Day(2026, 10, 31))
	b.Get(december).MustContain("danh sách chết với tư pháp, công an từ tháng 11/2026")
	compare(population.ListDeaths, pagetest.Day(2026, 12, 31))
	omits(b.Get(december), t, "Chưa đối chiếu")
	b.Get("/").MustContain(compared)

	c.sign("2026-12")
	b.Get("/").MustContain("Quý 4/2026 · 02-DSX", next+"/so-lieu?ky=2026-Q4")
	figures := population.FiguresGiven{Period: population.MonthPeriod(2026, 12)}
	for what := range population.Code(25) {
		figures.Figures = append(figures.Figures, population.Figure{What: what + 1})
	}
	c.RecordConfirmed(figures)
	b.Get("/").MustContain(next + `/thang/khoa?ky=2026-Q4&amp;ky-chung=1"`)
	c.sign("2026-Q4")
	b.Get("/").MustContain(next+`/thang/khoa?ky=2026"`, "Báo cáo chưa tới tỉnh: Quý 4/2026")
	b.Get("/thang?ky=2026").MustContain("21/01/2027, đã quá hạn")
	b.Get("/thong-ke").MustContain("Mở báo cáo Năm 2026")
	omits(c.Login("kiem").Get("/").MustContain("chưa ký 03-DSX"), t, "Không có việc nào khác")
	c.sign("2026")
	omits(b.Get("/"), t, "02-DSX", "03-DSX")

	c.ClockOffset.Store(int64(20 * 24 * time.Hour)) // 9 April
	c.Login("nam").Get("/").MustContain("Quý 1/2027: chưa ký 02-DSX, hạn nộp 21/04/2027")
}
