package fsm

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
	"github.com/dgraph-io/ristretto/v2/z"

	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/vfs"
)

// These sizes determine how much fits in one transaction. They are not configurable, because
// whether a record can be folded must not depend on the node.
const (
	memTable       = 64 << 20
	memTables      = 3
	valueThreshold = 4 << 10
)

// Smaller sizes for a database that is filled from a snapshot and receives no transactions.
// Badger holds several tables in memory, raw and compressed, while it builds them.
const (
	leanMemTable  = 1 << 20
	leanBaseTable = 128 << 10 // the lowest level, which a snapshot fills, has tables 32 times as large
)

const (
	currentFile = "CURRENT"
	dirPrefix   = "state-"
	badPrefix   = "bad-"
)

// database is an open badger database that tracks its readers.
type database struct {
	kv.DB
	dir    string
	unlock func() error

	mu     sync.Mutex
	pins   map[uint64]int // read timestamp → readers
	closed bool           // no new readers; the last reader closes badger
	top    uint64         // versions older than this may be discarded
	done   chan struct{}  // closed when badger is closed

	closeErr error // valid once done is closed
}

func badgerOptions(dir string, o Options, sync bool) badger.Options {
	b := badger.DefaultOptions(dir).
		WithSyncWrites(sync).WithBypassLockGuard(ownLock).
		WithMemTableSize(memTable).WithNumMemtables(memTables).
		WithNumCompactors(2).WithNumLevelZeroTables(5).
		WithValueThreshold(valueThreshold).WithValueLogFileSize(o.ValueLogFile).
		WithBlockCacheSize(o.BlockCache).WithIndexCacheSize(o.IndexCache).
		WithCompression(options.Snappy).
		WithChecksumVerificationMode(options.OnBlockRead).WithVerifyValueChecksum(true).
		WithNumVersionsToKeep(1).WithDetectConflicts(false).WithMetricsEnabled(false).
		WithLogger(badgerLogger{o.Log})
	if o.lean {
		b = b.WithMemTableSize(leanMemTable).WithBaseTableSize(leanBaseTable)
	}
	return b
}

// openDatabase locks dir, opens badger and converts its panics on damaged files into errors.
//
// Badger 4.9.6 creates a memtable file and then sets its size. A kill in between leaves an empty file.
// The next open sizes that file but fails, and the open after that removes it. So openDatabase retries.
// It never touches the file itself, because another process may be creating it. This hides no data
// loss: readTxnHistory detects a missing transaction.
func openDatabase(dir string, o Options, sync bool) (db *database, err error) {
	unlock, err := lockDatabase(dir)
	if err != nil {
		return nil, err
	}
	for range memTables + 1 { // a kill leaves one empty file, a power loss at most one per memtable
		if db, err = tryDatabase(dir, o, sync); err == nil || !strings.Contains(err.Error(), z.NewFile.Error()) {
			break
		}
		o.Log.Warn("found an incomplete memtable file; retrying", "database", dir)
	}
	if err != nil {
		return nil, errors.Join(err, unlock())
	}
	db.unlock = unlock
	return db, nil
}

func tryDatabase(dir string, o Options, sync bool) (db *database, err error) {
	defer func() {
		if p := recover(); p != nil {
			db, err = nil, fmt.Errorf("badger panicked: %v", p)
		}
	}()
	b, err := badger.OpenManaged(badgerOptions(dir, o, sync))
	if err != nil {
		if strings.Contains(err.Error(), "Another process is using") { // badger's lock on Windows
			return nil, fmt.Errorf("%w: %s", ErrInUse, dir)
		}
		return nil, err
	}
	return &database{DB: b, dir: dir, pins: map[uint64]int{}, done: make(chan struct{})}, nil
}

// pin keeps badger from discarding the row versions visible at ts. It returns false if d is closing.
func (d *database) pin(ts uint64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return false
	}
	d.pins[ts]++
	return true
}

func (d *database) unpin(ts uint64) {
	d.mu.Lock()
	if d.pins[ts]--; d.pins[ts] == 0 {
		delete(d.pins, ts)
	}
	last := d.closed && len(d.pins) == 0
	d.discard()
	d.mu.Unlock()
	if last {
		d.shut()
	}
}

// advance lets badger discard row versions older than timestamp ts once no reader needs them.
func (d *database) advance(ts uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.top = ts
	d.discard()
}

func (d *database) discard() {
	low := d.top
	for ts := range d.pins {
		low = min(low, ts)
	}
	if low > 0 && !d.closed {
		d.SetDiscardTs(low)
	}
}

// close closes badger when the last reader has gone.
func (d *database) close() {
	d.mu.Lock()
	already := d.closed
	d.closed = true
	idle := len(d.pins) == 0
	d.mu.Unlock()
	if idle && !already {
		d.shut()
	}
}

// Close closes badger at once, and releases the lock.
func (d *database) Close() error { return errors.Join(d.DB.Close(), d.unlock()) }

func (d *database) shut() {
	d.closeErr = d.Close() // every commit was synced; Close only speeds up the next start
	close(d.done)
}

// badgerLogger logs the format strings of badger's errors and warnings. It drops the arguments,
// which may contain keys with people's names.
type badgerLogger struct{ log *slog.Logger }

func (q badgerLogger) Errorf(format string, _ ...any) {
	q.log.Error("badger", "message", strings.TrimSpace(format))
}
func (q badgerLogger) Warningf(format string, _ ...any) {
	q.log.Warn("badger", "message", strings.TrimSpace(format))
}
func (q badgerLogger) Infof(string, ...any)  {}
func (q badgerLogger) Debugf(string, ...any) {}

// The FSM's directory holds databases named state-<n> and the file CURRENT, which names the
// active one. A damaged database is renamed to bad-<n>.

// errCurrent means that the file CURRENT, which names the active database, is damaged.
var errCurrent = errors.New(currentFile + " does not name a database")

// currentName returns the database name in the file CURRENT, or "" if there is none yet. If the file
// names no database and exactly one exists, the file is repaired; Open verifies that database.
func currentName(dir string) (string, error) {
	b, err := vfs.ReadFile(vfs.OS, filepath.Join(dir, currentFile), 64)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	name := strings.TrimSpace(string(b))
	names, err := vfs.OS.ReadDir(dir)
	names = slices.DeleteFunc(names, func(n string) bool { _, ok := generation(n); return !ok })
	switch {
	case err != nil || slices.Contains(names, name):
		return name, err
	case len(names) == 1:
		return names[0], setCurrent(dir, names[0])
	}
	return "", errCurrent
}

func setCurrent(dir, name string) error {
	return vfs.WriteFileAtomic(vfs.OS, filepath.Join(dir, currentFile), []byte(name+"\n"), 0o600)
}

func generation(name string) (int, bool) {
	n, err := strconv.Atoi(strings.TrimPrefix(name, dirPrefix))
	return n, err == nil && n > 0 && n < math.MaxInt32 && name == dirPrefix+strconv.Itoa(n)
}

func nextName(dir string) (string, error) {
	names, err := vfs.OS.ReadDir(dir)
	if err != nil {
		return "", err
	}
	top := 0
	for _, n := range names {
		if g, ok := generation(dirPrefix + strings.TrimPrefix(n, badPrefix)); ok && strings.HasPrefix(n, badPrefix) {
			top = max(top, g)
		}
		if g, ok := generation(n); ok {
			top = max(top, g)
		}
	}
	return dirPrefix + strconv.Itoa(top+1), nil
}

// sweep removes all databases but keep. They are left by interrupted or completed restores.
func sweep(dir, keep string) error {
	names, err := vfs.OS.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, n := range names {
		if _, ok := generation(n); ok && n != keep {
			if err := os.RemoveAll(filepath.Join(dir, n)); err != nil {
				return err
			}
		}
	}
	return nil
}

// setAside renames a damaged database for inspection, and removes the previous damaged one.
func setAside(dir, name string) error {
	names, err := vfs.OS.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, n := range names {
		if strings.HasPrefix(n, badPrefix) {
			if err := os.RemoveAll(filepath.Join(dir, n)); err != nil {
				return err
			}
		}
	}
	if err := vfs.OS.Rename(filepath.Join(dir, name), filepath.Join(dir, badPrefix+strings.TrimPrefix(name, dirPrefix))); err != nil {
		return err
	}
	return vfs.OS.SyncDir(dir)
}
