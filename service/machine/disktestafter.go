package machine

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"tramxa/appliance/lib/vfs"
)

// EvaluateInterruptedDiskTest evaluates and removes an interrupted disk test in dir; found reports
// whether there was one. Call it at every start, before anything else writes there. The disk passes if
// it holds every write that the test logged and at most one more. o.Facts.Boot must be the current
// boot. o.Seen and o.Witness, if set, also detect a disk that loses its newest writes in order.
func EvaluateInterruptedDiskTest(dir string, o DiskTestOptions) (r DiskResult, found bool, err error) {
	o = o.defaults()
	dir = filepath.Join(dir, testDir)
	state, err := readState(o.FS, dir)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, ErrDamaged) {
		return DiskResult{}, false, removeTest(o.FS, dir)
	}
	if err != nil {
		return DiskResult{}, false, err
	}
	c, last, err := compareFiles(o.FS, dir, state)
	if err != nil {
		return DiskResult{}, false, fmt.Errorf("evaluate the disk test: %w", err)
	}
	seen := max(o.Seen, readWitness(o.Witness, state.Run))
	r.evaluateCut(c, seen, rebooted(state, last, o.Facts.Boot))
	if o.Witness != "" {
		_ = os.Remove(filepath.Join(o.Witness, witnessFile)) // it may not exist
	}
	return r, true, removeTest(o.FS, dir)
}

// evaluateCut sets the disk test's verdict from the comparison of the logged writes with the blocks found.
func (r *DiskResult) evaluateCut(c comparison, seen uint64, cut bool) {
	r.Acknowledged, r.Cut, r.Torn = c.last, cut, c.torn
	n := strconv.FormatUint(c.last, 10)
	switch {
	case !cut && c.losesWrites():
		r.because(Unproven, "disk.test.broken")
	case !cut:
		r.because(Unproven, "disk.test.killed")
	case c.losesWrites():
		r.because(LosesWrites, "disk.test.lost", "lost", strconv.Itoa(c.lost), "promised", n)
	case seen > c.last:
		r.because(LosesWrites, "disk.test.unwritten", "lost", strconv.FormatUint(seen-c.last, 10), "promised", strconv.FormatUint(seen, 10))
	case c.last < enoughWrites:
		r.because(Unproven, "disk.test.short", "promised", n)
	default:
		r.because(Durable, "disk.test.kept", "promised", n)
	}
	if cut && c.torn {
		r.because(Unproven, "disk.test.torn")
	}
}

func readState(fsys vfs.FS, dir string) (testState, error) {
	b, err := vfs.ReadFile(fsys, filepath.Join(dir, stateFile), maxFileSize)
	if errors.Is(err, vfs.ErrTooLarge) {
		return testState{}, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err != nil {
		return testState{}, err
	}
	var s testState
	if err := decodeFile(b, &s); err != nil {
		return s, err
	}
	return s, s.check()
}

// rebooted reports whether the system has rebooted since the test. Without boot IDs it checks
// whether the uptime is less than the last one recorded.
func rebooted(s testState, last line, now Boot) bool {
	if s.Boot != "" && now.ID != "" {
		return s.Boot != now.ID
	}
	return now.Uptime > 0 && now.Uptime < max(s.Uptime, time.Duration(min(last.uptime, 1<<62)))
}

// readWitness returns the last write number that this test run recorded on the second disk, or 0.
func readWitness(dir string, run uint64) uint64 {
	if dir == "" {
		return 0
	}
	b, err := os.ReadFile(filepath.Join(dir, witnessFile))
	if err != nil || len(b) != lineSize {
		return 0
	}
	if l, err := readLine(b); err == nil && l.run == run {
		return l.seq
	}
	return 0
}

func compareFiles(fsys vfs.FS, dir string, s testState) (c comparison, last line, err error) {
	pattern, err := fsys.OpenFile(filepath.Join(dir, patternFile), os.O_RDONLY, 0)
	if errors.Is(err, fs.ErrNotExist) { // its directory entry was synced before the state
		return comparison{lost: 1}, line{}, nil
	}
	if err != nil {
		return c, last, err
	}
	defer pattern.Close()
	ledger, err := fsys.OpenFile(filepath.Join(dir, ledgerFile), os.O_RDONLY, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return comparison{lost: 1}, line{}, nil
	}
	if err != nil {
		return c, last, err
	}
	defer ledger.Close()
	c, err = compare(pattern, ledger, s)
	return c, c.newest, err
}

type comparison struct {
	last   uint64 // last line before any gap: the last acknowledged write
	newest line   // that line
	lost   int    // acknowledged blocks that are stale or damaged, plus lines after a gap
	ahead  int    // blocks newer than write last+1, whose lines were lost
	torn   bool   // the block in flight was partly written
}

func (c comparison) losesWrites() bool { return c.lost > 0 || c.ahead > 0 }

// compare checks every block of the test data file against the log of synced writes.
func compare(pattern, ledger vfs.File, s testState) (comparison, error) {
	var c comparison
	if err := c.readLedger(ledger, s.Run); err != nil {
		return c, err
	}
	want := make([]uint64, s.Slots) // expected sequence of each block
	for seq := uint64(1); seq <= c.last; seq++ {
		want[slotOf(seq, s.Slots)] = seq
	}
	next := c.last + 1
	block := make([]byte, blockSize)
	for slot := range s.Slots {
		n, err := pattern.ReadAt(block, int64(slot)*blockSize)
		if err != nil && err != io.EOF {
			return c, err
		}
		clear(block[n:])
		c.classify(readBlock(block, s.Run, uint32(slot)), want[slot], next, slotOf(next, s.Slots) == uint32(slot))
	}
	return c, nil
}

// classify counts a block as intact, lost, torn or too new. inFlight is set if write next targeted it.
func (c *comparison) classify(b blockState, want, next uint64, inFlight bool) {
	switch {
	case b.whole(want):
	case inFlight && b.whole(next):
	case b.high > next, b.high == next && !inFlight:
		c.ahead++
	case inFlight && (b.low >= want || b.bad == blockSize/sectorSize): // partly written or unreadable
		c.torn = true
	default:
		c.lost++
	}
}

// readLedger finds the last valid line of the write log before any gap. Later valid lines count as lost.
func (c *comparison) readLedger(ledger vfs.File, run uint64) error {
	size, err := ledger.Size()
	if err != nil {
		return err
	}
	p := make([]byte, lineSize)
	hole := false
	for n := uint64(1); int64(n)*lineSize <= min(size, mostWrites*lineSize); n++ {
		if _, err := ledger.ReadAt(p, int64(n-1)*lineSize); err != nil && err != io.EOF {
			return err
		}
		l, err := readLine(p)
		switch good := err == nil && l.run == run && l.seq == n; {
		case good && !hole:
			c.last, c.newest = n, l
		case good:
			c.lost++
		default:
			hole = true
		}
	}
	return nil
}
