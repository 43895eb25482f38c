//go:build e2e

package stationpages_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/factstore"
	"tramxa/appliance/synthetic"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

var (
	historyPersons = flag.Int("persons", 27_000, "persons with whom the benchmarks' book opens")
	historyBooks   = flag.String("books", "", "an existing `directory` that keeps the benchmarks' books for later runs")
	historyPages   = flag.String("pages", "", "a `regexp` for the paths that BenchmarkPagesAfterTenYears visits")
)

func cpuTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // never fails
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// openSynthetic opens the book of a synthetic commune that begins on start and has the events of some months.
// It returns the opening households.
func openSynthetic(tb *testing.B, start population.Date, months int) (*growingBook, []population.HouseholdOpened) {
	check := func(err error) {
		if err != nil {
			tb.Fatal(err)
		}
	}
	b := new(growingBook)
	var stored *factstore.Store
	withFacts := func(w *pagetest.Station, o *stationpages.Options) {
		stored = factstore.Open(tb.Context(), w.App.Store(), w.Options.Dir, "benchmark", slog.New(slog.DiscardHandler))
		b.work = worklist.NewKeeper(w.App, stored, nil)
		o.Worklists, o.Clock = b.work, w.App
	}
	b.Station = pagetest.New(tb, pagetest.WithLists, withFacts)
	c := synthetic.New(synthetic.Options{Seed: 1, Persons: *historyPersons, Mint: 12, Start: start})
	b.WriteUnchecked(0, c.SetupEntries()...)
	homes := slices.Clone(c.Households)
	b.seq, b.area, b.home, b.person = b.WriteUnchecked(0, homes[0]), homes[0].Area, homes[0].ID, homes[0].Members[0].ID

	dir := filepath.Dir(b.Options.Dir)
	kept := filepath.Join(cmp.Or(*historyBooks, tb.TempDir()), fmt.Sprint(*historyPersons, "-", start, "-", months))
	if _, err := os.Stat(kept); err != nil {
		b.writeSynthetic(c, population.PeriodOf(start), months)
		b.catchUp()
		check(errors.Join(stored.Save(), b.work.Close(), b.App.Close()))
		check(exec.Command("cp", "-aT", dir, kept+".new").Run())
		check(os.Rename(kept+".new", kept))
	}
	check(errors.Join(b.App.Close(), os.RemoveAll(dir)))
	check(exec.Command("cp", "-aT", kept, dir).Run())
	b.Reopen(pagetest.WithLists, withFacts)
	b.catchUp()
	return b, homes
}

// writeSynthetic writes c's households except the first, and the events of some months. It closes all but the last.
func (b *growingBook) writeSynthetic(c *synthetic.Commune, first population.Period, months int) {
	var entries []population.Entry
	for _, h := range c.Households[1:] {
		entries = append(entries, h)
	}
	b.WriteUnchecked(0, append(entries, c.ContraceptionEntries()...)...)
	for i := range months {
		month := first + population.Period(i)
		entries = nil
		for _, e := range append(c.GenerateMonth(month), c.HealthEvents(month)...) {
			entries = append(entries, e.Entry)
		}
		if i < months-1 {
			entries = append(entries, population.PeriodClosed{Period: month})
		}
		b.WriteUnchecked(0, entries...)
	}
}

func (b *growingBook) loginHead() *pagetest.Browser {
	var login string
	b.View(func(v *register.View) { login = v.User(1).Login })
	return b.Login(login)
}

func median(times []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(times))[len(times)/2]
}

// BenchmarkLongLists reports the median CPU time of the list of areas and of a page of the list of all residents,
// each directly after a name has changed, as a multiple of a household's page.
func BenchmarkLongLists(tb *testing.B) {
	b, homes := openSynthetic(tb, pagetest.Day(2027, 1, 1), 0)
	browser, month := b.loginHead(), population.MonthPeriod(2027, 2)
	const residents = "/thang?ky=2027-02&so=balance.end&trang=7"
	cost := make(map[string]time.Duration)
	for tb.Loop() {
		for _, page := range [][2]string{{"household", "/ho/" + b.home.String()}, {"areas", "/dia-ban"}, {"unsorted", residents},
			{"by-name", residents + "&xep=ten"}, {"by-household", residents + "&xep=-ho"}} {
			var times []time.Duration
			for range 9 {
				b.saves++
				b.WriteUnchecked(0, population.InformationChanged{Person: homes[b.saves*37%len(homes)].Members[0].ID, Changed: []population.Field{population.FieldName},
					To: population.Facts{Name: "Lê Văn Mới"}, Date: month.Last(), Period: month})
				b.catchUp()
				before := cpuTime()
				browser.Get(page[1]).Is(http.StatusOK)
				times = append(times, cpuTime()-before)
			}
			cost[page[0]], cost["first "+page[0]] = median(times), times[0]
			tb.ReportMetric(float64(cost[page[0]])/float64(cost["household"]), page[0]+"/household")
		}
	}
	tb.Log(cost)
}

// BenchmarkPagesAfterTenYears visits every GET route directly after a save and once more, in a book with ten years of
// events. It logs the median CPU time of the slow pages, and reports the slowest as a multiple of a household's page.
func BenchmarkPagesAfterTenYears(tb *testing.B) {
	b, homes := openSynthetic(tb, pagetest.Day(2017, 3, 1), 120)
	browser, last := b.loginHead(), population.MonthPeriod(2027, 2)
	home, chosen := "/ho/"+b.home.String(), regexp.MustCompile(*historyPages)
	paths := slices.DeleteFunc(b.paths(), func(path string) bool { return path != home && !chosen.MatchString(path) })
	cold, afterSave, again := make(map[string]time.Duration), make(map[string]time.Duration), make(map[string]time.Duration)
	visit := func(path string) time.Duration {
		before := cpuTime()
		browser.Get(path)
		return cpuTime() - before
	}
	// A page's visits are spread over the run, so that one compaction or garbage collection cannot move its median.
	first, second := make(map[string][]time.Duration), make(map[string][]time.Duration)
	for tb.Loop() {
		for _, path := range slices.Repeat(paths, 9) {
			before := cpuTime()
			if wholeBookPages[path] != "" || browser.Get(path).Status != http.StatusOK {
				continue
			}
			if first[path] == nil {
				cold[path] = cpuTime() - before
			}
			b.saves++
			b.WriteUnchecked(0, population.InformationChanged{Person: homes[b.saves*37%len(homes)].Members[0].ID, Changed: []population.Field{population.FieldInsurance},
				To: population.Facts{Insurance: fmt.Sprint(4640000000 + 7919*b.saves)}, Date: last.Last(), Period: last})
			first[path], second[path] = append(first[path], visit(path)), append(second[path], visit(path))
			b.catchUp()
		}
	}
	for path := range first {
		afterSave[path], again[path] = median(first[path]), median(second[path])
	}
	for name, cost := range map[string]map[string]time.Duration{"after-save": afterSave, "again": again} {
		slowest := slices.SortedFunc(maps.Keys(cost), func(p, q string) int { return cmp.Compare(cost[q], cost[p]) })
		household := cost[home]
		report := fmt.Sprintf("%s: %d records, %d pages; a household %v", name, b.LastSeq(), len(cost), household)
		for _, path := range slowest {
			if cost[path] > 6*household || *historyPages != "" {
				report += fmt.Sprintf("; %s %v (first visit %v)", path, cost[path].Round(time.Millisecond), cold[path].Round(time.Millisecond))
			}
		}
		tb.Log(report)
		tb.ReportMetric(float64(cost[slowest[0]])/float64(household), name+"-households")
	}
}
