package fsm

import (
	"errors"
	"io"
	"time"

	"tramxa/appliance/lib/diskspace"
)

// Badger writes to memory-mapped sparse files, so a full disk kills the process. Therefore no
// transaction starts, and nothing large is written, while Options.CheckSpace reports a nearly
// full disk. Applying resumes when space is freed; meanwhile raft holds new entries in its log.

const spaceRetryInterval = time.Second

// waitForSpace blocks until there is enough disk space. After Halt it returns the disk space
// error instead.
func (f *FSM) waitForSpace() error {
	if f.o.CheckSpace == nil {
		return nil
	}
	for told := false; ; told = true {
		err := f.o.CheckSpace()
		if !errors.Is(err, diskspace.ErrFull) {
			return err
		}
		if !told {
			f.o.Log.Error("applying is paused until disk space is freed", "error", err)
		}
		select {
		case <-f.halt:
			return err
		case <-time.After(spaceRetryInterval):
		}
	}
}

// Halt aborts any wait for disk space, so that raft can shut down. The waiting entry is not
// applied, and the state machine stops.
func (f *FSM) Halt() { f.halting.Do(func() { close(f.halt) }) }

// spaceCheckBytes is the number of snapshot bytes between checks of the disk space.
const spaceCheckBytes = 4 << 20

// spaceCheckWriter fails a snapshot before it fills the disk.
type spaceCheckWriter struct {
	io.Writer
	check func() error
	left  int
}

func (w *spaceCheckWriter) Write(b []byte) (int, error) {
	if w.left -= len(b); w.left < 0 && w.check != nil {
		if err := w.check(); err != nil {
			return 0, err
		}
		w.left = spaceCheckBytes
	}
	return w.Writer.Write(b)
}

// spaceCheckReader fails a restore before it fills the disk.
type spaceCheckReader struct {
	io.Reader
	check func() error
	left  int
}

func (r *spaceCheckReader) Read(b []byte) (int, error) {
	if r.left < 0 && r.check != nil {
		if err := r.check(); err != nil {
			return 0, err
		}
		r.left = spaceCheckBytes
	}
	n, err := r.Reader.Read(b)
	r.left -= n
	return n, err
}
