package register

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
)

// EachRow calls fn for each flushed row of a station in key order; these rows make up a
// checkpoint. key and val are valid until fn returns. Rows stops at the first error from fn and
// returns it.
func EachRow(txn kv.Txn, station journal.Station, fn func(key, val []byte) error) error {
	it := kv.NewIterator(txn, badger.IteratorOptions{Prefix: KeyPrefix(station)})
	defer it.Close()
	for it.Rewind(); it.Valid(); it.Next() {
		item := it.Item()
		if err := item.Value(func(val []byte) error { return fn(item.Key(), val) }); err != nil {
			return err
		}
	}
	return nil
}

// Hash returns the hash and the number of a station's rows. Registers built from the same
// records have the same hash. It is the SHA-256 of the data level followed by every key and
// value in key order, each prefixed with its length (8 bytes, big endian).
func Hash(txn kv.Txn, station journal.Station) (h journal.Hash, rows int, err error) {
	return HashOf(func(row func(key, val []byte) error) error { return EachRow(txn, station, row) })
}

// HashOf is like [Hash] but hashes the rows that the iterator visit yields.
func HashOf(visit func(row func(key, val []byte) error) error) (h journal.Hash, rows int, err error) {
	sum := sha256.New()
	var size [8]byte
	put := func(b []byte) {
		binary.BigEndian.PutUint64(size[:], uint64(len(b)))
		sum.Write(size[:])
		sum.Write(b)
	}
	err = visit(func(key, val []byte) error {
		if rows == 0 {
			sum.Write([]byte{levelIn(key, val)})
		}
		put(key)
		put(val)
		rows++
		return nil
	})
	if rows == 0 {
		sum.Write([]byte{1})
	}
	sum.Sum(h[:0])
	return h, rows, err
}

// levelIn returns the data level recorded in a station's first row.
func levelIn(key, val []byte) uint8 {
	if len(key) == 5 && table(key[4]) == tabApplied && len(val) == 9 {
		return val[8]
	}
	return 1
}
