package dashboard

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/rates"
)

// view holds the parameters and language of one request. An invalid parameter is reported in
// problems and replaced by its default.
type view struct {
	shortNotes map[string]string // the page's versions of the notes that list places

	localui.Localizer
	path      string
	query     url.Values
	hamlets   bool
	summaries bool
	scope     string // the code of a localui.Scope
	external  bool
	problems  []string

	land     Data
	borders  population.Date // zero means today
	place    indicator.Place
	fileName string // the name of place without its coverage
	months   report.Months
	compared report.Months // the period of a second map; zero if none
	partial  bool          // at least one commune has not closed these months
	cover    report.Cover  // of the whole region in these months
	selected indicator.Indicator
	sums     map[sumKey]*indicator.Sum
	reports  map[report.Months]map[string]*report.Report
	rates    *rates.Territory
	pilots   []string // nil until isPilot has read them
	plan     []Target // of the year in which the selected months end
	rule     disclosure.Rule
	err      error // of reading more data for a page
}

type sumKey struct {
	place, subset string
	months        report.Months
}

func (v *view) param(name string) string { return strings.TrimSpace(v.query.Get(name)) }

func (v *view) addProblem(key, typed string) {
	v.problems = append(v.problems, v.Text(key, "text", typed))
}

// refuse reports an invalid parameter and removes it, so that the page's links lead to what it shows instead.
func (v *view) refuse(key, name string) {
	v.addProblem(key, v.param(name))
	v.query.Del(name)
}

// parseDate parses a day, month or year in ISO or Vietnamese format. It returns the zero date
// for invalid input.
func parseDate(text string) population.Date {
	for _, parse := range []func(string) (population.Date, error){population.ParseDate, population.ParseViDate} {
		if d, err := parse(text); err == nil {
			return d
		}
	}
	return population.Date{}
}

// datedBorders reports whether the user may choose the day of the borders. Other agencies may not,
// because the difference between two borders can be a few households.
func (v *view) datedBorders() bool { return !v.hamlets && !v.external && !v.land.Level.OfProvinces() }

// wholeOnly reports whether the page is only for the whole region.
func (v *view) wholeOnly() bool { return v.hamlets && v.path == measuresPath || v.path == rankingPath }

func (v *view) readBorders() {
	if text := v.param("dia-gioi"); text != "" && v.datedBorders() {
		if day := parseDate(text); day.Day != 0 {
			v.borders = day
		} else {
			v.refuse("atlas.wrong_day", "dia-gioi")
		}
	}
}

// build reads the place, indicator and periods from the request, and returns the document that
// the function build makes of land, with its notes, warning and source added.
func (v *view) build(land Data, build func(*view) *document) (*document, error) {
	v.land = land
	v.sums = make(map[sumKey]*indicator.Sum)
	v.reports = make(map[report.Months]map[string]*report.Report)
	v.rates = &rates.Territory{Today: land.Today, Parts: v.partsOf, Books: v.booksOf}
	if v.wholeOnly() {
		v.query.Del("noi")
	}
	code := v.param("noi")
	if land.PartsIn != nil {
		_, code = land.PartsIn(report.YearOf(population.PeriodOf(land.Today)), code)
	}
	var ok bool
	if v.place, ok = land.Find(code); !ok {
		v.refuse("atlas.wrong_place", "noi")
	}
	v.place = v.named(v.place)
	if v.selected, ok = indicator.ByCode(cmp.Or(v.param("chi-so"), "birth_rate")); !ok || v.hidden(v.selected) {
		v.refuse("atlas.wrong_indicator", "chi-so")
		v.selected = indicator.All[0]
		v.query.Set("chi-so", v.selected.Code)
	}
	v.readPeriods()
	if land.PartsIn != nil {
		span := report.Months{From: min(v.months.From, cmp.Or(v.compared.From, v.months.From)), To: max(v.months.To, v.compared.To)}
		v.land.Region = &indicator.Region{Place: land.Place}
		v.land.Parts, _ = land.PartsIn(span, code)
		if p, ok := v.land.Find(v.place.Code); ok {
			v.place.Name = p.Name
		}
	}
	v.fileName = v.place.Name
	if err := cmp.Or(v.readCoverage(), v.readPlan()); err != nil {
		return nil, err
	}
	v.applyDisclosure()
	notes, err := v.notes()
	if err != nil {
		return nil, err
	}
	d := build(v)
	if v.err != nil {
		return nil, v.err
	}
	noRates := v.noneClosed(v.months) || v.compared.From != 0 && v.noneClosed(v.compared)
	if noRates && v.selected.PerYear && v.path != ForecastPath { // a forecast has a period of its own
		d.Warning = v.Text("atlas.none_closed")
		notes = append(notes, d.Warning)
	} else {
		d.Warning = v.booksWarning()
	}
	if !v.exact() {
		notes = append(notes, v.rule.Description().In(v.Lang))
	}
	d.Place = v.place.Name
	d.Period = cmp.Or(d.Period, v.period(v.months))
	d.Notes = notes
	d.Partial = v.partial
	d.Source = v.Text("atlas.source", "day", v.Date(land.Today))
	if v.reportOf(v.place, v.months) != nil {
		d.Source = v.Text("atlas.source_report", "day", v.Date(land.Today))
	}
	for _, note := range notes {
		d.PageNotes = append(d.PageNotes, cmp.Or(v.shortNotes[note], note))
	}
	if d.Leading > 0 && d.Panels[1].Note != "" { // the first screen has no room for the note on its trends
		d.PageNotes = append(d.PageNotes, v.Text("atlas.trends_note", "note", d.Panels[1].Note))
	}
	if len(d.Tiles) > 0 && d.Tiles[0].Distinct != "" { // for the files
		d.Notes = append(d.Notes, v.distinctText("atlas.say_distinct"))
	}
	d.CoverLabel = v.coverLabel()
	if v.onScreen() && !v.external {
		d.Concerns, err = v.concerns()
	}
	return d, cmp.Or(err, v.err)
}

func (v *view) readPeriods() {
	if year := v.param("nam"); year != "" && v.path == YearbookPath { // from the picker
		v.query.Set("ky", year)
	}
	v.months = cmp.Or(v.readRange(), v.readMonths("ky"), v.defaultMonths())
	switch v.path {
	case MapPath:
		v.compared = v.readMonths("so-voi")
	case YearbookPath:
		v.months = report.YearOf(v.end())
	case ForecastPath:
		start := forecast.StartMonth(v.place)
		v.months = report.Months{From: start, To: start}
	}
}

func (v *view) hidden(i indicator.Indicator) bool {
	return i.Health && (v.external || !v.rule.AllowsSensitive(v.levelOf(v.place.Code)))
}

func (v *view) shown() []indicator.Indicator {
	return slices.DeleteFunc(slices.Clone(indicator.All), v.hidden)
}

// named returns p with a default name if it has none, as when the province has no list of units.
func (v *view) named(p indicator.Place) indicator.Place {
	p.Name = cmp.Or(p.Name, v.Text("atlas.province"))
	return p
}

// defaultMonths returns the last twelve complete months or, for a yearbook, the last complete year.
func (v *view) defaultMonths() report.Months {
	last := v.land.LastFullMonth()
	if v.path == YearbookPath {
		return report.YearOf(max(last-11, v.land.First))
	}
	return report.Months{From: max(last-11, v.land.First), To: last}
}

func (v *view) readMonths(name string) report.Months {
	if v.param(name) == "" {
		return report.Months{}
	}
	m, err := report.ParseMonths(v.param(name))
	if err != nil || !v.validMonths(m) {
		v.refuse("atlas.wrong_months", name)
		return report.Months{}
	}
	return m
}

func (v *view) readRange() report.Months {
	first, last := v.param("tu"), v.param("den")
	if first+last == "" {
		return report.Months{}
	}
	from, to := parseDate(cmp.Or(first, last)), parseDate(cmp.Or(last, first))
	if m := (report.Months{From: population.PeriodOf(from.First()), To: population.PeriodOf(to.Last())}); v.validMonths(m) {
		v.query.Set("ky", m.String())
		v.query.Del("tu")
		v.query.Del("den")
		return m
	}
	v.addProblem("atlas.wrong_months", first+" – "+last)
	return report.Months{}
}

func (v *view) now() population.Period { return population.PeriodOf(v.land.Today) }

func (v *view) validMonths(m report.Months) bool {
	return m.From <= m.To && m.From.Year() >= 1950 && m.From <= v.now()
}

// end returns the last selected month that is not in the future.
func (v *view) end() population.Period { return min(v.months.To, v.now()) }

// yearBefore returns the elapsed part of the selected months, shifted back one year.
func (v *view) yearBefore() report.Months {
	return report.Months{From: v.months.From - 12, To: v.end() - 12}
}

func (v *view) sum(p indicator.Place, m report.Months) *indicator.Sum {
	key := sumKey{p.Code, p.Subset, m}
	if v.sums[key] == nil {
		v.sums[key] = p.Sum(m.From, m.To)
	}
	return v.sums[key]
}
