//go:build e2e

package hubpages_test

import (
	"context"
	"crypto/ed25519"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/localui/sharesite"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// The communes of a seededYear have the numbers 1 to 135.
const (
	absorbing, absorbed, mergerMonth = 15, 16, 8
	neverReports                     = 135
	carriesTotals                    = 9
)

// joinMonths holds the month in which each commune's book opens, by its number.
var joinMonths = [136]int{1: 1, 1, 1, 2, 3, 4, 5, 6, 7, 7, 8, 9, 11, 12, 10}

// A seededYear holds the births and deaths of 2026 by commune and month. Each commune starts with 200 persons,
// so that no book drifts a tenth from its last form.
type seededYear [136][13]struct{ births, deaths int }

// tally returns the true totals of a commune in its borders at the end of m, or of all that report for commune 0.
func (y *seededYear) tally(commune int, m report.Months) map[string]int {
	totals := make(map[string]int)
	for c := 1; c < neverReports; c++ {
		if commune != 0 && commune != c && (commune != absorbing || c != absorbed || m.To.Month() < mergerMonth) {
			continue
		}
		totals["end"] += 200
		for month := 1; month <= m.To.Month(); month++ {
			totals["end"] += y[c][month].births - y[c][month].deaths
			if month >= m.From.Month() {
				totals["births"] += y[c][month].births
				totals["deaths"] += y[c][month].deaths
			}
		}
	}
	return totals
}

// form returns the part of the tally for which the period's form has rows.
func (y *seededYear) form(commune int, m report.Months) map[string]int {
	totals := y.tally(commune, m)
	if m.From == m.To {
		return map[string]int{"births": totals["births"]}
	}
	return totals
}

// play enters the year at the stations and on paper, and returns its months, quarters and the year.
func (y *seededYear) play(o *monthOfficer) (periods []report.Months) {
	var books [136]*provincetest.Book
	for month := 1; month <= 12; month++ {
		p := population.MonthPeriod(2026, month)
		if month == mergerMonth {
			_, err := borders.Apply(o.t.Context(), o.Hub, staff.AtConsole,
				borders.Request{Kind: borders.Merge, Day: p.First().String(), From: []string{fmt.Sprint(99000 + absorbed)}, To: fmt.Sprint(99000 + absorbing)})
			o.must(err)
		}
		periods = append(periods, summary.Ending(p)...)
		var forms []docstore.Edit
		for c := 1; c < neverReports; c++ {
			if c == absorbed && month >= mergerMonth {
				continue
			}
			n := y.tally(c, report.Months{From: p, To: p})
			if joinMonths[c] == month {
				books[c] = o.Join(uint32(99000+c), p.First(), n["end"]-n["births"]+n["deaths"])
			}
			if books[c] != nil {
				books[c].Record(p, n["births"], n["deaths"])
				books[c].Close(p)
			}
			for _, m := range summary.Ending(p) {
				f := paper.Report{Commune: fmt.Sprint(99000 + c), From: m.From, To: m.To, Totals: y.form(c, m), Received: p.Next().First()}
				switch joined := joinMonths[c]; {
				case books[c] == nil, m == report.QuarterOf(p) && m.From.Month() < joined:
					forms = append(forms, f.Edit())
				case joined == month && m.From == m.To: // the pilot's wrong form must yield to the book
					f.Totals["births"] += 50
					forms = append(forms, f.Edit())
				}
			}
		}
		for edits := range slices.Chunk(forms, 16) {
			o.must(docstore.Write(o.t.Context(), o.Hub, edits...))
		}
	}
	q := monthsOf(o.t, "2026-Q1")
	o.Write(books[carriesTotals].Station, population.TotalsCarried{From: q.From, To: q.To,
		Totals: []population.RowTotal{{Formula: "births", Value: uint64(y.tally(carriesTotals, q)["births"])}}})
	var signed population.ReportSigned
	o.must(o.Hub.Register(books[carriesTotals].Station, func(book *register.View) error {
		r, err := report.Compute(book, report.Options{From: q.From, To: q.From + 11, Layout: report.Form03DSX})
		if err == nil {
			signed = report.Sign(r)
		}
		return err
	}))
	signed.Issue, signed.Date = 1, submissions.VietnamDate(o.Now())
	o.Write(books[carriesTotals].Station, signed)
	return periods
}

// sentSummaries is a submissions.Store of one province.
type sentSummaries []summary.Signed

func (s sentSummaries) Index(_ context.Context, _ string, totals bool) (list []summary.Entry, _ error) {
	for _, signed := range s {
		if (signed.Station == 0) == totals {
			list = append(list, signed.Entry)
		}
	}
	return list, nil
}

func (s sentSummaries) Load(_ context.Context, _ string, keys []summary.Key) (list [][]byte, _ error) {
	for _, key := range keys {
		list = append(list, s[slices.IndexFunc(s, func(signed summary.Signed) bool { return signed.Key == key })].Data)
	}
	return list, nil
}

// Of 135 communes, three start with a station, twelve join later, two merge and one never reports.
func TestEveryOutputHasTheTallyOfAYearOnPaper(t *testing.T) {
	y, random := new(seededYear), rand.New(rand.NewPCG(72, 0))
	for c := range y {
		for month := range y[c] {
			y[c][month].births, y[c][month].deaths = random.IntN(4), random.IntN(3)
		}
	}
	w := provincetest.Empty(t, 135, population.MonthPeriod(2026, 1))
	periods := y.play(&monthOfficer{Fixture: w, t: t})
	w.SetDay(population.Date{Year: 2027, Month: 2, Day: 10})
	o := officerAt(t, w)

	sent, err := submissions.NewPublisher(w.Hub).Changed(t.Context(), "99", ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), nil)
	o.must(err)
	scopes := submissions.NewArchive(sentSummaries(sent), w.Now).Scopes([]submissions.Province{{Code: "99", Name: "Thử", Version: "1"}}, nil)
	office := agency.Service{Hub: w.Hub, Now: w.Now}
	site, err := sharesite.New(office, slog.New(slog.DiscardHandler))
	o.must(err)
	token, err := office.Issue(t.Context(), "lan", agency.NewTokenID(), agency.Grant{Agency: "Sở Y tế", Purpose: "Lập kế hoạch", Exact: true})
	o.must(err)
	get := func(path string) string {
		r, response := httptest.NewRequest(http.MethodGet, path, nil), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+token.Secret)
		site.ServeHTTP(response, r)
		return o.check(path, response.Result(), 200)
	}

	for _, m := range periods {
		y.checkSum(o, "hub", submissions.FromHub(w.Hub), m)
		y.checkSum(o, "nation", scopes[0].Source, m)
		y.checkSum(o, "province at the nation", scopes[1].Source, m)

		want, query := y.form(0, m), "?ky="+m.String()
		complete := "134/135 xã, phường đủ số liệu"
		if m.To.Month() >= mergerMonth {
			complete = "133/134 xã, phường đủ số liệu"
		}
		o.open("/"+query, nil, 200, complete, "✓ Báo cáo giấy", "⚠ Chưa có báo cáo", "!Chưa tham gia")
		page := o.open("/tong-hop"+query, nil, 200, complete, "xã, phường báo cáo giấy", "Chưa đủ: Xã Thử 135.")
		dashboard := o.open("/thong-ke"+query, nil, 200, "báo cáo giấy")
		word := documenttest.Text(t, o.open("/tong-hop.docx"+query, nil, 200))
		var api struct {
			Total map[string]struct{ Report int }
		}
		o.must(json.Unmarshal([]byte(get(sharesite.Path+"api/v1/figures?period="+m.String())), &api))
		_, file, err := opendata.Preview(t.Context(), office, m)
		o.must(err)
		o.checkOpenData(m, file, "province", want)
		_, err = opendata.Publish(t.Context(), office, "lan", m, true)
		o.must(err)

		for id, n := range want {
			if got := api.Total[measureOf[id]].Report; got != n {
				t.Errorf("API, %s of %s: got %d, want %d", id, m, got, n)
			}
			number := report.FormatNumber(n)
			o.matches("roll-up of "+m.String(), page, `<td class="num">`+number+`<small>(báo cáo giấy|chuyển sang)`)
			o.matches("Word report of "+m.String(), word, `(?m)^- .* `+number+` (trẻ|người)`)
			if id != "deaths" { // they have no tile
				o.matches("dashboard of "+m.String(), dashboard, "<b>"+number+"</b>")
			}
		}
	}
	year, portal := monthsOf(t, "2026"), get(sharesite.OpenDataPath)
	for _, n := range y.form(0, year) {
		o.matches("portal", portal, ">"+report.FormatNumber(n)+"<")
	}
	nation := opendata.Nation{Store: w.Hub, Now: w.Now, Scopes: func(context.Context) ([]submissions.Scope, error) { return scopes, nil }}
	_, file, err := nation.Preview(t.Context(), year)
	o.must(err)
	o.checkOpenData(year, file, "nation", y.form(0, year))
	o.open("/tong-hop?ky=2026&cot=2", nil, 200, "<small>Báo cáo giấy</small>")
	o.open("/tong-hop.csv?ky=2026", nil, 200, "\npaper,5,", "Có 130 xã, phường báo cáo giấy")
	o.open("/tong-hop.xlsx?ky=2026", nil, 200)
	o.open("/tong-hop.pdf?ky=2026", nil, 200)
}

// checkSum compares the total and each commune of a source with the tally.
func (y *seededYear) checkSum(o *monthOfficer, name string, s submissions.Source, m report.Months) {
	sum, err := submissions.Aggregate(o.t.Context(), s, submissions.Query{Months: m})
	o.must(err)
	reports, onPaper := map[int]*report.Report{0: sum.Report}, 0
	for c := 1; c < neverReports; c++ {
		if i := slices.IndexFunc(sum.Lines, func(l submissions.Line) bool { return l.Code == fmt.Sprint(99000+c) }); i >= 0 {
			reports[c] = sum.Lines[i].Report
		}
		if (joinMonths[c] == 0 || joinMonths[c] > m.From.Month()) && (c != absorbed || m.To.Month() < mergerMonth) {
			onPaper++
		}
	}
	if got := sum.Cover.States.Paper; got != onPaper {
		o.t.Errorf("%s, %s: got %d communes on paper, want %d", name, m, got, onPaper)
	}
	for c, r := range reports {
		for id, want := range y.form(c, m) {
			if row, ok := r.Total(id); !ok || row.Incomplete || row.Value != want {
				o.t.Errorf("%s, %s, commune %d: got %s %q (%s), want %d", name, m, c, id, row.Cell(), row.Remark(), want)
			}
		}
	}
}

// measureOf maps report rows to the measures of the API and the open data.
var measureOf = map[string]string{"births": "births", "deaths": "deaths", "end": "population"}

// checkOpenData compares the totals of one level in an open data file with want.
func (o *monthOfficer) checkOpenData(m report.Months, file []byte, level string, want map[string]int) {
	rows, err := csv.NewReader(strings.NewReader(string(file))).ReadAll()
	o.must(err)
	for id, n := range want {
		got := "no row"
		for _, r := range rows {
			if r[1] == level && r[5] == measureOf[id] && (len(r) < 10 || r[6] == "all" && r[7] == "all") {
				got = r[len(r)-3]
			}
		}
		if got != fmt.Sprint(n) {
			o.t.Errorf("open data of the %s, %s of %s: got %s, want %d", level, id, m, got, n)
		}
	}
}

func (o *monthOfficer) matches(name, text, pattern string) {
	o.t.Helper()
	if !regexp.MustCompile(pattern).MatchString(text) {
		o.t.Errorf("%s: got no match, want %s", name, pattern)
	}
}
