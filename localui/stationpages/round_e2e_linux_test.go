//go:build e2e

package stationpages_test

import (
	"net/http"
	"net/url"
	"runtime"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// BenchmarkRoll reports the median CPU time of a round's page and of a page of its roll, as a multiple of a
// household's page: unchanged, and after an answer, a corrected birth date, a birth, a death and a move.
// Everybody is on the roll, and half have answered. It also reports what the round adds to the live heap.
func BenchmarkRoll(tb *testing.B) {
	b, homes := openSynthetic(tb, pagetest.Day(2027, 1, 1), 0)
	browser, day := b.loginHead(), pagetest.Day(2027, 2, 28)
	answer := func(id population.ID) population.Entry {
		return population.RoundAnswered{Round: "kham-2027-b", Person: id, State: population.StateAnswered, Date: day, Values: []population.RoundValue{{Question: "da_kham", Value: "0"}}}
	}
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / 1e6
	}
	var answers []population.Entry
	for _, h := range homes[:len(homes)/2] {
		for _, m := range h.Members {
			answers = append(answers, answer(m.ID))
		}
	}
	b.WriteUnchecked(0, answers...)
	b.catchUp()
	browser.Get("/hoi?subject=persons").Is(http.StatusOK) // the facts are there without a round
	before, start := heap(), cpuTime()
	browser.Post("/dot/moi", url.Values{"mau": {"kham"}, "ai": {"subject=persons"}}).Is(http.StatusOK)
	cost, added := map[string]time.Duration{"opening": cpuTime() - start}, heap()-before
	runtime.KeepAlive(answers)
	for tb.Loop() {
		for _, change := range []string{"", "-after-answer", "-after-born", "-after-birth", "-after-death", "-after-move"} {
			for _, page := range [][2]string{{"household", "/ho/" + b.home.String()}, {"round", "/dot/kham-2027-b"}, {"roll", "/dot/kham-2027-b/ds?trang=7"}} {
				var times []time.Duration
				for range 9 {
					b.saves++
					home, period := homes[b.saves*37%len(homes)], population.PeriodOf(day)
					switch id := home.Members[len(home.Members)-1].ID; change {
					case "-after-answer":
						b.WriteUnchecked(0, answer(id))
					case "-after-born":
						b.WriteUnchecked(0, population.InformationChanged{Person: id, Changed: []population.Field{population.FieldBorn},
							To: population.Facts{Born: pagetest.Day(1960, 1, 1)}, Date: day, Period: period})
					case "-after-birth":
						child := pagetest.Member("Lê Thị Nụ", population.RelChild, population.Female, day)
						child.ID = population.NewID(99, uint32(b.saves))
						b.WriteUnchecked(0, population.Birth{Household: home.ID, Child: child, Period: period})
					case "-after-death":
						b.WriteUnchecked(0, population.Death{Person: id, Date: day, Period: period})
					case "-after-move":
						b.WriteUnchecked(0, population.MoveInside{From: home.ID, Into: homes[(b.saves*37+500)%len(homes)].ID, Persons: []population.MemberRelation{{Person: id, Relation: 7}}, Date: day, Period: period})
					}
					b.catchUp()
					before := cpuTime()
					browser.Get(page[1]).Is(http.StatusOK)
					times = append(times, cpuTime()-before)
				}
				cost[page[0]+change] = median(times)
				if page[0] != "household" {
					tb.ReportMetric(float64(median(times))/float64(cost["household"+change]), page[0]+change+"/household")
				}
			}
		}
	}
	tb.ReportMetric(added, "heap-MB")
	tb.Log(cost)
}
