package store

import (
	"fmt"

	"tramxa/appliance/lib/hint"
)

// ViewOptions set the memory use of the view's database. The zero value suits 1–2 GB of RAM, a
// hard disk and up to 30,000 persons. Verify temporarily opens a second database with the same
// sizes.
type ViewOptions struct {
	BlockCache int64 // bytes of decoded blocks; 0: 8 MiB
	IndexCache int64 // bytes of decoded indexes; 0: 8 MiB
	MemTable   int64 // bytes per memtable, of which there are two; 0: 8 MiB
}

// Limits of ViewOptions, in bytes.
const (
	// smallestMemTable is the size at which a 1 MiB value still fits in a transaction, which
	// badger limits to 15% of a memtable.
	smallestMemTable = 7 << 20
	largestMemTable  = 64 << 20
	// smallestCache holds the few blocks that one lookup needs. Badger requires a cache when
	// blocks are encrypted.
	smallestCache = 1 << 20
	largestCache  = 256 << 20

	defaultViewPart = 8 << 20
)

func (v ViewOptions) defaults() (ViewOptions, error) {
	for _, part := range []struct {
		name     string
		size     *int64
		low, top int64
	}{
		{"block cache", &v.BlockCache, smallestCache, largestCache},
		{"index cache", &v.IndexCache, smallestCache, largestCache},
		{"memtable", &v.MemTable, smallestMemTable, largestMemTable},
	} {
		if *part.size == 0 {
			*part.size = defaultViewPart
		}
		if *part.size < part.low || *part.size > part.top {
			return v, hint.Wrap(fmt.Errorf("view: invalid %s size of %d bytes", part.name, *part.size), fmt.Sprintf("use 0, or a size between %d and %d", part.low, part.top))
		}
	}
	return v, nil
}
