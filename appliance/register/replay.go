package register

import (
	"cmp"
	"slices"

	"tramxa/appliance/lib/kv"
	"tramxa/appliance/population"
)

// The methods in this file let a Tx replay a long journal across several badger transactions, folding
// each entity only once. There must be no readers meanwhile. The caller repeats Apply, Spill and
// Continue for all records, and then FoldStale, Spill and Continue until StaleEntities returns 0.

// Buffered returns the number of rows and bytes that Spill would write now.
func (t *Tx) Buffered() (rows, bytes int) { return len(t.book.overlay), t.book.bytes }

// StaleEntities returns the number of entities whose state has yet to be recomputed.
func (t *Tx) StaleEntities() int { return len(t.book.touched.list) }

// FoldStale recomputes up to n stale entities, in order of type and id.
func (t *Tx) FoldStale(n int) error {
	b := t.book
	late := b.lazyFold
	b.lazyFold = nil
	if err := b.refold(b.touched.take(n)); err != nil {
		return err
	}
	if len(b.touched.list) > 0 {
		b.lazyFold = late
	}
	return nil
}

func (s *refSet) take(n int) []population.Ref {
	order := func(x, y population.Ref) int { return cmp.Or(cmp.Compare(x.Type, y.Type), cmp.Compare(x.ID, y.ID)) }
	if !slices.IsSortedFunc(s.list, order) {
		slices.SortFunc(s.list, order)
	}
	n = min(n, len(s.list))
	first := s.list[:n:n]
	s.list = s.list[n:]
	for _, r := range first {
		delete(s.seen, r)
	}
	return first
}

// Spill passes the buffered rows to write in key order, without recomputing stale entities. val
// is nil for a deleted row; write may retain key and val. The Tx must not be used again until
// Continue is called.
func (t *Tx) Spill(write func(key, val []byte) error) error {
	if t.view.err != nil {
		return t.view.err
	}
	return t.book.flush(write)
}

// Continue resumes after Spill with a new transaction, which must include the spilled rows.
func (t *Tx) Continue(txn kv.Txn) { t.book.txn = txn }
