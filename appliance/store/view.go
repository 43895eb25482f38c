package store

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/badblocks"
	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/rowsum"
	"tramxa/appliance/register"
	"tramxa/appliance/store/badgerext"
)

// view is the open badger database that holds the register. A record's commit timestamp is its
// sequence plus 1, so that sequence 0 has a timestamp too.
type view struct {
	db  kv.DB
	dir string

	applied       atomic.Uint64        // sequence of the last committed record
	sum           rowsum.Sum           // checksum of the committed rows; used by the writer
	lookups       register.LookupCache // used by the writer during an import
	upkeep        *badgerext.Upkeep    // must be told of reads and writes
	badBlocksSeen atomic.Uint64        // value of badblocks.Count when the rows were last known to be intact
	scanned       atomic.Int64         // Unix time at which the rows last matched their checksum

	// The readers share these caches. A rebuilt view starts with empty ones.
	derived   register.Slot
	territory register.TerritoryCache

	mu      sync.Mutex
	readers map[uint64]int // open read transactions by their timestamp
}

func stamp(seq journal.Seq) uint64 { return uint64(seq) + 1 }

// viewOptions returns badger's options; size must have its defaults applied. Blocks are
// verified on read. Whole files are verified before opening (marker.go), because badger panics
// on a damaged block while it opens a table. Blocks are compressed with snappy, whose decoding
// errors package badblocks counts.
func viewOptions(dir string, size ViewOptions, key []byte, log *slog.Logger) badger.Options {
	o := badger.DefaultOptions(dir).
		WithSyncWrites(false). // durability comes from the journal
		WithMemTableSize(size.MemTable).WithNumMemtables(2).
		WithBaseTableSize(256 << 10). // a compaction holds up to 18 builders, each several times this size
		WithNumLevelZeroTables(6).WithNumLevelZeroTablesStall(10).WithNumCompactors(2).
		WithValueThreshold(1 << 20).WithValueLogFileSize(16 << 20).
		WithBlockCacheSize(size.BlockCache).WithIndexCacheSize(size.IndexCache).
		WithCompression(options.Snappy).
		WithChecksumVerificationMode(options.OnBlockRead).WithVerifyValueChecksum(true).
		WithNumVersionsToKeep(1).WithDetectConflicts(false).WithMetricsEnabled(false).
		WithNumGoroutines(2).
		WithBypassLockGuard(true).                                               // the store has its own; a forking process can prolong this one
		WithEncryptionKey(key).WithEncryptionKeyRotationDuration(math.MaxInt64). // always use the key from ensureDataKey
		WithLogger(badgerLog{log})
	o.TableSizeMultiplier = 1 // a table's builder takes twice its size; with 2 that is 32 MiB at the lowest level
	return o
}

// openView opens the database in dir. It converts badger's panics on damaged files to errors.
func openView(dir string, size ViewOptions, key []byte, log *slog.Logger) (*view, error) {
	return openDB(viewOptions(dir, size, key, log))
}

// openWithoutCompaction is like openView but disables compaction, so that the tables that are
// read are the ones left after close.
func openWithoutCompaction(dir string, size ViewOptions, key []byte, log *slog.Logger) (*view, error) {
	return openDB(viewOptions(dir, size, key, log).WithNumCompactors(0))
}

func openDB(o badger.Options) (v *view, err error) {
	defer func() {
		if p := recover(); p != nil {
			v, err = nil, fmt.Errorf("open the view: %v", p)
		}
	}()
	if err := ensureDataKey(o.Dir, o.EncryptionKey); err != nil {
		return nil, err
	}
	v = &view{dir: o.Dir, readers: map[uint64]int{}}
	v.badBlocksSeen.Store(badblocks.Count())
	if v.db, err = badger.OpenManaged(o); err != nil {
		return nil, fmt.Errorf("open the view: %w", err)
	}
	v.upkeep = badgerext.StartUpkeep(v.db)
	return v, nil
}

// closeTimeout limits the wait for badger to close: after a failed write, its flusher can block
// forever.
const closeTimeout = 30 * time.Second

// close flushes and closes the database.
func (v *view) close() error {
	done := make(chan error, 1)
	go func() {
		defer func() {
			if p := recover(); p != nil {
				done <- fmt.Errorf("close the view: %v", p)
			}
		}()
		v.upkeep.Stop()
		done <- v.db.Close()
	}()
	limit := time.NewTimer(closeTimeout)
	defer limit.Stop()
	select {
	case err := <-done:
		return err
	case <-limit.C:
		return errors.New("close the view: timed out")
	}
}

func (v *view) seq() journal.Seq { return journal.Seq(v.applied.Load()) }

// read begins a read transaction at the applied sequence. done must be called.
func (v *view) read() (txn kv.Txn, seq journal.Seq, done func()) {
	v.mu.Lock()
	defer v.mu.Unlock()
	seq = v.seq()
	at := stamp(seq)
	v.readers[at]++
	v.upkeep.BeginRead()
	txn = kv.Begin(v.db, at, false)
	return txn, seq, func() {
		txn.Discard()
		v.upkeep.EndRead()
		v.mu.Lock()
		defer v.mu.Unlock()
		if v.readers[at]--; v.readers[at] == 0 {
			delete(v.readers, at)
		}
	}
}

// A rowChange is a row to write. A nil val deletes the row.
type rowChange struct{ key, val []byte }

// maxKey is badger's limit on a key's length, which only its transactions check.
const maxKey = 65000

// changedRows empties reg's write buffer, and returns its rows in key order.
func changedRows(reg *register.Tx) ([]rowChange, error) {
	n, _ := reg.Buffered()
	rows := make([]rowChange, 0, n+1) // commit adds one
	err := reg.Spill(func(key, val []byte) error {
		if len(key) > maxKey {
			return fmt.Errorf("a key of %d bytes is too long", len(key))
		}
		rows = append(rows, rowChange{key, val})
		return nil
	})
	return rows, err
}

// commit writes rows and makes the result visible as the state at sequence last, with checksum sum. It lets
// badger discard versions that no reader needs.
func (v *view) commit(rows []rowChange, last journal.Seq, sum rowsum.Sum) error {
	if err := v.write(append(rows, rowChange{sumKey, sum.Encode(uint64(last))}), stamp(last)); err != nil {
		return fmt.Errorf("commit the view: %w", err)
	}
	v.sum = sum
	v.mu.Lock()
	defer v.mu.Unlock()
	v.applied.Store(uint64(last))
	keep := stamp(last)
	for at := range v.readers {
		keep = min(keep, at)
	}
	v.db.SetDiscardTs(keep)
	return nil
}

// fits reports whether the given rows and bytes of keys and values fit in one of badger's batches, which
// bounds the memory of a group. Badger adds 12 bytes per row, and the checksum is a row too.
func (v *view) fits(rows, bytes int) bool {
	return int64(rows)+3 < v.db.MaxBatchCount() && int64(bytes+12*rows)+128 < v.db.MaxBatchSize()
}

// badgerLog forwards badger's warnings and errors. Its messages contain file names and numbers,
// never keys or values.
type badgerLog struct{ log *slog.Logger }

func (l badgerLog) Errorf(f string, a ...any)   { l.log.Error("view: " + fmt.Sprintf(f, a...)) }
func (l badgerLog) Warningf(f string, a ...any) { l.log.Warn("view: " + fmt.Sprintf(f, a...)) }
func (l badgerLog) Infof(string, ...any)        {}
func (l badgerLog) Debugf(string, ...any)       {}
