package facts

// A Tally is a count over the rows of a Facts that can be updated from the rows of the persons who changed.
// Unlike a [Memo], it passes to the next facts of a [Cache]. It must be immutable.
type Tally interface {
	// Update returns the tally of c.After, or nil if it must be counted again. It must not retain c.
	Update(c Change) Tally
}

// A Change describes the step from one Facts to the next.
type Change struct {
	Before, After *Facts
	// Removed has the tables of Before, and Added those of After, with all spells and events of the
	// persons who may have changed. The other persons have the same rows in Before and After.
	Removed, Added *Facts
}

type tallyKey struct{ key any }

// Tally returns the tally that was set for key in f or in earlier facts, or nil.
func (f *Facts) Tally(key any) Tally {
	if f.memos == nil {
		return nil
	}
	value, _ := f.memos.Load(tallyKey{key})
	t, _ := value.(Tally)
	return t
}

// SetTally keeps t, which must be a tally of the rows of f, under a key like that of a [Memo].
func (f *Facts) SetTally(key any, t Tally) {
	if f.memos != nil {
		f.memos.Store(tallyKey{key}, t)
	}
}

// inheritTallies updates the tallies of old for f. The rows of fresh refer to the tables of f.
func (f *Facts) inheritTallies(old, removed, fresh *Facts) {
	if old.memos == nil {
		return
	}
	c := Change{Before: old, After: f, Removed: removed}
	old.memos.Range(func(key, value any) bool {
		if _, ok := key.(tallyKey); !ok {
			return true
		}
		if c.Added == nil {
			c.Added = f.tables()
			c.Added.Residents, c.Added.Visitors = sortedRows(fresh.Residents), sortedRows(fresh.Visitors)
			for _, block := range fresh.Events {
				c.Added.Events = append(c.Added.Events, sortedRows(block))
			}
		}
		if t := value.(Tally).Update(c); t != nil {
			f.memos.Store(key, t)
		}
		return true
	})
}
