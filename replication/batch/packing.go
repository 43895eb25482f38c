package batch

import (
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tuple"
)

// Packing is the compression method of a batch. The numbers are part of the format. Numbers
// from 64 are reserved for packings that replace withheld bodies with their hashes and include
// the salts of the others.
type Packing uint16

// The packings of version 1.
const (
	Rows     Packing = 0 // records one after the other
	RowsZstd Packing = 1 // the same, in a zstd frame
	Modelled Packing = 2 // arithmetic coding with an adaptive model for each tuple position

	packingsKnown = 3
)

// pack compresses recs with the best method and records the method in h. It skips the compression model
// if most bytes are not in the tuple encoding, and skips zstd if the model compresses well.
func pack(recs []journal.Record, h *Header) ([]byte, error) {
	rows := packRows(recs, h.Raw)
	best := rows
	if opaque(recs) < h.Raw/2 {
		m, err := packModelled(recs, newestDictionary)
		if err != nil {
			return nil, err
		}
		if len(m) < len(best) && !exceedsRatio(h.Raw, len(m)) {
			best, h.Packing, h.Dictionary = m, Modelled, newestDictionary
		}
	}
	if len(best) > len(rows)*3/4 {
		if z := compress(rows); len(z) < len(best) && !exceedsRatio(h.Raw, len(z)) {
			best, h.Packing, h.Dictionary = z, RowsZstd, 0
		}
	}
	return best, nil
}

// opaque returns the total size of the record bodies that are not in the tuple encoding.
func opaque(recs []journal.Record) (n int) {
	for _, r := range recs {
		if tuple.Check(r.Body) != nil {
			n += len(r.Body)
		}
	}
	return n
}

func unpack(packed []byte, h Header) ([]journal.Record, error) {
	if h.Packing != Modelled && h.Dictionary != 0 {
		return nil, fmt.Errorf("%w: the header names a dictionary, but the compression method uses none", ErrMalformed)
	}
	switch h.Packing {
	case Modelled:
		return unpackModelled(packed, h)
	case RowsZstd:
		rows, err := expand(packed, h.Raw+h.Count()*maxRowPrefix)
		if err != nil {
			return nil, err
		}
		return unpackRows(rows, h)
	}
	return unpackRows(packed, h)
}
