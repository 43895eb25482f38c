package dashboard

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/forecast"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// view holds the parameters and language of one request. An invalid parameter is reported in
// problems and replaced by its default.
type view struct {
	localui.Words
	path     string
	query    url.Values
	hamlets  bool
	outsider bool
	wrong    []string

	land    Land
	borders population.Date // zero means today
	place   indicator.Place
	months  report.Months
	beside  report.Months // the period of a second map; zero if none
	partial bool          // at least one commune has not closed these months
	asked   indicator.Indicator
	sums    map[sumKey]*indicator.Sum
}

type sumKey struct {
	place  string
	months report.Months
}

func (v *view) typed(name string) string { return strings.TrimSpace(v.query.Get(name)) }

func (v *view) fault(key, typed string) { v.wrong = append(v.wrong, v.Text(key, "text", typed)) }

// parseDate parses a day, month or year in ISO or Vietnamese format. It returns the zero date
// for invalid input.
func dateTyped(text string) population.Date {
	for _, parse := range []func(string) (population.Date, error){population.ParseDate, population.ParseViDate} {
		if d, err := parse(text); err == nil {
			return d
		}
	}
	return population.Date{}
}

func (v *view) readBorders() {
	if text := v.typed("dia-gioi"); text != "" && !v.hamlets {
		if day := dateTyped(text); day.Day != 0 {
			v.borders = day
		} else {
			v.fault("atlas.wrong_day", text)
		}
	}
}

// build builds the requested document.
func (v *view) make(land Land, build func(*view) *document) (*document, error) {
	v.land, v.sums = land, make(map[sumKey]*indicator.Sum)
	code, ok := v.typed("noi"), false
	if land.PartsIn != nil {
		_, code = land.PartsIn(report.YearOf(population.PeriodOf(land.Today)), code)
	}
	if v.place, ok = land.Find(code); !ok {
		v.fault("atlas.wrong_place", v.typed("noi"))
	}
	v.place = v.named(v.place)
	if v.asked, ok = indicator.Named(cmp.Or(v.typed("chi-so"), "birth_rate")); !ok || v.hidden(v.asked) {
		v.asked = indicator.All[0]
		v.fault("atlas.wrong_indicator", v.typed("chi-so"))
	}
	v.readPeriods()
	if land.PartsIn != nil {
		span := report.Months{From: min(v.months.From, cmp.Or(v.beside.From, v.months.From)), To: max(v.months.To, v.beside.To)}
		v.land.Region = &indicator.Region{Place: land.Place}
		v.land.Parts, _ = land.PartsIn(span, code)
		if p, ok := v.land.Find(v.place.Code); ok {
			v.place.Name = p.Name
		}
	}
	notes, err := v.notes()
	if err != nil {
		return nil, err
	}
	d := build(v)
	d.Place, d.Period = v.place.Name, cmp.Or(d.Period, v.period(v.months))
	d.Notes, d.Partial, d.Source = notes, v.partial, v.Text("atlas.source", "day", v.Date(land.Today))
	return d, nil
}

func (v *view) readPeriods() {
	v.months = cmp.Or(v.readRange(), v.readMonths("ky"), v.usual())
	switch v.path {
	case MapAt:
		v.beside = v.readMonths("so-voi")
	case YearbookAt:
		v.months = report.YearOf(v.end())
	case ForecastAt:
		start := forecast.Start(v.place)
		v.months = report.Months{From: start, To: start}
	}
}

func (v *view) hidden(i indicator.Indicator) bool { return i.Health && v.outsider }

// shown returns the indicators that the user may see.
func (v *view) shown() []indicator.Indicator {
	return slices.DeleteFunc(slices.Clone(indicator.All), v.hidden)
}

// named supplies a default name for a province that has not imported a list of units.
func (v *view) named(p indicator.Place) indicator.Place {
	p.Name = cmp.Or(p.Name, v.Text("atlas.province"))
	return p
}

// defaultMonths returns the last twelve complete months or, for a yearbook, the last complete year.
func (v *view) usual() report.Months {
	last := v.land.LastFull()
	if v.path == YearbookAt {
		return report.YearOf(max(last-11, v.land.First))
	}
	return report.Months{From: max(last-11, v.land.First), To: last}
}

func (v *view) readMonths(name string) report.Months {
	if v.typed(name) == "" {
		return report.Months{}
	}
	m, err := report.ParseMonths(v.typed(name))
	if err != nil || !v.sensible(m) {
		v.fault("atlas.wrong_months", v.typed(name))
		return report.Months{}
	}
	return m
}

func (v *view) readRange() report.Months {
	first, last := v.typed("tu"), v.typed("den")
	if first+last == "" {
		return report.Months{}
	}
	from, to := dateTyped(cmp.Or(first, last)), dateTyped(cmp.Or(last, first))
	if m := (report.Months{From: population.PeriodOf(from.First()), To: population.PeriodOf(to.Last())}); v.sensible(m) {
		v.query.Set("ky", m.String())
		v.query.Del("tu")
		v.query.Del("den")
		return m
	}
	v.fault("atlas.wrong_months", first+" – "+last)
	return report.Months{}
}

func (v *view) now() population.Period { return population.PeriodOf(v.land.Today) }

func (v *view) sensible(m report.Months) bool {
	return m.From <= m.To && m.From.Year() >= 1950 && m.From <= v.now()
}

// end returns the last selected month that is not in the future.
func (v *view) end() population.Period { return min(v.months.To, v.now()) }

// yearBefore returns the elapsed part of the selected months, shifted back one year.
func (v *view) yearBefore() report.Months {
	return report.Months{From: v.months.From - 12, To: v.end() - 12}
}

func (v *view) sum(p indicator.Place, m report.Months) *indicator.Sum {
	key := sumKey{p.Code, m}
	if v.sums[key] == nil {
		v.sums[key] = p.Sum(m.From, m.To)
	}
	return v.sums[key]
}

// notes returns sentences on the completeness of the data.
func (v *view) notes() (notes []string, err error) {
	for _, m := range []report.Months{v.months, v.beside} {
		if m.From == 0 {
			continue
		}
		c, err := v.land.Cover(m, v.place.Code)
		if err != nil {
			return nil, err
		}
		v.partial = v.partial || c.Complete < c.Communes
		notes = append(notes, v.period(m)+": "+v.cover(c))
	}
	if v.place.First > v.months.From {
		notes = append(notes, v.Text("atlas.begun", "month", v.place.First.Vi()))
	}
	if v.sum(v.place, v.months).BooksBegun() {
		notes = append(notes, v.Text("atlas.growing"))
	}
	if !v.borders.IsZero() {
		notes = append(notes, v.Text("atlas.in_borders", "day", v.Date(v.borders)))
	}
	return notes, nil
}

func (v *view) cover(c report.Cover) string {
	switch {
	case c.Communes == 1 && c.Complete == 1:
		return v.Text("atlas.closed")
	case c.Communes == 1:
		return v.Text("atlas.open")
	case len(c.Missing) == 0:
		return v.Text("atlas.cover", "x", c.Complete, "y", c.Communes)
	}
	return v.Text("atlas.cover", "x", c.Complete, "y", c.Communes) + " " + v.Text("atlas.missing", "names", c.Names())
}
