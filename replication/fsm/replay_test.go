package fsm_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/hashicorp/raft"

	"tramxa/appliance/journal"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

// past caches a raft log with every kind of command and the state that it produces. Building it
// is the slowest part of many tests.
var past struct {
	log   []*raft.Log
	state journal.Hash
}

func history(t testing.TB) (log []*raft.Log, state journal.Hash) {
	t.Helper()
	if past.log == nil {
		m := open(t, t.TempDir())
		makeHistory(t, m)
		past.log, past.state = m.log, m.hash()
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return slices.Clone(past.log), past.state
}

// makeHistory applies registrations, batches of both lanes out of order and twice,
// units, contacts, releases, a fence.
func makeHistory(t testing.TB, m *machine) {
	t.Helper()
	rng := rand.New(rand.NewPCG(4, 4))
	a, b := grown(t, 7, 300), grown(t, 9, 200)
	for range 30 {
		b.Append(journal.LaneAccess, journal.Envelope{At: 1, Kind: 1, Version: 1}, []byte{4})
	}
	m.do(fsm.InitCluster{At: 1, Incarnation: [8]byte{1, 2}})
	m.register(a)
	m.register(b)
	m.do(fsm.AddUnits{Rows: []fsm.UnitRow{{Code: "23764", Kind: "xa", Name: "Xã Mẫu", Province: "52"}, {Code: "23767", Name: "Phường Mẫu"}}})
	next := map[*replicationtest.Station]journal.Seq{a: 1, b: 1}
	for i := range 60 {
		releases(m, i)
		if i%2 == 0 {
			continue
		}
		s := a
		if i%3 == 0 {
			s = b
		}
		if head, _ := s.Head(0); next[s] <= head {
			v := m.take(s, next[s], 1+rng.IntN(25))
			next[s] = v.Seq + 1
		}
		if i%4 == 1 {
			m.take(s, 1+journal.Seq(rng.IntN(100)), 5) // duplicates and gaps
			m.do(fsm.Contact{At: int64(i), Station: 7, Epoch: 1, Install: [16]byte{9}})
		}
	}
	m.do(fsm.SubmitBatch{At: 9, Batch: cut(t, b, 1, 1, 30)})
	m.do(fsm.FenceStation{At: 10, Station: 9, Epoch: 1})
	if st := m.station(7); st.Lane[0].Seq < 200 || st.Quarantined == 0 {
		t.Fatalf("the history is too short to prove anything: %+v", st)
	}
}

// releases adds round i of release commands: publish, reports from both stations, a stop and a resume.
func releases(m *machine, i int) {
	sequence := uint64(i/12 + 1)
	switch i % 12 {
	case 0:
		m.do(published(sequence))
	case 3, 4:
		m.do(said(7+2*journal.Station(i%2), sequence, fsm.StageTrying))
	case 5, 6:
		m.do(said(7+2*journal.Station(i%2), sequence, []fsm.Stage{fsm.StageRolledBack, fsm.StageConfirmed}[i/12%2]))
	case 8:
		m.do(fsm.SetRing{At: int64(i), Sequence: sequence, Ring: fsm.RingTen, By: "lan"})
	case 9:
		m.do(fsm.SetRing{At: int64(i), Sequence: sequence, Ring: fsm.RingAll})
	}
}

// replay applies a log to a fresh machine in groups of random size.
func replay(t testing.TB, log []*raft.Log, seed uint64) *machine {
	t.Helper()
	m := open(t, t.TempDir())
	m.applyAll(log, rand.New(rand.NewPCG(seed, 1)))
	return m
}

func (m *machine) applyAll(log []*raft.Log, rng *rand.Rand) {
	m.t.Helper()
	for len(log) > 0 {
		n := min(len(log), 1+rng.IntN(20))
		for _, r := range m.ApplyBatch(log[:n]) {
			if err, ok := r.(error); ok {
				m.t.Fatal(err)
			}
		}
		log = log[n:]
	}
}

// memorySink is a raft.SnapshotSink in memory.
type memorySink struct{ bytes.Buffer }

func (*memorySink) ID() string    { return "test" }
func (*memorySink) Cancel() error { return nil }
func (*memorySink) Close() error  { return nil }

func (m *machine) snapshot() []byte {
	m.t.Helper()
	s, err := m.Snapshot()
	if err != nil {
		m.t.Fatal(err)
	}
	defer s.Release()
	var sink memorySink
	if err := s.Persist(&sink); err != nil {
		m.t.Fatal(err)
	}
	return sink.Bytes()
}

func (m *machine) restore(b []byte) error { return m.Restore(io.NopCloser(bytes.NewReader(b))) }

// TestSnapshotEqualsReplay takes a snapshot halfway, persists it during further applies,
// restores it over another state and replays the rest. The result must equal a full replay.
func TestSnapshotEqualsReplay(t *testing.T) {
	log, want := history(t)
	half := len(log) / 2
	m := replay(t, log[:half], 1)
	pinned, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	m.applyAll(log[half:], rand.New(rand.NewPCG(2, 2)))
	var sink memorySink
	if err := pinned.Persist(&sink); err != nil {
		t.Fatal(err)
	}
	pinned.Release()

	dir := t.TempDir()
	other := open(t, dir)
	other.register(grown(t, 3, 1))
	if err := other.restore(sink.Bytes()); err != nil {
		t.Fatal(err)
	}
	if got := other.Applied().Index; got != log[half-1].Index {
		t.Fatalf("restored state stands at %d", got)
	}
	other.applyAll(log, rand.New(rand.NewPCG(3, 3))) // the head is skipped, the tail applied
	if other.hash() != want {
		t.Fatal("snapshot and tail give another state than the full log")
	}
	if !bytes.Equal(other.snapshot(), m.snapshot()) {
		t.Fatal("equal states give unequal snapshots")
	}
	if err := other.Close(); err != nil {
		t.Fatal(err)
	}
	if again := open(t, dir); again.hash() != want || again.Damage() != nil {
		t.Fatal("the restored state did not survive a restart")
	}
}

// TestBadSnapshotChangesNothing restores truncated and corrupt snapshots.
func TestBadSnapshotChangesNothing(t *testing.T) {
	m := open(t, t.TempDir())
	s := grown(t, 7, 20)
	m.register(s)
	m.take(s, 1, 20)
	good, before := m.snapshot(), m.hash()
	rng := rand.New(rand.NewPCG(5, 5))
	for range 12 {
		bad := append([]byte(nil), good...)
		if rng.IntN(3) == 0 {
			bad = bad[:rng.IntN(len(bad))]
		} else {
			bad[rng.IntN(len(bad))] ^= 1 << rng.IntN(8)
		}
		if err := m.restore(bad); !errors.Is(err, fsm.ErrSnapshot) && !errors.Is(err, fsm.ErrNewer) {
			t.Fatalf("restored a bad snapshot: %v", err)
		}
	}
	if err := m.restore(append(append([]byte(nil), good...), 0)); !errors.Is(err, fsm.ErrSnapshot) {
		t.Fatalf("bytes after the end: %v", err)
	}
	if m.hash() != before {
		t.Fatal("a refused snapshot changed the state")
	}
	if err := m.restore(good); err != nil || m.hash() != before {
		t.Fatalf("the good one: %v", err)
	}
}

// TestReplayAfterRestartIsSkipped checks that entries already applied change nothing and get
// nil responses.
func TestReplayAfterRestartIsSkipped(t *testing.T) {
	dir := t.TempDir()
	log, want := history(t)
	m := open(t, dir)
	m.applyAll(log, rand.New(rand.NewPCG(6, 6)))
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	m = open(t, dir)
	for _, r := range m.ApplyBatch(log) {
		if r != nil {
			t.Fatalf("a command contained already was answered: %v", r)
		}
	}
	if m.hash() != want {
		t.Fatal("replay changed the state")
	}
}

// TestKillDuringMemtableCreation checks that an empty memtable file is not treated as damage.
func TestKillDuringMemtableCreation(t *testing.T) {
	dir := t.TempDir()
	m := open(t, dir)
	s := grown(t, 1, 10)
	m.register(s)
	m.take(s, 1, 10)
	_, want := streamOf(t, m)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		files, err := filepath.Glob(filepath.Join(dir, "state-1", "*.mem"))
		if err != nil {
			t.Fatal(err)
		}
		last := 0
		for _, name := range files {
			if _, err := fmt.Sscanf(filepath.Base(name), "%05d.mem", &last); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.WriteFile(filepath.Join(dir, "state-1", fmt.Sprintf("%05d.mem", last+1)), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		m := open(t, dir)
		if err := m.Damage(); err != nil {
			t.Fatal(err)
		}
		if _, got := streamOf(t, m); got != want {
			t.Errorf("state %x in place of %x", got, want)
		}
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestEmptyMemtableOfAnotherProcess checks that Open does not touch a file that another process
// may be creating.
func TestEmptyMemtableOfAnotherProcess(t *testing.T) {
	dir := t.TempDir()
	m := open(t, dir)
	unborn := filepath.Join(dir, "state-1", "00099.mem")
	if err := os.WriteFile(unborn, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if f, err := fsm.Open(options(dir)); !errors.Is(err, fsm.ErrInUse) {
		t.Fatal(f, err)
	}
	if info, err := os.Stat(unborn); err != nil || info.Size() != 0 {
		t.Errorf("%v, %v", info, err)
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if m = open(t, dir); m.Damage() != nil {
		t.Error(m.Damage())
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestMissingTransactionIsDetected simulates a flipped bit in a write-ahead file. The database
// must be set aside.
//
//ci:norace
func TestMissingTransactionIsDetected(t *testing.T) {
	dir := t.TempDir()
	log, want := history(t)
	m := open(t, dir)
	m.applyAll(log, rand.New(rand.NewPCG(6, 6)))
	if err := m.DropLedgerEntry(m.Transactions() - 5); err != nil {
		t.Fatal(err)
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	m = open(t, dir)
	if !errors.Is(m.Damage(), fsm.ErrDamaged) || m.Applied().Index != 0 {
		t.Fatalf("damage %v, applied %d", m.Damage(), m.Applied().Index)
	}
	bad, err := filepath.Glob(filepath.Join(dir, "bad-*"))
	if err != nil || len(bad) != 1 {
		t.Fatalf("set aside: %v %v", bad, err)
	}
	m.applyAll(log, rand.New(rand.NewPCG(1, 1)))
	if m.hash() != want {
		t.Fatal("the log did not give the state back")
	}
}

// TestGapStopsTheNode checks that the FSM does not apply past a missed command.
func TestGapStopsTheNode(t *testing.T) {
	kinds := map[uint64]raft.LogType{1: raft.LogNoop, 2: raft.LogBarrier, 4: raft.LogCommand}
	o := options(t.TempDir())
	o.LogType = func(i uint64) (raft.LogType, error) { return kinds[i], nil }
	f, err := fsm.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b, err := fsm.EncodeCommand(fsm.MarkState{At: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err, bad := f.Apply(&raft.Log{Index: 3, Term: 1, Data: b}).(error); bad {
		t.Fatal(err)
	}
	if err, bad := f.Apply(&raft.Log{Index: 5, Term: 1, Data: b}).(error); !bad || !errors.Is(err, fsm.ErrStopped) {
		t.Fatalf("index 4 was skipped without a word: %v", err)
	}
	if _, err := f.Snapshot(); !errors.Is(err, fsm.ErrStopped) || f.Applied().Index != 3 {
		t.Fatalf("stopped machine: %v at %d", err, f.Applied().Index)
	}
}

// TestDamagedCommandStopsTheNode checks that local damage cannot make a node diverge.
func TestDamagedCommandStopsTheNode(t *testing.T) {
	m := open(t, t.TempDir())
	l := m.entry(fsm.MarkState{At: 1})
	l.Data[3] ^= 1
	if err, bad := m.Apply(l).(error); !bad || !errors.Is(err, fsm.ErrStopped) {
		t.Fatalf("%v", err)
	}
	if r, bad := m.Apply(m.entry(fsm.MarkState{At: 1})).(error); !bad || !errors.Is(r, fsm.ErrStopped) {
		t.Fatal("a stopped machine went on")
	}
}

// Callers tell a damaged snapshot from a failed disk by the reader's error.
func TestSnapshotKeepsReadError(t *testing.T) {
	m := open(t, t.TempDir())
	m.register(grown(t, 7, 3))
	b, want := m.snapshot(), errors.New("the disk failed")
	for n := range len(b) + 1 {
		r := io.MultiReader(bytes.NewReader(b[:n]), iotest.ErrReader(want))
		if err := fsm.ReadSnapshot(r, func(_, _ []byte) error { return nil }); !errors.Is(err, want) {
			t.Errorf("after %d of %d bytes: got %v, want %v", n, len(b), err, want)
		}
	}
}
