// Package badgerext provides operations on a badger database that its API lacks.
//
// It depends on badger's unexported fields and table format. The tests of package store fail if an
// update of badger changes them.
package badgerext

import (
	"reflect"
	"sync"

	"github.com/dgraph-io/badger/v4/skl"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/ristretto/v2/z"

	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/pagecache"
)

// Memtable returns the memtable that takes new rows. Only a write through badger replaces it.
func Memtable(db kv.DB) *skl.Skiplist {
	return *field[*skl.Skiplist](reflect.ValueOf(db).Elem().FieldByName("mt").Elem(), "sl")
}

// FreeIdleBuffers empties badger's pool of buffers for building tables, which no option limits. During a long
// series of writes each of its eight buffers grows to twice a memtable's size, and together they fill the heap.
func FreeIdleBuffers(db kv.DB) {
	pool := reflect.ValueOf(db).Elem().FieldByName("allocPool")
	for range pool.Elem().FieldByName("allocCh").Len() {
		(*z.AllocatorPool)(pool.UnsafePointer()).Get(0, "").Release()
	}
}

// ReleaseTables takes the pages of badger's tables out of the process's resident memory. Badger maps its
// tables but works on decrypted copies of their blocks, so a scan or a compaction makes the whole view
// resident. The pages stay in the page cache until the system needs the memory.
func ReleaseTables(db kv.DB) {
	eachTable(db, func(t *table.Table) { pagecache.Release(t.Data) })
}

// VerifyBlocks is like badger's VerifyChecksum, but calls progress after each table. It may panic on a corrupt block.
func VerifyBlocks(db kv.DB, progress func()) error {
	var tables []*table.Table
	eachTable(db, func(t *table.Table) {
		t.IncrRef()
		tables = append(tables, t)
	})
	defer func() {
		for _, t := range tables {
			_ = t.DecrRef() // if a compacted table cannot be deleted, the next start deletes it
		}
	}()
	for _, t := range tables {
		if err := t.VerifyChecksum(); err != nil {
			return err
		}
		progress()
	}
	return nil
}

// eachTable calls fn for every table, with the table's level locked.
func eachTable(db kv.DB, fn func(*table.Table)) {
	levels := reflect.ValueOf(db).Elem().FieldByName("lc").Elem().FieldByName("levels")
	for i := range levels.Len() {
		level := levels.Index(i).Elem()
		mu := field[sync.RWMutex](level, "RWMutex")
		mu.RLock() // a table stays mapped while it is in a level
		for _, t := range *field[[]*table.Table](level, "tables") {
			fn(t)
		}
		mu.RUnlock()
	}
}

// field returns the address of a field of the struct s. It panics unless the field has type T.
func field[T any](s reflect.Value, name string) *T {
	f := s.FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*T)
}
