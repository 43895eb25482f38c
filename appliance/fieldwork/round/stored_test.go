package round

import (
	"bytes"
	"encoding/json"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tramxa/appliance"
	"tramxa/appliance/fieldwork/questionnaire"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/factstore"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/store/inventory"
)

// restart forgets the rolls in memory.
func (w *world) restart() {
	files := factstore.Open(w.T.Context(), w.App.Store(), w.Options.Dir, "test", slog.New(slog.DiscardHandler))
	w.Rolls = &Rolls{Ask: query.SubjectIDs, Files: files}
}

func weightRound(id string) *Definition {
	form := must(questionnaire.Compile([]questionnaire.Row{
		{Line: 2, Cells: values{"type": "decimal", "name": "kg", "label": "Cân nặng"}},
		{Line: 3, Cells: values{"type": "text", "name": "note", "label": "Ghi chú"}},
	}, nil))
	return &Definition{Version: Version, ID: id, Title: "Thử", Closes: today.AddDays(60), Question: "subject=persons", Form: form}
}

// weighedWorld returns a world with the stored roll of the closed round "a", in which one person has answered.
func weighedWorld(t *testing.T, kg string) (w *world, file string) {
	w = newWorld(t, 1)
	w.restart()
	w.open(weightRound("a"))
	w.record(Batch{Round: "a", Answers: []Answer{visit(w.homes[0]+1, values{"kg": kg, "note": "private"})}}, Recorded)
	must(0, w.Actions.Close(t.Context(), w.officer, "a"))
	w.count(w.Rolls, "a", nil)
	return w, filepath.Join(w.Options.Dir, inventory.FactsDir, fileName("a"))
}

func TestUnrelatedRecordsKeepStoredRoll(t *testing.T) {
	w, _ := weighedWorld(t, "61.25")
	w.open(weightRound("b"))
	w.write(population.AreaDefined{Number: 3, Unit: 23764, Hamlet: "Thôn Ba"})
	answer := population.RoundAnswered{Round: "b", Person: w.arrive(0, 1950), State: Absent, Date: today}
	w.WriteUnchecked(0, slices.Repeat([]population.Entry{answer}, maxFollowed+1)...)
	w.restart()
	w.Station.View(func(v *register.View) {
		roll := must(w.Rolls.Peek(t.Context(), v, "a", today.AddDays(400)))
		if roll == nil {
			t.Fatal("got no roll, want the stored one")
		}
		if got := must(Count(v, roll)).Total.Questions["kg"].Mean().Value; got != 61.25 {
			t.Errorf("got %v kg, want 61.25", got)
		}
	})
}

func TestStoredRollIsPrivate(t *testing.T) {
	w, file := weighedWorld(t, "61.25")
	if data := must(os.ReadFile(file)); bytes.Contains(data, []byte("61.25")) {
		t.Errorf("got %q, want an encrypted file", data)
	}
	must(0, w.Rolls.Files.Get(fileName("a"), func(r io.Reader) error {
		if data := must(io.ReadAll(r)); !bytes.Contains(data, []byte("61.25")) || bytes.Contains(data, []byte("private")) {
			t.Errorf("got %q, want the number without the text", data)
		}
		return nil
	}))
}

func TestUnusableRollIsRebuilt(t *testing.T) {
	w, file := weighedWorld(t, "50")
	_, other := weighedWorld(t, "70")
	own := must(os.ReadFile(file))
	for name, data := range map[string][]byte{"another history": must(os.ReadFile(other)), "truncated": own[:len(own)-1], "empty": nil} {
		must(0, os.WriteFile(file, data, 0o600))
		w.restart()
		_, res := w.count(w.Rolls, "a", nil)
		if got := res.Total.Questions["kg"].Mean().Value; got != 50 {
			t.Errorf("%s: got %v kg, want 50", name, got)
		}
	}
}

func TestCorrectedNumberLeavesNoTrace(t *testing.T) {
	w := newWorld(t, 2)
	w.open(weightRound("a"))
	w.record(Batch{Round: "a", Answers: []Answer{visit(w.homes[0]+1, values{"kg": "0.1"})}}, Recorded)
	var res *Result
	for _, kg := range []string{"99999999.7", "0.1"} {
		w.record(Batch{Round: "a", Answers: []Answer{visit(w.homes[1]+1, values{"kg": kg})}}, Recorded)
		_, res = w.count(w.Rolls, "a", nil)
	}
	if got := res.Total.Questions["kg"].Mean().Value; got != 0.1 {
		t.Errorf("got %v kg, want 0.1", got)
	}
}

func TestRepairDiscardsStoredRoll(t *testing.T) {
	w, _ := weighedWorld(t, "50")
	for name, repair := range map[string]func(*register.View){
		"facts": func(v *register.View) { w.Rolls.Discard(v) },
		"rows": func(v *register.View) {
			v.UseSlot(new(register.Slot))
			w.Rolls.Update(t.Context(), v, today)
		},
	} {
		w.count(w.Rolls, "a", nil)
		w.Station.View(repair)
		w.restart()
		w.Station.View(func(v *register.View) {
			if must(w.Rolls.Peek(t.Context(), v, "a", today)) != nil {
				t.Errorf("got a stored roll after a repair of the %s, want none", name)
			}
		})
	}
}

const goldenRoll = "testdata/roll-v1.gob"

// The test compares decoded rolls, because gob's bytes depend on the types that the process has encoded before.
func TestStoredRollFormat(t *testing.T) {
	w, _ := weighedWorld(t, "61.25")
	built := w.Rolls.cache[0]
	stored := must(readRoll(bytes.NewReader(must(os.ReadFile(goldenRoll))), &Round{Definition: built.Definition}))
	if !bytes.Equal(must(stored.encode()), must(built.encode())) {
		t.Errorf("got %+v, want %+v; if rolls have changed, raise storedVersion and replace the file", *built.Roll, *stored.Roll)
	}
}

func FuzzReadRoll(f *testing.F) {
	f.Add(must(os.ReadFile(goldenRoll)))
	d := weightRound("a")
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := readRoll(bytes.NewReader(data), &Round{Definition: d})
		if err != nil {
			return
		}
		for _, id := range r.opening {
			r.find(id)
		}
		for _, a := range r.Areas {
			r.counter.replace(r.Roll, countedArea{}, countedArea{subjects: a.Subjects})
		}
		must(json.Marshal(r.counter.total.tally()))
	})
}

func TestRebuildAtStartRemovesStoredRolls(t *testing.T) {
	w, file := weighedWorld(t, "50")
	must(0, w.App.Close())
	for _, rebuild := range []bool{false, true} {
		if rebuild {
			must(0, os.RemoveAll(filepath.Join(w.Options.Dir, "view")))
		}
		must(0, must(appliance.Open(t.Context(), w.Options)).Close())
		if _, err := os.Stat(file); os.IsNotExist(err) != rebuild {
			t.Errorf("rebuild %v: got %v for the roll's file, want it removed only by a rebuild", rebuild, err)
		}
	}
}

func TestSpanHasChecksBeforeTheOpening(t *testing.T) {
	for _, check := range []population.HealthChecked{
		{Date: population.Date{Year: 2026}},                                          // as imported
		{Date: population.Date{Year: 2027}, Period: population.MonthPeriod(2027, 3)}, // the clock is a year behind
		{Date: population.Date{Year: 2027, Month: 2}},
	} {
		year := check.Date.Year
		for _, annul := range []bool{false, true} {
			w := newWorld(t, 1)
			check.Person, check.What = w.homes[0]+1, generalCheck
			w.WriteUnchecked(0, check)
			head, _ := w.App.Store().Head()
			want := register.SeqRange{First: uint64(head), Last: uint64(head)}
			if annul {
				w.WriteUnchecked(0, population.Annulment{First: want.First, Last: want.Last})
			}
			w.WriteUnchecked(0, population.RoundChanged{Round: "a", Step: population.RoundOpened, Date: population.Date{Year: year, Month: 6, Day: 1}})
			span := register.RoundSpan{Round: "a", CheckYear: int(year)}
			w.Station.View(func(v *register.View) { must(0, v.ExtendSpan(&span)) })
			if span.Checks != want {
				t.Errorf("%v, annulled %v: got the checks %v, want %v", check.Date, annul, span.Checks, want)
			}
		}
	}
}
