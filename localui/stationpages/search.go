package stationpages

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/strictjson"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/guide"
	"tramxa/localui/pagesearch"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/pagekit"
)

const agencyListsPath = localui.ImportPath + "/co-quan"

//go:embed searchwords.json
var searchWordsJSON []byte

// A vocabulary holds the words of Vietnamese clerks that the pages' labels lack.
type vocabulary struct {
	Keywords map[string]string `json:"keywords"` // by the locale key of a page or form, or the name of a list
	Synonyms map[string]string `json:"synonyms"` // see pagesearch.Find
}

var searchWords = sync.OnceValue(func() (words vocabulary) {
	if err := strictjson.Unmarshal(searchWordsJSON, &words); err != nil {
		panic(fmt.Errorf("stationpages: searchwords.json: %w", err))
	}
	return words
})

// findPages returns the pages, forms, reports, lists, questions and sections of the guide that match text
// and that the user may open.
func (s *station) findPages(v *localui.Visit, text string) []pagesearch.Match {
	words := searchWords()
	var pages []pagesearch.Page
	add := func(href, label, section string) {
		pages = append(pages, pagesearch.Page{Href: href, Label: v.Text(label), Section: v.Locale[section], Keywords: words.Keywords[label], Series: href})
	}
	for _, p := range s.siteMap(v) {
		add(p.href, p.label, "")
		for _, c := range p.children {
			add(c.href, c.label, p.label)
		}
	}
	for _, f := range s.OfferedForms(v) {
		add("/ghi/"+f.Slug, f.Label, "menu.write")
	}
	pages = append(pages, s.recentReports(v)...)
	for _, l := range agencylist.Lists() {
		pages = append(pages, pagesearch.Page{Href: agencyListsPath, Label: i18n.Text{Vi: l.Vi, En: l.En}.In(v.Lang), Section: v.Text("sector.title"),
			Keywords: words.Keywords[l.Name], Series: agencyListsPath})
	}
	for _, q := range s.ask.QuestionLinks(v) {
		pages = append(pages, pagesearch.Page{Href: q.Href, Label: q.Label, Section: v.Text("ask.title"), Keywords: words.Keywords["question"], Series: q.Href})
	}
	pages = slices.DeleteFunc(pages, func(p pagesearch.Page) bool { return !s.MayOpen(v, p.Href) })
	add(guide.Station.URL("/"), "guide", "")
	for _, section := range guide.Sections() {
		pages = append(pages, pagesearch.Page{Href: section.Href, Label: section.Heading, Section: v.Text("guide"), Minor: true})
	}
	return pagesearch.Find(text, pages, words.Synonyms)
}

// recentReports returns the reports of recent months, quarters and years as one series. The quarter and
// year that are being reported come first, so that a query without a number finds them.
func (s *station) recentReports(v *localui.Visit) (pages []pagesearch.Page) {
	now := s.ThisMonth()
	for _, kind := range []struct {
		name           string
		current, usual report.Months
		count          int
	}{
		{"month", report.Months{From: now, To: now}, report.Months{From: now - 1, To: now - 1}, 13},
		{"quarter", report.QuarterOf(now), report.QuarterOf(now - 2), 5},
		{"year", report.YearOf(now), report.YearOf(now - 6), 3},
	} {
		first := len(pages)
		for back := range kind.count {
			m, at := kind.current.Step(-back), len(pages)
			if m == kind.usual {
				at = first
			}
			words := searchWords().Keywords
			pages = slices.Insert(pages, at, pagesearch.Page{Href: pagekit.ReportURL(m, ""), Series: "/thang",
				Label:    v.Text("search.report", "period", strings.ToLower(reports.PeriodName(v.Localizer, m))),
				Keywords: words[kind.name] + "," + words[fmt.Sprint(kind.name, "-", back)]})
		}
	}
	return pages
}
