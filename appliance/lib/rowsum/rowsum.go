// Package rowsum provides an incremental checksum over all rows of a database, so that a full
// scan can detect missing or changed rows.
//
// Badger treats a corrupt block as the end of its table: an iteration ends early without an
// error, a row appears absent, and a compaction writes a shorter table with valid checksums. So
// the database stores a Sum in an extra row and updates it in every write transaction. A full
// scan recomputes the Sum and compares the two with ==.
//
// The checksum detects accidental damage, not tampering.
package rowsum

import (
	"encoding/binary"
	"errors"

	"github.com/cespare/xxhash/v2"
)

// Sum is the count and the order-independent hash of a set of rows. The zero value describes
// the empty set.
type Sum struct {
	Rows uint64
	Hash uint64 // sum of the hashes of the rows
}

// Add adds a row to the sum.
func (s *Sum) Add(key, val []byte) {
	s.Rows++
	s.Hash += hash(key, val)
}

// Remove subtracts a row that was added with the same key and value.
func (s *Sum) Remove(key, val []byte) {
	s.Rows--
	s.Hash -= hash(key, val)
}

func hash(key, val []byte) uint64 {
	var d xxhash.Digest
	d.ResetWithSeed(uint64(len(key))) // makes the hash depend on where the key ends
	_, _ = d.Write(key)               // never fails
	_, _ = d.Write(val)
	return d.Sum64()
}

const rowSize = 24

// ErrRow means that a stored Sum cannot be decoded.
var ErrRow = errors.New("stored row checksum is damaged")

// Encode encodes s for storage in a row of its own, which the sum does not cover. at identifies the
// database state that s describes: a journal sequence number or a raft log index.
func (s Sum) Encode(at uint64) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, rowSize), at)
	b = binary.BigEndian.AppendUint64(b, s.Rows)
	return binary.BigEndian.AppendUint64(b, s.Hash)
}

// Parse decodes the output of [Sum.Encode]. It returns ErrRow if row is malformed.
func Parse(row []byte) (s Sum, at uint64, err error) {
	if len(row) != rowSize {
		return Sum{}, 0, ErrRow
	}
	s = Sum{Rows: binary.BigEndian.Uint64(row[8:]), Hash: binary.BigEndian.Uint64(row[16:])}
	return s, binary.BigEndian.Uint64(row), nil
}
