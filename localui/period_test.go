package localui

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

func months(t *testing.T, text string) report.Months {
	t.Helper()
	m, err := report.ParseMonths(text)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func visitOf(t *testing.T, target string) *Visit {
	t.Helper()
	locales, err := LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	return &Visit{Localizer: Localizer{locales["vi"], "vi"}, r: httptest.NewRequest("GET", target, nil)}
}

func TestPeriodArrows(t *testing.T) {
	for _, tt := range []struct {
		kinds             Periods
		shown, prev, next string
	}{
		{Months, "2026-12", "ky=2026-11", "ky=2027-01"},
		{Months, "2027-01", "ky=2026-12", ""},
		{Months, "2025-03", "", "ky=2025-04"},
		{Months, "2020-03", "", "ky=2020-04"},
		{Quarters, "2026-Q4", "ky=2026-Q3", "ky=2027-Q1"},
		{Years, "2026", "nam=2025", "nam=2027"},
		{AllPeriods, "2026-01..2026-09", "ky=2025-01..2025-09", "ky=2027-01..2027-09"},
		{AllPeriods, "2026-04..2026-05", "ky=2026-02..2026-03", "ky=2026-06..2026-07"},
	} {
		v := visitOf(t, "/p")
		v.OfferPeriods(PeriodChoice{Path: "/p", Kinds: tt.kinds, Shown: months(t, tt.shown), First: population.MonthPeriod(2025, 3), Last: population.MonthPeriod(2027, 1)})
		prev, next := strings.TrimPrefix(v.Picker.Prev, "/p?"), strings.TrimPrefix(v.Picker.Next, "/p?")
		if prev != tt.prev || next != tt.next {
			t.Errorf("%s: got arrows %q and %q, want %q and %q", tt.shown, prev, next, tt.prev, tt.next)
		}
	}
}

// Every link names a period that the page can show, and keeps the page's parameters. Every month is at most two clicks away.
func TestPeriodLinks(t *testing.T) {
	random := rand.New(rand.NewPCG(90, 1))
	for range 300 {
		c := PeriodChoice{Path: "/p", Kept: url.Values{"thon": {"Làng Kép & Mới"}}, Kinds: []Periods{Months, Quarters, Years, AllPeriods}[random.IntN(4)]}
		c.First = population.MonthPeriod(2020+random.IntN(6), 1+random.IntN(12))
		c.Last = c.First + population.Period(random.IntN(100))
		pick := func() report.Months {
			month := c.First + population.Period(random.IntN(int(c.Last-c.First)+1))
			m, _ := c.Kinds.fit(report.Months{From: month, To: month})
			return m
		}
		c.Shown = pick()
		reached := make(map[report.Months]bool)
		for _, m := range periodLinks(t, c) {
			next := c
			next.Shown = m
			for _, m := range periodLinks(t, next) {
				reached[m] = true
			}
		}
		if want := pick(); !reached[want] {
			t.Errorf("%+v: got no way to %s, want one of two clicks", c, want)
		}
	}
}

func periodLinks(t *testing.T, c PeriodChoice) (all []report.Months) {
	v := visitOf(t, "/p")
	v.Scope.Code = "52"
	v.OfferPeriods(c)
	links := v.Picker.Others
	for _, year := range v.Picker.Years {
		links = slices.Concat(links, year.Months, year.Longer)
	}
	for _, link := range links {
		u, err := url.Parse(link.Href)
		if err != nil {
			t.Fatal(err)
		}
		q := u.Query()
		m := months(t, q.Get("ky")+q.Get("nam"))
		if fit, _ := c.Kinds.fit(m); fit != m || m.To < c.First || m.From > c.Last || q.Get("thon") != "Làng Kép & Mới" || q.Get("don-vi") != "52" {
			t.Fatalf("%+v: got link %s, want an offered period and the page's parameters", c, link.Href)
		}
		all = append(all, m)
	}
	return all
}

func TestMenuKeepsChosenPeriod(t *testing.T) {
	for _, tt := range []struct{ target, shown, want string }{
		{"/p", "2026-12", "[/ /thang /phieu /so-lieu /chi-tieu]"},
		{"/p?ky=2026-07", "2026-07", "[/ /thang?ky=2026-07 /phieu?ky=2026-07 /so-lieu?ky=2026-Q3 /chi-tieu?nam=2026]"},
		{"/p?ky=2026-Q2", "2026-Q2", "[/ /thang?ky=2026-Q2 /phieu?ky=2026-06 /so-lieu?ky=2026-Q2 /chi-tieu?nam=2026]"},
		{"/p?ky=2027-02", "2027-02", "[/ /thang /phieu /so-lieu /chi-tieu]"}, // the month has no slips yet
		{"/p?ky=2015", "2015", "[/ /thang /phieu /so-lieu /chi-tieu]"},       // the year has no report forms
		{"/p?tu=11/2025&den=2/2026", "2025-11..2026-02", "[/ /thang?ky=2025-11..2026-02 /phieu?ky=2026-02 /so-lieu /chi-tieu]"},
	} {
		v := visitOf(t, tt.target)
		v.OfferPeriods(PeriodChoice{Path: "/p", Kinds: AllPeriods, Shown: months(t, tt.shown), First: population.MonthPeriod(2025, 1), Last: population.MonthPeriod(2027, 1)})
		menu := []MenuItem{{Href: "/"}, {Href: "/thang", Periods: AllPeriods}, {Href: "/phieu", Periods: Months},
			{Href: "/so-lieu", Periods: Quarters}, {Href: "/chi-tieu", Periods: Years}}
		keepPeriod(menu, v.Picker)
		var got []string
		for _, item := range menu {
			got = append(got, item.Href)
		}
		if fmt.Sprint(got) != tt.want {
			t.Errorf("%s: got menu %v, want %s", tt.target, got, tt.want)
		}
	}
}

func TestMenuDoesNotWidenAPeriodForAMonthlyPage(t *testing.T) {
	for _, tt := range []struct {
		kinds       Periods
		shown, want string
	}{
		{Months | Quarters | Years, "2026-01..2026-06", "/p"},
		{Months | Quarters | Years | YearParts, "2026-01..2026-06", "/p?ky=2026-01..2026-06"},
		{Months | Quarters | Years | YearParts, "2026-03..2026-08", "/p"},
		{Years, "2026-03..2026-08", "/p?nam=2026"},
	} {
		p := PeriodPicker{chosen: months(t, tt.shown)}
		if got := p.keptBy(MenuItem{Href: "/p", Periods: tt.kinds}); got != tt.want {
			t.Errorf("%s, kinds %b: got link %s, want %s", tt.shown, tt.kinds, got, tt.want)
		}
	}
}
