// Package badblocks counts the corrupt table blocks that badger encounters.
//
// Badger does not report them: Get returns "not found", an iterator ends early, and a
// compaction drops the rows. But badger formats the error before discarding it, and the errors
// in question are package variables. This package replaces them with errors that count calls to
// Error. That works for tables that use options.Snappy or options.None, but not for zstd, whose
// errors are not variables. About one bit flip in 400 hits the bytes that locate a block's
// checksum and goes uncounted, so only a full scan (package rowsum) is conclusive.
package badblocks

import (
	"sync/atomic"

	"github.com/dgraph-io/badger/v4/y"
	"github.com/klauspost/compress/s2"
)

var count atomic.Uint64

// Count returns the number of corrupt blocks that all databases of this process have
// encountered. If the count grows during a read, the result of that read may be incomplete.
func Count() uint64 { return count.Load() }

type countingError struct{ error }

func (c countingError) Error() string {
	count.Add(1)
	return c.error.Error()
}

func init() { // before any database is open
	y.ErrChecksumMismatch = countingError{y.ErrChecksumMismatch}
	s2.ErrCorrupt = countingError{s2.ErrCorrupt}
	s2.ErrTooLarge = countingError{s2.ErrTooLarge}
}
