package dashboard

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/rates"
)

var (
	testToday = population.Date{Year: 2027, Month: 1, Day: 10}
	december  = population.MonthPeriod(2026, 12)
	january   = december - 11
)

// A testBook describes a commune's book up to December 2026. Zero values give 12,000 persons and three closed years.
type testBook struct {
	persons, unknownAge int32
	before, now         int32 // births in each month before 2026, and of 2026
	deaths              int32 // in each month
	opened, last        population.Period
	lateDays            int // days of the first month before the opening
	gaps                []population.Period
	open                bool                                            // the last month is not closed
	change              func(per population.Period, m *indicator.Month) // if set, edits each month
}

func (b testBook) book() indicator.Book {
	if b.persons == 0 {
		b.persons = 12000
	}
	if b.opened == 0 {
		b.opened = january - 24
	}
	if b.last == 0 {
		b.last = december
	}
	span := coverage.Span{Opened: b.opened.First().AddDays(b.lateDays), Last: b.last, Closed: b.last, Gaps: b.gaps, Today: testToday}
	if b.gaps != nil {
		span.Closed = b.gaps[0] - 1
	} else if b.open {
		span.Closed--
	}
	months := make([]indicator.Month, december+2-b.opened)
	for n := range months {
		m, per := &months[n], b.opened+population.Period(n)
		m.Persons[population.Female][30], m.Persons[population.Male][70] = b.persons*3/4, b.persons/4
		m.Persons[population.Male][indicator.UnknownAge] = b.unknownAge
		if span.Contains(per) {
			m.Events[indicator.Births], m.Events[indicator.Deaths] = b.before, b.deaths
			if per >= january {
				m.Events[indicator.Births] = b.now
			}
		}
		if b.change != nil {
			b.change(per, m)
		}
	}
	return indicator.Book{Series: indicator.Series{First: b.opened, Months: months}, Span: span, MethodsAtOpening: true}
}

// show builds a page for communes named A, B, C… The query's default period is 2026.
func show(t *testing.T, path, query string, build func(*view) *document, books ...testBook) *document {
	t.Helper()
	return showTo(t, false, path, query, build, books...)
}

// showTo is like show, for a user of another agency if external is set.
func showTo(t *testing.T, external bool, path, query string, build func(*view) *document, books ...testBook) *document {
	t.Helper()
	var parts []indicator.Place
	for n, b := range books {
		name := string(rune('A' + n))
		parts = append(parts, indicator.NewPlace(name, "Xã "+name, testToday, b.book()))
	}
	land := Data{Region: &indicator.Region{Place: indicator.Merge(parts...), Parts: parts}, Coverage: func(m report.Months, _ string) (report.Cover, error) {
		c := report.Cover{ByCommune: make(map[string]coverage.State)}
		for _, p := range parts {
			c.ByCommune[p.Code] = p.Books[0].Span.State(m.From, m.To)
			c.States.Add(c.ByCommune[p.Code])
		}
		return c, nil
	}}
	r, err := localui.SharedRenderer()
	if err != nil {
		t.Fatal(err)
	}
	q, _ := url.ParseQuery(query)
	d, err := (&view{Localizer: localui.Localizer{Locale: r.Locales["vi"], Lang: "vi"}, path: path, query: q, external: external}).build(land, build)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// partlyEntered has as many births every month, but few of those of its open December are entered.
var partlyEntered = testBook{before: 900, now: 900, open: true, change: func(per population.Period, m *indicator.Month) {
	if per == december {
		m.Events[indicator.Births] = 10
	}
}}

func TestChangeNeedsComparablePeriods(t *testing.T) {
	usual := testBook{before: 20, now: 30}
	for _, c := range []struct {
		name, query, want string
		sameBooks         bool
		books             []testBook
	}{
		{"complete", "", "▲ 50,0%", false, []testBook{usual}},
		{"fall", "", "▼ 25,0%", false, []testBook{{before: 20, now: 15}}},
		{"no year before", "", "", false, []testBook{{now: 30, opened: january}}},
		{"part of the year before", "", "", false, []testBook{{before: 20, now: 30, opened: january - 3}}},
		{"a large book joins", "", "", false, []testBook{usual, {now: 30, opened: january}}},
		{"a small book joins", "", "▲ 50,0%", true, []testBook{usual, {persons: 1000, now: 3, opened: january}}},
		{"silent for a quarter", "", "▲ 50,0%", true, []testBook{{before: 20, now: 30, last: december - 3}}},
		{"gaps", "", "▲ 50,0%", true, []testBook{{before: 20, now: 30, gaps: []population.Period{january + 3, january + 4, january + 5}}}},
		{"tiny counts", "", "", false, []testBook{{before: 1, now: 2}}},
		{"a closed month", "ky=2026-12", "▲ 50,0%", false, []testBook{usual}},
		{"a year that ends in an open month", "", "= 0,0%", true, []testBook{partlyEntered}},
		{"four months that end in an open one", "ky=2026-09..2026-12", "= 0,0%", true, []testBook{partlyEntered}},
		{"an open month", "ky=2026-12", "", false, []testBook{{before: 40, now: 20, open: true}}},
	} {
		d := show(t, Path, c.query, (*view).dashboard, c.books...)
		if got := d.Tiles[1].Change.Text; got != c.want {
			t.Errorf("%s: got the change %q, want %q", c.name, got, c.want)
		}
		if got := strings.Contains(d.Compared, "cùng sổ"); c.want != "" && got != c.sameBooks {
			t.Errorf("%s: got the caption %q, want one about the same books: %t", c.name, d.Compared, c.sameBooks)
		}
	}
}

func TestHiddenComparisonIsNotMissing(t *testing.T) {
	d := show(t, YearbookPath, "", (*view).yearbook, testBook{before: 20, now: 30}, testBook{before: 20, now: 30, change: func(per population.Period, m *indicator.Month) {
		m.Events[indicator.Divorced] = 0
		if per == january-1 {
			m.Events[indicator.Divorced] = 2
		}
	}})
	rows := d.Panels[len(d.Panels)-1].Rows
	i := slices.IndexFunc(rows, func(row []cell) bool { return strings.HasPrefix(row[0].Text, "Số người ly hôn") })
	if got := rows[i][len(rows[i])-1].Text; got != hiddenMark {
		t.Errorf("got %q for the 2 divorces of the year before, want %q", got, hiddenMark)
	}
}

func TestPeriodThatEndsInAGapSaysSo(t *testing.T) {
	b := testBook{now: 30, opened: january, gaps: []population.Period{january, january + 1, january + 2, january + 4, january + 5}}
	for query, want := range map[string]string{"ky=2026-Q1": "Sổ bỏ trống 3 tháng, từ tháng 01/2026", "ky=2026-Q2": "Sổ bỏ trống 2 tháng, từ tháng 05/2026"} {
		got := strings.Join(show(t, Path, query+"&noi=A", (*view).dashboard, b).Notes, " ")
		if !strings.Contains(got, want) || strings.Contains(got, "mới báo cáo đến") {
			t.Errorf("%s: got %q, want %q and no end of the reports", query, got, want)
		}
	}
}

func TestFindings(t *testing.T) {
	spread := func(v *view) string { return v.spreadFinding(named("birth_rate")) }
	births := func(v *view) string { return v.spreadFinding(named("births")) }
	vital := func(v *view) string { return v.events("atlas.vital", "births", "deaths", 0).Finding }
	trend := func(v *view) string { return v.trend(named("births"), 12).Finding }
	pyramid := func(v *view) string { return v.pyramid().Finding }
	checks := func(v *view) string { return v.checks().Finding }
	gap := []population.Period{january + 1}
	for _, c := range []struct {
		name    string
		finding func(*view) string
		want    string
		books   []testBook
	}{
		{"highest", spread, "Tỷ suất sinh cao nhất: B, 30,0‰", []testBook{{now: 20}, {now: 30}}},
		// "Tỷ suất sinh chung" would be the name of another indicator, the general fertility rate.
		{"tie", spread, "Tỷ suất sinh là 30,0‰", []testBook{{now: 30}, {now: 30}}},
		{"another commune has a gap", spread, "Tỷ suất sinh là 29,2‰", []testBook{{now: 20, gaps: gap}, {now: 30}}}, // 380 births in 13 closed months
		{"highest of few cases", spread, "Tỷ suất sinh là 20,5‰", []testBook{{now: 20}, {persons: 300, now: 1}}},
		{"few cases in all", spread, "", []testBook{{persons: 300, now: 1}, {persons: 300}}},
		{"a count", births, "Số trẻ sinh là 720 trẻ", []testBook{{now: 30}, {now: 30}}},
		{"a count that lacks months", births, "", []testBook{{now: 30, last: january + 2}, {now: 30}}},

		{"more births", vital, "Sinh vượt chết 24/36 tháng", []testBook{{before: 20, now: 10, deaths: 10}}},
		{"more deaths", vital, "Chết vượt sinh 24/36 tháng", []testBook{{before: 5, now: 10, deaths: 10}}},
		{"more births only before the period", vital, "", []testBook{{before: 20, now: 5, deaths: 10}}},
		{"more deaths only before the period", vital, "", []testBook{{before: 5, now: 20, deaths: 10}}},
		{"mostly equal", vital, "", []testBook{{before: 10, now: 20, deaths: 10}}},
		{"a gap is no month without births", vital, "Sinh vượt chết 25/25 tháng", []testBook{{before: 20, now: 20, deaths: 10, gaps: gap}}},
		{"a late book", vital, "Sinh vượt chết 36/36 tháng (1/2\u00a0sổ)", []testBook{{before: 20, now: 20, deaths: 10}, {deaths: 50, opened: december - 1}}},
		{"few events", vital, "", []testBook{{now: 1, opened: january}}},

		{"rise", trend, "Số trẻ sinh tăng từ 240 lên 360 sau một năm", []testBook{{before: 20, now: 30}}},
		{"fall", trend, "Số trẻ sinh giảm từ 360 còn 240 sau một năm", []testBook{{before: 30, now: 20}}},
		{"an open month is no fall", trend, "", []testBook{partlyEntered}},
		{"chance", trend, "Số trẻ sinh là 252, chưa khác rõ năm trước (240)", []testBook{{before: 20, now: 21}}},
		{"a trend that ended long ago", trend, "", []testBook{{before: 20, now: 30, gaps: gap}}},
		{"tiny counts", trend, "", []testBook{{before: 1, now: 3}}},

		{"ages", pyramid, "25,0% dân số từ 60 tuổi", []testBook{{}}},
		{"unknown ages", pyramid, "", []testBook{{unknownAge: 2000}}},
		{"checks that were never recorded", checks, "", []testBook{{now: 30}}},
	} {
		d := show(t, Path, "", func(v *view) *document { return &document{Title: c.finding(v)} }, c.books...)
		if d.Title != c.want {
			t.Errorf("%s: got %q, want %q", c.name, d.Title, c.want)
		}
	}
}

// The scorecard ranks exactly the communes that have reported every month, by any indicator.
func TestScorecardRanksOnlyCompleteCommunes(t *testing.T) {
	rng := rand.New(rand.NewPCG(31, 3))
	for round := range 20 {
		books, want := make([]testBook, 6), make(map[string]string)
		var complete []int32
		for n := range books {
			b := &books[n]
			b.now = 1 + rng.Int32N(8)
			switch month := january + 1 + population.Period(rng.IntN(10)); rng.IntN(6) {
			case 0:
				b.opened = month
			case 1:
				b.last = month
			case 2:
				b.gaps = []population.Period{month}
			default:
				complete = append(complete, b.now)
			}
		}
		for n, b := range books {
			name, higher := fmt.Sprintf("Xã %c", 'A'+n), slices.DeleteFunc(slices.Clone(complete), func(now int32) bool { return now <= b.now })
			want[name] = dash
			if b.opened == 0 && b.last == 0 && b.gaps == nil {
				want[name] = fmt.Sprint(len(higher) + 1)
			}
		}
		for _, code := range []string{"births", "birth_rate"} {
			rows := show(t, rankingPath, "chi-so="+code, (*view).scorecardPage, books...).Panels[0].Rows[1:]
			if len(rows) != len(books) {
				t.Fatalf("round %d: got %d rows, want %d", round, len(rows), len(books))
			}
			for _, row := range rows {
				if name := row[0].Text; row[1].Text != want[name] {
					t.Errorf("round %d, %s, %s: got rank %s, want %s", round, code, name, row[1].Text, want[name])
				}
			}
		}
	}
}

func TestGoalMark(t *testing.T) {
	for _, c := range []struct {
		n, of int
		want  string
	}{{95, 100, "met"}, {40, 100, "missed"}, {68, 100, ""}, {0, 10, ""}} {
		if got := new(view).goalMark(named("prenatal_screening"), rates.Figure{Figure: indicator.Share(c.n, c.of)}, 1); got != c.want {
			t.Errorf("%d/%d screened: got %q, want %q", c.n, c.of, got, c.want)
		}
	}
	if got := new(view).goalMark(named("sex_ratio_at_birth"), rates.Figure{Figure: indicator.Figure{Known: true, Value: 116, Count: 5800, Of: 5000}}, 1); got != "missed" {
		t.Errorf("116 boys per 100 girls: got %q, want missed", got)
	}
}

// Twenty births in the last week of December would be the highest rate of the month.
func TestAnOpenMonthHasNoRankByARate(t *testing.T) {
	d := show(t, rankingPath, "ky=2026-12&chi-so=birth_rate", (*view).scorecardPage,
		testBook{now: 20, opened: december, lateDays: 24, open: true}, testBook{now: 30}, testBook{now: 25, opened: december})
	var got []string
	for _, row := range d.Panels[0].Rows[1:] {
		got = append(got, strings.TrimSpace(row[0].Text+" "+row[1].Text+" "+row[0].Below))
	}
	if want := []string{"Xã B 1", "Xã C 2", "Xã A – chưa chốt"}; !slices.Equal(got, want) {
		t.Errorf("got the rows %q, want %q", got, want)
	}
}

func TestAClosedWeekHasNoRankByARate(t *testing.T) {
	d := show(t, rankingPath, "ky=2026-12&chi-so=birth_rate", (*view).scorecardPage,
		testBook{now: 20, opened: december, lateDays: 24}, testBook{now: 30}, testBook{now: 25, opened: december})
	var got []string
	for _, row := range d.Panels[0].Rows[1:] {
		got = append(got, row[0].Text+" "+row[1].Text)
	}
	if want := []string{"Xã B 1", "Xã C 2", "Xã A –"}; !slices.Equal(got, want) {
		t.Errorf("got the rows %q, want %q", got, want)
	}
}

func TestASecondPeriodWithoutAClosedMonthHasAWarning(t *testing.T) {
	for month, want := range map[string]bool{"2026-12": true, "2026-11": false} {
		d := show(t, MapPath, "ky=2026-10&so-voi="+month, (*view).mapPage, testBook{now: 20, open: true})
		if got := d.Warning != ""; got != want {
			t.Errorf("beside %s: got a warning %v, want %v", month, got, want)
		}
	}
}

// The commune with few births has not closed December. Without it, the last point would be a rise.
func TestTrendOfARateHasTheSameBooksAtEveryPoint(t *testing.T) {
	d := show(t, tablePath, "ky=2026-12&chi-so=birth_rate", (*view).tablePage, testBook{before: 30, now: 30}, testBook{before: 10, now: 10, open: true})
	rows := d.Panels[1].Rows
	if got, want := rows[len(rows)-1][1].Text, rows[len(rows)-13][1].Text; got != want || got == dash {
		t.Errorf("got %s at the last point, want %s as a year before", got, want)
	}
}
