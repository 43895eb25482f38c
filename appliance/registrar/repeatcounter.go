package registrar

import (
	"sync"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A RepeatCounter counts the [StoredRepeats] of one register. Its first count reads all the events. It then remembers
// what it has looked up for each, and after a save judges again only those whose lookups the save may have changed.
//
// For example, two hamlets report one baby, under dates that are a year apart. When the date of the first is
// corrected, the second birth is judged again, because it has looked for babies of that date.
//
// The zero value is ready to use. A RepeatCounter is safe for concurrent use.
type RepeatCounter struct {
	mu       sync.Mutex
	stamp    register.Stamp
	verdicts map[uint64]repeatVerdict // of each entry that eachPossibleRepeat visits, by sequence number
}

type repeatVerdict struct {
	repeats bool
	basis   register.Footprint
}

// maxFollowedEntries is the number of changed entries above which the counter reads all the events again. An import
// or its undo reaches most of them anyway.
const maxFollowedEntries = 2000

// Count returns the number of StoredRepeats in v's whole book.
func (c *RepeatCounter) Count(v *register.View) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if err := c.update(v.Whole()); err != nil {
		return 0, err
	}

	n := 0
	for _, verdict := range c.verdicts {
		if verdict.repeats {
			n++
		}
	}
	return n, nil
}

// update brings the verdicts to the state of v.
func (c *RepeatCounter) update(v *register.View) error {
	was, now := c.stamp, v.Stamp()
	validity := now.Since(was)
	if validity == register.Same {
		return v.Err()
	}

	c.stamp = register.Stamp{} // an error or a panic must not leave half of the verdicts valid
	var err error
	if validity == register.Follow && !v.EventsExceed(was.Seq, maxFollowedEntries) {
		err = c.follow(v, was.Seq)
	} else {
		err = c.rebuild(v)
	}
	if err != nil {
		return err
	}

	c.stamp = now
	return nil
}

func (c *RepeatCounter) rebuild(v *register.View) error {
	c.verdicts = make(map[uint64]repeatVerdict)
	return eachPossibleRepeat(v, func(l population.LiveEntry) { c.judge(v, l) })
}

// follow judges again the entries that the records after seq concern.
func (c *RepeatCounter) follow(v *register.View, seq uint64) error {
	changes, err := v.ChangeSetSince(seq)
	if err != nil {
		return err
	}

	stale := make(map[uint64]bool)
	for entry := range changes.Entries {
		stale[entry] = true
	}
	for entry, verdict := range c.verdicts {
		if changes.Touches(verdict.basis) {
			stale[entry] = true
		}
	}

	// A health entry has no verdict until another is near it, as when an earlier check's date is corrected.
	for ref := range changes.Refs {
		if ref.Type == population.TypeHealth {
			for _, l := range v.LiveEntries(ref) {
				stale[l.Seq] = true
			}
		}
	}

	for entry := range stale {
		delete(c.verdicts, entry)
		e, live := v.Entry(entry)
		if l := (population.LiveEntry{Seq: entry, Entry: e}); live && isPossibleRepeat(v, l) {
			c.judge(v, l)
		}
	}
	return v.Err()
}

// judge stores the verdict on l.
func (c *RepeatCounter) judge(v *register.View, l population.LiveEntry) {
	book := v.Trace()
	_, repeats := StoredRepeatOf(book, l)
	c.verdicts[l.Seq] = repeatVerdict{repeats, book.Footprint()}
}
