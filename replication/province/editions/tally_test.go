//go:build e2e

package editions_test

import (
	"fmt"
	"maps"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// This file is the separate tally of TestSeededYear. It uses none of the code that adds up reports.

// totals holds the known values of the rows births, deaths and end.
type totals map[string]int

func (t totals) add(o totals) {
	for row, n := range o {
		t[row] += n
	}
}

// A share is what one commune or province contributes to a sum.
type share struct {
	totals   totals
	complete bool
	source   string // of a province: "paper", "provisional" or "edition N"
}

// A tally holds the shares of a sum by code.
type tally map[string]share

// sum returns the share of the office that has the tally.
func (t tally) sum(source string) share {
	sum := share{make(totals), true, source}
	for _, s := range t {
		sum.totals.add(s.totals)
		sum.complete = sum.complete && s.complete
	}
	return sum
}

// differs reports whether a figure or the completeness of a part has changed. A change of source does not count.
func (t tally) differs(o tally) bool {
	return !maps.EqualFunc(t, o, func(a, b share) bool { return a.complete == b.complete && maps.Equal(a.totals, b.totals) })
}

// A place is a commune or province, with what has really happened there in 2026.
type place struct {
	code           string
	start          int // persons
	births, deaths [13]int
}

// form returns the true figures of m. The monthly form has only births.
func (p *place) form(m report.Months) totals {
	t := totals{"end": p.start}
	for month := 1; month <= m.To.Month(); month++ {
		t["end"] += p.births[month] - p.deaths[month]
		if month >= m.From.Month() {
			t.add(totals{"births": p.births[month], "deaths": p.deaths[month]})
		}
	}
	if m.From == m.To {
		return totals{"births": t["births"]}
	}
	return t
}

type formKey struct {
	code   string
	months report.Months
}

// A tray holds the forms that an office has entered.
type tray map[formKey]totals

// share returns a sender's own form for m, or else the sum of its quarters or months.
func (t tray) share(code string, m report.Months) share {
	if form, ok := t[formKey{code, m}]; ok {
		return share{form, true, "paper"}
	}
	s := share{totals: make(totals)}
	for _, part := range partsOf(m) {
		inner := t.share(code, part)
		delete(s.totals, "end") // only the last part has the period's
		s.totals.add(inner.totals)
		if len(inner.totals) > 0 {
			s.source = "paper"
		}
	}
	if months := m.To - m.From + 1; months == 6 || months == 9 { // these have no form of their own
		_, hasEnd := s.totals["end"]
		s.complete = hasEnd && t.hasBirths(code, m)
	}
	return s
}

// hasBirths reports whether a sender's forms cover all months of m.
func (t tray) hasBirths(code string, m report.Months) bool {
	if _, ok := t[formKey{code, m}]; ok || m.From == m.To {
		return ok
	}
	for _, part := range partsOf(m) {
		if !t.hasBirths(code, part) {
			return false
		}
	}
	return true
}

// partsOf returns the months of a quarter, or the quarters of a longer period.
func partsOf(m report.Months) (parts []report.Months) {
	length := population.Period(3)
	if m.To-m.From < 3 {
		length = 1
	}
	for from := m.From; from <= m.To && m.From != m.To; from += length {
		parts = append(parts, report.Months{From: from, To: from + length - 1})
	}
	return parts
}

// periodsUntil returns the periods of 2026 that offices sign and that have ended with a month.
func periodsUntil(last int) (list []report.Months) {
	for month := 1; month <= last; month++ {
		p := population.MonthPeriod(2026, month)
		list = append(list, report.Months{From: p, To: p})
		if month%3 == 0 {
			list = append(list, report.Months{From: p - 2, To: p})
		}
		if month%3 == 0 && month > 3 {
			list = append(list, report.Months{From: population.MonthPeriod(2026, 1), To: p})
		}
	}
	return list
}

func editionSource(number int) string { return fmt.Sprint("edition ", number) }
