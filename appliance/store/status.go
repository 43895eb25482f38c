package store

import (
	"time"

	"tramxa/appliance/journal"
)

// stats holds counters since Open. It is guarded by statusMu.
type stats struct {
	groups          uint64
	records         uint64
	rebuilds        int
	futileRebuilds  int       // rebuilds with no record in between
	lastRebuild     time.Time // time of the last rebuild
	groupsAtRebuild uint64    // value of groups at that time
	rebuilding      bool
	applied         journal.Seq // of the view
	checkpoint      journal.Seq // of the newest checkpoint known
	rows            uint64      // in that checkpoint
	size            uint64      // rows of the register after the last group
}

// Status is a snapshot of a store's journal position, view, counters and free disk space.
type Status struct {
	Origin     journal.Origin
	Head       journal.Seq // last durable record
	Applied    journal.Seq // last record in the view; below Head only during a rebuild
	AccessHead journal.Seq
	Acked      Cursor
	Checkpoint journal.Seq // newest checkpoint
	Rows       uint64      // rows in that checkpoint
	View       ViewState
	Groups     uint64 // groups written since startup, one fsync each
	Records    uint64
	Rebuilds   int
	Free       uint64 // bytes free on the disk
	Reserve    uint64 // writes stop when Free is below this
	Full       bool
	Rebuilding bool
	Failed     error // if not nil, writes are disabled until restart
}

// Status returns the store's current status. It costs a system call and may be called inside View.
func (s *Store) Status() Status {
	st := Status{Origin: s.origin, Acked: s.Acked(), Reserve: s.o.Reserve}
	st.Head, _ = s.Head()
	st.AccessHead, _ = s.lanes[journal.LaneAccess].Head()
	if free, err := s.fs.Free(s.dir); err == nil {
		st.Free = free
		st.Full = free < s.o.Reserve
	}
	s.statusMu.Lock()
	defer s.statusMu.Unlock()
	st.View, st.Failed = s.viewState, s.failed
	st.Applied, st.Rebuilding = s.stats.applied, s.stats.rebuilding
	st.Checkpoint, st.Rows = s.stats.checkpoint, s.stats.rows
	st.Groups, st.Records, st.Rebuilds = s.stats.groups, s.stats.records, s.stats.rebuilds
	return st
}

func (s *Store) markReady(seq journal.Seq) {
	s.statusMu.Lock()
	defer s.statusMu.Unlock()
	s.stats.applied, s.stats.rebuilding = seq, false
}
