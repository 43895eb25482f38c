package questions

import (
	"context"
	"iter"
	"maps"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
)

// hiddenParts finds the cells of a table that are a count which the API hides, or a part of one. The other cells,
// zeros included, are parts of sums that the API shows, so no sum of them tells more about the API's counts.
type hiddenParts struct {
	*comparison
	filter   publicFilter
	communes map[string][]string // by the place of an extent: its communes within today's borders
	each     []string            // all of those
	known    map[extent]bool
}

// newHiddenParts returns the hiddenParts of t. successors maps the communes of t to those of today.
func newHiddenParts(ctx context.Context, src query.Source, t *query.Table, filter publicFilter, successors map[string][]string) (*hiddenParts, error) {
	var public publicCounts
	if t.Question.Subject == query.Persons {
		public.scale = ageScale
	}
	h := &hiddenParts{comparison: newComparison(t, public), filter: filter, communes: make(map[string][]string), known: make(map[extent]bool)}
	selected, err := selectedCommunes(ctx, src, t.Question)
	for code, urban := range selected {
		for _, place := range []string{code, urban, selectedPlaces} {
			h.communes[place] = append(h.communes[place], successors[code]...)
		}
	}
	for place, codes := range h.communes {
		h.communes[place] = slices.Compact(slices.Sorted(slices.Values(codes)))
	}
	h.each = h.communes[selectedPlaces]
	if !slices.ContainsFunc(t.Question.Filters, func(f query.Filter) bool { return isPlace(t.Question.Subject, f.Field) }) {
		h.communes[selectedPlaces] = []string{wholeProvince}
	}
	return h, err
}

// includes reports whether the cell with the given fields and keys is part of a hidden count.
func (h *hiddenParts) includes(values iter.Seq2[string, string]) bool {
	e := h.extentOf(values)
	for field, key := range values {
		if key == query.Unknown && e.place == selectedPlaces && isPlace(h.t.Question.Subject, field) {
			e.place = anyPlace // those of unknown hamlet can be the whole of any commune
		}
	}
	hidden, ok := h.known[e]
	if !ok {
		hidden = h.hides(e, h.communes[e.place]...) || e.place == anyPlace && slices.ContainsFunc(h.each, func(code string) bool { return h.hides(e, code) })
		h.known[e] = hidden
	}
	return hidden
}

// hides reports whether the API hides the count of e in the given communes together.
func (h *hiddenParts) hides(e extent, communes ...string) bool {
	keys := narrowed(h.sexes, e.sex)
	for i := range max(1, len(keys)) {
		sex := disclosure.AllSexes
		if keys != nil {
			sex = sexOf(keys[i])
		}
		if h.t.Question.Subject == query.Persons && h.filter.HidesAges(h.t.To, sex, h.agesOf(e), communes...) {
			return true
		}
		for _, event := range narrowed(h.t.Question.Filter("event"), e.event) {
			if measure := eventMeasures[event]; measure != "" && h.filter.HidesEvents(measure, sex, h.monthsOf(e), communes...) {
				return true
			}
		}
	}
	return false
}

// narrowed returns key alone, or the keys of a filter if key is empty.
func narrowed(filter []string, key string) []string {
	if key == "" {
		return filter
	}
	return []string{key}
}

// agesOf returns the ages of e as the API counts them.
func (h *hiddenParts) agesOf(e extent) (ages []int) {
	for n, member := range h.numbers.intersect(e.numbers) {
		if member && n == unknownNumber {
			ages = append(ages, indicator.UnknownAge)
		} else if member {
			ages = append(ages, min(n, indicator.OldestAge))
		}
	}
	return ages
}

func (h *hiddenParts) monthsOf(e extent) report.Months {
	january := januaryOf(h.t)
	return report.Months{From: max(h.t.From, january+population.Period(e.months.from)), To: min(h.t.To, january+population.Period(e.months.to))}
}

// keepsRow reports whether a table must have a row even if it is empty, because its absence would tell
// that a hidden count is zero. In a table that crossesBirths, the audit may hide any row.
func (h *hiddenParts) keepsRow(row []query.Value) bool {
	q := h.t.Question
	values := make(map[string]string)
	for i, v := range row {
		values[q.Rows[i].Field()] = v.Key
	}
	return crossesBirths(q) || h.includes(maps.All(values)) || slices.ContainsFunc(h.t.Columns, func(column query.Heading) bool {
		values[q.Column.Field()] = column.Key
		return h.includes(maps.All(values))
	})
}
