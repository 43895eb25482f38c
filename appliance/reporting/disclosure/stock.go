package disclosure

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/indicator"
	"tramxa/appliance/reporting/report"
)

// sexColumns maps a population.Sex to its position on axis 1.
var sexColumns = [3]int{population.Male: Male, population.Female: Female, population.SexUnknown: UnknownSex}

// agesOf returns the first and last age of a published age group.
func agesOf(group int) (first, last int) {
	switch group {
	case AgeGroups - 1:
		return indicator.UnknownAge, indicator.UnknownAge
	case AgeGroups - 2:
		return 5 * group, indicator.OldestAge
	}
	return 5 * group, 5*group + 4
}

func single(p population.Period) report.Months { return report.Months{From: p, To: p} }

// stock returns the population at the end of a month by place, sex and age group.
func (f *Filter) stock(end population.Period) *Table {
	return f.table(tableKey{measure: "population", months: single(end)}, func() *Table {
		t := NewTable(1+len(f.parts), sexes, 1+AgeGroups)
		for i, s := range f.sumsOf(single(end)) {
			for sex, column := range sexColumns {
				for group := range AgeGroups {
					first, last := agesOf(group)
					t.Add(Cell{1 + i, column, 1 + group}, s.End.Of(population.Sex(sex), first, last))
				}
			}
		}
		if (f.stored != nil || f.inner != nil) && !Small(t.Count(Cell{})) {
			t.SetKnown(Cell{})
		}
		if end.Month() == 12 {
			f.hideLikeOpenData(t, end.Year(), "population", 0)
		}
		for _, row := range f.withheldRows(end) {
			t.HideRow(row)
		}
		t.HideUnknownSex()
		return t
	})
}

// ages returns the population of one age group by place, sex and single age.
func (f *Filter) ages(end population.Period, group int) *Table {
	return f.table(tableKey{measure: "population", months: single(end), part: 1 + group}, func() *Table {
		first, last := agesOf(group)
		t := NewTable(1+len(f.parts), sexes, 2+last-first)
		for i, s := range f.sumsOf(single(end)) {
			for sex, column := range sexColumns {
				for age := first; age <= last; age++ {
					t.Add(Cell{1 + i, column, 1 + age - first}, int(s.End.Persons[sex][age]))
				}
			}
		}
		t.inherit(f.stock(end), 2, 1+group)
		return t
	})
}

// HidesAgeGroup reports whether the number of persons in a published age group at the end of a month
// is hidden. sex is AllSexes, Male, Female or UnknownSex.
func (f *Filter) HidesAgeGroup(end population.Period, sex, group int, places ...string) bool {
	return f != nil && f.hidesAny(f.stock(f.elapsed(single(end)).To), Cell{0, sex, 1 + group}, places)
}

// HidesAge reports whether the number of persons of one sex and age at the end of a month is hidden.
func (f *Filter) HidesAge(end population.Period, sex population.Sex, age int, places ...string) bool {
	if age == indicator.UnknownAge {
		return f.HidesAgeGroup(end, sexColumns[sex], AgeGroups-1, places...)
	}
	group := min(age/5, AgeGroups-2)
	return f != nil && f.hidesAny(f.ages(f.elapsed(single(end)).To, group), Cell{0, sexColumns[sex], 1 + age - 5*group}, places)
}

// HidesAges reports whether the number of persons in the places who have one of the ages at the end of a month is
// hidden. It is shown only if it is a sum of shown counts, or a shown total less such a sum. sex is AllSexes,
// Male, Female or UnknownSex.
func (f *Filter) HidesAges(end population.Period, sex int, ages []int, places ...string) bool {
	if f == nil {
		return false
	}
	end = f.elapsed(single(end)).To
	hides := func(t *Table, at int) bool { return f.hidesAny(t, Cell{0, sex, at}, places) }
	var inside, outside bool // whether the sum over ages, and that over all other ages, needs a hidden count
	for group := range AgeGroups {
		first, last := agesOf(group)
		var in, out []int // positions in the table of the group
		for age := first; age <= last; age++ {
			if slices.Contains(ages, age) {
				in = append(in, 1+age-first)
			} else {
				out = append(out, 1+age-first)
			}
		}
		hidden := hides(f.stock(end), 1+group)
		if !hidden && in != nil && out != nil {
			hidesAge := func(at int) bool { return hides(f.ages(end, group), at) }
			hidden = slices.ContainsFunc(in, hidesAge) && slices.ContainsFunc(out, hidesAge)
		}
		inside, outside = inside || hidden && in != nil, outside || hidden && out != nil
	}
	return inside && (outside || hides(f.stock(end), 0))
}

// hidesAny reports whether t hides c in the row of any of the places.
func (f *Filter) hidesAny(t *Table, c Cell, places []string) bool {
	return slices.ContainsFunc(f.rowsOf(places), func(row int) bool {
		c[0] = row
		return t.Hidden(c)
	})
}

// The positions on axis 1 of the table of couples.
const (
	modern = 1 + iota
	traditional
	noMethod
)

const modernMethods = 7 // codes 1 to 7

// couples returns the married women aged 15 to 49 at the end of a month by place and kind of method.
func (f *Filter) couples(end population.Period) *Table {
	return f.table(tableKey{measure: "couples", months: single(end)}, func() *Table {
		t := NewTable(1+len(f.parts), 1+noMethod)
		for i, s := range f.sumsOf(single(end)) {
			for method, n := range s.Couples {
				t.Add(Cell{1 + i, kindOf(method)}, int(n))
			}
		}
		return t
	})
}

func kindOf(method int) int {
	switch {
	case method == 0:
		return noMethod
	case method <= modernMethods:
		return modern
	}
	return traditional
}

// HidesMethod reports whether the number of couples who use a method at the end of a month is
// hidden. Method 0 means none.
func (f *Filter) HidesMethod(end population.Period, method int, place string) bool {
	if f == nil {
		return false
	}
	end = f.elapsed(single(end)).To
	if kindOf(method) != modern {
		return f.hidesAny(f.couples(end), Cell{0, kindOf(method)}, []string{place})
	}
	methods := f.table(tableKey{measure: "couples", months: single(end), part: modern}, func() *Table {
		t := NewTable(1+len(f.parts), 1+modernMethods)
		for i, s := range f.sumsOf(single(end)) {
			for method := 1; method <= modernMethods; method++ {
				t.Add(Cell{1 + i, method}, int(s.Couples[method]))
			}
		}
		t.inherit(f.couples(end), 1, modern)
		return t
	})
	return f.hidesAny(methods, Cell{0, method}, []string{place})
}
