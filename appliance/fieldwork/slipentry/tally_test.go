package slipentry_test

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// line identifies a figure that the report forms count.
type line int

const (
	births line = iota
	boys
	girls
	secondChildren
	deaths
	arrivals
	departures
	pregnancies
	coilsIn
	coilsOut
	tested3 // of pregnant women
	tested4
	babies3
	babies5
	oldExamined
	premarital
	premaritalFollowed
	talks
	listeners

	households // from here on what there is at the end
	families
	everybody
	women
	women15to49
	wives15to49
	unmarried30to49
	aged60
	aged80
	pregnant
	usingAny
	usingCoil
	usingNone
	collaborators
)

// printed maps each line to its number in 01-DSX, 02-DSX and 03-DSX, or "".
var printed = map[line][3]string{
	births: {"1", "4", "5"}, boys: {"1.1", "4.1", "5.1"}, girls: {"1.2", "4.2", "5.2"}, secondChildren: {"1.3", "4.3", "5.3"},
	deaths: {"", "5", "6"}, arrivals: {"", "9", "10"}, departures: {"", "10", "11"}, pregnancies: {"", "11", "12"},
	coilsIn: {"3", "12", "13"}, coilsOut: {"4", "13", "14"}, tested4: {"", "21", "22"}, tested3: {"", "22", "23"},
	babies5: {"", "23", "24"}, babies3: {"", "24", "25"}, oldExamined: {"", "25", "28"}, talks: {"", "27", "30"}, listeners: {"", "27.1", "30.1"},
	premarital: {"", "20", "21"}, premaritalFollowed: {"", "20.1", "21.1"},
	collaborators: {"", "34", "39"},
	households:    {"", "1", "1"}, families: {"", "1.1", "1.1"}, everybody: {"", "2", "2"}, women: {"", "", "3"}, women15to49: {"", "", "3.1"},
	wives15to49: {"", "3", "3.2"}, unmarried30to49: {"", "", "3.4"}, aged60: {"", "", "4"}, aged80: {"", "", "4.1"}, pregnant: {"2", "", ""},
	usingAny: {"", "18", "19"}, usingCoil: {"", "18.1", "19.1"}, usingNone: {"", "19", "20"},
}

// unknown are the lines of 03-DSX that the tally does not track: children per woman, length of
// marriage and insurance.
var unknown = []string{"3.3", "20.1", "20.2", "20.3", "26"}

// tally holds the test's own monthly counts of the events that it typed.
type tally map[population.Period]map[line]int

func (y tally) count(per population.Period, n int, lines ...line) {
	if y[per] == nil {
		y[per] = make(map[line]int)
	}
	for _, l := range lines {
		y[per][l] += n
	}
}

// people adds n (1 or -1) to each line that counts the persons at the end of 2026.
func (y tally) people(per population.Period, n int, list ...population.Facts) {
	for _, p := range list {
		age, woman := 2026-int(p.Born.Year), p.Sex == population.Female
		for l, in := range map[line]bool{
			everybody:       true,
			aged60:          age >= 60,
			aged80:          age >= 80,
			women:           woman,
			women15to49:     woman && age >= 15 && age <= 49,
			wives15to49:     woman && age >= 15 && age <= 49 && p.Marital == population.Married,
			usingNone:       woman && age >= 15 && age <= 49 && p.Marital == population.Married,
			unmarried30to49: woman && age >= 30 && age <= 49 && p.Marital == population.NeverMarried,
		} {
			if in {
				y.count(per, n, l)
			}
		}
	}
}

// form returns the expected values of a report by line number; other lines must be 0. Closing
// figures are the sum of all earlier changes.
func (y tally) form(m report.Months) map[string]int {
	want := make(map[string]int)
	form := slices.Index([]string{report.Form01DSX, report.Form02DSX, report.Form03DSX}, m.Form())
	for l, codes := range printed {
		if codes[form] == "" {
			continue
		}
		want[codes[form]] = 0
		for per, counts := range y {
			if per <= m.To && (per >= m.From || l >= households) {
				want[codes[form]] += counts[l]
			}
		}
	}
	return want
}
