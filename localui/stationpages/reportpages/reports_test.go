package reportpages_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages/pagetest"
)

// opens matches the links from a report's rows to their persons.
var opens = regexp.MustCompile(`<a href="(/thang\?[^"]*&amp;so=[0-9.]+#nguoi)">`)

// The sort links of a row's person list lead back to the same row, also in the overview.
func TestPeopleBehindANumberAreSorted(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Nguyễn Văn Dũng", Sex: population.Male, Born: pagetest.Day(2027, 2, 5), Ethnicity: 1, Residence: 1, Mother: ids[2]}}})
	b := w.Login("nam")
	number := regexp.MustCompile(`href="(/thang\?[^"]*&amp;so=[^"]*)#nguoi"`)
	head := regexp.MustCompile(`href="(/thang\?[^"]*&amp;xep=[^"]*)#nguoi"`)
	for _, at := range []string{"/thang?ky=2027-Q1", "/thang?ky=2027-Q1&mau=" + report.Overview} {
		links := number.FindAllStringSubmatch(b.Get(at).Is(http.StatusOK).Body, -1)
		if len(links) == 0 {
			t.Fatalf("%s has no number to open", at)
		}
		for _, link := range links {
			heads := head.FindAllStringSubmatch(b.Get(html.UnescapeString(link[1])).Is(http.StatusOK).Body, -1)
			if len(heads) == 0 {
				t.Fatalf("%s: no column sorts", link[1])
			}
			b.Get(html.UnescapeString(heads[0][1])).Is(http.StatusOK)
		}
	}
}

// The pages have the rows of the official forms, every number links to as many persons, and
// only authorized users can list health data.
func TestReportsOfQuarterAndYear(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.ContraceptionStarted{Person: ids[2], Method: 1, How: 1, Date: pagetest.Day(2027, 2, 3)})
	officer, auditor := w.Login("nam"), w.Login("kiem")
	for ky, form := range map[string]string{"2027-Q1": report.Form02DSX, "2027": report.Form03DSX, "2027-01..2027-02": ""} {
		var rep *report.Report
		m, err := report.ParseMonths(ky)
		if err != nil {
			t.Fatal(err)
		}
		w.View(func(v *register.View) {
			rep, err = report.Compute(v, report.Options{From: m.From, To: m.To, Layout: form})
		})
		if err != nil {
			t.Fatal(err)
		}
		for i := range rep.Rows { // as pages write it
			rep.Rows[i].Vi = strings.ReplaceAll(rep.Rows[i].Vi, "+", "&#43;")
		}
		page, links := officer.Get("/thang?ky="+ky).Is(http.StatusOK), 0
		for _, row := range rep.Rows {
			if !strings.Contains(page.Body, `>`+row.Code+`</td><td>`+row.Vi) {
				t.Errorf("%s lacks %s %s", ky, row.Code, row.Vi)
			}
			if !row.Heading && row.Value > 0 {
				links++
			}
		}
		if !strings.Contains(page.Body, `/thang.xlsx?ky=`+ky+`"`) {
			t.Errorf("%s is not the one chosen", ky)
		}
		found := opens.FindAllStringSubmatch(page.Body, -1)
		if len(found) != links || links == 0 {
			t.Errorf("%s: %d numbers open, %d are above 0", ky, len(found), links)
		}
		for _, m := range found {
			at := strings.ReplaceAll(strings.TrimSuffix(m[1], "#nguoi"), "&amp;", "&")
			_, code, _ := strings.Cut(at, "&so=")
			for _, row := range rep.Rows {
				if row.Code == code {
					officer.Get(at).Is(http.StatusOK).MustContain(row.Vi + fmt.Sprintf(": %d người", row.Value))
				}
			}
		}
		if n := len(opens.FindAllString(auditor.Get("/thang?ky="+ky).Is(http.StatusOK).Body, -1)); n >= links {
			t.Errorf("%s: an auditor opens %d numbers of %d", ky, n, links)
		}
	}
	auditor.Get("/thang?ky=2027-Q1&so=12").Is(http.StatusForbidden)
	file := officer.Get("/thang.xlsx?ky=2027-Q1").Is(http.StatusOK)
	if !strings.HasPrefix(file.Body, "PK") || !strings.Contains(file.Header.Get("Content-Disposition"), "02-DSX-2027-Q1.xlsx") {
		t.Error(file.Header)
	}
	officer.Get("/thang.pdf?ky=2027").Is(http.StatusOK).MustBePDF()
	officer.Get("/thang.pdf?ky=2024-Q1").Is(http.StatusNotFound)
	officer.Get("/thang?ky=2024-Q1").MustContain("chương trình biết các mẫu từ năm 2026", `href="/thang?ky=2027-Q1"`)
}

// A report shows the previous year's numbers once the book covers that period.
func TestReportShowsPreviousYear(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: population.RelChild, Facts: population.Facts{Name: "Nguyễn Văn Dũng", Sex: population.Male, Born: pagetest.Day(2027, 3, 1), Mother: ids[2]}}})
	w.ClockOffset.Store(int64(365 * 24 * time.Hour))
	b := w.Login("nam")
	b.Get("/thang?ky=2028-03").Is(http.StatusOK).MustContain("Cùng kỳ năm trước", `<td class="num">0</td><td class="num soft">1</td>`)
	b.Get("/thang?ky=2028-01").Is(http.StatusOK).MustContain("Cùng kỳ năm trước") // the book has all of January 2027
	if page := b.Get("/thang?ky=2027-12").Is(http.StatusOK); strings.Contains(page.Body, "Cùng kỳ năm trước") {
		t.Error("the book began in January 2027, and a year before that stands beside")
	}
}

func TestReportOffersNoYearBeforeTheOpening(t *testing.T) {
	w, _ := pagetest.NewOpenedOn(t, pagetest.Day(2026, 5, 1))
	b := w.Login("nam")
	earlier := regexp.MustCompile(`ky=202[0-5]`)
	for _, ky := range []string{"2026", "2026-Q1", "2026-01"} {
		if got := earlier.FindAllString(b.Get("/thang?ky="+ky).Is(http.StatusOK).Body, -1); got != nil {
			t.Errorf("%s: got %q, want no period before 2026", ky, got)
		}
	}
	b.Get("/thang?ky=2026-Q2").MustContain(`rel="prev" href="/thang?ky=2026-Q1"`)
}
