package portal

import (
	"cmp"
	"html/template"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/opendata"
)

// A Page holds what the home page or the page of one place shows. Its parts are nil if no file has their figures.
type Page struct {
	Name     string // of the territory
	Place    string // of the commune, province or region; "" on the home page
	Home     string // URL of the home page for the same year
	Years    []Link
	Latest   *Summary // of a month or quarter that ended after the newest year
	Year     *Summary
	Trends   []Panel
	Pyramid  *Panel
	Stages   *Panel // of life
	Map      *Panel
	Ranking  *Panel
	Measures []Link  // the choices for Map and Ranking
	Parts    []Panel // tables of the communes, or of the provinces and regions
	Marks    []string
	Editions []opendata.Edition
}

// A Link is one of several choices.
type Link struct {
	Label, Href string
	Current     bool
}

// A Summary holds the headline figures of a period.
type Summary struct {
	Title   string
	Warning string   // what the figures lack
	Late    []string // the communes that had not closed a month or quarter
	Source  string
	Tiles   []Tile
}

// A Tile is a headline figure.
type Tile struct{ Name, Value, Unit, Note string }

// A Panel is a chart with its figures as a table. It may lack either.
type Panel struct {
	Title, Note string
	Chart, Wide template.HTML // Wide, if set, replaces Chart on large screens
	Heads       []string
	Rows        []Row
}

// A Row is a row of a panel's table.
type Row struct {
	Name, Href, Tag string
	Cells           []string
}

// A builder computes one page.
type builder struct {
	localui.Localizer
	portal *Portal
	files  []*file // newest first
	year   *file   // the selected year; nil if none is published
	code   string  // of the place; "" on the home page
	shown  [exact + 1]bool
}

// Page returns the page of the place with the given code, or the home page if code is "". The query may
// select a year (nam) and the map's measure (ban-do). It returns opendata.ErrUnpublished if no file has the
// place or the year.
func (p *Portal) Page(words localui.Localizer, code string, query url.Values) (*Page, error) {
	editions, err := opendata.Editions(p.o.Store)
	if err != nil {
		return nil, err
	}
	b := &builder{Localizer: words, portal: p, code: code}
	if b.files, err = p.load(editions); err != nil {
		return nil, err
	}
	years := b.filesOf(year)
	wantYear := query.Get("nam")
	var name string
	for _, f := range years {
		here, ok := f.find(code)
		selected := f.Key() == wantYear
		isDefault := wantYear == "" && ok && b.year == nil // the first year that has the place
		if selected || isDefault {
			b.year = f
		}
		if ok && (selected || name == "") {
			name = cmp.Or(here.shortName(), here.name)
		}
	}
	unknownYear := wantYear != "" && b.year == nil
	unknownPlace := code != "" && name == ""
	if len(b.files) == 0 || unknownYear || unknownPlace {
		return nil, opendata.ErrUnpublished
	}
	whole, _ := b.files[0].find("")
	page := &Page{Name: cmp.Or(p.Name(), whole.shortName()), Home: b.href("", b.year, ""), Trends: b.trends()}
	if code != "" {
		page.Place = name
	} else {
		page.Editions = editions
		// Among periods with the same end, the longest comes first.
		if f := b.files[0]; spanOf(f.Months()) != year && (b.year == nil || b.year == years[0]) {
			page.Latest = b.summary(f, persons, births, deaths)
			for _, c := range f.parts("commune") {
				page.Latest.Late = append(page.Latest.Late, c.name)
			}
		}
	}
	if b.year != nil {
		for _, f := range years {
			page.Years = append(page.Years, Link{f.Key(), b.href(code, f, ""), f == b.year})
		}
		if err := b.addYear(page, query.Get("ban-do")); err != nil {
			return nil, err
		}
	}
	for s, key := range []string{missing: "portal.mark_missing", hidden: "portal.mark_hidden", rounded: "portal.mark_rounded"} {
		if b.shown[s] {
			page.Marks = slices.Insert(page.Marks, 0, b.Text(key))
		}
	}
	return page, nil
}

// addYear adds the parts of the page that show the selected year.
func (b *builder) addYear(page *Page, measureID string) (err error) {
	measures := []measure{persons, households, births, deaths, children, elderly, sexRatio, married}
	if b.code != "" {
		measures = append(measures, divorced, arrivals, departures)
	}
	page.Year = b.summary(b.year, measures...)
	if page.Pyramid = b.pyramid(); page.Pyramid != nil {
		page.Stages = b.stages()
	}
	parts := b.year.parts("commune", "province")
	if len(parts) == 0 {
		return nil
	}
	choices := []measure{persons, births, children, elderly, sexRatio}
	m := choices[max(0, slices.IndexFunc(choices, func(m measure) bool { return m.id == measureID }))]
	if page.Map, err = b.mapPanel(parts, m); err != nil || b.code != "" {
		return err
	}
	for _, c := range choices {
		page.Measures = append(page.Measures, Link{b.Text(c.name), b.href("", b.year, c.id) + "#ban-do", c.id == m.id})
	}
	page.Ranking, page.Parts = b.ranking(parts, m), []Panel{b.table("portal.parts", parts)}
	if regions := b.year.parts("region"); regions != nil {
		page.Parts = append(page.Parts, b.table("portal.regions", regions))
	}
	return nil
}

func (b *builder) filesOf(s span) []*file {
	return slices.DeleteFunc(slices.Clone(b.files), func(f *file) bool { return spanOf(f.Months()) != s })
}

// href returns the URL of a place's page. The newest year needs no parameter, so a phone that has
// stored the page finds it again.
func (b *builder) href(code string, f *file, measureID string) string {
	u, query := url.URL{Path: b.portal.o.Path}, url.Values{}
	if code != "" {
		u.Path += PlacePath + code
	}
	if f != nil && f != b.filesOf(year)[0] {
		query.Set("nam", f.Key())
	}
	if measureID != "" && measureID != persons.id {
		query.Set("ban-do", measureID)
	}
	u.RawQuery = query.Encode()
	return u.String()
}

// PlacePath follows Options.Path in the URL of a place's page, and precedes the place's code.
const PlacePath = "/noi/"

// format returns f as text, and notes that the page must explain its mark.
func (b *builder) format(f figure, decimals int) string {
	b.shown[f.status] = true
	switch f.status {
	case missing:
		return "–"
	case hidden:
		return "×"
	case rounded:
		return "≈\u00a0" + b.Decimal(f.value, decimals)
	}
	return b.Decimal(f.value, decimals)
}

func (b *builder) period(m report.Months) string {
	switch spanOf(m) {
	case month:
		return b.Text("portal.month", "n", m.To.Month(), "year", m.To.Year())
	case quarter:
		return b.Text("portal.quarter", "n", m.To.Month()/3, "year", m.To.Year())
	}
	return b.Text("portal.year", "year", m.To.Year())
}

// summary returns the headline figures of the page's place in f.
func (b *builder) summary(f *file, measures ...measure) *Summary {
	here, _ := f.find(b.code)
	whole, _ := f.find("")
	s := &Summary{Title: b.period(f.Months()), Source: b.Text("portal.source", "end", b.Date(f.Months().To.Last()), "day", b.Date(f.Counted))}
	switch {
	case f.places == nil:
		s.Warning = b.Text("portal.unreadable")
		return s
	case !here.hasFigures():
		s.Warning = b.Text("portal.no_figures")
		return s
	case b.code != "" && !here.complete:
		s.Warning = b.Text("portal.place_partial")
	case !here.complete && f.Paper > 0 && f.Reported() == f.Communes:
		s.Warning = b.Text("portal.lines_partial")
	case !here.complete:
		s.Warning = b.Text("portal.partial", "complete", f.Reported(), "all", f.Communes)
	}
	if b.code == "" && f.Paper > 0 {
		s.Source += " " + b.Text("portal.paper", "n", f.Paper)
	}
	for _, m := range measures {
		v := m.of(here)
		t := Tile{Name: b.Text(m.name), Value: b.format(v, m.decimals), Unit: b.Text(m.unit)}
		switch {
		case v.status == hidden:
			t.Unit, t.Note = "", b.Text("portal.hidden")
		case v.status == missing:
			t.Unit, t.Note = "", cmp.Or(b.booksOnly(f, m), b.Text("portal.missing"))
		case m.needsAges() && b.ageCoverage(f, here) != "":
			t.Note = b.ageCoverage(f, here)
		case m.id == sexRatio.id && b.sexCoverage(f, here) != "":
			t.Note = b.sexCoverage(f, here)
		case b.code == "":
			t.Note = b.change(f, m)
		case m.decimals > 0 && m.of(whole).known():
			t.Note = b.Text("portal.whole", "n", b.format(m.of(whole), m.decimals))
		}
		s.Tiles = append(s.Tiles, t)
	}
	return s
}

// booksOnly explains why m is missing for places on paper, or returns "". The yearly form counts the elderly, but
// not in the files' five-year groups.
func (b *builder) booksOnly(f *file, m measure) string {
	if f.Paper == 0 || !m.needsAges() {
		return ""
	}
	return b.Text("portal.books_only")
}

// ageCoverage says how much of a place's population its age groups cover, if paper reports supply the rest.
func (b *builder) ageCoverage(f *file, p *place) string {
	all, unknown := p.persons[bothSexes][allAges], p.persons[bothSexes][unknownAge]
	share := percent(all.minus(unknown), all)
	if f.Paper == 0 || !share.known() || unknown.value == 0 {
		return ""
	}
	return b.Text("portal.age_coverage", "n", b.format(share, 1))
}

// sexCoverage is like ageCoverage for men and women, whom only the year's paper form counts.
func (b *builder) sexCoverage(f *file, p *place) string {
	const maxRounding = 4 // of two counts that are rounded to 5
	all, known := persons.of(p), sum([]figure{p.persons[male][allAges], p.persons[female][allAges]})
	share := percent(known, all)
	if f.Paper == 0 || !share.known() || all.value-known.value <= maxRounding {
		return ""
	}
	return b.Text("portal.sex_coverage", "n", b.format(share, 1))
}

// change returns the difference of the whole territory's count from the year before, or "". It needs two
// complete periods, because a commune that joins would look like growth.
func (b *builder) change(f *file, m measure) string {
	before := f.Months().Step(-int(year / spanOf(f.Months())))
	i := slices.IndexFunc(b.files, func(f *file) bool { return f.Months() == before })
	if i < 0 || m.decimals > 0 {
		return ""
	}
	now, _ := f.find("")
	then, _ := b.files[i].find("")
	d := m.of(now).minus(m.of(then))
	sameExtent := now.complete && then.complete && b.extentOf(f).key == b.extentOf(b.files[i]).key
	if !sameExtent || d.status != exact {
		return ""
	}
	sign := ""
	if d.value > 0 {
		sign = "+"
	}
	return b.Text("portal.change", "n", sign+b.Decimal(d.value, 0))
}

// table returns the table of places, in the order of their names.
func (b *builder) table(titleKey string, places []*place) Panel {
	measures := []measure{persons, births, deaths, households, elderly}
	p := Panel{Title: b.Text(titleKey), Heads: []string{b.Text("portal.name")}}
	for _, m := range measures {
		p.Heads = append(p.Heads, b.heading(m))
	}
	keys := make(map[string]string)
	for _, here := range places {
		r := Row{Name: cmp.Or(here.shortName(), here.name), Href: b.href(here.code, b.year, "")}
		if !here.complete && here.hasFigures() {
			r.Tag = b.Text("portal.partial_tag")
		}
		for _, m := range measures {
			r.Cells = append(r.Cells, b.format(m.of(here), m.decimals))
		}
		p.Rows, keys[r.Name] = append(p.Rows, r), localui.SortKey(withoutKind(r.Name))
	}
	slices.SortFunc(p.Rows, func(x, y Row) int {
		return cmp.Or(cmp.Compare(keys[x.Name], keys[y.Name]), cmp.Compare(x.Href, y.Href))
	})
	if absent := b.year.Communes - len(places); absent > 0 && places[0].level == "commune" {
		p.Note = b.Text("portal.absent", "n", absent)
	}
	p.Note = strings.TrimSpace(p.Note + " " + b.booksOnly(b.year, elderly))
	return p
}

// heading returns the name of m, with its unit unless m is a count.
func (b *builder) heading(m measure) string {
	if m.decimals == 0 {
		return b.Text(m.name)
	}
	return b.Text(m.name) + " (" + b.Text(m.unit) + ")"
}
