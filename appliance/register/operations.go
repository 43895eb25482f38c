package register

import (
	"encoding/binary"
	"slices"
	"sync"

	"tramxa/appliance/population"
)

// operationIndex lists the committed operations by kind, because most are approved slips, of which a
// ward has thousands a year.
type operationIndex struct {
	mu  sync.Mutex
	seq uint64              // the last record included
	ids map[string][]uint64 // by Operation.What, and by sourceKey
}

func sourceKey(what, source string) string { return what + "\x00" + source }

// OperationsFrom is like OperationsOf for one kind and Source.
func (v *View) OperationsFrom(what, source string) []*population.Operation {
	return v.OperationsOf(sourceKey(what, source))
}

// OperationsOf returns the operations whose What is one of kinds, in journal order. Only the first call
// on a store reads the others.
func (v *View) OperationsOf(kinds ...string) (list []*population.Operation) {
	index, committed := new(operationIndex), uint64(0)
	if d := &v.book.duplicates; d.shared != nil {
		index, committed = &d.shared.operations, d.committed
	}
	index.mu.Lock()
	defer index.mu.Unlock()
	var ids []uint64
	for _, what := range kinds {
		ids = append(ids, index.ids[what]...)
	}
	if index.ids == nil {
		index.ids = make(map[string][]uint64)
	}
	v.setErr(v.book.scanFrom(v.book.of(tabOperation, 0), v.book.num(tabOperation, index.seq+1), true, func(r row) (bool, error) {
		if len(r.key) != 13 {
			return false, ErrRow
		}
		o, err := parseOperation(population.ID(binary.BigEndian.Uint64(r.key[5:])), r.val)
		if err != nil {
			return false, err
		}
		for _, key := range [...]string{o.What, sourceKey(o.What, o.Source)} {
			if o.ID <= committed {
				index.ids[key], index.seq = append(index.ids[key], o.ID), o.ID
			}
			if slices.Contains(kinds, key) {
				ids = append(ids, o.ID)
			}
		}
		return true, nil
	}))
	slices.Sort(ids)
	for _, id := range ids {
		if o := v.Operation(id); o != nil { // an older view lacks the newest
			list = append(list, o)
		}
	}
	return list
}

// SeqsOfOperation returns what OperationSeqs visits. It saves its error for Err.
func (v *View) SeqsOfOperation(op uint64) (seqs []uint64) {
	v.setErr(v.OperationSeqs(op, func(seq uint64) bool {
		seqs = append(seqs, seq)
		return true
	}))
	return seqs
}
