package query

import (
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
)

// A verdict is the result of a filter for one row.
type verdict uint8

const (
	fail verdict = iota
	pass
	undecided
)

// verdicts returns the verdict for each raw value of a Choice, Text or Number field under a normalized filter.
func (f *Field) verdicts(keys []string) []verdict {
	table := make([]verdict, f.rawSize())
	table[rawUnknown] = undecided
	wantsUnknown := slices.Contains(keys, Unknown)
	wantsResidents := f.list == codelist.Residence && slices.Contains(keys, usualResidents)
	if wantsUnknown || wantsResidents {
		table[rawUnknown] = pass
	}
	if slices.Contains(keys, NotApplicable) {
		table[rawNotApplicable] = pass
	}
	if f.Kind == Text {
		table[rawBool(true)] = pass
		return table
	}
	if f.Kind == Choice {
		for _, c := range f.allChoices() {
			if slices.Contains(keys, c.key) {
				for _, code := range c.codes {
					table[rawBase+code] = pass
				}
			}
		}
		if f.list == codelist.Ethnicity {
			table[rawBase+unknownEthnicity] = table[rawUnknown]
		}
		return table
	}
	wanted := make([]bool, f.max+2)
	for _, r := range f.ranges(keys) {
		for n := r.from; n <= min(r.to, f.max+1); n++ {
			wanted[n] = true
		}
	}
	for raw := rawBase; raw < len(table); raw++ {
		switch least, most := f.bounds(raw); {
		case least > most:
		case !slices.Contains(wanted[least:most+1], false), least < most && wantsUnknown:
			table[raw] = pass
		case slices.Contains(wanted[least:most+1], true):
			table[raw] = undecided
		}
	}
	return table
}

// ranges returns the ranges among the keys of a normalized filter on a Number field.
func (f *Field) ranges(keys []string) (list []numberRange) {
	for _, key := range keys {
		if r, err := f.parseRange(key); err == nil {
			list = append(list, r)
		}
	}
	return list
}

// An axis is one group of a table.
type axis struct {
	field  *Field
	values []Value
	listed []bool  // by value: the table shows it even if its count is zero
	index  []int32 // by raw value: its index in values; nil for a place
	stride int     // the distance between two values in the array of counts
	// contiguous makes the table show all classes between the first and the last that have a count.
	contiguous bool
}

func (a *axis) add(v Value, listed bool) int32 {
	a.values, a.listed = append(a.values, v), append(a.listed, listed)
	return int32(len(a.values) - 1)
}

// finish adds the two special values, and assigns to Unknown the raw values whose index is negative.
func (a *axis) finish() *axis {
	unknown := a.add(unknownValue, false)
	for raw, i := range a.index {
		if i < 0 {
			a.index[raw] = unknown
		}
	}
	a.index[rawNotApplicable] = a.add(notApplicableValue, false)
	return a
}

func newAxis(f *Field, rawSize int) *axis {
	return &axis{field: f, index: slices.Repeat([]int32{-1}, rawSize)}
}

// maxListed is the length of the longest list whose values a table shows even if their count is zero.
const maxListed = 12

// choiceAxis returns the axis for a Choice field. filter holds the keys of the question's filter on it, if any.
func choiceAxis(f *Field, filter []string) *axis {
	a := newAxis(f, f.rawSize())
	verdicts := f.verdicts(filter)
	choices := slices.DeleteFunc(f.allChoices(), func(c choice) bool { return c.set })
	for _, c := range choices {
		raw := rawBase + c.codes[0]
		visitor := f.list == codelist.Residence && isVisitorCode(c.codes[0])
		inUse := f.list == codelist.ContraceptionStart && c.codes[0] == int(timeline.HowInUse)
		rare := visitor || inUse || c.key == "special-zone"
		usual := len(choices) <= maxListed && !rare
		listed := slices.Contains(filter, c.key) || usual && (filter == nil || verdicts[raw] == pass)
		a.index[raw] = a.add(Value{Key: c.key, Label: c.label}, listed)
	}
	return a.finish()
}

func isVisitorCode(code int) bool {
	return (&population.Facts{Residence: population.Code(code)}).IsVisitor()
}

// numberAxis returns the axis for a normalized group of a Number field. It narrows each class to the
// numbers that the filter accepts, so that ages 18–27 start with the class 18–19 and not 15–19.
func numberAxis(f *Field, g Group, filter []string) *axis {
	_, classes, _ := f.parseGroup(g)
	a, ranges := newAxis(f, f.rawSize()), f.ranges(filter)
	a.contiguous = true
	classOf := slices.Repeat([]int32{-1}, f.max+2)
	for _, class := range classes {
		if filter != nil {
			narrowed := numberRange{unbounded, -1}
			for _, r := range ranges {
				if r.from <= class.to && class.from <= r.to {
					narrowed = numberRange{min(narrowed.from, max(r.from, class.from)), max(narrowed.to, min(r.to, class.to))}
				}
			}
			if class = narrowed; class.from > class.to {
				continue
			}
		}
		i := a.add(class.value(), strings.Contains(string(g), "/"))
		for n := class.from; n <= min(class.to, f.max+1); n++ {
			classOf[n] = i
		}
	}
	for raw := rawBase; raw < len(a.index); raw++ {
		if least, most := f.bounds(raw); classOf[least] == classOf[most] {
			a.index[raw] = classOf[least]
		}
	}
	return a.finish()
}

// timeAxis returns the axis for the months, quarters or years in [from, to].
func timeAxis(f *Field, from, to population.Period) *axis {
	a := newAxis(f, rawBase+int(to-from)+1)
	length := map[string]population.Period{"month": 1, "quarter": 3, "year": 12}[f.Code]
	for start := from - from%length; start <= to; start += length {
		year, quarter := start.Year(), start.Month()/3+1
		v := Value{Key: start.String(), Label: text(start.Vi(), start.String())}
		switch f.Code {
		case "quarter":
			v = Value{Key: fmt.Sprintf("%d-Q%d", year, quarter), Label: i18n.Sprintf("Quý %[2]d/%[1]d", "%d-Q%d", year, quarter)}
		case "year":
			v = Value{Key: fmt.Sprint(year), Label: i18n.Sprintf("%d", "%d", year)}
		}
		first, last := max(start, from), min(start+length-1, to)
		if last-first+1 < length {
			v.Label = i18n.Sprintf("%s (tháng %s)", "%s (month %s)", v.Label, numberRange{first.Month(), last.Month()}.value().Label)
		}
		i := a.add(v, true)
		for m := first; m <= last; m++ {
			a.index[rawBase+int(m-from)] = i
		}
	}
	return a.finish()
}
