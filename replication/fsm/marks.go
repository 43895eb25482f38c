package fsm

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/vfs"
)

// divergedFile exists in the FSM's directory while the state is known to differ from the leader's.
// It is outside the database because a database rebuilt from this node's snapshot differs too.
const divergedFile = "DIVERGED"

// marks holds the state hashes that this node and the leader computed for MarkState commands. Hashing
// reads the whole state, so it runs in the background on a read snapshot.
type marks struct {
	file string // path of divergedFile
	log  *slog.Logger

	mu       sync.Mutex
	work     sync.WaitGroup
	own      map[uint64]journal.Hash
	leader   map[uint64]journal.Hash
	compared uint64 // marks up to this index no longer change diverged
	diverged error
}

const keepMarks = 8

func newMarks(o Options) *marks {
	m := &marks{file: filepath.Join(o.Dir, divergedFile), log: o.Log, own: map[uint64]journal.Hash{}, leader: map[uint64]journal.Hash{}}
	if _, err := vfs.ReadFile(vfs.OS, m.file, 256); !errors.Is(err, fs.ErrNotExist) {
		m.diverged = errors.Join(errors.New("state differs from the leader's, as found before the last restart"), err)
	}
	return m
}

func (f *FSM) startMark(index uint64) {
	p, err := f.pin()
	if err != nil {
		return
	}
	f.marks.work.Go(func() {
		defer p.release()
		h, err := p.Hash()
		err = f.stopIfDamaged(err)
		if err != nil {
			f.o.Log.Error("cannot compute the state hash", "index", index, "error", err)
			return
		}
		f.marks.setOwn(index, h)
	})
}

func (m *marks) setOwn(index uint64, h journal.Hash) { m.put(m.own, index, h) }

func (m *marks) setLeader(index uint64, h journal.Hash) { m.put(m.leader, index, h) }

func (m *marks) put(in map[uint64]journal.Hash, index uint64, h journal.Hash) {
	m.mu.Lock()
	defer m.mu.Unlock()
	in[index] = h
	if len(in) > keepMarks {
		delete(in, oldest(in))
	}
	own, ok := m.own[index]
	if said, both := m.leader[index]; ok && both && index > m.compared {
		m.record(index, own == said)
	}
}

// record stores whether the state at index equals the leader's. The caller must hold m.mu.
func (m *marks) record(index uint64, equal bool) {
	m.compared = max(m.compared, index)
	var err error
	switch {
	case !equal:
		m.diverged = fmt.Errorf("state at index %d differs from the leader's", index)
		err = vfs.WriteFileAtomic(vfs.OS, m.file, fmt.Appendln(nil, m.diverged), 0o600)
	case m.diverged != nil:
		m.diverged = nil
		if err = vfs.OS.Remove(m.file); err == nil {
			err = vfs.OS.SyncDir(filepath.Dir(m.file))
		}
	}
	if err != nil {
		m.log.Error("cannot store the result of the state comparison", "index", index, "error", err)
	}
}

// restored clears a divergence if a snapshot at index to, which replaced the state at index from,
// came from another node. This node's own snapshots are never ahead of its state, unless it is empty.
func (m *marks) restored(from, to uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if from > 0 && to > from {
		m.record(to, true)
	}
}

func oldest(in map[uint64]journal.Hash) uint64 {
	low := ^uint64(0)
	for index := range in {
		low = min(low, index)
	}
	return low
}

func (m *marks) wait() { m.work.Wait() }

// MarkedHash returns this node's state hash for the MarkState at index. It returns false if the
// hash is still being computed or is no longer retained.
func (f *FSM) MarkedHash(index uint64) (journal.Hash, bool) {
	f.marks.mu.Lock()
	defer f.marks.mu.Unlock()
	h, ok := f.marks.own[index]
	return h, ok
}

// Diverged returns an error once this node's state hash has differed from the leader's. The error
// persists across restarts, until a later comparison agrees or the leader's snapshot replaces the state.
func (f *FSM) Diverged() error {
	f.marks.mu.Lock()
	defer f.marks.mu.Unlock()
	return f.marks.diverged
}
