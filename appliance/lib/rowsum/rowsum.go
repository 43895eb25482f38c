// Package rowsum proves that who reads all rows of a database got all of them.
//
// Badger takes a block that it cannot read for the end of its table: an iteration
// ends early without an error, a row looks absent, and a compaction writes a shorter
// table whose checksums are fine. A Sum is kept beside the rows, in a row of its own,
// moved by every change in the transaction of that change. Whoever reads all rows
// makes the Sum anew and compares with ==.
//
// It finds accidents. It is no seal: who can write rows can write the Sum.
package rowsum

import (
	"encoding/binary"
	"errors"

	"github.com/cespare/xxhash/v2"
)

// Sum is the number of a set of rows and a hash of them in any order. The zero
// value is that of no rows.
type Sum struct {
	Rows uint64
	Hash uint64 // of each row, added up
}

// Add counts a row in.
func (s *Sum) Add(key, val []byte) {
	s.Rows++
	s.Hash += hash(key, val)
}

// Remove takes out a row that was counted in with the same value.
func (s *Sum) Remove(key, val []byte) {
	s.Rows--
	s.Hash -= hash(key, val)
}

func hash(key, val []byte) uint64 {
	var d xxhash.Digest
	d.ResetWithSeed(uint64(len(key))) // else a byte could go from the key to the value unseen
	_, _ = d.Write(key)               // a hash takes everything
	_, _ = d.Write(val)
	return d.Sum64()
}

const rowSize = 24

// ErrRow says that what should be the row of a Sum is none.
var ErrRow = errors.New("the row with the sum of all rows is damaged")

// Row is the Sum as the value of its own row, which it does not count. at says for
// which state of the rows it holds: a record's sequence, an index of the log.
func (s Sum) Row(at uint64) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, rowSize), at)
	b = binary.BigEndian.AppendUint64(b, s.Rows)
	return binary.BigEndian.AppendUint64(b, s.Hash)
}

// Parse reads what Row made. The error is ErrRow.
func Parse(row []byte) (s Sum, at uint64, err error) {
	if len(row) != rowSize {
		return Sum{}, 0, ErrRow
	}
	s = Sum{Rows: binary.BigEndian.Uint64(row[8:]), Hash: binary.BigEndian.Uint64(row[16:])}
	return s, binary.BigEndian.Uint64(row), nil
}
