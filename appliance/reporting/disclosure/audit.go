package disclosure

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"tramxa/appliance/lib/i18n"
)

// ErrTooManyTables is returned by Audit if it would take too much time or memory.
var ErrTooManyTables = i18n.NewError("Kỳ này đã có quá nhiều bảng nên máy không kiểm tra hết được các số nhỏ. Hãy bớt hàng, cột hoặc gỡ bớt bảng của kỳ này.",
	"this period has too many tables to check them for small counts; use fewer rows or columns, or withdraw some tables")

// The work of an audit is measured in terms that it adds up. A term that it stores costs more, so that maxWork
// also bounds the memory.
const (
	maxWork    = 1e10
	costOfTerm = 100
)

// Audit returns the new counts that must be hidden so that no sum of multiples of counts is the number of 1 to 4
// persons, unless the old counts reveal that number by themselves. It assumes that the reader knows which
// combinations of counts include nobody, except for groups of size 0, which it protects like small ones.
//
// The counts are numbered from 0; isNew tells the new from the old. groups yields the size of each group of persons,
// and the counts that include the group. Audit reads it more than once.
func Audit(ctx context.Context, isNew []bool, groups iter.Seq2[int, []int]) (hide []int, err error) {
	// A reader chooses a factor for each count. Those are the variables, and a person's form is the sum of the
	// variables of her counts. The reader has a small count if the forms of all but 1 to 4 persons are zero.
	counts := variableOrder(isNew, groups)
	variables := make([]int32, len(counts))
	for v, count := range counts {
		variables[count] = int32(v)
	}
	a := &audit{ctx: ctx}
	a.safe = newEquations(len(counts), &a.work)
	var f form
	for _, small := range []bool{false, true} {
		for size, list := range groups {
			if (size < MinCount) != small {
				continue
			}
			f = f[:0]
			for _, count := range list {
				f = append(f, term{variables[count], 1})
			}
			if !small {
				a.safe.add(f)
			} else if rest := a.safe.reduce(f); len(rest) > 0 {
				a.exposed, a.work = append(a.exposed, group{rest, size}), a.work+costOfTerm*int64(len(rest))
			}
			if a.stopped() {
				return nil, a.err
			}
		}
	}
	slices.SortStableFunc(a.exposed, func(a, b group) int { return cmp.Compare(b.size, a.size) })
	for a.findSafe() {
	}
	// A relation between the forms of the exposed groups that holds only without the new counts is news to the
	// reader. Old variables are the lowest, so such a relation reduces to a form that starts with a new one.
	for _, g := range a.exposed {
		if a.stopped() {
			return nil, a.err
		}
		rest := a.safe.reduce(g.form)
		if len(rest) == 0 || !isNew[counts[rest[0].variable]] {
			a.safe.add(rest)
			continue
		}
		for _, t := range rest {
			hide = append(hide, counts[t.variable])
			a.safe.add(form{t})
		}
	}
	return hide, a.err
}

// variableOrder returns the counts in the order in which to solve for them. The old counts come first and in
// ascending order, which keeps the equations short. The new ones descend, so that the lowest stay free and are hidden.
func variableOrder(isNew []bool, groups iter.Seq2[int, []int]) []int {
	counts, values := make([]int, len(isNew)), make([]int, len(isNew))
	for size, list := range groups {
		for _, count := range list {
			values[count] += size
		}
	}
	for count := range counts {
		if counts[count] = count; isNew[count] {
			values[count] = 1<<30 - values[count]
		}
	}
	slices.SortStableFunc(counts, func(a, b int) int { return cmp.Compare(values[a], values[b]) })
	return counts
}

// A group is some persons who have the same form.
type group struct {
	form form
	size int
}

type audit struct {
	ctx  context.Context
	err  error
	work int64

	safe    *equations // the forms of persons who cannot be among the few that a reader singles out
	exposed []group    // the others
}

func (a *audit) stopped() bool {
	if a.err = a.ctx.Err(); a.work > maxWork {
		a.err = ErrTooManyTables
	}
	return a.err != nil
}

// findSafe moves groups from a.exposed to a.safe, and reports whether there may be more to move.
//
// It deals the persons into MinCount-1 piles, each to the first pile whose forms do not imply hers. If one is left
// over, her form can be nonzero only together with a form of every pile, and that makes MinCount persons.
func (a *audit) findSafe() (more bool) {
	var piles [MinCount - 1]*equations
	for i := range piles {
		piles[i] = newEquations(len(a.safe.values), &a.work)
	}
	exposed := a.exposed[:0]
	for _, g := range a.exposed {
		if a.stopped() {
			return false
		}
		if g.form = a.safe.reduce(g.form); len(g.form) == 0 {
			continue
		}
		left := g.size
		for _, pile := range piles {
			if left > 0 && pile.add(g.form) {
				left--
			}
		}
		if left > 0 {
			more = a.safe.add(g.form)
		} else {
			exposed = append(exposed, g)
		}
	}
	a.exposed = exposed
	return more
}
