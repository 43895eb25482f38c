package badgerext

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/lib/kv"
	"tramxa/appliance/lib/pagecache"
	"tramxa/appliance/lib/runner"
)

//go:linkname stopCompactions github.com/dgraph-io/badger/v4.(*DB).stopCompactions
func stopCompactions(*badger.DB)

//go:linkname startCompactions github.com/dgraph-io/badger/v4.(*DB).startCompactions
func startCompactions(*badger.DB)

// pauseAfter is how long the compactors run after a write. They take up to a second to start.
const pauseAfter = 5 * time.Second

// Upkeep runs a database's compactors and ReleaseTables only while the database is in use. Together they poll
// 50 times a second, which no option of badger changes. An Upkeep is safe for concurrent use.
type Upkeep struct {
	db                  kv.DB
	wake, stopReleasing func()
	readers             atomic.Int32
	paused              atomic.Bool // the compactors are stopped; changes with mu held

	mu      sync.Mutex
	timer   *time.Timer // calls pause
	writers int
	stopped bool
}

// StartUpkeep returns the Upkeep of a database that was just opened.
func StartUpkeep(db kv.DB) *Upkeep {
	u := &Upkeep{db: db}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.wake, u.stopReleasing = pagecache.Watch(func() { ReleaseTables(db) }, func() bool { return u.readers.Load() > 0 || !u.paused.Load() })
	u.timer = runner.AfterFunc(pauseAfter, u.pause)
	return u
}

// BeginRead marks the database as being read until EndRead.
func (u *Upkeep) BeginRead() {
	u.readers.Add(1)
	u.wake()
}

// EndRead undoes one BeginRead.
func (u *Upkeep) EndRead() { u.readers.Add(-1) }

// BeginWrite keeps the compactors running until EndWrite. Without them, writes block once level 0 is full.
func (u *Upkeep) BeginWrite() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.writers++
	if !u.stopped && u.paused.Swap(false) {
		startCompactions(kv.Badger(u.db))
		u.wake()
	}
}

// EndWrite undoes one BeginWrite.
func (u *Upkeep) EndWrite() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.writers--
	u.timer.Reset(pauseAfter)
}

// pause stops the compactors unless they have work.
func (u *Upkeep) pause() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.stopped || u.writers > 0 {
		return
	}
	db := kv.Badger(u.db)
	if slices.ContainsFunc(db.Levels(), func(l badger.LevelInfo) bool { return l.Adjusted >= 1 || l.Level == 0 && l.Score >= 1 }) {
		u.timer.Reset(pauseAfter)
		return
	}
	stopCompactions(db)
	u.paused.Store(true)
}

// Stop must be called before the database is closed, which unmaps the tables.
func (u *Upkeep) Stop() {
	u.stopReleasing()
	u.mu.Lock()
	defer u.mu.Unlock()
	u.stopped = true
	u.timer.Stop()
}
