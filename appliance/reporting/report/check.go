package report

import (
	"errors"
	"fmt"
)

// ErrBalance indicates that the numbers of a report are inconsistent, because of tampering or a bug.
var ErrBalance = errors.New("the population balance does not hold")

// Check verifies that r's starting population plus increases minus decreases equals its final
// population, in total, by sex and by age, and that the age groups add up. An error wraps ErrBalance.
func (r *Report) Check() error {
	if !r.hasAllLines() {
		return fmt.Errorf("%w: the report lacks a balance line or an age group", ErrBalance)
	}
	last := r.Balance[len(r.Balance)-1].Count
	end := r.Balance[termStart].Count
	var in, out Count
	for _, l := range r.Balance {
		end = end.plus(l.Count, l.Sign)
		switch l.Sign {
		case 1:
			in = in.plus(l.Count, 1)
		case -1:
			out = out.plus(l.Count, 1)
		}
		if l.Total != l.Male+l.Female+l.Unknown {
			return fmt.Errorf("%w: the counts by sex in line %s do not add up to its total", ErrBalance, l.Term)
		}
	}
	if end != last {
		return fmt.Errorf("%w: the final population should be %d but is %d", ErrBalance, end.Total, last.Total)
	}
	var sum AgeBalance
	for _, a := range r.Ages {
		if a.Start.plus(a.In, 1).plus(a.Out, -1).plus(a.Ageing, 1) != a.End {
			return fmt.Errorf("%w: ages %s", ErrBalance, a.Label())
		}
		sum.Start, sum.In, sum.Out = sum.Start.plus(a.Start, 1), sum.In.plus(a.In, 1), sum.Out.plus(a.Out, 1)
		sum.Ageing, sum.End = sum.Ageing.plus(a.Ageing, 1), sum.End.plus(a.End, 1)
	}
	if sum.Start != r.Balance[termStart].Count || sum.In != in || sum.Out != out || sum.Ageing != (Count{}) ||
		sum.End != last {
		return fmt.Errorf("%w: the age groups do not add up to the totals", ErrBalance)
	}
	return nil
}

func (r *Report) hasAllLines() bool {
	i := 0
	for what := range balanceTerms {
		if i < len(r.Balance) && r.Balance[i].Term == what.info().name {
			i++
		} else if what != termCorrectedIn && what != termCorrectedOut {
			return false
		}
	}
	return i == len(r.Balance) && len(r.Ages) == ageGroups
}
