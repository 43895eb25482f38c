package fsm

import (
	"fmt"
	"sync"

	"tramxa/appliance/journal"
)

// marks holds the state hashes that this node and the leader computed for MarkState commands. Hashing
// reads the whole state, so it runs in the background on a read snapshot.
type marks struct {
	mu       sync.Mutex
	work     sync.WaitGroup
	own      map[uint64]journal.Hash
	leader   map[uint64]journal.Hash
	diverged error
}

const keepMarks = 8

func newMarks() *marks {
	return &marks{own: map[uint64]journal.Hash{}, leader: map[uint64]journal.Hash{}}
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
	if said, both := m.leader[index]; ok && both && own != said && m.diverged == nil {
		m.diverged = fmt.Errorf("state at index %d differs from the leader's", index)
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

// Diverged returns an error once this node's state hash has differed from the leader's.
func (f *FSM) Diverged() error {
	f.marks.mu.Lock()
	defer f.marks.mu.Unlock()
	return f.marks.diverged
}
