package register

import (
	"bytes"
	"slices"

	"tramxa/appliance/population"
)

// When the active data level rises, the register is rebuilt from its stored records: call
// DeleteDerivedRows until none remain, then RefoldNext until no records remain. After a Flush, either
// step can resume in another transaction or process. Folding only the pending records would be wrong,
// because annulments skip pending records, amendments of them are quarantined, and later records depend
// on both.

// NeedsRefold reports whether raising the data level requires the register to be rebuilt: whether a
// skipped record is an amendment or has a level in the range (was, is].
func (v *View) NeedsRefold(was, is uint8) (waits bool, err error) {
	err = v.EachUnfolded(func(seq uint64, _ SkipReason) bool {
		m, _ := v.Meta(seq)
		kind := population.Kind(m.Envelope.Kind)
		l := LevelOf(kind, m.Envelope.Version)
		waits = l > was && l <= is || kind == population.KindAmendment
		return !waits
	})
	if err == nil {
		err = v.Err()
	}
	return waits, err
}

// DeleteDerivedRows deletes at most the given number of state and index rows, keeping the stored
// records. left reports whether more remain.
func (t *Tx) DeleteDerivedRows(most int) (left bool, err error) {
	t.book.refolding = true
	return t.book.deleteRows(slices.DeleteFunc(slices.Clone(tables[:]), func(t table) bool { return t == tabBody }), most)
}

// deleteRows deletes at most the given number of rows from the tables. left reports whether more remain.
func (b *book) deleteRows(from []table, most int) (left bool, err error) {
	for _, tab := range from {
		err := b.scan(b.of(tab, 0), b.sum != nil, func(r row) (bool, error) {
			if left = most == 0; !left {
				if _, buffered := b.overlay[string(r.key)]; !buffered && b.sum != nil {
					b.cache.vals[string(r.key)] = append([]byte{}, r.val...) // saves the checksum a lookup for each row
				}
				b.del(r.key)
				most--
			}
			return !left, nil
		})
		if err != nil || left {
			return left, err
		}
	}
	return false, nil
}

// RefoldNext folds the next stored record at the active data level. ok is false when no record
// remains and the rebuild is complete.
func (t *Tx) RefoldNext() (out Outcome, ok bool, err error) {
	b := t.book
	b.refolding = true
	applied, _, err := b.applied()
	if err != nil {
		return out, false, err
	}
	m, ok, err := b.record(applied + 1)
	if err != nil || !ok {
		return out, false, err
	}
	if m.Outside != BadEnvelope { // a bad envelope is unreadable at every level
		m.Outside = Folded
	}
	out, err = b.apply(m)
	return out, err == nil, err
}

// storeRecord stores the journal record m in the view, unless a rebuild finds it unchanged.
func (b *book) storeRecord(m record) error {
	key, val := b.num(tabBody, m.Seq), m.encode()
	if b.refolding {
		if was, err := b.get(key); err != nil || bytes.Equal(was, val) {
			return err
		}
	}
	b.set(key, val)
	return nil
}
