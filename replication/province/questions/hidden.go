package questions

import (
	"context"
	"iter"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/query"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
)

// Places of a placeCount other than a commune's code.
const (
	wholeProvince = ""
	anyPlace      = "*"
)

// A placeCount is the place and value of a count that the open data hide.
type placeCount struct {
	place string
	count int
}

// eventMeasures maps the events that the open data count to their measures.
var eventMeasures = map[string]string{
	"birth": "births", "death": "deaths", "arrival": "arrivals", "departure": "departures", "marriage": "married", "divorce": "divorced",
}

// hiddenByOpenData returns the counts of t's subject that the open data of t's years hide.
func hiddenByOpenData(ctx context.Context, o agency.Service, src query.Source, t *query.Table) (map[placeCount]bool, error) {
	first := t.To.Year()
	if t.Question.Subject == query.Events {
		first = t.From.Year()
	}
	hidden := make(map[placeCount]bool)
	for year := first; year <= t.To.Year(); year++ {
		keys, successors, err := opendata.HiddenKeys(ctx, o, year, t.To.Last())
		if err != nil {
			return nil, err
		}
		if len(keys) == 0 {
			continue
		}
		counts, err := countKeys(ctx, src, t.Question.Subject, year)
		if err != nil {
			return nil, err
		}
		for k := range keys {
			if subjectOf(k.Measure) != t.Question.Subject {
				continue
			}
			for _, place := range append([]string{k.Place, anyPlace}, successors[k.Place]...) {
				hidden[placeCount{place, counts[k]}] = true
			}
		}
	}
	return hidden, nil
}

func subjectOf(measure string) query.Subject {
	switch measure {
	case "population":
		return query.Persons
	case "households":
		return query.Households
	}
	return query.Events
}

// countKeys counts the cells of a year's open data as a question does. The file's own counts can
// differ, because they may be older and leave out events from before a book opened.
func countKeys(ctx context.Context, src query.Source, subject query.Subject, year int) (map[disclosure.Key]int, error) {
	q := query.Question{Subject: subject, When: query.When(strconv.Itoa(year)), Rows: []query.Group{"commune"}}
	switch subject {
	case query.Persons:
		q.Rows = append(q.Rows, "sex", "age:0/5/10/15/20/25/30/35/40/45/50/55/60/65/70/75/80")
	case query.Events:
		q.Rows, q.Filters = append(q.Rows, "sex", "event"), []query.Filter{{Field: "event"}}
		for event := range eventMeasures {
			q.Filters[0].Values = append(q.Filters[0].Values, event)
		}
	}
	t, err := query.Run(ctx, src, q)
	if err != nil {
		return nil, err
	}
	counts := make(map[disclosure.Key]int)
	for _, r := range t.Rows {
		measure, sexes, ages := "households", []int{disclosure.AllSexes}, []int{0}
		switch subject {
		case query.Persons:
			measure, sexes, ages = "population", append(sexes, sexOf(r.Values[1].Key)), append(ages, 1+ageGroupOf(r.Values[2].Key))
		case query.Events:
			measure, sexes = eventMeasures[r.Values[2].Key], append(sexes, sexOf(r.Values[1].Key))
		}
		for _, place := range []string{wholeProvince, r.Values[0].Key} {
			for _, sex := range sexes {
				for _, age := range ages {
					counts[disclosure.Key{Place: place, Measure: measure, Sex: sex, Age: age}] += max(0, int(r.Total))
				}
			}
		}
	}
	return counts, nil
}

func sexOf(key string) int {
	switch key {
	case "male":
		return disclosure.Male
	case "female":
		return disclosure.Female
	}
	return disclosure.UnknownSex
}

// ageGroupOf returns the age group of the open data in which a class such as "15-19" or "80+" starts.
func ageGroupOf(key string) int {
	from, _, _ := strings.Cut(strings.TrimSuffix(key, "+"), "-")
	age, err := strconv.Atoi(from)
	if err != nil {
		return disclosure.AgeGroups - 1
	}
	return min(age/5, disclosure.AgeGroups-2)
}

// hiddenCells returns the row and column of each count of t that must be hidden: small counts, those
// that equal a count in open, those in parts (which may be nil), those that differ from a public count by a
// small count, and enough others that the totals do not reveal them.
func hiddenCells(t *query.Table, open map[placeCount]bool, parts *hiddenParts, public ...publicCounts) (hidden [][2]int) {
	d := disclosure.NewTable(1+len(t.Rows), 1+len(t.Columns))
	var inner []disclosure.Cell
	for c := range d.Cells() {
		n := t.At(c[0]-1, c[1]-1)
		if n == query.NoData {
			continue
		}
		// An axis without a group has only its total.
		if (c[0] > 0 || len(t.Rows) == 0) && (c[1] > 0 || len(t.Columns) == 0) {
			d.Add(c, int(n))
			inner = append(inner, c)
		}
		if matches(t.Question, open, positionOf(t, c).commune, int(n)) {
			d.Protect(c)
		} else if parts != nil && parts.includes(valuesOf(t, c)) {
			d.Hide(c)
		}
	}
	protectSubtotals(d, t, inner, open)
	d.Suppress()
	for _, p := range public {
		newComparison(t, p).suppress(d, inner)
	}
	for c := range d.Cells() {
		if d.Hidden(c) {
			hidden = append(hidden, [2]int{c[0] - 1, c[1] - 1})
		}
	}
	return hidden
}

// A position locates a cell along the dimensions of the open data. A field is "" if the cell is not
// grouped by that dimension.
type position struct{ commune, sex, age, event, year string }

func positionOf(t *query.Table, c disclosure.Cell) (p position) {
	for field, key := range valuesOf(t, c) {
		switch field {
		case "commune":
			p.commune = key
		case "hamlet", "area", "former-commune":
			if code, _, ok := strings.Cut(key, "/"); ok {
				p.commune = code
			}
		case "sex":
			p.sex = key
		case "age":
			p.age = strconv.Itoa(ageGroupOf(key))
		case "event":
			p.event = key
		case "month", "quarter", "year":
			p.year, _, _ = strings.Cut(key, "-")
		}
	}
	return p
}

// valuesOf returns the field and the key of each group that c is in.
func valuesOf(t *query.Table, c disclosure.Cell) iter.Seq2[string, string] {
	return func(yield func(field, key string) bool) {
		if c[0] > 0 {
			for i, v := range t.Rows[c[0]-1].Values {
				if !yield(t.Question.Rows[i].Field(), v.Key) {
					return
				}
			}
		}
		if c[1] > 0 {
			yield(t.Question.Column.Field(), t.Columns[c[1]-1].Key)
		}
	}
}

// matches reports whether the open data hide the count n in a commune or, if commune is "", in a place
// that q may select.
func matches(q query.Question, open map[placeCount]bool, commune string, n int) bool {
	if commune != "" {
		return open[placeCount{commune, n}]
	}
	places := append([]string{wholeProvince}, q.Filter("commune")...)
	isName := func(place string) bool { return strings.Trim(place, "0123456789") != "" }
	urban := slices.ContainsFunc(q.Fields(), func(f *query.Field) bool { return f.Code == "urban" })
	if urban || slices.ContainsFunc(places, isName) || q.Filter("hamlet") != nil || q.Filter("area") != nil || q.Filter("former-commune") != nil {
		places = []string{anyPlace}
	}
	return slices.ContainsFunc(places, func(place string) bool { return open[placeCount{place, n}] })
}

// protectSubtotals protects the cells that add up to a count in open although the table does not print
// their sum, such as the quarters of one commune or the single ages from 80.
func protectSubtotals(d *disclosure.Table, t *query.Table, inner []disclosure.Cell, open map[placeCount]bool) {
	const dimensions = 5
	for dropped := range 1 << dimensions {
		groups := make(map[position][]disclosure.Cell)
		for _, c := range inner {
			p := positionOf(t, c)
			for i, field := range [dimensions]*string{&p.commune, &p.sex, &p.age, &p.event, &p.year} {
				if dropped>>i&1 != 0 {
					*field = ""
				}
			}
			groups[p] = append(groups[p], c)
		}
		for p, cells := range groups {
			sum, total := 0, cells[0] // total becomes the smallest printed total that includes all cells
			for _, c := range cells {
				sum += d.Count(c)
				for axis := range total {
					if total[axis] != c[axis] {
						total[axis] = 0
					}
				}
			}
			switch {
			case !matches(t.Question, open, p.commune, sum):
			case d.Count(total) == sum:
				d.Protect(total)
			default:
				for _, c := range cells {
					if d.Count(c) > 0 || sum == 0 {
						d.Protect(c)
					}
				}
			}
		}
	}
}
