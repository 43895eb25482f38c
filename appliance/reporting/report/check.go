package report

import (
	"errors"
	"fmt"
)

// ErrBalance indicates that the numbers of a report are inconsistent, because of tampering or a bug.
var ErrBalance = errors.New("the balance does not hold")

// Check verifies, using only the numbers in r, that the population balance holds in total, by
// sex and by age, and that the age groups add up to the balance lines. An error wraps
// ErrBalance.
func (r *Report) Check() error {
	if !r.hasAllLines() {
		return fmt.Errorf("%w: lines are missing", ErrBalance)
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
			return fmt.Errorf("%w: %s by sex", ErrBalance, l.Term)
		}
	}
	if end != last {
		return fmt.Errorf("%w: %d expected at the end, %d counted", ErrBalance, end.Total, last.Total)
	}
	var sum Age
	for _, a := range r.Ages {
		if a.Start.plus(a.In, 1).plus(a.Out, -1).plus(a.Ageing, 1) != a.End {
			return fmt.Errorf("%w: ages %s", ErrBalance, a.Label())
		}
		sum.Start, sum.In, sum.Out = sum.Start.plus(a.Start, 1), sum.In.plus(a.In, 1), sum.Out.plus(a.Out, 1)
		sum.Ageing, sum.End = sum.Ageing.plus(a.Ageing, 1), sum.End.plus(a.End, 1)
	}
	if sum.Start != r.Balance[termStart].Count || sum.In != in || sum.Out != out || sum.Ageing != (Count{}) ||
		sum.End != last {
		return fmt.Errorf("%w: ages do not add up", ErrBalance)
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
