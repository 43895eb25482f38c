package worklist

import (
	"cmp"
	"context"

	"tramxa/appliance/lib/pace"
	"tramxa/appliance/lib/spotcheck"
	"tramxa/appliance/register"
)

// SpotCheck computes the rows of the recently changed persons and of the day's share of the others again, with
// their households. It calls Verify if they differ from those in use.
func (k *Keeper) SpotCheck(ctx context.Context, day int) error {
	var equal bool
	err := k.locked(ctx, func(v *register.View) error {
		kept, err := k.update(ctx, v)
		if err != nil {
			return err
		}
		if kept.t.Seq != v.NewestSeq() { // a save has overtaken v, so there is nothing to compare
			equal = true
			return nil
		}
		persons, named, err := changedSince(v, spotcheck.RecentAfter(kept.t.Seq))
		for _, id := range spotcheck.Share(v.PersonIDs(), day) {
			if p := v.Person(id); p != nil {
				persons[id], named[id], named[p.Household()] = true, true, true
			}
		}
		delete(named, 0)
		if err := cmp.Or(err, k.save(0)); err != nil || !k.finder.Matches(v, persons) {
			return err
		}
		found := k.finder.Pairs
		k.mu.Unlock() // pages need the lists meanwhile
		defer k.mu.Lock()
		if err := pace.Yield(ctx); err != nil {
			return err
		}
		equal = sameEncoding(kept.t, follow(v, &kept.t, persons, named)) && sameEncoding(kept.pairs, pairsOf(v, found, kept.pairs, named))
		return v.Err()
	})
	if err != nil || equal {
		return err
	}
	return k.Verify(ctx)
}
