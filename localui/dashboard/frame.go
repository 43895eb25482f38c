package dashboard

import (
	"maps"
	"net/url"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

type link struct {
	Label, Href string
	Here        bool
}

// filter holds what selects the content of a statistics page, apart from its period.
type filter struct {
	Choices []localui.Choice

	// The form for the choices that are typed.
	Action                    string // "" if the page has none
	Kept                      []localui.HiddenField
	Dated, Edition            bool // whether to show the date of the borders and the publisher
	Borders                   string
	Publisher, UsualPublisher string
}

// formerScopeParam holds the scope of the page on which a released program's filter was submitted.
const formerScopeParam = "don-vi-cu"

// href returns a link to path that keeps the selected place, period, borders, indicator and editions.
// more holds name, value pairs that override them.
func (v *view) href(path string, more ...string) string {
	return (&url.URL{Path: path, RawQuery: v.kept(more...).Encode()}).String()
}

// kept returns the query of href.
func (v *view) kept(more ...string) url.Values {
	q := url.Values{localui.ScopeParam: {v.scope}}
	for _, name := range []string{"noi", "ky", "dia-gioi", "chi-so", "ban"} {
		q.Set(name, v.param(name))
	}
	for pair := range slices.Chunk(more, 2) {
		q.Set(pair[0], pair[1])
	}
	for name := range q {
		if q.Get(name) == "" {
			q.Del(name)
		}
	}
	return q
}

// own returns the name, value pairs that only links to the same page keep, followed by more.
func (v *view) own(more ...string) []string {
	return append([]string{"so-voi", v.param("so-voi"), exactParam, v.param(exactParam), publisherParam, v.param(publisherParam)}, more...)
}

func (v *view) link(key, path string, more ...string) link {
	return link{v.Text(key), v.href(path, more...), path == v.path}
}

func (v *view) viewLinks(code string) []link {
	return []link{v.link("atlas.chart", chartPath, "chi-so", code), v.link("atlas.table", tablePath, "chi-so", code), v.link("atlas.map", MapPath, "chi-so", code)}
}

// insideLink returns the link from a province or region to the same page for its own parts, if there is one.
func (v *view) insideLink() link {
	if v.land.ScopeOf == nil || v.place.Code == "" || v.land.ScopeOf(v.place.Code) == "" {
		return link{}
	}
	return v.link("atlas.inside", v.path, "noi", "", localui.ScopeParam, v.land.ScopeOf(v.place.Code))
}

// frame returns the page's body: d with the filter, the navigation and the links to its files.
func (v *view) frame(d *document, scope localui.Scope) body {
	b := body{
		document:    d,
		Wrong:       v.problems,
		Filter:      v.filter(scope),
		HasData:     v.path != definitionsPath,
		Pairs:       v.isIndicatorPage() || v.path == YearbookPath || v.path == measuresPath,
		Overview:    v.path == Path,
		Steps:       v.hamlets,
		Definitions: v.link("atlas.definitions", definitionsPath),
	}
	b.Pages = []link{v.link("atlas.dashboard", Path), v.link("atlas.ranking", rankingPath), v.link("atlas.map", MapPath),
		v.link("atlas.forecast", ForecastPath), v.link("atlas.yearbook", YearbookPath, "ky", "")}
	if !v.summaries && !v.external {
		b.Pages = append(b.Pages, v.link("atlas.measures", measuresPath))
	}
	if len(d.Panels) > 0 {
		b.PDF, b.XLSX = v.href(v.path, v.own("tep", "pdf")...), v.href(v.path, v.own("tep", "xlsx")...)
	}
	if v.isIndicatorPage() && v.path != rankingPath {
		b.Tabs = v.viewLinks(v.selected.Code)
	}
	return b
}

func (v *view) isIndicatorPage() bool {
	return v.path == chartPath || v.path == tablePath || v.path == MapPath || v.path == rankingPath
}

// filter returns the choices that apply to the current page.
func (v *view) filter(scope localui.Scope) (f filter) {
	if v.path == definitionsPath {
		return f
	}
	add := func(name, key string, options []localui.OptionView) {
		href := func(value string) string { return v.href(v.path, v.own(name, value)...) }
		f.Choices = append(f.Choices, localui.NewChoice(name, v.Text(key), href, localui.OptionGroup{Options: options}))
	}
	if scope.Groups != nil {
		href := func(code string) string { return v.href(v.path, v.own(localui.ScopeParam, code, "noi", "")...) }
		f.Choices = append(f.Choices, localui.NewChoice(localui.ScopeParam, v.Text("scope.label"), href, scope.Groups...))
	}
	if v.isIndicatorPage() {
		var indicators []localui.OptionView
		for _, i := range v.shown() {
			indicators = append(indicators, localui.OptionView{Value: i.Code, Label: i.Name.In(v.Lang), On: i.Code == v.selected.Code})
		}
		add("chi-so", "atlas.indicator", indicators)
	}
	if !v.wholeOnly() {
		places := []localui.OptionView{{Label: v.either("atlas.all_communes", "atlas.all_hamlets"), On: v.place.Code == ""}}
		for _, p := range v.land.Parts {
			places = append(places, localui.OptionView{Value: p.Code, Label: p.Name, On: p.Code == v.place.Code})
		}
		add("noi", "atlas.place", places)
	}
	if v.path == MapPath {
		add("so-voi", "atlas.beside", v.comparable())
	}
	f.Dated, f.Edition = v.datedBorders(), v.path == YearbookPath
	if f.Edition && !v.external {
		add(exactParam, "atlas.edition", []localui.OptionView{
			{Label: v.Text("atlas.public"), On: !v.exact()},
			{Value: "1", Label: v.Text("atlas.exact"), On: v.exact()},
		})
	}
	if f.Dated || f.Edition {
		f.Action, f.Borders = v.path, v.param("dia-gioi")
		f.Publisher, f.UsualPublisher = v.param(publisherParam), v.land.Publisher
		kept := v.kept(v.own("dia-gioi", "", publisherParam, "")...)
		for _, name := range slices.Sorted(maps.Keys(kept)) {
			f.Kept = append(f.Kept, localui.HiddenField{Name: name, Value: kept.Get(name)})
		}
	}
	return f
}

// comparable returns the options for the period of a second map: none, the same months a year before, and the
// other periods of the selected length, newest first.
func (v *view) comparable() []localui.OptionView {
	options := []localui.OptionView{{Label: v.Text("atlas.beside") + "…", On: v.compared.From == 0}}
	list := []report.Months{v.yearBefore()}
	m := v.months
	for m.Step(1).From <= v.now() {
		m = m.Step(1)
	}
	for ; m.To >= v.first(); m = m.Step(-1) {
		list = append(list, m)
	}
	list = append(list, v.compared)
	for i, m := range list {
		if (m.To >= v.first() && m != v.months || m.From != 0 && m == v.compared) && !slices.Contains(list[:i], m) {
			options = append(options, localui.OptionView{Value: m.String(), Label: v.period(m), On: m == v.compared})
		}
	}
	return options
}

// first returns the first month with data, or the current month if there is none.
func (v *view) first() population.Period {
	if len(v.land.Months) == 0 {
		return v.now()
	}
	return v.land.First
}

// offerPeriods sets the visit's period picker, unless the page has no period to choose.
func (v *view) offerPeriods(visit *localui.Visit) {
	if v.path == definitionsPath || v.path == ForecastPath {
		return
	}
	c := localui.PeriodChoice{Path: v.path, Kept: v.kept(v.own("ky", "")...), Kinds: localui.AllPeriods, Shown: v.months, First: v.first(), Last: v.now()}
	if v.path == YearbookPath {
		c.Kinds = localui.Years
		visit.OfferPeriods(c)
		return
	}
	visit.OfferPeriods(c)
	p := visit.Picker
	p.More = []localui.MenuItem{{Href: v.href(v.path, v.own("ky", "")...), Label: v.Text("atlas.latest"), Here: v.months == v.defaultMonths()}}
	if v.param("tu")+v.param("den") != "" { // readRange has refused them
		p.From, p.To, p.Open = v.param("tu"), v.param("den"), true
	}
}
