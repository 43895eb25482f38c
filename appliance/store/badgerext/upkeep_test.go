package badgerext

import (
	"bytes"
	"runtime/pprof"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dgraph-io/badger/v4"
)

func TestCompactorsRunOnlyAroundWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, err := badger.OpenManaged(badger.DefaultOptions(t.TempDir()).WithLogger(nil).WithNumCompactors(2).
			WithMemTableSize(8 << 20).WithValueLogFileSize(16 << 20).WithBlockCacheSize(1 << 20))
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		u := StartUpkeep(db)
		defer u.Stop()
		expect := func(when string, want int) {
			time.Sleep(2 * pauseAfter)
			var stacks bytes.Buffer
			_ = pprof.Lookup("goroutine").WriteTo(&stacks, 2)
			if got := bytes.Count(stacks.Bytes(), []byte(".runCompactor(")); got != want {
				t.Errorf("%s: got %d compactors, want %d", when, got, want)
			}
		}
		expect("idle", 0)
		u.BeginWrite()
		expect("during a write", 2)
		u.EndWrite()
		expect("after a write", 0)
	})
}
