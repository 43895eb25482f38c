//go:build e2e

package editions_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/submissions"
)

// keepYear records and closes all months in the hub's books.
func (h *testHub) keepYear() {
	for month := 1; month <= 12; month++ {
		for _, b := range h.books {
			b.Record(in2026(month), b.births[month], b.deaths[month])
			b.Close(in2026(month))
			b.closed = month
		}
	}
}

// The nation's open data have the figures of its report: with editions, those that were signed.
func TestNationsOpenData(t *testing.T) {
	random := rand.New(rand.NewPCG(91, 1))
	signing, other := newHub(t, "52", random), newHub(t, "66", random)
	n, year := newNation(t, random, signing, other), report.YearOf(in2026(1))
	for _, h := range n.hubs {
		h.keepYear()
		for _, p := range h.senders {
			h.enter(p, year)
		}
	}
	for _, p := range n.senders[1:] { // the first never reports
		n.enter(p, year)
	}
	signing.sign(year)
	n.received[formKey{signing.code, year}] = signing.tally(year).sum(editionSource(1))
	correct := func(o *office) {
		o.senders[1].births[3] += 100
		o.enter(o.senders[1], year)
		n.feed(signing)
		n.feed(other)
	}
	correct(signing.office)
	n.checkOpenData(false, n.liveTally(year))
	n.checkOpenData(true, n.tally(year))

	n.sign(year)
	correct(other.office)
	correct(n.office)
	n.checkOpenData(false, n.liveTally(year))
	n.checkOpenData(true, n.signed[year][0])
}

// A province whose hub has started in the year sends its earlier quarters on paper.
func TestOpenDataOfProvinceOnPaperWithHub(t *testing.T) {
	random := rand.New(rand.NewPCG(91, 2))
	h := newHub(t, "52", random)
	n, year := newNation(t, random, h), report.YearOf(in2026(1))
	h.keepYear()
	quarters := partsOf(year)
	for _, p := range h.senders {
		h.enter(p, quarters[3])
	}
	n.feed(h)
	want := h.tally(quarters[3]).sum("")
	province := newPlace(h.code, 100000, 150, random)
	for _, m := range quarters[:3] {
		n.enter(province, m)
		form := province.form(m)
		delete(form, "end")
		want.totals.add(form)
	}
	n.checkOpenData(false, tally{h.code: want})
	n.checkOpenData(true, tally{h.code: want})
}

func TestOpenDataOfHubWithPartOfTheList(t *testing.T) {
	random := rand.New(rand.NewPCG(91, 3))
	h := newHub(t, "52", random)
	n, year := newNation(t, random, h), report.YearOf(in2026(1))
	h.keepYear()
	for _, p := range h.senders {
		h.enter(p, year)
	}
	n.feed(h)
	for i := range n.provinces {
		n.provinces[i].Communes = 135
	}
	want := h.tally(year).sum("")
	want.complete = false
	n.checkOpenData(false, tally{h.code: want})
}

// checkOpenData compares the totals of the nation and of each province in the file of 2026 with a tally.
func (n *testNation) checkOpenData(signed bool, want tally) {
	n.t.Helper()
	scopes := func(context.Context) ([]submissions.Scope, error) { return n.archive.Scopes(n.provinces, nil), nil }
	publisher := opendata.Nation{Store: n.Store, Scopes: scopes, Now: n.Now, Editions: signed}
	_, file, err := publisher.Preview(n.t.Context(), report.YearOf(in2026(1)))
	must(n.t, err)
	rows, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	must(n.t, err)
	const level, code, measure, sex, age, value, covered = 1, 2, 5, 6, 7, 8, 10
	got := make(map[string]share)
	for _, r := range rows {
		row := map[string]string{"births": "births", "deaths": "deaths", "population": "end"}[r[measure]]
		if count, err := strconv.Atoi(r[value]); err == nil && row != "" && r[sex] == "all" && r[age] == "all" {
			unit := r[level] + r[code]
			s := share{totals: totals{row: count}, complete: r[covered] == "true"}
			s.totals.add(got[unit].totals)
			got[unit] = s
		}
	}
	expect := func(unit string, want share) {
		n.t.Helper()
		want.source = ""
		if fmt.Sprint(got[unit]) != fmt.Sprint(want) {
			n.t.Errorf("open data of %s, editions %v: got %v, want %v", unit, signed, got[unit], want)
		}
	}
	all := want.sum("")
	all.complete = all.complete && len(want) == len(n.provinces)
	expect("nation", all)
	for _, p := range n.provinces {
		expect("province"+p.Code, want[p.Code])
	}
}
