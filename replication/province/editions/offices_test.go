//go:build e2e

package editions_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/summary"
	"tramxa/replication/docstore"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func in2026(month int) population.Period { return population.MonthPeriod(2026, month) }

// An office is a hub or the nation, with the test's own record of what it has entered and signed.
type office struct {
	editions.Office
	t       *testing.T
	name    string
	entry   paperentry.Office
	senders []*place // on paper
	tray    tray
	late    map[formKey]bool
	signed  map[report.Months][]tally // by edition
	tally   func(report.Months) tally // of a signing today
}

func newOffice(t *testing.T, name string) *office {
	return &office{t: t, name: name, tray: make(tray), late: make(map[formKey]bool), signed: make(map[report.Months][]tally)}
}

// enter types a sender's true form.
func (o *office) enter(p *place, m report.Months) {
	layout, err := summary.Period{Form: m.Form(), Months: m}.Layout(nil)
	must(o.t, err)
	form := p.form(m)
	in := paperentry.Input{Commune: p.code, Months: m, Values: make(map[string]string), Confirm: paperentry.ConfirmAll}
	for _, row := range layout.Rows {
		if n, ok := form[row.Formula]; ok {
			in.Values[row.Code] = strconv.Itoa(n)
		}
	}
	r, err := paperentry.Enter(o.t.Context(), o.entry, staff.AtConsole, in)
	if err != nil || r.State != paperentry.Saved {
		o.t.Fatalf("%s, form %s of %s: got %+v, %v, want it saved", o.name, m, p.code, r, err)
	}
	o.tray[formKey{p.code, m}] = form
}

// A testHub has two communes with a book and four on paper.
type testHub struct {
	*office
	*provincetest.Fixture
	code      string
	books     []*testBook
	publisher *submissions.Publisher
}

type testBook struct {
	*provincetest.Book
	*place
	closed int // month
}

const hubCommunes = 6

func newHub(t *testing.T, code string, random *rand.Rand) *testHub {
	h := &testHub{office: newOffice(t, "hub "+code), Fixture: provincetest.Empty(t, hubCommunes, in2026(1)), code: code}
	for unit := 99001; unit < 99001+hubCommunes; unit++ {
		if len(h.books) < 2 {
			p := newPlace(fmt.Sprint(unit), 60, 4, random)
			h.books = append(h.books, &testBook{Book: h.Join(uint32(unit), in2026(1).First(), p.start), place: p})
		} else {
			h.senders = append(h.senders, newPlace(fmt.Sprint(unit), 20000, 30, random))
		}
	}
	h.tally = func(m report.Months) tally {
		all := make(tally)
		for _, b := range h.books {
			all[b.code] = share{totals: b.form(m), complete: b.closed >= m.To.Month()}
		}
		for _, p := range h.senders {
			all[p.code] = h.tray.share(p.code, m)
		}
		return all
	}
	h.connect()
	return h
}

// connect points the office at the fixture's present hub.
func (h *testHub) connect() {
	h.Office = editions.Office{Store: h.Hub, Source: submissions.FromHub(h.Hub), Now: h.Fixture.Now}
	h.entry = paperentry.AtHub(h.Hub)
	h.publisher = submissions.NewPublisher(h.Hub)
}

// backUp returns a function that restores the hub, and the test's record of it, to their present state.
func (h *testHub) backUp() (restore func()) {
	backup, forms, signed := h.Backup(), maps.Clone(h.tray), maps.Clone(h.signed)
	return func() {
		h.Restore(backup)
		h.connect()
		h.tray = forms
		h.signed = signed
	}
}

// newPlace returns a place with fewer than the given number of births in a month, and about half as many deaths.
func newPlace(code string, persons, births int, random *rand.Rand) *place {
	p := &place{code: code, start: persons + random.IntN(persons)}
	for month := 1; month <= 12; month++ {
		p.births[month] = births/2 + random.IntN(births/2)
		p.deaths[month] = random.IntN(births / 2)
	}
	return p
}

// A testNation has all provinces of the country. It is the submissions.Store of its hubs' summaries.
type testNation struct {
	*office
	hubs      []*testHub
	provinces []submissions.Province
	archive   *submissions.Archive
	summaries map[string]map[summary.Key]summary.Signed
	received  map[formKey]share // the last edition that each hub has sent
}

// newNation returns a nation whose other provinces are on paper. It has the clock of the first hub.
func newNation(t *testing.T, random *rand.Rand, hubs ...*testHub) *testNation {
	docs, err := docstore.OpenFile(filepath.Join(t.TempDir(), "documents"))
	must(t, err)
	t.Cleanup(func() { must(t, docs.Close()) })
	n := &testNation{office: newOffice(t, "nation"), hubs: hubs, summaries: make(map[string]map[summary.Key]summary.Signed), received: make(map[formKey]share)}
	for _, p := range codelist.Provinces() {
		communes := 100
		if slices.ContainsFunc(hubs, func(h *testHub) bool { return h.code == p.Code }) {
			communes = hubCommunes
		} else {
			n.senders = append(n.senders, newPlace(p.Code, 1_500_000, 3000, random))
		}
		n.provinces = append(n.provinces, submissions.Province{Code: p.Code, Name: p.Name, Communes: communes})
		n.summaries[p.Code] = make(map[summary.Key]summary.Signed)
	}
	now := hubs[0].Fixture.Now
	n.archive = submissions.NewArchive(n, now)
	n.archive.Documents = docs
	n.Office = editions.Office{Store: docs, Source: n.archive.Nation("", n.provinces), Now: now}
	n.entry = paperentry.Office{Store: docs, Figures: n.archive.Hubs(n.provinces), Now: now}
	n.tally = func(m report.Months) tally {
		all := n.liveTally(m)
		for _, h := range hubs {
			all[h.code] = h.tally(m).sum("provisional")
			if edition, ok := n.received[formKey{h.code, m}]; ok {
				all[h.code] = edition
			}
		}
		return all
	}
	return n
}

// liveTally returns the tally of the sum that ignores editions.
func (n *testNation) liveTally(m report.Months) tally {
	all := make(tally)
	for _, h := range n.hubs {
		all[h.code] = h.tally(m).sum("")
	}
	for _, p := range n.senders {
		all[p.code] = n.tray.share(p.code, m)
	}
	return all
}

func (n *testNation) Index(_ context.Context, province string, totals bool) (list []summary.Entry, _ error) {
	for key, s := range n.summaries[province] {
		if (key.Station == 0) == totals {
			list = append(list, s.Entry)
		}
	}
	return list, nil
}

func (n *testNation) Load(_ context.Context, province string, keys []summary.Key) (list [][]byte, _ error) {
	for _, key := range keys {
		list = append(list, n.summaries[province][key].Data)
	}
	return list, nil
}

// feed stores a hub's new summaries and keeps their editions, as the feed and the nation's preloading do.
func (n *testNation) feed(h *testHub) {
	var held []summary.Entry
	for _, s := range n.summaries[h.code] {
		held = append(held, s.Entry)
	}
	sent, err := h.publisher.Changed(n.t.Context(), h.code, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), held)
	must(n.t, err)
	for _, signed := range sent {
		n.summaries[h.code][signed.Key] = signed
		s, err := signed.DecodeBody()
		must(n.t, err)
		must(n.t, submissions.KeepEditions(n.t.Context(), n.Store, submissions.Province{Code: h.code}, s.Issued))
	}
}

// sign signs the next edition of m and checks it.
func (o *office) sign(m report.Months) {
	want := o.tally(m)
	q := editions.Request{Months: m, Maker: "Trần Thị Lan", Head: "Lê Văn Nam", Reason: "đính chính", Incomplete: !want.sum("").complete}
	e, err := o.Sign(o.t.Context(), staff.AtConsole, q)
	if err != nil || e.Number != len(o.signed[m])+1 {
		o.t.Fatalf("%s, %s: got edition %d, %v, want %d", o.name, m, e.Number, err, len(o.signed[m])+1)
	}
	o.signed[m] = append(slices.Clip(o.signed[m]), want)
	o.checkEdition(m, e.Number)
}

func (o *office) checkEdition(m report.Months, number int) {
	o.t.Helper()
	o.check(editionSource(number), o.Select(m, number), m, o.signed[m][number-1])
}

// check compares the total and each line of a source's sum with a tally.
func (o *office) check(what string, source submissions.Source, m report.Months, want tally, codes ...string) {
	o.t.Helper()
	var sum *submissions.Sum
	must(o.t, source.View(o.t.Context(), func(v submissions.View) (err error) {
		sum, err = submissions.Totals(o.t.Context(), v, submissions.Query{Months: m, Communes: codes})
		return err
	}))
	expect := func(part string, got, want any) {
		o.t.Helper()
		if fmt.Sprint(got) != fmt.Sprint(want) {
			o.t.Errorf("%s on %s, %s of %s, %s: got %v, want %v", o.name, submissions.VietnamDate(o.Now()), what, m, part, got, want)
		}
	}
	expect("total", share{totalsOf(sum.Report), len(sum.Cover.Lacking()) == 0, ""}, want.sum(""))
	expect("lines", len(sum.Lines), len(want))
	var provisional []report.Commune
	onPaper := 0
	for _, l := range sum.Lines {
		expect(l.Code, share{totalsOf(l.Report), l.Reported, sourceOf(l)}, want[l.Code])
		switch want[l.Code].source {
		case "provisional":
			provisional = append(provisional, report.Commune{Code: l.Code, Name: l.Name})
		case "paper":
			onPaper++
		}
	}
	expect("provisional provinces", sum.Cover.Provisional, provisional)
	if states := sum.Cover.States; states.Level.OfProvinces() {
		expect("provinces on paper", states.PaperProvinces, onPaper)
	} else {
		expect("communes on paper", states.Paper, onPaper)
	}
}

func totalsOf(r *report.Report) totals {
	t := make(totals)
	if r == nil {
		return t
	}
	for _, id := range []string{"births", "deaths", "end"} {
		if row, ok := r.Total(id); ok {
			t[id] = row.Value
		}
	}
	return t
}

func sourceOf(l submissions.Line) string {
	isCommune := l.Communes.Total() == 0
	switch {
	case l.Edition > 0:
		return editionSource(l.Edition)
	case l.Provisional:
		return "provisional"
	case l.Communes.PaperProvinces > 0, isCommune && l.Paper:
		return "paper"
	}
	return ""
}
