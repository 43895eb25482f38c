package questions

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/query"
)

// A scale is a number field by which the open data or the API divide their counts.
type scale struct {
	field  string
	starts []int // of the published classes after the first
	single bool  // each number is published too
}

var (
	ageScale = scale{"age", []int{5, 10, 15, 20, 25, 30, 35, 40, 45, 50, 55, 60, 65, 70, 75, 80}, true}
	// birthScales has the classes of the indicators young_mothers, second_births and third_births.
	birthScales = []scale{{field: "mother-age", starts: []int{20}}, {field: "birth-order", starts: []int{2, 3}}}
)

// group returns a group that is at least as fine as what is published along s.
func (s scale) group() query.Group {
	g := s.field + ":1"
	if !s.single {
		for _, n := range s.starts {
			g += "/" + strconv.Itoa(n)
		}
	}
	return query.Group(g)
}

// unknownNumber stands for an unknown value on a scale. It is above all known values.
const unknownNumber = 131

// scalesOf returns the scales along which to compare the table for q. The zero scale has no field.
func scalesOf(q query.Question) (scales []scale) {
	if q.Subject == query.Persons {
		return []scale{ageScale}
	}
	for _, s := range birthScales {
		if slices.ContainsFunc(q.Fields(), func(f *query.Field) bool { return f.Code == s.field }) {
			scales = append(scales, s)
		}
	}
	if scales == nil {
		return []scale{{}}
	}
	return scales
}

// A publicCell is one of the finest counts that add up to the counts of the open data and the API.
type publicCell struct {
	sex, event string
	number     int // on the scale
	month      int // since January of the table's first year
}

// publicCounts holds the counts with which a reader can compare a table, including those that the open data hide.
type publicCounts struct {
	scale scale
	// places has the counts of each commune, of wholeProvince, of selectedPlaces, and of the selected communes of
	// each value of the field "urban".
	places map[string]map[publicCell]int
}

// selectedPlaces is the place that consists of the communes that a question's filters select in whole or part.
const selectedPlaces = "selected"

// countPublic counts t's subject in t's years without its filters, along each of its scales.
func countPublic(ctx context.Context, src query.Source, t *query.Table) ([]publicCounts, error) {
	selected, err := selectedCommunes(ctx, src, t.Question)
	if err != nil {
		return nil, err
	}
	var all []publicCounts
	for _, s := range scalesOf(t.Question) {
		public := publicCounts{s, make(map[string]map[publicCell]int)}
		for _, q := range publicQuestions(t, s, src.Today) {
			parts, err := divide(ctx, src, q, s)
			if err != nil {
				return nil, err
			}
			for _, part := range parts {
				counted, err := query.Run(ctx, src, part)
				if err != nil {
					return nil, err
				}
				public.add(counted, januaryOf(t), selected)
			}
		}
		all = append(all, public)
	}
	return all, nil
}

// divide divides one of the publicQuestions into questions whose tables have at most query.MaxCells. It divides
// by commune, because a shorter period could have other borders.
func divide(ctx context.Context, src query.Source, q query.Question, s scale) (parts []query.Question, err error) {
	if q.Subject != query.Events {
		return []query.Question{q}, nil
	}
	from, to, err := q.Months(src.Today)
	if err != nil {
		return nil, err
	}
	region, err := src.Load(ctx, from, to)
	if err != nil {
		return nil, err
	}
	// Each axis also has the values query.Unknown and query.NotApplicable.
	classes, sexes := len(s.starts)+4, 4
	size := query.MaxCells / (int(1+to-from) * classes * sexes)
	if len(region.Communes) <= size {
		return []query.Question{q}, nil
	}
	for communes := range slices.Chunk(region.Communes, size) {
		part, filter := q, query.Filter{Field: "commune"}
		for _, c := range communes {
			filter.Values = append(filter.Values, c.Code)
		}
		part.Filters = append(slices.Clip(q.Filters), filter)
		parts = append(parts, part)
	}
	return parts, nil
}

func januaryOf(t *query.Table) population.Period { return population.MonthPeriod(t.From.Year(), 1) }

// selectedCommunes maps each commune that q's filters on places select to its value of the field "urban".
func selectedCommunes(ctx context.Context, src query.Source, q query.Question) (map[string]string, error) {
	q.Rows, q.Column = []query.Group{"commune", "urban"}, ""
	q.Filters = slices.DeleteFunc(slices.Clone(q.Filters), func(f query.Filter) bool {
		return f.Field != "event" && !isPlace(q.Subject, f.Field)
	})
	t, err := query.RunKeeping(ctx, src, q, func([]query.Value) bool { return true })
	if err != nil {
		return nil, err
	}
	selected := make(map[string]string)
	for _, r := range t.Rows {
		selected[r.Values[0].Key] = r.Values[1].Key
	}
	return selected, nil
}

func isPlace(s query.Subject, field string) bool {
	return field == "urban" || query.FieldOf(s, field).Kind == query.Place
}

// maxMonths is the length of the longest period that package query accepts.
const maxMonths = 50 * 12

// publicQuestions returns the questions whose tables hold the public counts for t.
func publicQuestions(t *query.Table, s scale, today population.Date) (list []query.Question) {
	q := query.Question{Subject: t.Question.Subject, When: t.Question.When, Rows: []query.Group{"commune"}}
	if s.field != "" {
		q.Rows = append(q.Rows, s.group())
	}
	if q.Subject != query.Households {
		q.Column = "sex"
	}
	if q.Subject != query.Events {
		return []query.Question{q}
	}
	q.Rows = append(q.Rows, "month")
	// The months after t are a question of their own, so that the others keep t's borders.
	periods := [][2]population.Period{{max(januaryOf(t), t.To+1-maxMonths), t.To}, {t.To + 1, min(population.MonthPeriod(t.To.Year(), 12), population.PeriodOf(today))}}
	for _, event := range t.Question.Filter("event") {
		for _, p := range periods {
			if p[0] <= p[1] {
				q.When, q.Filters = query.When(p[0].String()+".."+p[1].String()), []query.Filter{{Field: "event", Values: []string{event}}}
				list = append(list, q)
			}
		}
	}
	return list
}

// add adds the counts of the table for one of the publicQuestions.
func (p publicCounts) add(t *query.Table, january population.Period, selected map[string]string) {
	for i, r := range t.Rows {
		cell := publicCell{event: strings.Join(t.Question.Filter("event"), "")}
		for j, g := range t.Question.Rows {
			switch g.Field() {
			case p.scale.field:
				cell.number = spanOfNumbers(r.Values[j].Key).from
			case "month":
				cell.month = spanOfMonths(r.Values[j].Key, january).from
			}
		}
		places := []string{r.Values[0].Key, wholeProvince}
		if urban, ok := selected[r.Values[0].Key]; ok {
			places = append(places, selectedPlaces, urban)
		}
		for _, place := range places {
			if p.places[place] == nil {
				p.places[place] = make(map[publicCell]int)
			}
			if t.Question.Column == "" {
				p.places[place][cell] += max(0, int(r.Total))
			}
			for j, sex := range t.Columns {
				if n := t.At(i, j); n > 0 {
					cell.sex = sex.Key
					p.places[place][cell] += int(n)
				}
			}
		}
	}
}
