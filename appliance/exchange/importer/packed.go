package importer

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"slices"

	"github.com/klauspost/compress/snappy"
)

// During Run the households are stored as compressed bytes, which the garbage collector does not
// scan. Scanning every person of a large file repeatedly would take longer than the import
// itself.

const packedAtOnce = 256

// packed is a Household with exported copies of the fields that gob would skip.
type packed struct {
	Household
	Moved, HeadGone bool
}

func (b *Book) pack() error {
	b.open()
	for some := range slices.Chunk(b.Households, packedAtOnce) {
		list := make([]packed, len(some))
		for i, h := range some {
			list[i] = packed{h, h.moved, h.headGone}
		}
		var to bytes.Buffer
		if err := gob.NewEncoder(&to).Encode(list); err != nil {
			return fmt.Errorf("encode households: %w", err)
		}
		b.packed = append(b.packed, bytes.Clone(snappy.Encode(nil, to.Bytes())))
	}
	b.Households = nil
	return nil
}

func unpack(b []byte) []Household {
	var list []packed
	b, err := snappy.Decode(nil, b)
	if err == nil {
		err = gob.NewDecoder(bytes.NewReader(b)).Decode(&list)
	}
	if err != nil {
		panic(fmt.Sprintf("importer: internal error: decode households: %v", err))
	}
	out := make([]Household, len(list))
	for i, p := range list {
		out[i] = p.Household
		out[i].moved, out[i].headGone = p.Moved, p.HeadGone
	}
	return out
}

func (b *Book) open() {
	for _, p := range b.packed {
		b.Households = append(b.Households, unpack(p)...)
	}
	b.packed = nil
}
