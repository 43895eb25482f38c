package stationpages_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// stubPractice is a Practice whose methods must not be called.
type stubPractice struct{ stationpages.Practice }

// In the practice commune, the home page shows the next lesson and detects completed lessons
// from the book.
func TestLessonsOfTheFirstMonth(t *testing.T) {
	w := pagetest.NewAtLevel(t, 2, func(_ *pagetest.Station, o *stationpages.Options) { o.Practice, o.PracticeOf = true, stubPractice{} }).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	b.Get("/").Is(http.StatusOK).MustContain("đã làm 0 trong 9 việc", "<b>Ghi một trẻ mới sinh</b>", `href="/ghi/sinh">Làm việc này`)
	written := func(n uint64, e population.Entry) uint64 {
		t.Helper()
		a, err := w.App.Registrar().Record(context.Background(), 2, registrar.Command{Key: registrar.Key{Device: 900, Seq: n}, Entries: []population.Entry{e}, ConfirmAll: "thử"})
		if err != nil || a.Status != registrar.StatusRecorded {
			t.Fatalf("%s: %v %v", e.Kind(), a.Findings, err)
		}
		return a.Seqs[0]
	}
	seq := written(1, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: 3,
		Facts: population.Facts{Name: "Trai", Sex: population.Male, Born: pagetest.Day(2027, 3, 4), Ethnicity: 1, Residence: 1, Mother: ids[2], Father: ids[1]}}})
	b.Get("/").Is(http.StatusOK).MustContain("đã làm 1 trong 9 việc", "✓ Ghi một trẻ mới sinh", "<b>Ghi một người chuyển đến</b>")
	b.Get("/bien-dong?ky=2027-03").Is(http.StatusOK).MustContain(fmt.Sprintf(`href="/dinh-chinh/%d"`, seq), fmt.Sprintf(`href="/huy/%d"`, seq)) // where the lessons send her
	if page := w.Login("kiem").Get("/bien-dong?ky=2027-03").Is(http.StatusOK); strings.Contains(page.Body, "/huy/") {
		t.Error("an auditor is offered to annul")
	}
	written(2, population.Annulment{First: seq, Last: seq})
	written(3, population.PeriodClosed{Period: population.MonthPeriod(2027, 2)})
	b.Get("/").Is(http.StatusOK).MustContain("đã làm 3 trong 9 việc", "✓ Chốt tháng trước")
	if page := pagetest.New(t).WithUsers().Login("nam").Get("/"); strings.Contains(page.Body, "Tháng đầu tiên") {
		t.Error("the real book teaches")
	}
}

func TestPracticeTechnicalPageExplainsItself(t *testing.T) {
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Practice, o.PracticeOf = true, stubPractice{} }).WithUsers()
	w.Login("tho").Get("/ky-thuat").Is(http.StatusOK).MustContain("Bản tập không cần kiểm tra")
}
