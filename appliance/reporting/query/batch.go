package query

import (
	"iter"
	"math/bits"
)

// batchSize is the number of rows that are processed together. Their columns fit in the processor's first cache.
const batchSize = 1024

// A batch holds the working arrays of countBatch. Each has an element for every row that no filter has failed.
type batch struct {
	rows    [batchSize]uint32 // indexes into Facts.Residents or an eventList
	raw     [batchSize]uint16 // of the current field
	offsets [batchSize]int32
	missing [batchSize]uint64 // a bit for each filter that is undecided

	ascending bool // rows is sorted
}

// batches returns the indexes in runs, at most batchSize at a time, in b.rows.
func (b *batch) batches(runs ...run) iter.Seq[[]uint32] {
	return func(yield func([]uint32) bool) {
		b.ascending = true
		defer func() { b.ascending = false }()
		n := 0
		for _, r := range runs {
			for r.start < r.end {
				free := b.rows[n:][:min(r.end-r.start, uint32(batchSize-n))]
				fillFrom(free, r.start)
				if r.start, n = r.start+uint32(len(free)), n+len(free); n == batchSize {
					n = 0
					if !yield(b.rows[:]) {
						return
					}
				}
			}
		}
		yield(b.rows[:n])
	}
}

//go:noinline
func fillFrom(rows []uint32, start uint32) {
	for j := range rows {
		rows[j] = start + uint32(j)
	}
}

// gather returns the values of a column for the given rows. Like the other inner loops,
// it is slower if inlined, because its variables no longer fit in registers.
//
//go:noinline
func (b *batch) gather(values []uint16, rows []uint32) []uint16 {
	if n := len(rows); b.ascending && n > 0 && int(rows[n-1]-rows[0]) == n-1 {
		return values[rows[0]:][:n]
	}
	raw := b.raw[:len(rows)]
	for j, i := range rows {
		raw[j] = values[i]
	}
	return raw
}

// filter removes the rows from b whose raw values fail f, and returns the remaining ones.
//
//go:noinline
func (b *batch) filter(f *rowFilter, raws []uint16) []uint32 {
	n, verdicts := 0, f.verdicts
	for start := 0; start < len(raws); start += 64 {
		// Collecting bits first spares the rejected rows any write to memory.
		var kept uint64
		for j, raw := range raws[start:min(start+64, len(raws))] {
			v := verdicts[raw]
			kept |= uint64((v|v>>1)&1) << (j & 63) // unless v is fail
		}
		for ; kept != 0; kept &= kept - 1 {
			j := start + bits.TrailingZeros64(kept)
			b.rows[n], b.missing[n] = b.rows[j], b.missing[j]|f.bit*uint64(verdicts[raws[j]]/undecided)
			n++
		}
	}
	f.seen, f.kept = f.seen+int64(len(raws)), f.kept+int64(n)
	return b.rows[:n]
}

// countBatch has the effect of calling count for each of rows, which must be a prefix of s.batch.rows, and
// returns those that it added to a cell. It applies one filter or group at a time to all rows.
func (s *scanner) countBatch(rows []uint32) []uint32 {
	b := &s.batch
	clear(b.missing[:len(rows)])
	for i := 0; i < len(s.filters) && len(rows) > 0; i++ {
		f := &s.filters[i]
		rows = b.filter(f, s.readBatch(f.column, rows))
		// Move the most selective filters to the front for the next batch.
		if prev := &s.filters[max(i-1, 0)]; f.kept*prev.seen < prev.kept*f.seen {
			*prev, *f = *f, *prev
		}
	}

	n, slots, areas := 0, s.book.slots, b.raw[:len(rows)]
	clear(areas)
	if len(slots) > 1 {
		areas = b.gather(s.areaColumn(), rows)
	}
	for j, area := range areas {
		switch at := &slots[area]; {
		case at.rejected:
		case at.missing|b.missing[j] != 0:
			s.addUndecided(at.missing | b.missing[j])
		default:
			rows[n], b.offsets[n] = rows[j], int32(at.offset)
			n++
		}
	}
	rows, offsets := rows[:n], b.offsets[:n]
	for _, g := range s.groups {
		for j, raw := range s.readBatch(g.column, rows) {
			offsets[j] += g.offsets[raw]
		}
	}
	counts := s.counts
	for _, offset := range offsets {
		counts[offset]++
	}
	return rows
}

// canBatch reports whether countBatch can count the current book.
func (s *scanner) canBatch() bool {
	return s.visit == nil && s.limit == nil && s.texts == nil && len(s.book.Communes) == 1
}

// readBatch returns a field's raw values for rows.
func (s *scanner) readBatch(c column, rows []uint32) []uint16 {
	if s.q.Subject != Events {
		return s.readSpells(c, rows)
	}
	if c.code != "month" && c.code != "quarter" && c.code != "year" {
		return s.batch.gather(eventColumn(s.facts, c), rows)
	}
	raw, months := s.batch.raw[:len(rows)], eventListOf(s.facts).months
	for j, i := range rows {
		raw[j] = rawBase + uint16(months[i]-s.from)
	}
	return raw
}

// readSpells returns the raw values of c for the given rows of the residents. It uses the stored
// column if there is one, and calls c.read for the values that this cannot give.
func (s *scanner) readSpells(c column, rows []uint32) []uint16 {
	raw, spells, values := s.batch.raw[:len(rows)], s.facts.Residents, s.rawColumn(c)
	switch {
	case values == nil:
		households := householdColumn(s.facts)
		for j, i := range rows {
			s.person, s.household = spells[i].Person, households[i]
			raw[j] = uint16(c.read(s, &spells[i].Traits))
		}
	case c.code == "age":
		month, february := uint32(s.month), s.month%12 == 1
		for j, i := range rows {
			months := month - uint32(values[i])
			// The reader handles unknown dates and 29 February.
			raw[j] = uint16(rawBase + months/12)
			if months >= 12*maxAge || february && months%12 == 0 {
				raw[j] = uint16(c.read(s, &spells[i].Traits))
			}
		}
	case c.code == "marital":
		for j, i := range rows {
			if raw[j] = values[i]; raw[j] == rawUnknown {
				raw[j] = uint16(c.read(s, &spells[i].Traits))
			}
		}
	default:
		return s.batch.gather(values, rows)
	}
	return raw
}
