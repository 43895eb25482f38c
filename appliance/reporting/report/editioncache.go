package report

import (
	"cmp"
	"slices"
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
)

// Editions is the state of a register's signed reports. The caller must not modify it.
type Editions struct {
	Latest map[Months]*population.StoredReport // see LatestEditions
	Due    []Months                            // of DueEditions
	Known  bool                                // Due has been computed
}

// An EditionCache holds the Editions of one register. It recounts the signed reports only when the facts of
// their months or the office's entries change. The zero value is ready to use, and is safe for concurrent use.
type EditionCache struct {
	mu       sync.Mutex
	stamp    register.Stamp
	digest   uint64
	editions Editions
}

// Peek is like Get, but leaves Due unknown if it would have to wait for the facts.
func (c *EditionCache) Peek(v *register.View) (Editions, error) {
	v = v.Whole()
	if facts.Ready(v) {
		return c.Get(v)
	}
	latest := LatestEditions(v)
	return Editions{Latest: latest, Known: len(latest) == 0}, v.Err()
}

// Get returns the Editions of v, which must not belong to a transaction.
func (c *EditionCache) Get(v *register.View) (Editions, error) {
	v = v.Whole()
	c.mu.Lock()
	defer c.mu.Unlock()

	e, now := c.editions, v.Stamp()
	validity := now.Since(c.stamp)
	if validity == register.Same {
		return e, v.Err()
	}
	if validity == register.Rebuild || !c.canFollow(v) {
		e = Editions{Latest: LatestEditions(v)}
	}

	digest, err := signedDigest(v, e.Latest)
	if err == nil && (!e.Known || digest != c.digest) {
		var due []DueEdition
		due, err = DueEditions(v)
		e.Due, e.Known = nil, true
		for _, d := range due {
			e.Due = append(e.Due, d.Months)
		}
	}
	if err := cmp.Or(err, v.Err()); err != nil {
		return Editions{Latest: e.Latest}, err
	}

	c.stamp, c.digest, c.editions = now, digest, e
	return e, nil
}

// canFollow reports whether the records that v has added are few, and can reach the signed reports only through the facts.
func (c *EditionCache) canFollow(v *register.View) bool {
	affordable := uint64(facts.QuickRecords * (1 + len(c.editions.Latest)/4)) // the alternative is to recount every signed report
	return v.NewestSeq() <= c.stamp.Seq+affordable && !officeChanged(v, c.stamp.Seq)
}

// signedDigest returns the digest of the facts through the last signed month, or 0 if nothing is signed.
func signedDigest(v *register.View, latest map[Months]*population.StoredReport) (uint64, error) {
	var last population.Period
	for m := range latest {
		last = max(last, m.To)
	}
	if last == 0 {
		return 0, nil
	}
	f, err := facts.Of(v)
	if err != nil {
		return 0, err
	}
	return f.Digest(last), nil
}

// officeChanged reports whether a record after seq may have changed what reports read besides the facts, such
// as manual figures, layouts and signed reports. It returns true on error.
func officeChanged(v *register.View, seq uint64) (changed bool) {
	err := v.ChangesSince(seq, func(c register.Change) bool {
		changed = slices.ContainsFunc(c.Affected, func(seq uint64) bool {
			switch e := v.OriginalEntry(seq).(type) {
			case population.OperationBegun, population.OperationEnded, population.HouseholdVerified, population.RoundAnswered: // frequent, and in no report
				return false
			default:
				return population.GroupOf(e) == population.Office
			}
		})
		return !changed
	})
	return changed || err != nil
}
