package questions

import (
	"cmp"
	"slices"
	"strings"

	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/query"
)

// A selection describes what one count of a table counts. A missing field has any value.
type selection struct {
	months  span                // since January of year 0
	keys    map[string][]string // by field
	numbers map[string][]span   // by field; ascending, with gaps in between
}

// selectionOf returns the selection of the cell c of t, which may be a total.
func selectionOf(t *query.Table, c disclosure.Cell) selection {
	january, year := januaryOf(t), t.From.Year()
	s := selection{span{int(t.From - january), int(t.To - january)}, make(map[string][]string), make(map[string][]span)}
	restrict := func(field string, keys ...string) {
		switch query.FieldOf(t.Question.Subject, field).Kind {
		case query.Time:
			s.months = s.months.intersect(spanOfMonths(keys[0], january))
		case query.Number:
			parse := spanOfRange
			if field == "birth-year" && t.Question.Subject == query.Persons && (t.To+1).Year() > year {
				field, parse = "age", func(key string) span { return agesOfYears(key, year) }
			} else if field == "age" {
				parse = spanOfNumbers
			}
			var spans []span
			for _, key := range keys {
				spans = append(spans, parse(key))
			}
			s.restrictNumbers(field, spans)
		case query.Place:
			if code, _, ok := strings.Cut(keys[0], "/"); ok && len(keys) == 1 {
				s.keys["commune"] = []string{code}
			}
			fallthrough
		default:
			s.keys[field] = keys
		}
	}
	for _, f := range t.Question.Filters {
		restrict(f.Field, f.Values...)
	}
	for field, key := range valuesOf(t, c) {
		restrict(field, key)
	}
	s.months = span{s.months.from + 12*year, s.months.to + 12*year}
	return s
}

// restrictNumbers limits a number field to the union of spans.
func (s selection) restrictNumbers(field string, spans []span) {
	if before, ok := s.numbers[field]; ok {
		var both []span
		for _, a := range before {
			for _, b := range spans {
				both = append(both, a.intersect(b))
			}
		}
		spans = both
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	var union []span
	for _, next := range spans {
		switch last := len(union) - 1; {
		case next.from > next.to:
		case last >= 0 && next.from-1 <= union[last].to:
			union[last].to = max(union[last].to, next.to)
		default:
			union = append(union, next)
		}
	}
	s.numbers[field] = union
}

// includes reports whether s counts everything that other counts. It compares keys as text, so it misses that a
// place's name stands for a code, or that a key such as "minority" stands for several.
func (s selection) includes(other selection) bool {
	return s.months.includes(other.months) && covers(s.numbers, other.numbers, span.includes) &&
		covers(s.keys, other.keys, func(a, b string) bool { return a == b })
}

// covers reports whether inner restricts each field of outer to values that outer includes.
func covers[V any](outer, inner map[string][]V, includes func(outer, inner V) bool) bool {
	for field, values := range outer {
		if len(inner[field]) == 0 {
			return false
		}
		for _, in := range inner[field] {
			if !slices.ContainsFunc(values, func(out V) bool { return includes(out, in) }) {
				return false
			}
		}
	}
	return true
}

// commune returns the one commune that s selects, or wholeProvince.
func (s selection) commune() string {
	if list := s.keys["commune"]; len(list) == 1 {
		return list[0]
	}
	return wholeProvince
}

// protectNeighbors protects the cells of t that differ by a small count from a shown count of another table, if one
// of the two counts includes the other. If there are any, it marks the cells that another table shows as known.
func protectNeighbors(d *disclosure.Table, t *query.Table, others []*Published) {
	shown := make(map[placeCount][]selection)
	for _, p := range others {
		o := p.Table
		if o.Question.Subject != t.Question.Subject || o.To < t.From || t.To < o.From {
			continue
		}
		for c := range disclosure.NewTable(1+len(o.Rows), 1+len(o.Columns)).Cells() {
			if n := int(o.At(c[0]-1, c[1]-1)); n > 0 && !p.IsHidden(c[0]-1, c[1]-1) {
				s := selectionOf(o, c)
				for _, k := range []placeCount{{s.commune(), n}, {anyPlace, n}} {
					shown[k] = append(shown[k], s)
				}
			}
		}
	}
	var repeated []disclosure.Cell
	found := false
	for c := range d.Cells() {
		n := int(t.At(c[0]-1, c[1]-1))
		if n <= 0 || len(shown) == 0 {
			continue
		}
		s := selectionOf(t, c)
		includesS := func(o selection) bool { return o.includes(s) }
		near := false
		for diff := 1; diff < disclosure.MinCount && !near; diff++ {
			near = slices.ContainsFunc(shown[placeCount{s.commune(), n + diff}], includesS) ||
				s.commune() != wholeProvince && slices.ContainsFunc(shown[placeCount{wholeProvince, n + diff}], includesS) ||
				slices.ContainsFunc(shown[placeCount{cmp.Or(s.commune(), anyPlace), n - diff}], s.includes)
		}
		if near {
			d.Protect(c)
			found = true
		} else if slices.ContainsFunc(shown[placeCount{s.commune(), n}], func(o selection) bool { return o.includes(s) || s.includes(o) }) {
			repeated = append(repeated, c)
		}
	}
	for _, c := range repeated {
		if found && !d.Hidden(c) {
			d.SetKnown(c)
		}
	}
}
