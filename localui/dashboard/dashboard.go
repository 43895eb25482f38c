package dashboard

import (
	"fmt"
	"slices"

	"tramxa/appliance/reporting/geo"
	"tramxa/appliance/reporting/indicator"
)

func (v *view) dashboard() *document {
	d := &document{Title: v.Text("atlas.dashboard_title")}
	if v.empty() {
		return d
	}
	for _, code := range []string{"population", "births", "deaths", "fertility", "sex_ratio_at_birth", "ageing_index"} {
		d.Tiles = append(d.Tiles, v.tile(named(code)))
	}
	d.Tiles[0].Distinct = v.distinctText("atlas.distinct")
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
func (v *view) empty() bool {
	f := v.current(named("population"))
	return !f.Known && !f.Hidden
}

func (v *view) current(i indicator.Indicator) indicator.Figure { return v.of(i, v.place, v.months) }

func (v *view) tile(i indicator.Indicator) tile {
	t := tile{link: link{Label: i.Name.In(v.Lang), Href: v.href(chartPath, "chi-so", i.Code)}, Value: v.figure(i, v.current(i)).Text, Unit: i.Unit.In(v.Lang)}
	if v.current(i).Small {
		t.Note = v.Text("atlas.few")
	} else if c := v.compare(i, v.place, v.yearBefore()); c.narrowed {
		t.Note = v.Text("atlas.tile_same_books", "then", v.figure(i, c.then).Text, "now", v.figure(i, c.now).Text)
	} else if c.then.Known {
		t.Note = v.yearBeforeLabel() + ": " + v.figure(i, c.then).Text
	}
	return t
}

// indicators returns a table of all indicators with their formulas, counts, confidence intervals and ranks.
func (v *view) indicators() panel {
	p := panel{Title: v.Text("atlas.indicators"), Note: v.Text("atlas.reading"),
		Heads: v.texts("atlas.indicator", "atlas.value", "atlas.counts", "atlas.interval")}
	shown := v.shown()
	var before []comparison
	for _, i := range shown {
		name := cell{Text: v.heading(i), Below: i.Formula.In(v.Lang), Href: v.href(chartPath, "chi-so", i.Code)}
		p.Rows, before = append(p.Rows, append([]cell{name}, v.detailed(i, v.current(i))...)), append(before, v.compare(i, v.place, v.yearBefore()))
	}
	v.addComparisons(&p, v.yearBeforeLabel(), before, func(row int) indicator.Indicator { return shown[row] })
	var circles [][]indicator.Place
	if v.place.Code != "" {
		circles, p.Heads = append(circles, v.land.Parts), append(p.Heads, v.either("atlas.rank_province", "atlas.rank_commune"))
		p.Note += " " + v.Text("atlas.rank_note")
	}
	if near := v.neighbours(); near != nil {
		circles, p.Heads = append(circles, near), append(p.Heads, v.Text("atlas.rank_neighbours"))
	}
	for row, i := range shown {
		for _, circle := range circles {
			p.Rows[row] = append(p.Rows[row], v.rank(i, circle))
		}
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
		if f := v.of(i, p, v.months); p.Code != v.place.Code && i.Comparable(f) {
			others = append(others, f)
		}
	}
	place, of := indicator.Rank(v.current(i), others)
	if of < 2 || !i.Comparable(v.current(i)) {
		return cell{Text: dash}
	}
	return cell{Text: fmt.Sprintf("%d/%d", place, of), Pale: v.current(i).Small}
}
