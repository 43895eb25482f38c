package report

import (
	"fmt"
	"strconv"
	"strings"

	"tramxa/appliance/population"
)

// Months are the months of a report, both ends counted. The zero Months is none.
type Months struct{ From, To population.Period }

// ParseMonths reads what Months.String writes: 2026-03, 2026-Q1, 2026, or a span such as
// 2026-01..2026-05. An error wraps ErrOptions.
func ParseMonths(s string) (Months, error) {
	first, last, isSpan := strings.Cut(s, "..")
	from, err := population.ParsePeriod(first)
	to := from
	if isSpan && err == nil {
		to, err = population.ParsePeriod(last)
	}
	if err == nil && from != 0 && to >= from {
		return Months{from, to}, nil
	}
	year, quarter, isQuarter := strings.Cut(s, "-Q")
	y, err := strconv.ParseUint(year, 10, 16)
	if err != nil || len(year) != 4 || y < population.MinYear || y > population.MaxYear {
		return Months{}, fmt.Errorf("%w: %q is no month, quarter or year", ErrOptions, s)
	}
	if !isQuarter {
		return Months{population.MonthPeriod(int(y), 1), population.MonthPeriod(int(y), 12)}, nil
	}
	if len(quarter) != 1 || quarter < "1" || quarter > "4" {
		return Months{}, fmt.Errorf("%w: a year has the quarters Q1 to Q4", ErrOptions)
	}
	return QuarterOf(population.MonthPeriod(int(y), int(quarter[0]-'0')*3)), nil
}

// QuarterOf returns the quarter that a month belongs to.
func QuarterOf(p population.Period) Months {
	from := p - population.Period((p.Month()-1)%3)
	return Months{from, from + 2}
}

// YearOf returns the year that a month belongs to.
func YearOf(p population.Period) Months {
	return Months{population.MonthPeriod(p.Year(), 1), population.MonthPeriod(p.Year(), 12)}
}

// String writes a month as 2026-03, a quarter as 2026-Q1, a year as 2026, and any other
// span as 2026-01..2026-05.
func (m Months) String() string {
	switch m {
	case Months{m.From, m.From}:
		return m.From.String()
	case QuarterOf(m.From):
		return fmt.Sprintf("%04d-Q%d", m.From.Year(), m.From.Month()/3+1)
	case YearOf(m.From):
		return fmt.Sprintf("%04d", m.From.Year())
	}
	return m.From.String() + ".." + m.To.String()
}

// Form returns the form of the commune that is for such months: 01-DSX for one, 02-DSX
// for a quarter, 03-DSX for a year; "" for other spans.
func (m Months) Form() string {
	switch m {
	case Months{m.From, m.From}:
		return Form01DSX
	case QuarterOf(m.From):
		return Form02DSX
	case YearOf(m.From):
		return Form03DSX
	}
	return ""
}

// Step returns the months that lie n times as many after m, before it when n is below 0.
func (m Months) Step(n int) Months {
	by := n * (int(m.To-m.From) + 1)
	return Months{population.Period(int(m.From) + by), population.Period(int(m.To) + by)}
}
