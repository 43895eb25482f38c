package editions

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	_ "tramxa/appliance/synthetic/testenv"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func in2026(month int) population.Period { return population.MonthPeriod(2026, month) }

func months(period string) report.Months {
	m, _ := report.ParseMonths(period)
	return m
}

// A province has the communes 99001 and so on. The first has a book of 10 persons with 2 births in each month of
// the first quarter, which it has closed.
type province struct {
	*provincetest.Fixture
	Office
	t *testing.T
}

func newProvince(t *testing.T, communes int) province {
	w := provincetest.Empty(t, communes, in2026(1))
	book := w.Join(99001, in2026(1).First(), 10)
	for p := in2026(1); p <= in2026(3); p++ {
		book.Record(p, 2, 0)
		book.Close(p)
	}
	return province{w, Office{Store: w.Hub, Source: submissions.FromHub(w.Hub), Now: w.Now}, t}
}

func (p province) file(commune int, period string, totals map[string]int) {
	m := months(period)
	r := paper.Report{Commune: fmt.Sprint(commune), From: m.From, To: m.To, Totals: totals, Received: m.To.Next().First()}
	must(p.t, docstore.Write(p.t.Context(), p.Hub, r.Edit()))
}

func request(period, reason string) Request {
	return Request{Months: months(period), Maker: "Trần Thị Lan", Head: "Lê Văn Nam", Reason: reason, Incomplete: true}
}

func (p province) sign(period, reason string) Edition {
	p.t.Helper()
	e, err := p.Office.Sign(p.t.Context(), staff.AtConsole, request(period, reason))
	must(p.t, err)
	return e
}

func (p province) read(number int, q submissions.Query) *submissions.Sum {
	p.t.Helper()
	sum, err := submissions.Aggregate(p.t.Context(), p.Select(q.Months, number), q)
	must(p.t, err)
	return sum
}

func birthsOf(r *report.Report) string {
	row, _ := r.Total("births")
	return row.Cell()
}

// files returns a sum as text, CSV and XLSX.
func files(t *testing.T, sum *submissions.Sum) []byte {
	var b bytes.Buffer
	must(t, errors.Join(sum.WriteText(&b), sum.WriteCSV(&b), sum.WriteXLSX(&b)))
	return b.Bytes()
}

func TestEditionStaysAndShowsLaterChanges(t *testing.T) {
	p := newProvince(t, 3)
	march := submissions.Query{Months: months("2026-03")}
	p.file(99002, "2026-03", map[string]int{"births": 30})
	if e := p.sign("2026-03", ""); e.Number != 1 || e.Complete != 2 || e.Parts != 3 {
		t.Errorf("got %+v, want edition 1 with 2 of 3 communes", e)
	}
	first := files(t, p.read(Latest, march))
	if s, err := p.Status(t.Context(), march.Months); err != nil || s.Due() {
		t.Errorf("got %+v, %v, want no difference after signing", s.Difference, err)
	}

	p.SetDay(in2026(5).First())
	p.file(99002, "2026-03", map[string]int{"births": 31})
	p.file(99003, "2026-03", map[string]int{"births": 20})
	if !bytes.Equal(files(t, p.read(Latest, march)), first) {
		t.Error("got other files after a correction, want those of the signing")
	}
	s, err := p.Status(t.Context(), march.Months)
	must(t, err)
	got := fmt.Sprint(s.Total[0].Was, " ", s.Total[0].Is)
	for _, part := range s.Parts {
		got += fmt.Sprintf("; %s %t %t %s>%s", part.Code, part.WasComplete, part.IsComplete, part.Changes[0].Was, part.Changes[0].Is)
	}
	if want := "32 53; 99002 true true 30>31; 99003 false true >20"; got != want {
		t.Errorf("got the difference %q, want %q", got, want)
	}

	p.sign("2026-03", "Xã Thử 3 nộp muộn")
	if got := birthsOf(p.read(Latest, march).Report); got != "53" {
		t.Errorf("got %s births in the latest edition, want 53", got)
	}
	if !bytes.Equal(files(t, p.read(1, march)), first) {
		t.Error("got other files of edition 1 after the reissue, want the same")
	}
	if _, err := submissions.Aggregate(t.Context(), p.Select(march.Months, 3), march); !errors.Is(err, ErrNoEdition) {
		t.Errorf("got %v for edition 3, want ErrNoEdition", err)
	}
	var log []string
	must(t, staff.WalkAuditLog(t.Context(), p.Hub, staff.Query{}, func(_ string, e staff.Entry) bool {
		log = append(log, strings.TrimSpace(e.What+" "+e.About+" "+e.Why))
		return true
	}))
	if got, want := strings.Join(log, "; "), "report.sign 2026-03 (2) Xã Thử 3 nộp muộn; report.sign 2026-03 (1)"; got != want {
		t.Errorf("got the audit log %q, want %q", got, want)
	}
}

func TestCorrectionsThatCancelOutNeedAnEdition(t *testing.T) {
	p := newProvince(t, 3)
	p.file(99002, "2026-03", map[string]int{"births": 30})
	p.file(99003, "2026-03", map[string]int{"births": 20})
	p.sign("2026-03", "")
	p.file(99002, "2026-03", map[string]int{"births": 20})
	p.file(99003, "2026-03", map[string]int{"births": 30})
	s, err := p.Status(t.Context(), months("2026-03"))
	must(t, err)
	if len(s.Total) != 0 || len(s.Parts) != 2 {
		t.Errorf("got %+v, want two communes and no change of the total", s.Difference)
	}
}

func TestStationsSignatureAloneIsNoDifference(t *testing.T) {
	p := newProvince(t, 1)
	p.sign("2026-03", "")
	p.AddSigners(1)
	p.Fixture.Sign(1, months("2026-03"))
	if s, err := p.Status(t.Context(), months("2026-03")); err != nil || s.Due() || len(s.Current.Lines[0].Signed) != 1 {
		t.Errorf("got %+v, %v, want a signed station and no difference", s.Difference, err)
	}
}

func TestEditionAnswersOnlyItsFormAndBorders(t *testing.T) {
	p := newProvince(t, 4)
	p.SetDay(in2026(7).First())
	for _, quarter := range []string{"2026-Q1", "2026-Q2"} {
		p.file(99002, quarter, map[string]int{"births": 70, "end": 21000})
		p.file(99003, quarter, map[string]int{"births": 50, "end": 15000})
	}
	p.sign("2026-01..2026-06", "")
	p.file(99002, "2026-Q2", map[string]int{"births": 71, "end": 21001})
	_, err := borders.Apply(t.Context(), p.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-07-01", From: []string{"99003"}, To: "99002"})
	must(t, err)
	for _, c := range []struct {
		q    submissions.Query
		want string
	}{
		{submissions.Query{}, "02-DSX 246 1"},
		{submissions.Query{Form: report.Form02DSX, Borders: in2026(2).Last()}, "02-DSX 246 1"},
		{submissions.Query{Communes: []string{"99002"}}, "02-DSX 140 1"},
		{submissions.Query{Communes: []string{"99001", "99003", "99004"}}, "02-DSX 106 1"},
		{submissions.Query{Communes: []string{"99004"}}, "02-DSX  1"},
		{submissions.Query{Form: report.Form01DSX}, "01-DSX 247 0"},
		{submissions.Query{Borders: in2026(7).First()}, "02-DSX 247 0"},
	} {
		c.q.Months = months("2026-01..2026-06")
		sum := p.read(Latest, c.q)
		if got := fmt.Sprint(sum.Form, " ", birthsOf(sum.Report), " ", sum.Cover.Edition.Issue()); got != c.want {
			t.Errorf("%+v: got form, births and edition %q, want %q", c.q, got, c.want)
		}
	}
}

func TestSignRefuses(t *testing.T) {
	p := newProvince(t, 2)
	p.sign("2026-02", "")
	seen, err := p.Current(t.Context(), months("2026-03"))
	must(t, err)
	p.file(99002, "2026-03", map[string]int{"births": 30})
	for want, change := range map[string]func(*Request){
		"only a month":    func(q *Request) { q.Months = months("2026-01..2026-02") },
		"not over":        func(q *Request) { q.Months = months("2026-Q2") },
		"no figures":      func(q *Request) { q.Months = months("2025-03") },
		"only 1 of 2":     func(q *Request) { q.Months, q.Incomplete = months("2026-01"), false },
		"the reason":      func(q *Request) { q.Months, q.Reason = months("2026-02"), " \u200b\n" },
		"just signed":     func(q *Request) { q.Months, q.Number = months("2026-02"), 1 },
		"have changed":    func(q *Request) { q.Number, q.Seen = 1, Digest(seen) },
		"the names":       func(q *Request) { q.Head = " " },
		"at most 60 char": func(q *Request) { q.Maker = strings.Repeat("ê", MaxName+1) },
	} {
		q := request("2026-03", "")
		change(&q)
		if _, err := p.Office.Sign(t.Context(), staff.AtConsole, q); !errors.As(err, new(*i18n.Error)) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
	for _, role := range []staff.Role{staff.Auditor, staff.Agency} {
		if _, err := p.Office.Sign(t.Context(), staff.Actor{Login: "hoa", Role: role}, request("2026-03", "")); !errors.Is(err, staff.ErrNotAllowed) {
			t.Errorf("%s: got %v, want ErrNotAllowed", role, err)
		}
	}
	if all, err := p.InYear(2026); err != nil || len(all) != 1 {
		t.Errorf("got %d editions, %v, want only the first", len(all), err)
	}
}

// The largest province has 168 communes.
func TestYearOfTheLargestProvince(t *testing.T) {
	p := newProvince(t, 168)
	p.SetDay(in2026(12).Next().First())
	layout, err := p.Current(t.Context(), months("2026"))
	must(t, err)
	random, want := rand.New(rand.NewPCG(1, 2)), 6
	for commune := 99002; commune <= 99168; commune++ {
		totals := make(map[string]int)
		for _, row := range layout.Rows {
			totals[row.Formula] = random.IntN(100000)
		}
		p.file(commune, "2026", totals)
		want += totals["births"]
	}
	p.sign("2026", "")
	sum := p.read(1, submissions.Query{Months: months("2026")})
	if got := birthsOf(sum.Report); got != fmt.Sprint(want) || len(sum.Lines) != 168 {
		t.Errorf("got %s births in %d communes, want %d in 168", got, len(sum.Lines), want)
	}
}

func TestZeroThatBecomesUnknownIsADifference(t *testing.T) {
	p := newProvince(t, 2)
	p.file(99002, "2026-Q1", map[string]int{"births": 30, "deaths": 0, "end": 9000})
	p.sign("2026-Q1", "")
	p.file(99002, "2026-Q1", map[string]int{"births": 30, "end": 9000})
	s, err := p.Status(t.Context(), months("2026-Q1"))
	must(t, err)
	if len(s.Parts) != 1 || len(s.Parts[0].Changes) != 1 || s.Parts[0].Changes[0].Was != "0" || s.Parts[0].Changes[0].Is != "" {
		t.Errorf("got %+v, want one commune whose 0 deaths have become blank", s.Difference)
	}
}
