package importer

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"slices"

	"tramxa/appliance/population"
)

// While a book is written its households lie packed: plain bytes, which the garbage
// collector passes by. Else it would look at every person of a large file again and
// again, and that would take longer than all the rest.

// packedAtOnce is how many households are unpacked together.
const packedAtOnce = 256

// packed is a household with what gob leaves out.
type packed struct {
	Household
	Moved, Unmarried, Unlinked, Succeeded bool
	ID                                    population.ID
}

// pack takes the households out of Households.
func (b *Book) pack() error {
	b.open()
	for some := range slices.Chunk(b.Households, packedAtOnce) {
		list := make([]packed, len(some))
		for i, h := range some {
			list[i] = packed{h, h.moved, h.unmarried, h.unlinked, h.succeeded, h.id}
		}
		var to bytes.Buffer
		if err := gob.NewEncoder(&to).Encode(list); err != nil {
			return fmt.Errorf("pack the households: %w", err)
		}
		b.packed = append(b.packed, bytes.Clone(to.Bytes()))
	}
	b.Households = nil
	return nil
}

// unpack gives back what pack has put together.
func unpack(b []byte) []Household {
	var list []packed
	if err := gob.NewDecoder(bytes.NewReader(b)).Decode(&list); err != nil {
		panic(fmt.Sprintf("importer: internal error: households that were packed a moment ago: %v", err))
	}
	out := make([]Household, len(list))
	for i, p := range list {
		out[i] = p.Household
		out[i].moved, out[i].unmarried, out[i].unlinked, out[i].succeeded = p.Moved, p.Unmarried, p.Unlinked, p.Succeeded
		out[i].id = p.ID
	}
	return out
}

// open puts the households of a book that was written, or begun, back in place.
func (b *Book) open() {
	for _, p := range b.packed {
		b.Households = append(b.Households, unpack(p)...)
	}
	b.packed = nil
}
