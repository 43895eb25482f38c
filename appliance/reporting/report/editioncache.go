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
	slot     *register.Slot // changes when the store rebuilds its view
	level    uint8
	seq      uint64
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
	e := c.editions
	seq := v.NewestSeq()
	followed := uint64(facts.QuickRecords * (1 + len(e.Latest)/4)) // the alternative is to recount every signed report
	sameRegister := c.slot == v.Slot() && c.level == v.Level()
	canFollow := c.seq <= seq && seq <= c.seq+followed
	if !sameRegister || !canFollow || officeChanged(v, c.seq) {
		e = Editions{Latest: LatestEditions(v)}
	} else if seq == c.seq {
		return e, v.Err()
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
	c.slot, c.level, c.seq = v.Slot(), v.Level(), seq
	c.digest, c.editions = digest, e
	return e, nil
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
