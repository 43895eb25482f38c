package reportpages_test

import (
	"net/http"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages/pagetest"
)

const signStep, signAll = "Chốt và ký 01-DSX", "Chốt và ký tất cả"

// atDecember returns a commune with a death in November, and its officer on the page that signs December.
func atDecember(t *testing.T) (*commune, *pagetest.Mouse) {
	c := newCommune(t, pagetest.Day(2026, 11, 1))
	c.sign("2026-11")
	m := c.officer.Mouse()
	m.Follow(signStep).MustContain("Tháng 12/2026, Quý 4/2026, Năm 2026", "01-DSX", "02-DSX", "03-DSX")
	return c, m
}

// wantFirstEditions checks the population at the end of each period, and that no report needs a new edition.
func (c *commune) wantFirstEditions(persons int, periods ...string) {
	c.T.Helper()
	for _, period := range periods {
		c.officer.Get("/thang?ky=" + period).MustContain("đã ký, lần 1")
		m, _ := report.ParseMonths(period) // the page has accepted it
		c.View(func(v *register.View) {
			r, err := report.FromSigned(v, report.SignedReport(v, m.Form(), m))
			if err != nil {
				c.T.Fatal(err)
			}
			if got := r.Line("end").Total; got != persons {
				c.T.Errorf("%s: got %d persons, want %d", period, got, persons)
			}
		})
	}
	c.officer.Get(reissue).MustContain("đều khớp với sổ")
}

func TestYearIsSignedInFiveClicks(t *testing.T) {
	c, m := atDecember(t)
	var zeros []string
	for name := range m.Follow("số liệu của xã chưa ghi").FieldValues() {
		if strings.HasPrefix(name, "so.") {
			zeros = append(zeros, name, "0")
		}
	}
	m.Press("Lưu", zeros...).Is(http.StatusOK)
	form := asProposed(m.Follow("Xem và ký"))
	m.Press(signAll).MustContain("Đã ký cả Quý 4/2026", "Đã ký cả Năm 2026")
	if m.Clicks > 5 {
		t.Errorf("got %d clicks, want at most 5", m.Clicks)
	}
	c.officer.Post("/thang/khoa", form).Is(http.StatusOK) // a double click
	c.wantFirstEditions(2, "2026-12", "2026-Q4", "2026")
}

func TestReportPagesLeadToSigningTogether(t *testing.T) {
	c, _ := atDecember(t)
	for _, path := range []string{"/thang?ky=2026-12", "/thang/khoa?ky=2026-Q4", "/thang/khoa?ky=2026"} {
		c.officer.Get(path).MustContain(`href="/thang/khoa?ky=2026-12&amp;ky-chung=1"`)
	}
}

func TestQuarterIsSignedWithItsLastMonth(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 8, 1))
	c.sign("2026-08")
	m := c.officer.Mouse()
	m.Follow(signStep)
	omits(m.Follow("Chỉ ký Tháng 09/2026"), t, signAll)
	m.Follow("Ký cùng Quý 3/2026")
	omits(m.Press(signAll), t, "Đã ký cả Năm")
	c.wantFirstEditions(2, "2026-09", "2026-Q3")
}

func TestSigningTogetherAfterAChange(t *testing.T) {
	for _, test := range []struct {
		name, want string
		persons    int
		meanwhile  func(*commune)
	}{
		{"death annulled", "Số liệu đã đổi", 3, (*commune).annulDeath},
		{"figures of the quarter", "Số liệu đã đổi", 2, func(c *commune) {
			given := population.FiguresGiven{Period: population.MonthPeriod(2026, 12)}
			for what := range population.Code(25) {
				given.Figures = append(given.Figures, population.Figure{What: what + 1})
			}
			c.RecordConfirmed(given)
		}},
		{"month signed", "ký phần còn lại", 2, func(c *commune) { c.sign("2026-12") }},
		{"quarter signed", "ký phần còn lại", 2, func(c *commune) { c.sign("2026-12", "2026-Q4") }},
		{"year signed", "ký phần còn lại", 2, func(c *commune) { c.sign("2026-12", "2026") }},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, m := atDecember(t)
			test.meanwhile(c)
			before := c.LastSeq()
			m.Press(signAll).Is(http.StatusUnprocessableEntity).MustContain(test.want)
			if got := c.LastSeq() - before; got != 0 {
				t.Errorf("got %d new records, want 0", got)
			}
			m.Press("Chốt và ký").Is(http.StatusOK)
			c.wantFirstEditions(test.persons, "2026-12", "2026-Q4", "2026")
		})
	}
}

// Fourteen due editions make the form need two commands. A power cut between them must leave December open.
func TestClosingAndFirstEditionsAreOneCommand(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 1, 1))
	for p := population.MonthPeriod(2026, 1); p.Month() < 12; p++ {
		c.sign(p.String())
	}
	c.sign("2026-Q1", "2026-Q2", "2026-Q3")
	c.annulDeath()
	m := c.officer.Mouse()
	m.Follow(signStep).MustContain("phát hành lại luôn 14 báo cáo")
	m.Press(signAll).Is(http.StatusOK)
	c.wantFirstEditions(3, "2026-12", "2026-Q4", "2026")
	c.View(func(v *register.View) {
		closing, _ := v.Meta(v.ClosingOf(v.LastClosed()))
		year, _ := v.Meta(v.NewestSeq())
		if got, want := year.Envelope.DeviceSeq, closing.Envelope.DeviceSeq; got != want {
			t.Errorf("got command %d for the year, want the closing's command %d", got, want)
		}
	})
}

func TestRefusalNamesTheChangedFigures(t *testing.T) {
	c, m := atDecember(t)
	omits(m.Page, t, "số vừa đổi")
	c.annulDeath()
	m.Press(signAll).Is(http.StatusUnprocessableEntity).
		MustContain("Chưa ký.", "ký lại", "<summary>Quý 4/2026: ", "<summary>Năm 2026: ", ": 1 → <b>0</b>", ": 2 → <b>3</b>")
}
