package submissions

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/communelist"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// paperRows are the rows that the tests of paper reports fill in and compare. The last counts staff.
var paperRows = []string{"births", "deaths", "end", "figure(14 last)"}

func in2026(month int) population.Period { return population.MonthPeriod(2026, month) }

// filePaper stores a commune's form with the values of the first paperRows.
func filePaper(t *testing.T, w *provincetest.Fixture, unit int, period string, values ...int) paper.Report {
	t.Helper()
	m, err := report.ParseMonths(period)
	must(t, err)
	r := paper.Report{Commune: fmt.Sprint(unit), From: m.From, To: m.To, Totals: make(map[string]int), Received: m.To.Next().First()}
	for i, n := range values {
		r.Totals[paperRows[i]] = n
	}
	must(t, docstore.Write(t.Context(), w.Hub, r.Edit()))
	return r
}

// paperCells returns the paperRows of a sum. It writes - for an unknown value, and + after an incomplete one.
func paperCells(sum *Sum) string {
	var cells []string
	for _, id := range paperRows {
		switch row, ok := sum.Total(id); {
		case !ok:
			cells = append(cells, "-")
		case row.Incomplete:
			cells = append(cells, row.Cell()+"+")
		default:
			cells = append(cells, row.Cell())
		}
	}
	return strings.Join(cells, " ")
}

func TestEachLineAndSpanHasOneSource(t *testing.T) {
	w := provincetest.Empty(t, 24, in2026(1))
	file := func(unit int, period string, values ...int) { filePaper(t, w, unit, period, values...) }
	// A book opens with 10 persons, and has 2 births and 1 death in each month up to March.
	book := func(unit uint32, opened population.Date, closed int) *provincetest.Book {
		b := w.Join(unit, opened, 10)
		for p := population.PeriodOf(opened); p <= in2026(3); p++ {
			b.Record(p, 2, 1)
			if p <= in2026(closed) {
				b.Close(p)
			}
		}
		return b
	}
	merge := func(from, to, day string) {
		w.SetDay(in2026(4).First())
		_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: day, From: strings.Fields(from), To: to})
		must(t, err)
	}
	january, february, march := in2026(1).First(), in2026(2).First(), in2026(3).First()

	for _, month := range []string{"2026-01", "2026-02", "2026-03"} {
		for _, unit := range []int{99001, 99002, 99003, 99004, 99005, 99006, 99007, 99009} {
			file(unit, month, 10)
		}
	}
	file(99002, "2026-Q1", 31, 5, 500, 7)
	file(99002, "2026-Q2", 20, 4, 516, 8)
	book(99003, january, 3)
	file(99003, "2026-Q1", 31, 5, 12, 7)
	book(99004, january, 2)
	book(99005, february, 3)
	book(99006, february, 3)
	file(99006, "2026-Q1", 31, 5, 12)
	w.Write(book(99007, march, 3).Station, population.TotalsCarried{From: in2026(1), To: in2026(1), Totals: []population.RowTotal{{Formula: "births", Value: 100}}})
	book(99008, february, 3)
	file(99008, "2026-Q1", 3, 1, 500)
	book(99009, march.AddDays(19), 3)

	file(99010, "2026-01", 10)
	file(99011, "2026-01", 20)
	file(99010, "2026-02", 33)
	file(99010, "2026-03", 34)
	merge("99011", "99010", "2026-02-01")

	book(99012, in2026(1).Prev().First(), 3) // before the merger
	file(99013, "2026-Q1", 30, 5, 500)
	merge("99013", "99012", "2026-01-01")

	file(99014, "2026-Q1", 50, 6, 900)
	file(99015, "2026-Q1", 10, 1, 400)
	merge("99014 99015", "99014", "2026-02-01")

	file(99016, "2026-01", 10)
	file(99017, "2026-01", 20)
	merge("99016 99017", "99016", "2026-02-01")
	book(99016, february, 3)

	book(99018, january, 3)
	file(99018, "2026-03", 15)
	merge("99019", "99018", "2026-02-01")

	book(99020, january, 3)
	book(99021, january, 3)
	file(99020, "2026-Q1", 50, 9, 25)
	merge("99021", "99020", "2026-02-01")

	book(99022, january, 0)
	file(99022, "2026-Q1", 1, 0, 500)
	file(99023, "2026-01", 0)
	w.SetDay(in2026(7).Last())

	for _, c := range []struct {
		name, code, period, want string
		paper, reported          bool
	}{
		{"a month", "99001", "2026-02", "10 - - -", true, true},
		{"months lack the quarter's rows", "99001", "2026-Q1", "30 - - -", true, false},
		{"a quarter replaces its months", "99002", "2026-Q1", "31 5 500 7", true, true},
		{"a quarter is not divided", "99002", "2026-06", "- - - -", false, false},
		{"an old stock is not the year's", "99002", "2026", "51+ 9+ - -", true, false},
		{"a closed book", "99003", "2026-Q1", "6 3 13 -", false, true},
		{"an open month", "99004", "2026-03", "10 - - -", true, true},
		{"closed and open months", "99004", "2026-Q1", "14 3 13 -", true, false},
		{"a late book", "99005", "2026-Q1", "14 2+ 12 -", true, true},
		{"only the quarter has January's deaths", "99006", "2026-Q1", "14 5 12 -", true, true},
		{"carried totals before paper", "99007", "2026-Q1", "112 1+ 11 -", true, true},
		{"a form below the closed months", "99008", "2026-Q1", "4+ 2+ 12 -", false, false},
		{"a book opened in mid-month", "99009", "2026-03", "10 - - -", true, true},
		{"a merger on paper", "99010", "2026-Q1", "97 - - -", true, false},
		{"a part that the station lacks", "99012", "2026-Q1", "36 8 514 -", true, true},
		{"a former commune's last form", "99014", "2026-Q1", "60 7 900 -", true, true},
		{"a book opened after a merger", "99016", "2026-Q1", "34 2+ 12 -", true, true},
		{"a form of more than the station holds", "99018", "2026-03", "15 - - -", true, true},
		{"a former commune without forms", "99018", "2026-Q1", "19+ 3+ 13+ -", true, false},
		{"two closed books", "99020", "2026-Q1", "12 6 26 -", false, true},
		{"an open book", "99022", "2026-Q1", "1 0 500 -", true, true},
		{"zero", "99023", "2026-01", "0 - - -", true, true},
	} {
		m, err := report.ParseMonths(c.period)
		must(t, err)
		sum := form(t, w, Query{Months: m, Communes: []string{c.code}})
		if got, l := paperCells(sum), sum.Lines[0]; got != c.want || l.Paper != c.paper || l.Reported != c.reported {
			t.Errorf("%s: got %q, paper %t, reported %t; want %q, %t, %t", c.name, got, l.Paper, l.Reported, c.want, c.paper, c.reported)
		}
	}
	for want, q := range map[string]Query{
		"51 9 516 8": {Form: report.Form02DSX, Months: report.Months{From: in2026(1), To: in2026(6)}, Communes: []string{"99002"}},
		"30 - - -":   {Months: one(in2026(1)), Borders: march, Communes: []string{"99010"}},
		"- - - -":    {Months: one(in2026(3)), Borders: january, Communes: []string{"99010"}},
		"2 - - -":    {Months: one(in2026(3)), NoPaper: true, Communes: []string{"99004"}},
	} {
		if got := paperCells(form(t, w, q)); got != want {
			t.Errorf("%+v: got %q, want %q", q, got, want)
		}
	}

	store := newStore()
	store.publish(t, NewPublisher(w.Hub))
	sameForms(t, NewArchive(store, w.Now).Province(Province{Code: "99"}), FromHub(w.Hub), queries(in2026(3), in2026(3)))
}

func TestCorrectedPaperReachesTheNation(t *testing.T) {
	w := provincetest.Empty(t, 2, in2026(1))
	b := w.Join(99001, in2026(2).First(), 10)
	b.Record(in2026(2), 2, 0)
	b.Close(in2026(2))
	store, publisher := newStore(), NewPublisher(w.Hub)
	archive, province := NewArchive(store, w.Now), Province{Code: "99"}
	sources := map[string]Source{"hub": FromHub(w.Hub), "province": archive.Province(province), "nation": archive.Nation("", []Province{province})}
	months := report.Months{From: in2026(1), To: in2026(2)}
	check := func(step string, births, onPaper int) {
		t.Helper()
		store.publish(t, publisher)
		for name, s := range sources {
			sum := aggregate(t, s, Query{Months: months})
			if row, _ := sum.Total("births"); row.Value != births || row.Paper != births-2 || sum.Cover.States.Paper != onPaper {
				t.Errorf("%s, %s: got %+v and %d communes on paper, want %d births and %d", step, name, row, sum.Cover.States.Paper, births, onPaper)
			}
		}
		// Release 0.5.0 reads only Reports, and says that they cover the communes with a book.
		signed := store.all[summary.Key{Month: months.To}]
		s, err := signed.Decode()
		must(t, err)
		if got := s.Find(report.Form01DSX, months, summary.Piece{}).Values["births"][0]; got != 2 {
			t.Errorf("%s: got %d births for an old nation, want 2", step, got)
		}
		if got := store.publish(t, NewPublisher(w.Hub)); len(got) > 0 {
			t.Errorf("%s: got changes %v from a full count, want none", step, got)
		}
	}
	check("no paper", 2, 0)
	filePaper(t, w, 99002, "2026-01", 10)
	check("entered", 12, 1)
	r := filePaper(t, w, 99002, "2026-01", 11)
	check("corrected", 13, 1)
	r.Withdrawn = true
	must(t, docstore.Write(t.Context(), w.Hub, r.Edit()))
	check("withdrawn", 2, 0)
}

func TestBoardOfPaperReports(t *testing.T) {
	w := provincetest.Empty(t, 3, in2026(1))
	w.SetDay(in2026(2).Last())
	filePaper(t, w, 99001, "2026-01", 10)
	late := filePaper(t, w, 99002, "2026-01", 10)
	late.Received = in2026(2).Last()
	must(t, docstore.Write(t.Context(), w.Hub, late.Edit()))
	store := newStore()
	store.publish(t, NewPublisher(w.Hub))
	for _, s := range []Source{FromHub(w.Hub), NewArchive(store, w.Now).Province(Province{Code: "99"})} {
		b, err := ReadBoard(t.Context(), s, one(in2026(1)), w.Now())
		must(t, err)
		var got []string
		for _, r := range b.Rows {
			got = append(got, fmt.Sprintf("%s call=%t came late=%t", r.Code, r.NeedsCall(), r.FiledOnPaper() && r.Paper.ReceivedLate))
			if want := r.Code == "99003"; !r.Late || r.Overdue != want {
				t.Errorf("%s: got late=%t overdue=%t, want true and %t", r.Code, r.Late, r.Overdue, want)
			}
		}
		want := []string{"99003 call=true came late=false", "99001 call=false came late=false", "99002 call=false came late=true"}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		if c := b.Cover; c.Reported() != 2 || c.Complete != 0 || c.States.NotJoined != 3 {
			t.Errorf("got %+v, want 2 communes reported, and none closed or joined", c)
		}
	}
}

func TestNationsBoardOfPaperReports(t *testing.T) {
	w := provincetest.Empty(t, 2, in2026(1))
	w.SetDay(in2026(2).Last())
	store := newStore()
	for i, late := range []int{1, 0} {
		filePaper(t, w, 99001+i, "2026-01", 10)
		store.publish(t, NewPublisher(w.Hub))
		b, err := ReadBoard(t.Context(), NewArchive(store, w.Now).Nation("", []Province{{Code: "99"}}), one(in2026(1)), w.Now())
		must(t, err)
		if r := b.Rows[0]; r.OverdueCommunes != late || r.Overdue != (late > 0) || r.FiledOnPaper() != (late == 0) || r.Communes.Paper != i+1 {
			t.Errorf("got %+v, want %d communes on paper and %d overdue", r, i+1, late)
		}
		if r := b.Rows[0]; !r.Late || r.LateCommunes != 0 {
			t.Errorf("got late=%t with %d late communes, want true with 0, as for any province without books", r.Late, r.LateCommunes)
		}
	}
}

func TestMonthlyFormsAreNotAddedToACarriedQuarter(t *testing.T) {
	w := provincetest.Empty(t, 2, in2026(1))
	carried := population.TotalsCarried{From: in2026(1), To: in2026(3), Totals: []population.RowTotal{{Formula: "births", Value: 31}}}
	// One book opens on the quarter's last day. The other commune has two stations.
	w.Write(w.Join(99001, in2026(3).Last(), 10).Station, carried)
	w.Write(w.Join(99002, in2026(4).First(), 10).Station, carried)
	w.Join(99002, in2026(4).First(), 10)
	for _, month := range []string{"2026-01", "2026-02", "2026-03"} {
		filePaper(t, w, 99001, month, 10)
		filePaper(t, w, 99002, month, 10)
	}
	for _, m := range []report.Months{report.QuarterOf(in2026(1)), report.YearOf(in2026(1))} {
		for _, l := range form(t, w, Query{Months: m}).Lines {
			if row := l.Known("births"); row == nil || row.Value != 31 || row.Paper != 0 {
				t.Errorf("%s, %s: got %+v, want the 31 carried births", l.Code, m, row)
			}
		}
	}
}

func TestMergerEnteredBeforeThePaperReports(t *testing.T) {
	w := provincetest.Empty(t, 0, in2026(4))
	must(t, communelist.Adopt(t.Context(), w.Hub, staff.AtConsole, "52"))
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-02-01", From: []string{"23767"}, To: "23764"})
	must(t, err)
	filePaper(t, w, 23764, "2026-01", 10)
	filePaper(t, w, 23767, "2026-01", 20)
	if got, want := paperCells(form(t, w, Query{Months: one(in2026(1))})), "30 - - -"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFormWithoutMainRowsIsIncomplete(t *testing.T) {
	w := provincetest.Empty(t, 1, in2026(1))
	w.SetDay(in2026(12).Next().Last())
	store := newStore()
	for _, tt := range []struct {
		period string
		totals map[string]int
		want   bool
	}{
		{"2026-01", map[string]int{"births_male": 0}, false},
		{"2026-01", map[string]int{"births": 0}, true},
		{"2026-Q2", map[string]int{"births": 30}, false},
		{"2026-Q2", map[string]int{"end": 9000}, false},
		{"2026-Q2", map[string]int{"births": 30, "end": 9000}, true},
		{"2026", map[string]int{"births": 120}, false},
		{"2026", map[string]int{"births": 120, "end": 9000}, true},
	} {
		r := filePaper(t, w, 99001, tt.period)
		r.Totals = tt.totals
		must(t, docstore.Write(t.Context(), w.Hub, r.Edit()))
		board, err := ReadBoard(t.Context(), FromHub(w.Hub), r.Months(), w.Now())
		must(t, err)
		if got, want := *board.Rows[0].Paper, (PaperFiling{Complete: tt.want, Received: r.Received}); got != want {
			t.Errorf("board of %s with %v: got %+v, want %+v", tt.period, tt.totals, got, want)
		}
		if board.Rows[0].Overdue {
			t.Errorf("board of %s with %v: got an overdue commune, want none", tt.period, tt.totals)
		}
		store.publish(t, NewPublisher(w.Hub))
		board, err = ReadBoard(t.Context(), NewArchive(store, w.Now).Nation("", []Province{{Code: "99"}}), r.Months(), w.Now())
		must(t, err)
		if got := board.Rows[0]; got.Overdue || got.OverdueCommunes > 0 {
			t.Errorf("nation's board of %s with %v: got %+v, want nothing overdue", tt.period, tt.totals, got)
		}
		sum, err := Aggregate(t.Context(), FromHub(w.Hub), Query{Months: r.Months()})
		must(t, err)
		if got := sum.Lines[0].LacksMainRows; got == tt.want {
			t.Errorf("sum of %s with %v: got LacksMainRows %v, want %v", tt.period, tt.totals, got, !tt.want)
		}
		if got := sum.Cover.Reported() == 1; got != tt.want {
			t.Errorf("sum of %s with %v: got complete %v, want %v", tt.period, tt.totals, got, tt.want)
		}
	}
}
