// Package badblocks tells when badger has met a block of a table that it cannot
// read.
//
// Badger does not tell: Get says that the row is absent, an iterator ends, a
// compaction leaves the rows out. But before it drops the error it puts it into
// words, and the errors in question are variables. This package puts errors in their
// place that count how often they are put into words. That holds for tables in
// options.Snappy or options.None; errors of zstd are no variables. About one flipped
// bit in 400 hits the few bytes by which badger finds a block's checksum and is met
// without a word, so a full pass (package rowsum) has the last one.
package badblocks

import (
	"sync/atomic"

	"github.com/dgraph-io/badger/v4/y"
	"github.com/klauspost/compress/s2"
)

var met atomic.Uint64

// Met is how many blocks that cannot be read any database of this process has met so
// far. When it has grown while something was read, that may not be all there is.
func Met() uint64 { return met.Load() }

// counted is an error that counts its readers.
type counted struct{ error }

func (c counted) Error() string {
	met.Add(1)
	return c.error.Error()
}

func init() { // before any database is open
	y.ErrChecksumMismatch = counted{y.ErrChecksumMismatch}
	s2.ErrCorrupt = counted{s2.ErrCorrupt}
	s2.ErrTooLarge = counted{s2.ErrTooLarge}
}
