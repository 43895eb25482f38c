package submissions

import (
	"fmt"
	"testing"

	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// A pilot is a province whose commune 99001 has a book. The book opens in January with 100 persons, and closes
// each month up to June with 2 births and 2 deaths.
type pilot struct {
	*provincetest.Fixture
	t       *testing.T
	publish func()
	sources map[string]Source
}

func newPilot(t *testing.T) *pilot {
	w := provincetest.Empty(t, 1, in2026(1))
	b := w.Join(99001, in2026(1).First(), 100)
	for p := in2026(1); p <= in2026(6); p++ {
		b.Record(p, 2, 2)
		b.Close(p)
	}
	store, publisher := newStore(), NewPublisher(w.Hub)
	archive, province := NewArchive(store, w.Now), Province{Code: "99"}
	return &pilot{Fixture: w, t: t, publish: func() { store.publish(t, publisher) },
		sources: map[string]Source{"hub": FromHub(w.Hub), "province": archive.Province(province), "nation": archive.Nation("", []Province{province})}}
}

func (w *pilot) decide(start paper.BookStart) {
	w.t.Helper()
	must(w.t, docstore.Write(w.t.Context(), w.Hub, paper.BookStarts.Set("99001", start)))
}

// want checks the paperCells of a period at hub and nation, and whether its sum and board call it complete.
func (w *pilot) want(period, cells string, complete bool) {
	w.t.Helper()
	w.publish()
	m, err := report.ParseMonths(period)
	must(w.t, err)
	for name, s := range w.sources {
		sum := aggregate(w.t, s, Query{Months: m})
		board, err := ReadBoard(w.t.Context(), s, m, w.Now())
		must(w.t, err)
		got := fmt.Sprint(paperCells(sum), sum.Lines[0].Reported, sum.Cover.Reported() == 1, board.Cover.Reported() == 1)
		if want := fmt.Sprint(cells, complete, complete, complete); got != want {
			w.t.Errorf("%s at the %s: got %q, want %q", period, name, got, want)
		}
	}
}

// wantBirths checks the births from January to June in the totals from which the rates come.
func (w *pilot) wantBirths(want int) {
	w.t.Helper()
	w.publish()
	today := VietnamDate(w.Now())
	for name, s := range w.sources {
		must(w.t, s.View(w.t.Context(), func(v View) error {
			land, err := v.Map(today)
			must(w.t, err)
			region, err := v.Totals(w.t.Context(), land, today)
			must(w.t, err)
			if got := int(region.Sum(in2026(1), in2026(6)).Events[indicator.Births]); got != want {
				w.t.Errorf("births in the books at the %s: got %d, want %d", name, got, want)
			}
			return nil
		}))
	}
}

func TestPaperCountsUntilTheBookStarts(t *testing.T) {
	w := newPilot(t)
	filePaper(t, w.Fixture, 99001, "2026-Q1", 70, 30, 104)
	filePaper(t, w.Fixture, 99001, "2026-04", 20)
	w.want("2026-Q1", "6 6 100 -", true)
	w.wantBirths(12)

	w.decide(paper.BookStart{From: in2026(5)})
	w.want("2026-Q1", "70 30 104 -", true)
	w.want("2026-03", "- - - -", false)
	w.want("2026-04", "20 - - -", true)
	w.want("2026-05", "2 - - -", true)
	w.want("2026-Q2", "24 4+ 100 -", true)
	w.wantBirths(4)

	w.decide(paper.BookStart{From: in2026(6)})
	w.want("2026-Q2", "22+ 2+ 100 -", false)

	w.decide(paper.BookStart{From: paper.NotYet})
	w.want("2026-Q2", "20+ - - -", false)
	w.want("2026-06", "- - - -", false)
	w.wantBirths(0)
	for _, name := range []string{"hub", "province"} {
		board, err := ReadBoard(t.Context(), w.sources[name], one(in2026(6)), w.Now())
		must(t, err)
		if r := board.Rows[0]; !r.Postponed || !r.PaperDue {
			t.Errorf("board at the %s: got %+v, want a postponed book and a paper report due", name, r)
		}
	}

	w.decide(paper.BookStart{})
	w.want("2026-Q2", "6 6 100 -", true)
	w.wantBirths(12)
}

func TestPostponedBookWithoutPaperIsIncomplete(t *testing.T) {
	w := newPilot(t)
	w.decide(paper.BookStart{From: in2026(2)})
	w.want("2026-Q1", "4+ 4+ 100 -", false)
}

func TestGapOfATenthKeepsTheCommuneIncomplete(t *testing.T) {
	w := newPilot(t)
	for persons, complete := range map[int]bool{90: false, 91: true, 109: true, 110: false} {
		filePaper(t, w.Fixture, 99001, "2026-Q1", 70, 30, persons)
		w.want("2026-Q1", "6 6 100 -", complete)
	}
	filePaper(t, w.Fixture, 99001, "2026-Q1", 70, 30, 21000)
	w.want("2026-05", "2 - - -", false)
	doubts, err := OpenDoubts(t.Context(), FromHub(w.Hub), report.QuarterOf(in2026(4)))
	must(t, err)
	if got, want := fmt.Sprint(len(doubts), doubts[0].Month, doubts[0].Form, doubts[0].Gap), fmt.Sprint(1, in2026(6), "2026-Q1", paper.Gap{Book: 100, Paper: 21000}); got != want {
		t.Errorf("got the doubts %s, want %s", got, want)
	}

	w.decide(paper.BookStart{Accepted: []paper.Gap{{Book: 100, Paper: 21000}}})
	w.want("2026-05", "2 - - -", true)
	for persons, complete := range map[int]bool{15000: true, 22000: true, 24000: false, 50: false} {
		filePaper(t, w.Fixture, 99001, "2026-Q2", 70, 30, persons)
		w.want("2026-05", "2 - - -", complete)
		w.want("2026-02", "2 - - -", true)
	}
}

func TestBookStartFollowsItsStations(t *testing.T) {
	w := provincetest.Empty(t, 2, in2026(1))
	pilot := w.Join(99001, in2026(1).First(), 10)
	other := w.Join(99002, in2026(1).First(), 10)
	start := paper.BookStart{From: in2026(5), Stations: []journal.Station{pilot.Station}}
	must(t, docstore.Write(t.Context(), w.Hub, paper.BookStarts.Set("99001", start)))
	successor := w.Join(99001, in2026(3).First(), 10)
	succession := []hub.Succession{{Old: pilot.Station, New: successor.Station, From: in2026(3)}}
	must(t, docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, succession)))
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-03-01", From: []string{"99002"}, To: "99001"})
	must(t, err)

	want := map[journal.Station]population.Period{pilot.Station: 0, other.Station: in2026(1), successor.Station: in2026(5)}
	must(t, FromHub(w.Hub).View(t.Context(), func(v View) error {
		_, state := HubOf(v)
		books, err := CountedBooks(state)
		for _, b := range books {
			got, _, ok := b.Clip(in2026(1), in2026(12))
			if !ok {
				got = 0
			}
			if got != want[b.Station] {
				t.Errorf("first month of station %d: got %q, want %q", b.Station, got, want[b.Station])
			}
		}
		return err
	}))
}

// The station of a merged commune replaces that of its other part, so it counts only from April without any decision.
func TestSuccessorIsNotPostponed(t *testing.T) {
	w := provincetest.Empty(t, 2, in2026(1))
	old := w.Join(99001, in2026(1).First(), 10)
	successor := w.Join(99002, in2026(4).First(), 20)
	succession := []hub.Succession{{Old: old.Station, New: successor.Station, From: in2026(4)}}
	must(t, docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, succession)))
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-04-01", From: []string{"99001"}, To: "99002"})
	must(t, err)
	board, err := ReadBoard(t.Context(), FromHub(w.Hub), one(in2026(2)), w.Now())
	must(t, err)
	r := board.Rows[1]
	if got, want := fmt.Sprint(r.Code, r.Postponed, r.PaperDue, r.Reasons), fmt.Sprint("99002", false, false, []Reason{NoStation}); got != want {
		t.Errorf("got the row %s, want %s", got, want)
	}
}

func TestMayHaveFigures(t *testing.T) {
	w := newPilot(t)
	want := func(month population.Period, want bool) {
		t.Helper()
		must(t, FromHub(w.Hub).View(t.Context(), func(v View) error {
			got, err := MayHaveFigures(v, one(month))
			if got != want {
				t.Errorf("%s: got %v, want %v", month, got, want)
			}
			return err
		}))
	}
	want(in2026(1), true)
	want(in2026(1).Prev(), false)
	filePaper(t, w.Fixture, 99001, "2025-12", 20)
	want(in2026(1).Prev(), true)
}

// A round does not depend on the month from which the books count.
func TestRoundKeepsPostponedBooks(t *testing.T) {
	w := provincetest.Empty(t, 1, in2026(1))
	old := w.Join(99001, in2026(1).First(), 10)
	d := round.Template(round.HealthCheck, 2026)
	d.ID, d.Province, d.Sample = "tinh-thu", true, 5
	definition, err := d.Encode()
	must(t, err)
	w.Write(old.Station, population.RoundChanged{Round: d.ID, Step: population.RoundOpened, Date: w.Today, Definition: definition, Frame: 10})
	successor := w.Join(99001, in2026(3).First(), 10)
	succession := []hub.Succession{{Old: old.Station, New: successor.Station, From: in2026(3)}}
	must(t, docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, succession)))
	state := func() RoundState {
		r, err := PeekRound(t.Context(), FromHub(w.Hub), staff.AtConsole, d.ID)
		must(t, err)
		return r.Parts[0].State
	}
	if got := state(); got != RoundStopped {
		t.Fatalf("without a decision: got %s, want %s", got, RoundStopped)
	}
	must(t, docstore.Write(t.Context(), w.Hub, paper.BookStarts.Set("99001", paper.BookStart{From: paper.NotYet})))
	if got := state(); got != RoundStopped {
		t.Errorf("with postponed books: got %s, want %s", got, RoundStopped)
	}
}

// Each of two communes has 2 births and 2 deaths a month. They merge in June, and the book of one counts from May.
func TestMergedCommuneLacksMonthsOfPostponedBook(t *testing.T) {
	w := newPilot(t)
	other := w.Join(99002, in2026(1).First(), 50)
	for p := in2026(1); p <= in2026(6); p++ {
		other.Record(p, 2, 2)
		other.Close(p)
	}
	_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-06-01", From: []string{"99002"}, To: "99001"})
	must(t, err)
	w.want("2026-Q2", "12 12 150 -", true)

	must(t, docstore.Write(t.Context(), w.Hub, paper.BookStarts.Set("99002", paper.BookStart{From: in2026(5)})))
	w.want("2026-Q2", "10+ 10+ 150 -", false)
	w.want("2026-06", "4 - - -", true)

	filePaper(t, w.Fixture, 99002, "2026-04", 20)
	w.want("2026-Q2", "30 10+ 150 -", true)

	must(t, docstore.Write(t.Context(), w.Hub, paper.BookStarts.Set("99002", paper.BookStart{From: paper.NotYet})))
	w.want("2026-Q2", "26+ 6+ 100+ -", false)
}
