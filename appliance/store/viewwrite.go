package store

import (
	"encoding/binary"
	"math"

	"github.com/dgraph-io/badger/v4/skl"
	"github.com/dgraph-io/badger/v4/y"

	"tramxa/appliance/lib/kv"
	"tramxa/appliance/store/badgerext"
)

// tombstone is badger's mark of a deleted row, as in its backups.
const tombstone = 1

// maxUnlogged is the size of the largest value that write inserts itself. A memtable that is not full
// has room for much more.
const maxUnlogged = 64 << 10

// write stores rows at timestamp at. It must not run concurrently with another write or with close.
//
// Most rows go directly into badger's memtable. Badger's write-ahead log, which no option disables, sets up
// a cipher for each row, and is of no use: a view that was not closed cleanly is discarded. The rows need
// no transaction, because readers see no row before commit. This saves a quarter of an import's CPU time.
func (v *view) write(rows []rowChange, at uint64) error {
	v.upkeep.BeginWrite()
	defer v.upkeep.EndWrite()
	defer badgerext.FreeIdleBuffers(v.db)
	full := kv.Badger(v.db).Opts().MemTableSize
	var mem *skl.Skiplist
	var key []byte
	for _, r := range rows {
		if mem == nil || mem.MemSize() >= full || len(r.val) > maxUnlogged {
			if err := v.writeLogged(r, at); err != nil {
				return err
			}
			mem = badgerext.Memtable(v.db)
			continue
		}
		val := y.ValueStruct{Value: r.val}
		if r.val == nil {
			val.Meta = tombstone
		}
		key = binary.BigEndian.AppendUint64(append(key[:0], r.key...), math.MaxUint64-at) // as y.KeyWithTs
		mem.Put(key, val)
	}
	return nil
}

// writeLogged stores a row through badger, which replaces a full memtable, records the timestamp and
// reports failures.
func (v *view) writeLogged(r rowChange, at uint64) (err error) {
	txn := kv.Begin(v.db, at, true)
	defer txn.Discard()
	if r.val == nil {
		err = txn.Delete(r.key)
	} else {
		err = txn.Set(r.key, r.val)
	}
	if err != nil {
		return err
	}
	return txn.CommitAt(at, nil)
}
