package store

// This file uses unexported fields of badger.DB. Its tests fail if an update of badger changes them.

import (
	"encoding/binary"
	"math"
	"reflect"
	"sync"

	"github.com/dgraph-io/badger/v4/skl"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
	"github.com/dgraph-io/ristretto/v2/z"

	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/pagecache"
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
	defer v.freeIdleBuffers()
	full := kv.Badger(v.db).Opts().MemTableSize
	var mem *skl.Skiplist
	var key []byte
	for _, r := range rows {
		if mem == nil || mem.MemSize() >= full || len(r.val) > maxUnlogged {
			if err := v.writeLogged(r, at); err != nil {
				return err
			}
			mem = *field[*skl.Skiplist](reflect.ValueOf(v.db).Elem().FieldByName("mt").Elem(), "sl") // only a write replaces it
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

// freeIdleBuffers empties badger's pool of buffers for building tables, which no option limits. During a long
// series of writes each of its eight buffers grows to twice a memtable's size, and together they fill the heap.
func (v *view) freeIdleBuffers() {
	pool := reflect.ValueOf(v.db).Elem().FieldByName("allocPool")
	for range pool.Elem().FieldByName("allocCh").Len() {
		(*z.AllocatorPool)(pool.UnsafePointer()).Get(0, "").Release()
	}
}

// releaseTables takes the pages of badger's tables out of the process's resident memory. Badger maps its
// tables but works on decrypted copies of their blocks, so a scan or a compaction makes the whole view
// resident. The pages stay in the page cache until the system needs the memory.
func (v *view) releaseTables() {
	levels := reflect.ValueOf(v.db).Elem().FieldByName("lc").Elem().FieldByName("levels")
	for i := range levels.Len() {
		level := levels.Index(i).Elem()
		mu := field[sync.RWMutex](level, "RWMutex")
		mu.RLock() // a table stays mapped while it is in a level
		for _, t := range *field[[]*table.Table](level, "tables") {
			pagecache.Release(t.Data)
		}
		mu.RUnlock()
	}
}

// field returns the address of a field of the struct s. It panics unless the field has type T.
func field[T any](s reflect.Value, name string) *T {
	f := s.FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*T)
}
