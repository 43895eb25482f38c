//go:build e2e

package hubbackup_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"testing"

	"github.com/hashicorp/raft"

	"tramxa/appliance/journal"
	"tramxa/appliance/synthetic/testenv"
	"tramxa/replication/fsm"
	"tramxa/replication/replicationtest"
)

const childState = "TRAMXA_TEST_STATE_TO_COPY"

// TestBackupMemoryIsBounded backs up a state in a child process and measures its memory. With
// TRAMXA_LONG=1 the state has about 390,000 persons.
func TestBackupMemoryIsBounded(t *testing.T) {
	if dir := os.Getenv(childState); dir != "" {
		copyState(t, dir)
		return
	}
	stations, records, heap := 1, 1_000, 256
	long := os.Getenv("TRAMXA_LONG") == "1"
	if long {
		stations, records, heap = 30, 10_000, 1024
	}
	dir := filepath.Join(testenv.DiskDir(t), "state")
	makeState(t, dir, stations, records)
	cmd := exec.Command(os.Args[0], "-test.run=^TestBackupMemoryIsBounded$", "-test.v")
	cmd.Env = append(os.Environ(), childState+"="+dir, "GOGC=", "GOMEMLIMIT=", "TMPDIR="+testenv.DiskDir(t))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	taken, resident := number(t, out, `heap (\d+) MB`), number(t, out, `VmHWM:\s+(\d+) kB`)>>10
	t.Logf("the heap took %d MB; with file pages %d MB were resident at the peak", taken, resident)
	if taken > heap {
		t.Errorf("the heap should take %d MB at most", heap)
	}
	if long && resident > 2048 {
		t.Error("2 GB should do")
	}
}

func number(t *testing.T, in []byte, pattern string) int {
	t.Helper()
	m := regexp.MustCompile(pattern).FindSubmatch(in)
	if m == nil {
		t.Fatalf("no %s in\n%s", pattern, in)
	}
	n, err := strconv.Atoi(string(m[1]))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// copyState is the child.
func copyState(t *testing.T, dir string) {
	f, err := fsm.Open(fsm.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	k, _ := testKeys(t, nil)
	take(t, options(t, f, k))
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("heap %d MB\n%s", m.HeapSys>>20, status) // what the heap once took counts, given back or not
}

// makeState creates a state with the given numbers of stations and records per station.
func makeState(t *testing.T, dir string, stations, records int) {
	t.Helper()
	f, err := fsm.Open(fsm.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	index := uint64(1)
	do := func(c fsm.Command) {
		b, err := fsm.EncodeCommand(c)
		if err != nil {
			t.Fatal(err)
		}
		index++
		v, ok := f.Apply(&raft.Log{Index: index, Term: 3, Type: raft.LogCommand, Data: b}).(fsm.Result)
		if !ok || v.Outcome != fsm.Done && v.Outcome != fsm.Accepted {
			t.Fatalf("command %d: %+v", index, v)
		}
	}
	do(fsm.InitCluster{At: 1, Incarnation: [8]byte{1, 2, 3}})
	for n := range stations {
		s := replicationtest.NewStation(journal.Station(n+1), 7)
		if err := s.AppendSynthetic(records); err != nil {
			t.Fatal(err)
		}
		do(fsm.RegisterStation{At: 5, Name: "Trạm mẫu", Secret: s.Secret, Genesis: s.Genesis.Marshal()})
		for first := 1; first <= records; first += 1000 {
			b, _, err := s.Batch(journal.LaneRegister, journal.Seq(first), min(1000, records-first+1))
			if err != nil {
				t.Fatal(err)
			}
			do(fsm.SubmitBatch{At: 9, Batch: b})
		}
	}
}
