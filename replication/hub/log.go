package hub

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"tramxa/replication/fsm"
	"tramxa/replication/snapsend"
)

// walStore is a *wal.WAL. Naming that type in a field would compile its generic map in every
// package that uses a Hub (see package kv).
type walStore interface {
	raft.LogStore
	raft.MonotonicLogStore
	raft.StableStore
	Close() error
}

// raftStore is raft's log and stable store on disk.
type raftStore struct {
	walStore
	meta       *metadb.BoltMetaDB
	checkSpace func() error // returns an error while the disk is too full for new entries; may be nil

	verify    bool          // entries are commands of package fsm, with checksums
	damaged   atomic.Uint64 // index of the newest damaged entry that was read; 0: none
	sealed    atomic.Bool   // a new segment could not be started, which is retried only by openLog
	repairing sync.Mutex    // held by Hub.repairLog
}

// StoreLog and StoreLogs fail while the disk is nearly full, to leave the remaining space for
// the state.
func (s *raftStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

func (s *raftStore) StoreLogs(l []*raft.Log) error {
	if s.checkSpace != nil {
		if err := s.checkSpace(); err != nil {
			return err
		}
	}
	// A node stops at a damaged command, so one from a leader's bad disk must not be stored.
	if i := slices.IndexFunc(l, s.isDamaged); i >= 0 {
		return fmt.Errorf("raft log entry %d fails its checksum", l[i].Index)
	}
	err := s.walStore.StoreLogs(l)
	if errors.Is(err, types.ErrSealed) {
		s.sealed.Store(true)
	}
	return err
}

// GetLog reads an entry, and notes a damaged one for Hub.repairLog. raft-wal verifies
// checksums only at the end of the log.
func (s *raftStore) GetLog(index uint64, l *raft.Log) error {
	err := s.walStore.GetLog(index, l)
	if errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, wal.ErrClosed) {
		return err
	}
	if err == nil && l.Index == index && !s.isDamaged(l) {
		return nil
	}
	if first, _ := s.FirstIndex(); index < first { // raft-wal still reads dropped entries of its last segment
		return raft.ErrLogNotFound
	}
	if index > s.damaged.Load() {
		s.damaged.Store(index) // if a concurrent call wins, this entry is read again
	}
	return err
}

func (s *raftStore) isDamaged(l *raft.Log) bool {
	return s.verify && (l.Type == raft.LogCommand) != fsm.HasChecksum(l.Data)
}

// repairLog drops the log up to a damaged entry that the state already contains, after taking a
// snapshot. Nodes that need those entries then get the snapshot.
func (h *Hub) repairLog() {
	index := h.logs.damaged.Load()
	if index == 0 || index > h.raft.AppliedIndex() || !h.logs.damaged.CompareAndSwap(index, 0) {
		return
	}
	h.work.Go(func() {
		h.logs.repairing.Lock()
		defer h.logs.repairing.Unlock()
		first, err := h.logs.FirstIndex()
		if err != nil || first == 0 || first > index {
			return
		}
		if err = h.Snapshot(context.Background()); err == nil {
			var list []*raft.SnapshotMeta
			if list, err = h.snaps.List(); len(list) > 0 && list[0].Index >= index {
				err = h.logs.DeleteRange(first, index)
			}
		}
		h.o.Log.Warn("the raft log has a damaged entry; a snapshot replaces it", "index", index, "error", err)
	})
}

// newRaft starts raft, which panics on a log entry that it cannot read.
func (h *Hub) newRaft(conf *raft.Config) (r *raft.Raft, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: a raft log entry is damaged: %v", ErrLogLost, p)
		}
	}()
	snapshots := snapsend.Sender{Config: h.transportConfig(conf), MaxTimeout: h.o.Timeouts.Stall, Progress: h.progressOf}
	return raft.NewRaft(conf, h.fsm, h.logs, h.logs, h.snaps, throttledTransport{h.trans, h.calls, snapshots})
}

// openLog opens or creates the store in dir. It blocks if another process has the store open,
// so callers open the state database first, which fails in that case.
func openLog(dir string, segmentSize int, log hclog.Logger) (*raftStore, error) {
	return openLogOn(logFS{}, dir, segmentSize, log)
}

// openLogOn is openLog on the given file system, for tests.
func openLogOn(disk types.VFS, dir string, segmentSize int, log hclog.Logger) (*raftStore, error) {
	meta := new(metadb.BoltMetaDB)
	filer := recoveringFiler{segment.NewFiler(dir, disk)}
	err := createMeta(dir)
	if err == nil {
		err = finishRotation(dir, meta, filer)
	}
	var w *wal.WAL
	if err == nil {
		w, err = wal.Open(dir, wal.WithMetaStore(meta), wal.WithSegmentFiler(filer), wal.WithLogger(log), wal.WithSegmentSize(segmentSize))
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("raft log: %w", err), meta.Close())
	}
	return &raftStore{walStore: w, meta: meta}, nil
}

// Close closes the log and its meta database, also where raft-wal had closed
// neither because opening failed.
func (s *raftStore) Close() error { return errors.Join(s.walStore.Close(), s.meta.Close()) }
