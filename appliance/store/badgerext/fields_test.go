package badgerext

import (
	"testing"

	"github.com/dgraph-io/badger/v4"
)

func TestVerifyBlocksReportsEachTable(t *testing.T) {
	o := badger.DefaultOptions(t.TempDir()).WithLogger(nil).WithMemTableSize(8 << 20).WithValueLogFileSize(1 << 20).WithNumCompactors(0)
	for want := range 3 { // each Close writes one table
		db, err := badger.Open(o)
		if err != nil {
			t.Fatal(err)
		}
		got := 0
		if err := VerifyBlocks(db, func() { got++ }); err != nil || got != want {
			t.Errorf("got %d steps, %v, want %d steps", got, err, want)
		}
		if err := db.Update(func(txn *badger.Txn) error { return txn.Set([]byte("key"), []byte("value")) }); err != nil {
			t.Error(err)
		}
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
