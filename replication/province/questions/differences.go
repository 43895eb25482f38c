package questions

import (
	"iter"
	"slices"
	"strings"

	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/query"
)

// An extent is the part of the public counts in which some cells of a table are. A sex or event is "" if the cells
// have any that the question selects.
type extent struct {
	place, sex, event string
	numbers, months   span
}

// A comparison compares the sums of a table's cells with public counts.
type comparison struct {
	publicCounts
	t     *query.Table
	whole extent // of the table

	// What the question selects.
	numbers, months numberSet
	sexes           []string // nil for all
	// complete is set if the question has no filter that the public counts lack, so that it counts all of its extent.
	complete bool

	classes, quarters, years []span
}

func newComparison(t *query.Table, public publicCounts) *comparison {
	months := 12 * (1 + t.To.Year() - t.From.Year())
	c := &comparison{publicCounts: public, t: t, complete: true,
		whole:   extent{place: selectedPlaces, numbers: span{0, unknownNumber}, months: span{0, months - 1}},
		classes: public.scale.classes(), quarters: periods(months, 3), years: periods(months, 12)}
	c.numbers, c.months = setOf(unknownNumber+1, c.whole.numbers), setOf(months, c.whole.months)
	if t.Question.Subject == query.Events {
		c.months = setOf(months, span{int(t.From - januaryOf(t)), int(t.To - januaryOf(t))})
	}
	for _, f := range t.Question.Filters {
		switch _, onScale := c.numbersOf(f.Field, f.Values[0]); {
		case onScale:
			var spans []span
			for _, key := range f.Values {
				s, _ := c.numbersOf(f.Field, key)
				spans = append(spans, s)
			}
			for n, member := range setOf(len(c.numbers), spans...) {
				c.numbers[n] = c.numbers[n] && member
			}
		case f.Field == "sex" && t.Question.Subject != query.Households:
			c.sexes = f.Values
		case f.Field == "residence": // can add persons who are not usual residents
		case f.Field != "commune" && f.Field != "urban" && f.Field != "event":
			c.complete = false
		}
	}
	return c
}

// numbersOf returns the span on c's scale of a field's value, and whether the field is on that scale.
func (c *comparison) numbersOf(field, key string) (span, bool) {
	if field == "birth-year" && c.scale.field == "age" && (c.t.To+1).Year() > c.t.To.Year() {
		return agesOfYears(key, c.t.To.Year()), true
	}
	return spanOfNumbers(key), field == c.scale.field
}

// extentOf returns the extent of the cell with the given fields and keys.
func (c *comparison) extentOf(values iter.Seq2[string, string]) extent {
	e := c.whole
	for field, key := range values {
		switch field {
		case "commune":
			e.place = key
		case "hamlet", "area", "former-commune":
			if code, _, ok := strings.Cut(key, "/"); ok {
				e.place = code
			}
		case "urban":
			if e.place == selectedPlaces {
				e.place = key
			}
		case "sex":
			if c.t.Question.Subject != query.Households {
				e.sex = key
			}
		case "event":
			e.event = key
		case "month", "quarter", "year":
			e.months = e.months.intersect(spanOfMonths(key, januaryOf(c.t)))
		default:
			if s, ok := c.numbersOf(field, key); ok {
				e.numbers = e.numbers.intersect(s)
			}
		}
	}
	return e
}

// partitions returns the extents of the cells for each way in which the public counts add them up.
func (c *comparison) partitions(cells []disclosure.Cell) [][]extent {
	finest := make([]extent, len(cells))
	for i, cell := range cells {
		finest[i] = c.extentOf(valuesOf(c.t, cell))
	}
	list := [][]extent{finest}
	for _, widen := range []func(*extent){
		func(e *extent) { e.numbers = e.numbers.within(c.classes) },
		func(e *extent) { e.months = e.months.within(c.quarters) },
		func(e *extent) { e.months = e.months.within(c.years) },
		func(e *extent) { e.numbers = c.whole.numbers },
		func(e *extent) { e.months = c.whole.months },
		func(e *extent) { e.sex = "" },
		func(e *extent) { e.event = "" },
		func(e *extent) { e.place = selectedPlaces },
	} {
		for _, extents := range list {
			wider := slices.Clone(extents)
			for i := range wider {
				widen(&wider[i])
			}
			if !slices.ContainsFunc(list, func(other []extent) bool { return slices.Equal(other, wider) }) {
				list = append(list, wider)
			}
		}
	}
	return list
}

// suppress hides the cells of d whose sums differ from a public count by a small count. cells lists those that
// are not totals.
func (c *comparison) suppress(d *disclosure.Table, cells []disclosure.Cell) {
	for _, extents := range c.partitions(cells) {
		var subtotals []disclosure.Subtotal
		indexes := make(map[extent]int)
		for i, e := range extents {
			if _, ok := indexes[e]; !ok {
				indexes[e], subtotals = len(subtotals), append(subtotals, disclosure.Subtotal{})
			}
			s := &subtotals[indexes[e]]
			s.Cells = append(s.Cells, cells[i])
		}
		for e, i := range indexes {
			s, sum := &subtotals[i], 0
			for _, cell := range s.Cells {
				sum += d.Count(cell)
			}
			s.Above, s.Below = c.differences(e, sum)
		}
		d.SuppressDifferences(subtotals)
	}
}

// differences returns the Above and Below of the subtotal that has the extent e.
func (c *comparison) differences(e extent, sum int) (above, below int) {
	numbers, months := c.numbers.intersect(e.numbers), c.months.intersect(e.months)
	numberSets := append(numbers.rounded(c.classes, c.scale.single), setOf(len(numbers), c.whole.numbers))
	if !numbers[unknownNumber] {
		numberSets = append(numberSets, setOf(len(numbers), span{0, unknownNumber - 1}))
	}
	if c.scale.single {
		numberSets = append(numberSets, numbers)
	}
	monthSets := append(append(months.rounded(c.quarters, true), months.rounded(c.years, true)...), months)
	monthSets = slices.CompactFunc(monthSets, slices.Equal)
	sexes := c.sexes
	if e.sex != "" {
		sexes = []string{e.sex}
	}

	above, below = disclosure.Unbounded, disclosure.Unbounded
	for i, place := range []string{e.place, wholeProvince} {
		for j, sexes := range [][]string{sexes, nil} {
			for _, otherMonths := range monthSets {
				byNumber := c.count(place, e.event, sexes, otherMonths)
				for _, otherNumbers := range numberSets {
					public := 0
					for n, member := range otherNumbers {
						if member {
							public += byNumber[n]
						}
					}
					if public < disclosure.MinCount { // hidden, or zero
						continue
					}
					if public >= sum && otherNumbers.includes(numbers) && otherMonths.includes(months) {
						above = nearer(above, public-sum)
					}
					if sum >= public && c.complete && i+j == 0 && numbers.includes(otherNumbers) && months.includes(otherMonths) {
						below = nearer(below, sum-public)
					}
				}
			}
		}
	}
	if disclosure.Small(above) && below == 0 { // the public count that equals sum would reveal above, so it is hidden
		below = disclosure.Unbounded
	}
	return above, below
}

// nearer returns the difference that reveals more: a small count before any other, and otherwise the lower.
func nearer(a, b int) int {
	if disclosure.Small(a) != disclosure.Small(b) && min(a, b) == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// count returns the public counts of a place by number on the scale. An empty event or sexes selects all.
func (c *comparison) count(place, event string, sexes []string, months numberSet) (byNumber [unknownNumber + 1]int) {
	for cell, n := range c.places[place] {
		if months[cell.month] && (event == "" || event == cell.event) && (sexes == nil || slices.Contains(sexes, cell.sex)) {
			byNumber[cell.number] += n
		}
	}
	return byNumber
}
