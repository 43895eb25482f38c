//go:build e2e

package editions_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/editions"
	"tramxa/replication/province/submissions"
)

// A seededYear plays 2026 in a country with two hubs and 32 provinces on paper.
type seededYear struct {
	*testNation
	random *rand.Rand
	seen   map[string]int // counts the cases that the test is about
}

// Every edition of the hubs and of the nation equals a separate tally as of its signing.
func TestSeededYear(t *testing.T) {
	random := rand.New(rand.NewPCG(91, 0))
	y := &seededYear{newNation(t, random, newHub(t, "52", random), newHub(t, "66", random)), random, make(map[string]int)}
	var restore func()
	for month := 1; month <= 12 && !t.Failed(); month++ {
		y.play(month)
		switch month {
		case 5:
			restore = y.hubs[1].backUp()
		case 8:
			restore()
			y.checkRestored(y.hubs[1], month)
		}
	}
	for _, o := range []*office{y.hubs[0].office, y.hubs[1].office, y.office} {
		for _, m := range periodsUntil(12) {
			if len(o.signed[m]) == 0 {
				t.Errorf("%s: got no edition of %s, want one", o.name, m)
			}
			for i := range o.signed[m] {
				o.checkEdition(m, i+1)
			}
		}
	}
	y.checkChosenProvinces()
	for _, name := range []string{"late form", "corrected form", "late birth", "open book", "reissue", "incomplete", "provisional", "lost edition"} {
		if y.seen[name] == 0 {
			t.Errorf("got no case of %q, want a seed that has one", name)
		}
	}
	t.Log(y.seen)
}

func (y *seededYear) oneIn(n int) bool { return y.random.IntN(n) == 0 }

// play does the work of all offices after a month has ended.
func (y *seededYear) play(month int) {
	for _, h := range y.hubs {
		for _, b := range h.books {
			y.keepBook(b, month)
		}
		h.SetDay(in2026(month).Next().First().AddDays(14))
		y.collect(h.office, month)
		for _, m := range y.signDue(h.office, month) {
			number := len(h.signed[m])
			y.received[formKey{h.code, m}] = h.signed[m][number-1].sum(editionSource(number))
		}
		y.feed(h)
	}
	y.collect(y.office, month)
	y.signDue(y.office, month)
	y.checkUnsigned(month)
}

// keepBook records a month, and sometimes a birth that an earlier one has missed. It sometimes leaves the month open.
func (y *seededYear) keepBook(b *testBook, month int) {
	if earlier := 1 + y.random.IntN(month); earlier < month && y.oneIn(3) {
		b.Record(in2026(earlier), 1, 0)
		b.births[earlier]++
		y.seen["late birth"]++
	}
	b.Record(in2026(month), b.births[month], b.deaths[month])
	last := month
	if y.oneIn(5) {
		last--
		y.seen["open book"]++
	}
	for b.closed < last {
		b.closed++
		b.Close(in2026(b.closed))
	}
}

// collect lets one sender find more births, and enters the forms that are new or have changed. Some come a month later.
func (y *seededYear) collect(o *office, month int) {
	o.senders[y.random.IntN(len(o.senders))].births[1+y.random.IntN(month)] += 1 + y.random.IntN(3)
	for _, p := range o.senders {
		for _, m := range periodsUntil(month) {
			key := formKey{p.code, m}
			if m.Form() != m.TotalsForm() || maps.Equal(o.tray[key], p.form(m)) {
				continue
			}
			if o.late[key] = !o.late[key] && y.oneIn(2*len(o.senders)); o.late[key] {
				y.seen["late form"]++
				continue
			}
			if o.tray[key] != nil {
				y.seen["corrected form"]++
			}
			o.enter(p, m)
		}
	}
}

// signDue signs most periods that have no edition, and half of those that have changed. After December it signs all.
func (y *seededYear) signDue(o *office, month int) (signed []report.Months) {
	for _, m := range periodsUntil(month) {
		now, earlier := o.tally(m), o.signed[m]
		if len(earlier) == 0 && month < 12 && y.oneIn(3) {
			continue
		}
		if len(earlier) > 0 {
			if !now.differs(earlier[len(earlier)-1]) || month < 12 && y.oneIn(2) {
				continue
			}
			if s, err := o.Status(y.t.Context(), m); err != nil || !s.Due() {
				y.t.Errorf("%s, %s: got no difference and the error %v, want a new edition to be due", o.name, m, err)
			}
			y.seen["reissue"]++
		}
		o.sign(m)
		signed = append(signed, m)
		if !now.sum("").complete {
			y.seen["incomplete"]++
		}
	}
	return signed
}

// checkUnsigned checks the nation's live sums, and those that it would sign, of the periods that end with a month.
func (y *seededYear) checkUnsigned(month int) {
	for _, m := range periodsUntil(month)[len(periodsUntil(month-1)):] {
		y.check("live sum", y.Source, m, y.liveTally(m))
		y.check("unsigned sum", editions.Unsigned(y.Source), m, y.tally(m))
	}
}

// checkRestored checks that the nation keeps the editions that a hub has lost, and that its board says so.
func (y *seededYear) checkRestored(h *testHub, last int) {
	y.feed(h)
	for _, m := range periodsUntil(last) {
		y.check("unsigned sum after the restore", editions.Unsigned(y.Source), m, y.tally(m))
		y.check("live sum after the restore", y.Source, m, y.liveTally(m))
		sent, ok := y.received[formKey{h.code, m}]
		if !ok || m.Form() != m.TotalsForm() {
			continue
		}
		b, err := submissions.ReadBoard(y.t.Context(), y.Source, m, y.Now())
		must(y.t, err)
		got := b.Rows[slices.IndexFunc(b.Rows, func(r submissions.Row) bool { return r.Code == h.code })].Issued[0].Latest()
		lost := sent.source != editionSource(len(h.signed[m]))
		if editionSource(got.Number) != sent.source || got.Lost != lost {
			y.t.Errorf("board of %s: got %+v, want %s with Lost %v", m, got, sent.source, lost)
		}
		if lost {
			y.seen["lost edition"]++
		}
	}
}

// checkChosenProvinces checks that a part of each first edition keeps the sources of its provinces, and no others.
func (y *seededYear) checkChosenProvinces() {
	codes := []string{y.hubs[0].code, y.senders[0].code, y.senders[1].code}
	for _, m := range periodsUntil(12) {
		want := maps.Clone(y.signed[m][0])
		maps.DeleteFunc(want, func(code string, _ share) bool { return !slices.Contains(codes, code) })
		y.check("a part of edition 1", y.Select(m, 1), m, want, codes...)
		if want[codes[0]].source == "provisional" {
			y.seen["provisional"]++
		}
	}
}
