package submissions

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
)

// A testNation receives the summaries of one hub, as province 99. Its province "none" has no hub.
type testNation struct {
	*provincetest.Fixture
	t         *testing.T
	store     *memoryStore
	publisher *Publisher
	archive   *Archive
	provinces []Province
}

// newTestNation returns a nation in July. Its hub has two communes. The first has a book that opened with 10 persons,
// and has closed each month with 2 births and 1 death. It has no figure for its staff.
func newTestNation(t *testing.T) *testNation {
	w := provincetest.Empty(t, 2, in2026(1))
	book := w.Join(99001, in2026(1).First(), 10)
	for p := in2026(1); p <= in2026(6); p++ {
		book.Record(p, 2, 1)
		book.Close(p)
	}
	w.SetDay(in2026(7).First().AddDays(24))
	docs, err := docstore.OpenFile(filepath.Join(t.TempDir(), "documents"))
	must(t, err)
	t.Cleanup(func() { must(t, docs.Close()) })
	n := &testNation{Fixture: w, t: t, store: newStore(), publisher: NewPublisher(w.Hub)}
	n.archive = NewArchive(n.store, w.Now)
	n.archive.Documents = docs
	n.provinces = []Province{{Code: "99", Name: "Có", Communes: 2}, {Code: "none", Name: "Không", Communes: 100}}
	return n
}

func (n *testNation) months(period string) report.Months {
	m, err := report.ParseMonths(period)
	must(n.t, err)
	return m
}

// feed publishes the hub's summaries and keeps their editions.
func (n *testNation) feed() {
	for _, key := range n.store.publish(n.t, n.publisher) {
		signed := n.store.all[key]
		s, err := signed.Decode()
		must(n.t, err)
		must(n.t, KeepEditions(n.t.Context(), n.archive.Documents, n.provinces[0], s.Issued))
	}
}

// file enters a province's form with the values of the first paperRows.
func (n *testNation) file(province, period string, values ...int) {
	m := n.months(period)
	r := paper.Report{Commune: province, From: m.From, To: m.To, Totals: make(map[string]int), Received: m.To.Next().First()}
	for i, v := range values {
		r.Totals[paperRows[i]] = v
	}
	must(n.t, docstore.Write(n.t.Context(), n.archive.Documents, r.Edit()))
}

// sign stores the hub's present sum as an edition.
func (n *testNation) sign(period string, number int, reason string) {
	sum := n.totals(FromHub(n.Hub), Query{Months: n.months(period)})
	e := summary.Issued{Number: number, Date: VietnamDate(n.Now()), Reason: reason, Total: report.Pack(sum.Report), Basis: sum.Cover.Basis, States: sum.Cover.States}
	must(n.t, docstore.Write(n.t.Context(), n.Hub, IssuedReports.Set(IssuedKey(e.Months(), number), e)))
}

func (n *testNation) totals(s Source, q Query) (sum *Sum) {
	n.t.Helper()
	must(n.t, s.View(n.t.Context(), func(v View) (err error) {
		sum, err = Totals(n.t.Context(), v, q)
		return err
	}))
	return sum
}

// want checks the paperCells of a province's share of the nation's sum, followed by its marks.
func (n *testNation) want(province, period string, editions bool, want string) *Sum {
	n.t.Helper()
	sum := n.totals(n.archive.Nation("", n.provinces), Query{Months: n.months(period), Communes: []string{province}, Editions: editions})
	got, l := paperCells(sum), sum.Lines[0]
	if l.Reported {
		got += " complete"
	}
	if l.Communes.PaperProvinces > 0 {
		got += " paper"
	}
	if l.Provisional {
		got += " provisional"
	}
	if l.Edition > 0 {
		got += fmt.Sprint(" edition ", l.Edition)
	}
	if got != want {
		n.t.Errorf("province %s, %s, editions %v: got %q, want %q", province, period, editions, got, want)
	}
	return sum
}

func (n *testNation) row(province, period string) Row {
	b, err := ReadBoard(n.t.Context(), n.archive.Nation("", n.provinces), n.months(period), n.Now())
	must(n.t, err)
	return b.Rows[slices.IndexFunc(b.Rows, func(r Row) bool { return r.Code == province })]
}

// wantIssued checks what the board says that the hub has signed.
func (n *testNation) wantIssued(period, want string) {
	n.t.Helper()
	births := func(rows []ChangedRow) string {
		if i := slices.IndexFunc(rows, func(r ChangedRow) bool { return r.Code == "4" }); i >= 0 {
			return fmt.Sprintf(" %d→%d", *rows[i].Before, *rows[i].After)
		}
		return ""
	}
	var list []string
	for _, r := range n.row("99", period).Issued {
		for _, e := range r.Editions {
			text := strings.TrimSpace(fmt.Sprint(r.Period, " ", e.Number, " ", e.Reason)) + births(e.Changes)
			if e.Lost {
				text += " lost"
			}
			list = append(list, text)
		}
		if r.Differs != nil {
			list = append(list, "live"+births(r.Differs))
		}
	}
	if got := strings.Join(list, ", "); got != want {
		n.t.Errorf("the board of %s: got %q, want %q", period, got, want)
	}
}

const halfYear = "2026-01..2026-06"

func TestHalfYearHasPaper(t *testing.T) {
	n := newTestNation(t)
	filePaper(t, n.Fixture, 99002, "2026-Q1", 70, 30, 21000)
	filePaper(t, n.Fixture, 99002, "2026-Q2", 80, 35, 21050)
	n.feed()
	check := func(want string) *Sum {
		t.Helper()
		sum := n.totals(n.archive.Nation("", n.provinces[:1]), Query{Months: n.months(halfYear)})
		if got := paperCells(sum); !strings.HasPrefix(got, want) || !sum.Lines[0].Reported {
			t.Errorf("got %q and complete %v, want %q and true", got, sum.Lines[0].Reported, want)
		}
		return sum
	}
	const pregnancies = "persons(pregnancy_noticed, once)"
	if _, ok := check("162 71 21066").Total(pregnancies); !ok {
		t.Error("got unknown pregnancies, want those of the book")
	}
	byCommune := n.totals(n.archive.Province(n.provinces[0]), Query{Months: n.months(halfYear)})
	if got, want := paperCells(byCommune), "162 71 21066"; !strings.HasPrefix(got, want) {
		t.Errorf("by commune: got %q, want %q", got, want)
	}

	// Releases up to 0.6.0 send the half-year only in the monthly form.
	key := summary.Key{Month: in2026(6)}
	signed := n.store.all[key]
	june, err := signed.Decode()
	must(t, err)
	isNew := func(p report.Packed) bool { return p.Form == report.Form02DSX && p.From == in2026(1) }
	june.Reports = slices.DeleteFunc(june.Reports, func(r summary.Report) bool { return isNew(r.Packed) })
	june.Paper = slices.DeleteFunc(june.Paper, func(r summary.PaperSum) bool { return isNew(r.Packed) })
	draft, err := june.Draft()
	must(t, err)
	n.store.all[key], err = draft.Sign(testKey, june.Issue+1)
	must(t, err)
	if row, ok := check("162 71 21066").Total(pregnancies); ok {
		t.Errorf("an older hub: got %d pregnancies, want unknown, because its quarters may count a woman twice", row.Value)
	}
	if got := n.totals(n.archive.Province(n.provinces[0]), Query{Months: n.months(halfYear)}).Form; got != report.Form01DSX {
		t.Errorf("an older hub by commune: got form %s, want %s", got, report.Form01DSX)
	}
}

func TestNationAddsEditions(t *testing.T) {
	n := newTestNation(t)
	correct := func(births int) { filePaper(t, n.Fixture, 99002, "2026-Q2", births, 30, 21000, 9) }
	correct(70)
	n.feed()
	live := n.want("99", "2026-Q2", true, "76 33 21016 9+ complete provisional")
	if got := live.Notes(); !slices.ContainsFunc(got, func(n report.Note) bool { return n.Vi == "Tỉnh chưa ký, số liệu tạm tính: Có." }) {
		t.Errorf("got the notes %v, want one about the provisional province", got)
	}
	n.want("none", "2026-Q2", true, "- - - -")
	n.wantIssued("2026-Q2", "")

	n.sign("2026-Q2", 1, "")
	correct(71)
	n.feed()
	n.want("99", "2026-Q2", true, "76 33 21016 9+ complete edition 1")
	n.want("99", "2026-Q2", false, "77 33 21016 9+ complete")
	n.wantIssued("2026-Q2", "2026-Q2 1, live 76→77")

	n.sign("2026-Q2", 2, "sót")
	n.feed()
	n.want("99", "2026-Q2", true, "77 33 21016 9+ complete edition 2")
	n.wantIssued("2026-Q2", "2026-Q2 1, 2026-Q2 2 sót 76→77")

	// The hub is restored from a backup that has only the first edition.
	n.forget("2026-Q2", 2)
	correct(70)
	n.feed()
	n.want("99", "2026-Q2", true, "77 33 21016 9+ complete edition 2")
	n.wantIssued("2026-Q2", "2026-Q2 1, 2026-Q2 2 sót 76→77 lost, live 77→76")

	correct(75)
	n.sign("2026-Q2", 2, "lại")
	n.feed()
	n.want("99", "2026-Q2", true, "81 33 21016 9+ complete edition 2")
	n.wantIssued("2026-Q2", "2026-Q2 1, 2026-Q2 2 sót 76→77 lost, 2026-Q2 2 lại 77→81")

	correct(1)
	n.feed()
	n.file("none", "2026-Q2", 1000, 500, 300000, 800)
	q := Query{Months: n.months("2026-Q2"), Editions: true}
	for want, s := range map[string]Source{
		"1081 533 321016 809+": n.archive.Regions("", []Region{{"a", "A", n.provinces}}),
		"81 33 21016 9+":       n.archive.Province(n.provinces[0]),
		"1000 500 300000 800":  n.archive.Province(n.provinces[1]),
	} {
		if got := paperCells(n.totals(s, q)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	n.provinces[0].Reason = Unavailable
	n.want("99", "2026-Q2", true, "81 33 21016 9+ complete edition 2")
}

func TestEditionsOfOtherPeriodsAreSent(t *testing.T) {
	n := newTestNation(t)
	n.sign("2026", 1, "") // before its last month
	n.sign(halfYear, 1, "")
	n.sign("2025-11", 1, "") // before the first figures
	for i := 1; i <= 30; i++ {
		n.sign("2026-03", i, strings.Repeat(",", 5000))
	}
	n.feed()
	for period, want := range map[string]int{"2026": 1, halfYear: 1, "2025-11": 1, "2026-03": 30, "2026-02": 0} {
		sum := n.totals(n.archive.Nation("", n.provinces), Query{Months: n.months(period), Editions: true})
		if got := sum.Lines[0].Edition; got != want {
			t.Errorf("%s: got edition %d, want %d", period, got, want)
		}
	}
	n.wantIssued("2026", "2026 1")
	n.wantIssued("2026-Q2", halfYear+" 1")
	if got := len(n.row("99", "2026-03").Issued[0].Editions); got != maxSentEditions {
		t.Errorf("got %d editions on the board, want %d", got, maxSentEditions)
	}

	n.SetDay(population.Date{Year: 2027, Month: 1, Day: 5})
	n.feed()
	if got := n.row("99", "2026").Issued[0].Editions; len(got) != 1 || got[0].Lost {
		t.Errorf("after the year: got the editions %+v, want one that the hub still has", got)
	}
}

func TestProvincesOnPaper(t *testing.T) {
	n := newTestNation(t)
	n.feed()
	for month := 1; month <= 5; month++ {
		n.file("none", in2026(month).String(), 100)
	}
	n.want("none", "2026-03", false, "100 - - - complete paper")
	n.want("none", "2026-Q1", false, "300 - - - paper")
	n.want("none", halfYear, false, "500+ - - - paper")
	n.file("none", "2026-Q1", 310, 150, 90000, 400)
	n.want("none", halfYear, true, "510+ 150+ - - paper")
	n.file("none", "2026-Q2", 320, 160, 90100, 410)
	sum := n.want("none", halfYear, true, "630 310 90100 410 complete paper")
	if got, want := sum.Cover.States.PaperNote().Vi, "Có 1 tỉnh, thành phố báo cáo giấy."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	n.want("none", "2026", false, "630+ 310+ - - paper")
	if row := n.row("none", "2026-Q2"); !row.FiledOnPaper() || row.Overdue || len(row.Reasons) > 0 || row.Paper.Received.IsZero() {
		t.Errorf("got the row %+v, want it filed on paper", row)
	}

	// The hub has one of two communes.
	n.file("99", "2026-Q1", 80, 40, 21000, 9)
	n.want("99", "2026-Q1", false, "80 40 21000 9 complete paper")
	n.want("99", halfYear, false, "86+ 43+ - - paper")
	n.want("99", halfYear, true, "86+ 43+ - - paper provisional")

	// From the second quarter it has both.
	filePaper(t, n.Fixture, 99002, "2026-Q2", 70, 30, 21000, 9)
	n.feed()
	n.file("99", "2026-Q2", 999, 99, 29999, 99)
	n.want("99", "2026-Q2", false, "76 33 21016 9+ complete")
	sum = n.want("99", halfYear, false, "156 73 21016 9+ complete paper")
	if births, _ := sum.Total("births"); births.Paper != 150 {
		t.Errorf("got %d births from paper, want 150", births.Paper)
	}
	if !n.row("99", "2026-Q2").PaperUnused {
		t.Error("got a board that does not mention the unused paper report, want one that does")
	}

	n.sign("2026-Q1", 1, "")
	n.feed()
	if got := n.want("99", "2026-Q1", true, "6 3 13 - edition 1").Cover.PaperUnused; len(got) != 1 {
		t.Errorf("got the unused paper reports %v, want that of the province", got)
	}

	// A hub that knows only two of the province's communes is not complete.
	n.provinces[0].Communes = 135
	n.want("99", "2026-Q2", false, "999 99 29999 99 complete paper")
}

// forget removes the hub's editions from the given number on, as a restore does.
func (n *testNation) forget(period string, number int) {
	for ; ; number++ {
		d, err := IssuedReports.Read(n.Hub, IssuedKey(n.months(period), number))
		must(n.t, err)
		if !d.Found() {
			return
		}
		must(n.t, docstore.Write(n.t.Context(), n.Hub, IssuedReports.Remove(d)))
	}
}

func TestEditionsOfAReplacedHubDoNotCount(t *testing.T) {
	n := newTestNation(t)
	n.provinces[0].Key = "wrong"
	n.sign("2026-Q1", 1, "")
	n.sign("2026-Q2", 1, "")
	n.feed()
	n.file("99", "2026-Q1", 80, 40, 21000, 9)
	n.want("99", "2026-Q1", true, "6 3 13 - edition 1")

	// The hub with the accepted key has only the second quarter's edition.
	n.provinces[0].Key = "right"
	n.forget("2026-Q1", 1)
	clear(n.store.all)
	n.feed()
	n.want("99", "2026-Q1", true, "80 40 21000 9 complete paper")
	n.wantIssued("2026-Q1", "")
	n.provinces[0].Reason = Unavailable
	n.want("99", "2026-Q2", true, "6 3 16 - edition 1")
}

func TestRestoredHubSendsEditionsThatTheNationNeverSaw(t *testing.T) {
	n := newTestNation(t)
	for number := 1; number <= 25; number++ {
		n.sign("2026-Q1", number, "")
	}
	n.feed()
	n.forget("2026-Q1", 9)
	n.feed()
	n.want("99", "2026-Q1", true, "6 3 13 - edition 25")
}

// The hub lists two communes of 135, and calls them complete.
func TestHubWithPartOfTheListIsIncomplete(t *testing.T) {
	n := newTestNation(t)
	filePaper(t, n.Fixture, 99002, "2026-Q2", 70, 30, 21000, 9)
	n.sign("2026-Q2", 1, "")
	n.feed()
	n.provinces[0].Communes = 135
	for editions, want := range map[bool]string{false: "76+ 33+ 21016+ 9+", true: "76+ 33+ 21016+ 9+ edition 1"} {
		sum := n.want("99", "2026-Q2", editions, want)
		if got, want := sum.Cover.States.Banner().En, "0 of 1 provinces complete (2 of 135 communes)."; !strings.HasPrefix(got, want) {
			t.Errorf("editions %v: got %q, want %q", editions, got, want)
		}
	}
	b, err := ReadBoard(t.Context(), n.archive.Nation("", n.provinces), n.months("2026-Q2"), n.Now())
	must(t, err)
	if got := b.Cover.Reported(); got != 0 {
		t.Errorf("got %d complete provinces on the board, want 0", got)
	}
}
