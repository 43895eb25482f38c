package fsm

import (
	"errors"
	"io"
	"time"

	"tramxa/appliance/lib/diskspace"
)

// badger writes through mappings of sparse files, and on a full disk the system kills
// the process for it. So no transaction begins, and nothing large is written, while
// Options.Room says that the disk is nearly full. Applying waits and goes on by itself;
// raft keeps what comes meanwhile in its log.

// roomEvery is how often a full disk is looked at again.
const roomEvery = time.Second

// waitRoom returns when there is room, or after Halt the reason why there is none.
func (f *FSM) waitRoom() error {
	if f.o.Room == nil {
		return nil
	}
	for told := false; ; told = true {
		err := f.o.Room()
		if !errors.Is(err, diskspace.ErrFull) {
			return err
		}
		if !told {
			f.o.Log.Error("nothing is applied until there is room", "error", err)
		}
		select {
		case <-f.halt:
			return err
		case <-time.After(roomEvery):
		}
	}
}

// Halt lets an entry that waits for room go, unapplied. Raft can be shut down then; the
// state machine stops.
func (f *FSM) Halt() { f.halting.Do(func() { close(f.halt) }) }

// roomLook is what is written or read of a snapshot between looks at the disk.
const roomLook = 4 << 20

// roomyWriter ends a snapshot that would fill the disk.
type roomyWriter struct {
	io.Writer
	room func() error
	left int
}

func (w *roomyWriter) Write(b []byte) (int, error) {
	if w.left -= len(b); w.left < 0 && w.room != nil {
		if err := w.room(); err != nil {
			return 0, err
		}
		w.left = roomLook
	}
	return w.Writer.Write(b)
}

// roomyReader ends a restore that would fill the disk.
type roomyReader struct {
	io.Reader
	room func() error
	left int
}

func (r *roomyReader) Read(b []byte) (int, error) {
	if r.left < 0 && r.room != nil {
		if err := r.room(); err != nil {
			return 0, err
		}
		r.left = roomLook
	}
	n, err := r.Reader.Read(b)
	r.left -= n
	return n, err
}
