package store

import (
	"encoding/binary"
	"errors"
	"log/slog"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/rowsum"
)

// TestCommitsMatchAMap commits random rows and deletions, some in more than one of badger's batches. A reader must
// see exactly the commits that precede it, also after the view is reopened.
func TestCommitsMatchAMap(t *testing.T) {
	key, err := viewKey(journal.Key{})
	if err != nil {
		t.Fatal(err)
	}
	size, err := ViewOptions{}.defaults()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	open := func() *view {
		v, err := openView(dir, size, key, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	const keys = 16_000
	keyOf := func(i int) []byte { return binary.BigEndian.AppendUint64(nil, uint64(i)) }
	check := func(txn kv.Txn, want map[int]string) {
		t.Helper()
		for i := 0; i < keys; i += 7 {
			var got []byte
			item, err := kv.Get(txn, keyOf(i))
			if err == nil {
				got, err = item.ValueCopy(nil)
			}
			if val, exists := want[i]; exists && err != nil || !exists && !errors.Is(err, badger.ErrKeyNotFound) || string(got) != val {
				t.Fatalf("row %d: got %d bytes and error %v, want %d bytes (exists: %v)", i, len(got), err, len(val), exists)
			}
		}
	}
	v, rng, want := open(), rand.New(rand.NewPCG(1, 2)), map[int]string{}
	for seq, every := range []int{1, 100, 3, 1} {
		reader, _, done := v.read()
		before := maps.Clone(want)
		var rows []rowChange
		for i := 0; i < keys; i += every {
			if rng.IntN(4) == 0 {
				rows = append(rows, rowChange{keyOf(i), nil})
				delete(want, i)
				continue
			}
			val := make([]byte, rng.IntN(3)*50)
			for j := range val {
				val[j] = byte(rng.Uint32())
			}
			rows, want[i] = append(rows, rowChange{keyOf(i), val}), string(val)
		}
		if err := v.commit(rows, journal.Seq(seq+1), rowsum.Sum{}); err != nil {
			t.Fatal(err)
		}
		check(reader, before)
		done()
	}
	last := v.seq()
	if err := v.close(); err != nil {
		t.Fatal(err)
	}
	v = open()
	defer v.close()
	txn := kv.Begin(v.db, stamp(last), false)
	defer txn.Discard()
	check(txn, want)
}
