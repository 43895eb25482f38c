package questions

import (
	"context"
	"fmt"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/query"
	"tramxa/appliance/reporting/report"
)

// A publicFilter tells which counts the API and the open data show. See disclosure.Filter.
type publicFilter interface {
	Shows(k disclosure.Key, m report.Months) bool
	HidesAges(end population.Period, sex int, ages []int, places ...string) bool
	HidesEvents(measure string, sex int, m report.Months, places ...string) bool
}

// A publicCount names a count of the API or the open data.
type publicCount struct {
	disclosure.Key
	months report.Months
	single int    // a single age plus 1, or 0
	field  string // "of" or "unknown" if the count is that field of the figure for Key.Measure
}

func (c publicCount) shownBy(f publicFilter) bool {
	if c.single > 0 {
		return !f.HidesAges(c.months.To, c.Sex, []int{c.single - 1}, c.Place)
	}
	return f.Shows(c.Key, c.months)
}

// addPublic adds the public counts in s, up to the present month.
func (l *ledger) addPublic(ctx context.Context, s scope, present population.Period, f publicFilter) error {
	numbers := make(map[publicCount]int) // -1 if hidden
	// add adds the table for a question whose first group is the commune. countsOf returns the counts that include a cell.
	add := func(how query.Counting, countsOf func(keys []string) []publicCount, format string, args ...any) error {
		q, err := query.ParseQuery(fmt.Sprintf(format, args...))
		if err != nil {
			return err
		}
		cells, err := l.crossing.Add(ctx, q, how)
		for _, keys := range cells {
			var list []int
			for _, c := range countsOf(keys) {
				for _, c.Place = range []string{keys[0], wholeProvince} {
					n, ok := numbers[c]
					if !ok {
						if n = -1; c.shownBy(f) {
							n = l.newCount(false)
						}
						numbers[c] = n
					}
					if n >= 0 {
						list = append(list, n)
					}
				}
			}
			l.counts = append(l.counts, list)
		}
		return err
	}
	to := min(s.to, present)
	end := report.Months{From: to, To: to}
	only := func(measure string) func([]string) []publicCount {
		return func([]string) []publicCount {
			return []publicCount{{Key: disclosure.Key{Measure: measure}, months: end}}
		}
	}
	switch s.subject {
	case query.Households:
		return add(query.AsIndicator, only("households"), "subject=households&rows=commune&when=%s", to)
	case query.Persons:
		if err := add(query.AsIndicator, only(disclosure.Couples), "rows=commune&sex=female&age=15-49&marital=%d&when=%s", population.Married, to); err != nil {
			return err
		}
		return add(query.AsIndicator, func(keys []string) []publicCount { return personCounts(end, sexOf(keys[1]), keys[2]) },
			"rows=commune,sex,%s&when=%s", ageScale.group(), to)
	}
	for _, event := range s.events {
		for first := s.from; first <= to && eventMeasures[event] != ""; first += 12 {
			for _, d := range divisionsOf(event) {
				err := add(d.how, func(keys []string) (list []publicCount) {
					month := first + population.Period(spanOfMonths(keys[1], first).from)
					for _, c := range d.counts(keys[2:]) {
						for _, c.months = range []report.Months{{From: month, To: month}, report.QuarterOf(month), report.YearOf(month)} {
							list = append(list, c)
						}
					}
					return list
				}, "subject=events&event=%s&when=%s..%s&rows=commune,month%s", event, first, min(first+11, to), d.groups)
				if err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// personCounts returns the counts that include the persons of a sex and a single age.
func personCounts(end report.Months, sex int, age string) (list []publicCount) {
	n := spanOfNumbers(age).from
	for _, sex := range []int{sex, disclosure.AllSexes} {
		all := publicCount{Key: disclosure.Key{Measure: "population", Sex: sex}, months: end}
		group, single := all, all
		group.Age, single.single = 1+ageGroupOf(age), 1+min(n, indicator.OldestAge)
		if list = append(list, all, group); n != unknownNumber {
			list = append(list, single)
		}
	}
	return list
}

// A division is a way in which the public counts divide the events of a commune and month.
type division struct {
	how    query.Counting
	groups string                            // the rest of the question
	counts func(keys []string) []publicCount // that include the events with these keys of groups
}

func divisionsOf(event string) []division {
	// share returns the counts of an indicator that include an event for which a number is known or not.
	share := func(measure string, number int, counted bool) (list []publicCount) {
		if c := (publicCount{Key: disclosure.Key{Measure: measure}, field: "of"}); number != unknownNumber {
			if list = append(list, c); counted {
				list = append(list, publicCount{Key: c.Key})
			}
		}
		return list
	}
	list := []division{{query.AsIndicator, ",sex", func(keys []string) []publicCount {
		return []publicCount{{Key: disclosure.Key{Measure: eventMeasures[event]}}, {Key: disclosure.Key{Measure: eventMeasures[event], Sex: sexOf(keys[0])}}}
	}}}
	switch event {
	case "birth":
		return append(list, division{query.AsIndicator, ",mother-age:0/15/20/50&columns=birth-order:1/3", func(keys []string) []publicCount {
			age, order := spanOfNumbers(keys[0]).from, spanOfNumbers(keys[1]).from
			list := slices.Concat(share("young_mothers", age, age < 20), share("third_births", order, order > 2))
			if age < 15 || age >= 50 {
				list = append(list, publicCount{Key: disclosure.Key{Measure: "fertility"}, field: "unknown"})
			}
			return list
		}}, division{query.AsDeliveries, "&birth-order=" + query.Unknown, func([]string) []publicCount {
			return []publicCount{{Key: disclosure.Key{Measure: "second_births"}, field: "unknown"}}
		}}, division{query.AsDeliveries, "&birth-order=1%2B", func([]string) []publicCount {
			return []publicCount{{Key: disclosure.Key{Measure: "second_births"}, field: "of"}}
		}}, division{query.AsDeliveries, "&birth-order=2", func([]string) []publicCount {
			return []publicCount{{Key: disclosure.Key{Measure: "second_births"}}}
		}})
	case "marriage":
		return append(list, division{query.AsIndicator, ",sex&columns=age:0/18/20", func(keys []string) []publicCount {
			age := spanOfNumbers(keys[1]).from
			return share("early_marriage", age, age < 18 || age < 20 && keys[0] == "male")
		}})
	}
	return list
}
