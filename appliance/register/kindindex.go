package register

import (
	"encoding/binary"
	"slices"
	"sync"

	"tramxa/appliance/population"
)

// kindIndex lists the entries of the months that were last asked for, by kind. Without it, finding the births in
// the month of an import would read a row for every household.
type kindIndex struct {
	mu     sync.Mutex
	months map[indexedMonth]*monthKinds
}

type indexedMonth struct {
	table  table // tabCounted or tabMonth
	period population.Period
}

// monthKinds holds the entries of a month at one record, and some that it had before.
type monthKinds struct {
	last  uint64
	level uint8
	seqs  map[population.Kind][]uint64
}

// maxIndexedMonths bounds kindIndex.months.
const maxIndexedMonths = 64

func (m indexedMonth) has(e population.Entry) bool {
	return m.table == tabCounted && e.Counted() == m.period || m.table == tabMonth && population.PeriodOf(e.When()) == m.period
}

// candidates returns a sorted superset of the month's entries of the given kinds. v must be read-only.
func (x *kindIndex) candidates(v *View, month indexedMonth, kinds []population.Kind) (seqs []uint64, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	newest, m := v.NewestSeq(), x.months[month]
	if m == nil || newest < m.last || newest > m.last+maxCatchUp || m.level != v.Level() {
		m = &monthKinds{newest, v.Level(), make(map[population.Kind][]uint64)}
		err = v.book.scan(binary.BigEndian.AppendUint16(v.book.of(month.table, 2), uint16(month.period)), true, func(r row) (bool, error) {
			if len(r.key) != 15 || len(r.val) != 2 {
				return false, ErrRow
			}
			kind := population.Kind(binary.BigEndian.Uint16(r.val))
			m.seqs[kind] = append(m.seqs[kind], binary.BigEndian.Uint64(r.key[7:]))
			return true, nil
		})
	} else {
		err = v.ChangesSince(m.last, func(c Change) bool {
			for _, seq := range c.Affected {
				if e, live := v.Entry(seq); live && e != nil && month.has(e) {
					m.seqs[e.Kind()] = append(m.seqs[e.Kind()], seq)
				}
			}
			return true
		})
	}
	if err != nil {
		return nil, err
	}
	if x.months == nil || len(x.months) > maxIndexedMonths {
		x.months = make(map[indexedMonth]*monthKinds)
	}
	m.last, x.months[month] = newest, m
	for _, kind := range kinds {
		seqs = append(seqs, m.seqs[kind]...)
	}
	slices.Sort(seqs)
	return slices.Compact(seqs), nil
}
