package importer_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
)

// expected maps each kind of broken row from the generator to the importer's reason.
var expected = map[synthetic.RowDefect]importer.Reason{
	synthetic.ReasonDate: columnmap.BadDate, synthetic.ReasonFuture: columnmap.Future, synthetic.ReasonSex: columnmap.UnknownWord,
	synthetic.ReasonNumber: columnmap.BadIDNumber, synthetic.ReasonDuplicateNumber: importer.SameNumber,
	synthetic.ReasonNoName: columnmap.NoName, synthetic.ReasonNoHead: importer.NewHead, synthetic.ReasonRelation: columnmap.UnknownWord,
	synthetic.ReasonEthnicity: columnmap.UnknownWord, synthetic.ReasonArea: importer.OtherArea,
}

// rejectsRow reports whether the defect rejects the whole row and not just a value.
func rejectsRow(r synthetic.RowDefect) bool {
	return r == synthetic.ReasonNoName
}

// TestCommuneBook imports a synthetic commune with 1% broken rows. Each must be reported with
// its reason, and the register must match a direct count of the file. TRAMXA_LONG=1 uses 27,000
// persons.
//
//ci:norace
func TestCommuneBook(t *testing.T) {
	persons := testsize.Pick(1500, 4000)
	if os.Getenv("TRAMXA_LONG") == "1" {
		persons = 27000
	} else {
		t.Log("27,000 persons only with TRAMXA_LONG=1")
	}
	c := synthetic.New(synthetic.Options{Seed: 5, Persons: persons, Mint: mint, Start: population.Date{Year: 2026, Month: 12, Day: 31}})
	var file bytes.Buffer
	rows, broken, err := c.WriteCSV(&file, synthetic.CSVOptions{BrokenShare: 0.01})
	if err != nil {
		t.Fatal(err)
	}
	text := file.String()
	s := newStation(t)
	began := time.Now()
	b := read(t, text)
	wasRead := time.Since(began)
	o := s.options()
	shown := 0
	o.Progress = func(string, int, int) { shown++ }
	res := s.run(b, o)
	took := time.Since(began)
	refused := 0
	for _, w := range c.Broken {
		if rejectsRow(w.Reason) {
			refused++
		}
	}
	if res.Lines != rows || res.RefusedLines() != refused || shown == 0 || broken != len(c.Broken) {
		t.Errorf("%d lines, %d refused; the file has %d and %d", res.Lines, res.RefusedLines(), rows, refused)
	}
	got := make(map[int]importer.Reason)
	for _, r := range res.Refused {
		got[r.Line] = r.Reason
	}
	for _, l := range res.Lost {
		if l.Finding == "" && got[l.Line] == "" {
			got[l.Line] = l.Reason
		}
	}
	for _, w := range c.Broken {
		why := got[w.Row+1] // the header is line 1
		if why != expected[w.Reason] && (w.Reason != synthetic.ReasonNoHead || why != importer.JoinedAbove) {
			t.Errorf("line %d, broken by %q, is named for %q", w.Row+1, w.Reason, why)
		}
		delete(got, w.Row+1)
	}
	if len(got) > 0 {
		t.Errorf("also named: %v", got)
	}
	want := count(t, text, c.Broken)
	compare(t, want, s.count())
	var mem runtime.MemStats
	runtime.ReadMemStats(&mem)
	t.Logf("%d lines in %v (%v of it reading), %d refused, %d areas, confirmed %v, heap %d MiB, from the system %d MiB",
		rows, took.Round(time.Millisecond), wasRead.Round(time.Millisecond), res.RefusedLines(), res.Areas, res.Confirmed, mem.HeapAlloc>>20, mem.Sys>>20)

	began = time.Now()
	u, err := s.App.Registrar().UndoOperation(t.Context(), 2, res.Op, nil)
	if err != nil || len(u.Findings) > 0 || s.members() != 0 {
		t.Fatalf("undo: %+v %v, %d left", u, err, s.members())
	}
	undone := time.Since(began)
	began = time.Now()
	r, err := s.App.Registrar().UndoOperation(t.Context(), 2, u.Op, nil)
	if err != nil || len(r.Findings) > 0 {
		t.Fatalf("redo: %+v %v", r, err)
	}
	compare(t, want, s.count())
	t.Logf("undone in %v, redone in %v", undone.Round(time.Millisecond), time.Since(began).Round(time.Millisecond))
}

// count counts the good lines of the file by hamlet, sex and year of birth.
func count(t *testing.T, text string, broken []synthetic.BrokenRow) map[string]int {
	t.Helper()
	bad := make(map[int]synthetic.RowDefect)
	for _, b := range broken {
		bad[b.Row] = b.Reason
	}
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	n := make(map[string]int)
	for i, f := range rows {
		if i == 0 || rejectsRow(bad[i]) {
			continue
		}
		if why := bad[i]; why == synthetic.ReasonDate || why == synthetic.ReasonFuture {
			f[9] = "0000"
		}
		sex := map[string]population.Sex{"Nam": population.Male, "Nữ": population.Female}[f[8]]
		n[fmt.Sprintf("%s|%d|%s", f[1], sex, f[9][len(f[9])-4:])]++
	}
	return n
}

// count is the same count of the book.
func (s *station) count() map[string]int {
	n := make(map[string]int)
	s.View(func(v *register.View) {
		for _, a := range v.Areas() {
			for _, h := range v.HouseholdsOf(a.ID) {
				for _, id := range v.Members(h.ID) {
					p := v.Person(id)
					n[fmt.Sprintf("%s|%d|%04d", a.Hamlet, p.Sex, p.Born.Year)]++
				}
			}
		}
	})
	return n
}

func compare(t *testing.T, file, book map[string]int) {
	t.Helper()
	var keys []string
	for k := range file {
		keys = append(keys, k)
	}
	for k := range book {
		if _, ok := file[k]; !ok {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	for _, k := range keys {
		if file[k] != book[k] {
			t.Errorf("%s: %d in the file, %d in the book", k, file[k], book[k])
		}
	}
}
