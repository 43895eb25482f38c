package dashboard

import (
	"net/url"
	"slices"

	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

type link struct {
	Label, Href string
	Here        bool
}

// filter is the form above the panels.
type filter struct {
	Action            string
	Choices           []choice
	Range, Dated      bool // whether to show the month range fields and the border date field
	From, To, Borders string
}

type choice struct {
	Name, Label string
	Options     []localui.OptionView
}

// href returns a link to path that keeps the selected place, period, borders and indicator.
// more holds name, value pairs that override them.
func (v *view) href(path string, more ...string) string {
	q := url.Values{}
	for _, name := range []string{"noi", "ky", "dia-gioi", "chi-so"} {
		q.Set(name, v.typed(name))
	}
	for pair := range slices.Chunk(more, 2) {
		q.Set(pair[0], pair[1])
	}
	for name := range q {
		if q.Get(name) == "" {
			q.Del(name)
		}
	}
	return (&url.URL{Path: path, RawQuery: q.Encode()}).String()
}

func (v *view) link(key, path string, more ...string) link {
	return link{v.Text(key), v.href(path, more...), path == v.path}
}

// viewLinks returns the links to an indicator's chart, table and map.
func (v *view) ways(code string) []link {
	return []link{v.link("atlas.chart", chartAt, "chi-so", code), v.link("atlas.table", tableAt, "chi-so", code), v.link("atlas.map", MapAt, "chi-so", code)}
}

func (v *view) frame(d *document) body {
	b := body{document: d, Wrong: v.wrong, Filter: v.filter(), Pairs: v.ofOne() || v.path == YearbookAt}
	b.Pages = []link{v.link("atlas.dashboard", DashboardAt), v.link("atlas.map", MapAt), v.link("atlas.forecast", ForecastAt), v.link("atlas.yearbook", YearbookAt, "ky", "")}
	b.Files = []link{v.link("atlas.pdf", v.path, "so-voi", v.typed("so-voi"), "tep", "pdf"), v.link("atlas.xlsx", v.path, "so-voi", v.typed("so-voi"), "tep", "xlsx")}
	if v.ofOne() {
		b.Tabs = v.ways(v.asked.Code)
	}
	return b
}

// isIndicatorPage reports whether the page shows a single indicator.
func (v *view) ofOne() bool { return v.path == chartAt || v.path == tableAt || v.path == MapAt }

func (v *view) filter() filter {
	f := filter{Action: v.path, Range: v.path != ForecastAt && v.path != YearbookAt, Dated: !v.hamlets, From: v.typed("tu"), To: v.typed("den"), Borders: v.typed("dia-gioi")}
	add := func(name, key string, options []localui.OptionView) {
		f.Choices = append(f.Choices, choice{name, v.Text(key), options})
	}
	var places, indicators []localui.OptionView
	for _, i := range v.shown() {
		indicators = append(indicators, localui.OptionView{Value: i.Code, Label: i.Name.In(v.Lang), On: i.Code == v.asked.Code})
	}
	for _, p := range append([]indicator.Place{v.named(v.land.Place)}, v.land.Parts...) {
		places = append(places, localui.OptionView{Value: p.Code, Label: p.Name, On: p.Code == v.place.Code})
	}
	if v.ofOne() {
		add("chi-so", "atlas.indicator", indicators)
	}
	add("noi", "atlas.place", places)
	if v.path != ForecastAt {
		add("ky", "atlas.period", v.periods(v.months))
	}
	if v.path == MapAt {
		add("so-voi", "atlas.beside", append([]localui.OptionView{{Label: "–"}}, v.periods(v.beside)...))
	}
	return f
}

// periods returns options for the years, quarters and months that have data, newest first.
func (v *view) periods(chosen report.Months) (options []localui.OptionView) {
	list, kinds := []report.Months{chosen}, []report.Months{report.YearOf(v.now())}
	if v.path != YearbookAt {
		list, kinds = append(list, v.usual(), v.yearBefore()), append(kinds, report.QuarterOf(v.now()), report.Months{From: v.now(), To: v.now()})
	}
	for _, m := range kinds {
		for ; len(v.land.Months) > 0 && m.To >= v.land.First; m = m.Step(-1) {
			list = append(list, m)
		}
	}
	for i, m := range list {
		if m.From != 0 && !slices.Contains(list[i+1:], m) {
			options = append(options, localui.OptionView{Value: m.String(), Label: v.period(m), On: m == chosen})
		}
	}
	return options
}
