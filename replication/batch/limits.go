package batch

import (
	"errors"

	"tramxa/appliance/journal"
)

// Size limits of a batch. A decoder checks them before it allocates.
const (
	MaxPacked  = 256 << 10 // bytes of the whole batch
	MaxRaw     = 1 << 20   // bytes of all heads and bodies, unpacked
	MaxRecords = 2000
	maxRatio   = 64 // largest compression ratio for a batch of more than ratioFree raw bytes
	ratioFree  = 64 << 10
)

// Errors that callers test for.
var (
	ErrMalformed = errors.New("malformed batch")                                  // the encoding is invalid
	ErrNewer     = errors.New("batch format is newer than this version supports") // needs a newer version of tramxa
	ErrTooLarge  = errors.New("batch exceeds a size limit")                       // use fewer records
	ErrChain     = errors.New("batch's records do not match its hash chain")      // the records do not hash from PreHash to PostHash
	ErrSignature = errors.New("batch signature does not match")                   // the header is not signed by the given key
)

// Limits bound the batches that EncodePrefix produces. A zero field means the format's limit.
type Limits struct {
	Packed  int // bytes of the batch
	Raw     int // bytes of heads and bodies
	Records int
}

func (l Limits) orDefault() Limits {
	return Limits{within(l.Packed, MaxPacked), within(l.Raw, MaxRaw), within(l.Records, MaxRecords)}
}

func within(n, bound int) int {
	if n <= 0 || n > bound {
		return bound
	}
	return n
}

// CountFitting returns how many leading records of recs are within l.Raw and l.Records. It returns at
// least 1 unless recs is empty.
func (l Limits) CountFitting(recs []journal.Record) int {
	l = l.orDefault()
	raw := 0
	for i, r := range recs {
		raw += len(r.Head) + len(r.Body)
		if i == l.Records || (raw > l.Raw && i > 0) {
			return i
		}
	}
	return len(recs)
}

// exceedsRatio reports whether the compression ratio is higher than a decoder accepts.
func exceedsRatio(raw, packed int) bool { return raw > ratioFree && raw > maxRatio*packed }
