package review

import (
	"context"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// What the operations of reviews are called in the register.
const (
	renewal = "renewal"
	yearly  = "review"
)

// Review is one way through the book.
type Review struct {
	ID     uint64 // of the operation
	Years  string // that it is for: "2026–2030", or "2026"
	Renews bool   // the households get new numbers
}

// Under returns the review that is under way, the newest if there are several; nil:
// none is.
func Under(v *register.View) *Review {
	for _, o := range slices.Backward(v.Operations()) {
		if r := of(o); r != nil && !o.Ended && !v.Undone(o.ID) {
			return r
		}
	}
	return nil
}

// of reads an operation; nil: it is no review.
func of(o *population.Operation) *Review {
	if o == nil || o.What != renewal && o.What != yearly {
		return nil
	}
	return &Review{ID: o.ID, Years: o.Source, Renews: o.What == renewal}
}

// Begin begins a review; its ID is not asked for.
func Begin(ctx context.Context, r *registrar.Registrar, actor uint32, v Review) error {
	e := population.OperationBegun{What: yearly, Source: v.Years}
	if v.Renews {
		e.What = renewal
	}
	_, err := r.Begin(ctx, actor, e)
	return err
}

// End ends a review. What was found stays.
func (r *Review) End(ctx context.Context, to *registrar.Registrar, actor uint32, households int) error {
	return to.End(ctx, actor, population.OperationEnded{Operation: r.ID, Taken: uint32(households)})
}

// Right says that a household is as the book has it, or has been put right.
func (r *Review) Right(ctx context.Context, to *registrar.Registrar, actor uint32, household population.ID, today population.Date) (registrar.Answer, error) {
	return to.Record(ctx, actor, r.command(population.HouseholdChanged{Household: household, Date: today}))
}

func (r *Review) command(es ...population.Entry) registrar.Command {
	return registrar.Command{Entries: es, Op: journal.Seq(r.ID), ConfirmAll: renewal}
}

// SaysRight reports whether an entry is what Right writes.
func SaysRight(e population.Entry) bool {
	h, ok := e.(population.HouseholdChanged)
	return ok && h.Area == 0 && h.Number.IsZero() && h.Type == 0 && h.Address == "" && !h.Closed
}

// Wrote reports whether an entry is a review's: it puts the book in order, and
// nothing happened to anybody.
func Wrote(v *register.View, l population.Located) bool {
	if _, ok := l.Entry.(population.HouseholdChanged); !ok {
		return false
	}
	m, ok := v.Meta(l.Seq)
	return ok && m.Envelope.Op != 0 && of(v.Operation(uint64(m.Envelope.Op))) != nil
}

// Seen are the households that a review has gone through.
type Seen struct {
	review *Review
	homes  map[population.ID]bool
}

// Seen reads them from the series.
func (r *Review) Seen(v *register.View) (Seen, error) {
	s := Seen{r, make(map[population.ID]bool)}
	err := v.Series(r.ID, func(seq uint64) bool {
		e, live := v.Entry(seq)
		if !live {
			return true
		}
		switch e := e.(type) {
		case population.HouseholdChanged:
			s.homes[e.Household] = true
		case population.HouseholdVerified: // what says it from level 2 on
			if e.Found != population.NobodyMet {
				s.homes[e.Household] = true
			}
		}
		return true
	})
	if err == nil {
		err = v.Err()
	}
	return s, err
}

// Has reports whether the review has gone through a household. One that came into
// the book since the review began was looked at then.
func (s Seen) Has(h *population.Household) bool {
	return s.homes[h.ID] || len(h.Moves) > 0 && h.Moves[0].FromSeq > s.review.ID
}
