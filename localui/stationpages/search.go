package stationpages

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/strictjson"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/localui/guide"
	"tramxa/localui/pagesearch"
	"tramxa/localui/stationpages/pagekit"
)

const (
	agencyListsPath = localui.ImportPath + "/co-quan"
	reportsPath     = "/thang"
	indicatorSeries = "indicator"
	maxNameWords    = 5 // a longer search text is rarely a person's name
)

//go:embed searchwords.json
var searchWordsJSON []byte

// A vocabulary holds the words of Vietnamese clerks that the pages' labels lack.
type vocabulary struct {
	Keywords map[string]string `json:"keywords"` // by the locale key of a page or form, the name of a list, "indicator." and a code, a heading of the guide, or see QuestionPages
	Synonyms map[string]string `json:"synonyms"` // see pagesearch.Find
}

var searchWords = sync.OnceValue(func() (words vocabulary) {
	if err := strictjson.Unmarshal(searchWordsJSON, &words); err != nil {
		panic(fmt.Errorf("stationpages: searchwords.json: %w", err))
	}
	return words
})

// findPages returns the pages that match text and that the user may open, with those of the question that text asks.
func (s *station) findPages(ctx context.Context, v *localui.Visit, text string) ([]pagesearch.Match, error) {
	pages, synonyms := s.searchablePages(v), searchWords().Synonyms
	matches := pagesearch.Find(text, pages, synonyms)
	period, rest := query.CutPeriod(text, s.Today())
	isRate := false
	if query.AsksRate(text) {
		if rates := pagesearch.Find(rest, pages, synonyms); len(rates) > 0 && rates[0].Series == indicatorSeries {
			matches, isRate = rates, true
		}
	}
	isRequest := isRate || strings.ContainsFunc(period.Words, unicode.IsLetter) || len(strings.Fields(text)) > maxNameWords
	for i := range matches {
		matches[i].Page = s.withPeriod(v, matches[i].Page, period)
		matches[i].Request = isRequest
	}

	p, answers, err := s.ask.ReadPhrase(ctx, v, text)
	sure := p.HasAge || p.Asks && p.Ignored == "" // other text may be a name, or an event to record
	if answers == nil || !sure && !p.Asks && p.Ignored != "" {
		return matches, err
	}
	if p.Question.When == query.Campaign && !p.HasAge && len(p.Question.Filters) == 1 { // the common questions offer each age group
		return matches, nil
	}

	at := 0
	if isRate && (matches[0].Exact || !p.HasAge) || len(matches) > 0 && precedes(matches[0], p, pagesearch.Find(p.Ignored, pages, synonyms)) {
		at = 1
		matches[0].Exact = matches[0].Exact || sure // it must not be hidden where the question is shown
	}
	for _, page := range answers {
		isPage := func(m pagesearch.Match) bool { return m.Href == page.Href }
		if !slices.ContainsFunc(matches[:at], isPage) {
			matches = slices.Insert(slices.DeleteFunc(matches, isPage), at, pagesearch.Match{Page: page, Exact: sure, Request: isRequest || p.Asks})
			at++
		}
	}
	return matches, nil
}

// precedes reports whether the best page for a search text comes before p, the question in that text.
// rest has the pages for the words that p ignores.
func precedes(best pagesearch.Match, p query.Phrase, rest []pagesearch.Match) bool {
	switch {
	case p.HasAge: // only a list with its own rules is better than the ages that the user typed: "nam 17 tuổi NVQS"
		named := slices.ContainsFunc(rest, func(m pagesearch.Match) bool { return m.Label == best.Label })
		return best.Series == agencyListsPath && (named || best.Exact && p.Question.Subject == query.Events)
	case p.Due && p.Ignored == "", best.Series == indicatorSeries: // the question also gives the names
		return false
	case strings.HasPrefix(best.Href, "/ghi/"): // "đặt vòng" is more often recorded than counted
		return !p.Asks
	}
	return best.Exact || p.Ignored != ""
}

// searchablePages returns the pages, forms, reports, lists, questions and sections of the guide that the user may open.
func (s *station) searchablePages(v *localui.Visit) (pages []pagesearch.Page) {
	words := searchWords()
	add := func(href, label, section string) {
		pages = append(pages, pagesearch.Page{Href: href, Label: v.Text(label), Section: v.Locale[section], Keywords: words.Keywords[label], Series: href})
	}
	for _, g := range s.siteMap(v) {
		for _, p := range g.pages {
			add(p.href, p.label, "")
			added := &pages[len(pages)-1]
			if g.label != p.label {
				added.Section = v.Text(g.label)
			}
			if p.short != "" {
				added.Keywords += "," + v.Text(p.short)
			}
			for _, c := range p.children {
				add(c.href, c.label, cmp.Or(p.short, p.label))
			}
		}
	}
	for _, f := range s.OfferedForms(v) {
		add("/ghi/"+f.Slug, f.Label, "menu.write")
	}
	add(pagekit.SheetPath+"?nhom=2", "asklist.totals", "hamletsheet.title")
	pages = append(pages, s.recentReports(v)...)
	for _, l := range agencylist.Lists() {
		pages = append(pages, pagesearch.Page{Href: agencyListsPath + "#" + l.Name, Label: i18n.Text{Vi: l.Vi, En: l.En}.In(v.Lang), Section: v.Text("sector.title"),
			Keywords: words.Keywords[l.Name], Series: agencyListsPath})
	}
	pages = append(pages, s.ask.QuestionPages(v, words.Keywords)...)
	for _, i := range indicator.All {
		pages = append(pages, pagesearch.Page{Href: dashboard.IndicatorURL(i.Code), Label: i.Name.In(v.Lang), Section: v.Text("menu.atlas"),
			Keywords: words.Keywords["indicator."+i.Code], Series: indicatorSeries})
	}
	pages = slices.DeleteFunc(pages, func(p pagesearch.Page) bool {
		href, _, _ := strings.Cut(p.Href, "#")
		return !s.MayOpen(v, href)
	})
	add(guide.Station.URL("/"), "guide", "")
	for _, section := range guide.Sections() {
		keywords := words.Keywords[section.Heading] // a section with keywords is the only answer to them
		pages = append(pages, pagesearch.Page{Href: section.Href, Label: section.Heading, Section: v.Text("guide"), Keywords: keywords, Minor: keywords == ""})
	}
	return pages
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
			pages = slices.Insert(pages, at, pagesearch.Page{Href: pagekit.ReportURL(m, ""), Series: reportsPath,
				Label:    v.Text("search.report", "period", strings.ToLower(v.PeriodName(m))),
				Keywords: words[kind.name] + "," + words[fmt.Sprint(kind.name, "-", back)]})
		}
	}
	return pages
}
