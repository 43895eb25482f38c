package dashboard

import (
	"fmt"
	"slices"

	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

func (v *view) dashboard() *document {
	d := &document{Title: v.Text("atlas.dashboard_title")}
	if v.empty() {
		return d
	}
	for _, code := range []string{"population", "births", "deaths", "fertility", "sex_ratio_at_birth", "ageing_index"} {
		d.Tiles = append(d.Tiles, v.tile(named(code)))
	}
	d.Panels = []panel{
		v.pyramid(),
		v.events("atlas.vital", "births", "deaths"), v.events("atlas.moves", "arrivals", "departures"), v.events("atlas.marriages", "married", "divorced"),
		v.trend(named("sex_ratio_at_birth"), 12), v.trend(named("third_births"), 12), v.trend(named("ageing_index"), 1),
		v.indicators(),
	}
	if !v.external {
		d.Panels = slices.Insert(d.Panels, 1, v.methods(), v.checks())
	}
	return d
}

// empty reports whether the place had no registered population in the selected months.
func (v *view) empty() bool { return !v.current(named("population")).Known }

// of returns indicator i for place p and months m. In a yearbook, which is distributed outside the
// office, it suppresses health figures that concern fewer than five persons.
func (v *view) of(i indicator.Indicator, p indicator.Place, m report.Months) indicator.Figure {
	const handful = 5
	f := i.Of(v.sum(p, m))
	if v.path == YearbookPath && i.Health && f.Small && min(f.Count, int(f.Of)-f.Count) < handful {
		return indicator.Figure{}
	}
	return f
}

func (v *view) current(i indicator.Indicator) indicator.Figure { return v.of(i, v.place, v.months) }

// earlier returns indicator i for the same months a year before. The value is unknown if a register was
// started since then, because the change would reflect coverage and not population growth.
func (v *view) earlier(i indicator.Indicator, p indicator.Place) indicator.Figure {
	before := v.yearBefore()
	if before.From < p.First || v.sum(p, report.Months{From: before.From + 1, To: v.end()}).HasInitialRegistration() {
		return indicator.Figure{}
	}
	return v.of(i, p, before)
}

func (v *view) tile(i indicator.Indicator) tile {
	t := tile{link: link{Label: i.Name.In(v.Lang), Href: v.href(chartPath, "chi-so", i.Code)}, Value: v.figure(i, v.current(i)).Text, Unit: i.Unit.In(v.Lang)}
	if v.current(i).Small {
		t.Note = v.Text("atlas.few")
	} else if before := v.earlier(i, v.place); before.Known {
		t.Note = v.Text("atlas.year_before") + ": " + v.figure(i, before).Text
	}
	return t
}

// indicators returns a table of all indicators with their formulas, counts, confidence intervals and ranks.
func (v *view) indicators() panel {
	p := panel{Title: v.Text("atlas.indicators"), Note: v.Text("atlas.reading"),
		Heads: v.texts("atlas.indicator", "atlas.value", "atlas.counts", "atlas.interval", "atlas.year_before")}
	var circles [][]indicator.Place
	if v.place.Code != "" {
		circles, p.Heads = append(circles, v.land.Parts), append(p.Heads, v.either("atlas.rank_province", "atlas.rank_commune"))
		p.Note += " " + v.Text("atlas.rank_note")
	}
	if near := v.neighbours(); near != nil {
		circles, p.Heads = append(circles, near), append(p.Heads, v.Text("atlas.rank_neighbours"))
	}
	for _, i := range v.shown() {
		row := slices.Concat([]cell{{Text: v.heading(i), Below: i.Formula.In(v.Lang), Href: v.href(chartPath, "chi-so", i.Code)}},
			v.detailed(i, v.current(i)), []cell{v.figure(i, v.earlier(i, v.place))})
		for _, circle := range circles {
			row = append(row, v.rank(i, circle))
		}
		p.Rows = append(p.Rows, row)
	}
	return p
}

func (v *view) neighbours() (list []indicator.Place) {
	for _, code := range v.shape(v.place.Code).Neighbours {
		if p, ok := v.land.Find(code); ok {
			list = append(list, p)
		}
	}
	return list
}

func (v *view) shape(code string) geo.Shape {
	if i := slices.IndexFunc(v.land.Shapes, func(s geo.Shape) bool { return s.Code == code }); i >= 0 {
		return v.land.Shapes[i]
	}
	return geo.Shape{}
}

func (v *view) rank(i indicator.Indicator, among []indicator.Place) cell {
	var others []indicator.Figure
	for _, p := range among {
		if p.Code != v.place.Code {
			others = append(others, i.Of(v.sum(p, v.months)))
		}
	}
	place, of := indicator.Rank(v.current(i), others)
	if of < 2 {
		return cell{Text: dash}
	}
	return cell{Text: fmt.Sprintf("%d/%d", place, of), Pale: v.current(i).Small}
}
