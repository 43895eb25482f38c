package journal

import (
	"errors"
	"fmt"
	"io"
	"os"

	"tramxa/appliance/lib/vfs"
)

// Recovery describes the state in which Open found the journal, and what it repaired.
type Recovery struct {
	Head     Seq    // last durable record
	Hash     Hash   // chain hash at Head
	Segments int    // number of segment files
	Torn     int64  // bytes truncated from an incomplete group, which was never acknowledged
	TornFile string // name of the file that preserves those bytes; "" if there were none or the disk was full
	Dropped  string // an empty segment file that was removed because its creation was interrupted
	Damage   *Damage
}

// repair prepares the directory for the next segment. It makes the newest segment's records
// durable, and saves and truncates any torn tail. It is safe to interrupt and rerun.
func (s *survey) repair(r *Recovery) error {
	if s.dropped != "" {
		if err := s.remove(s.dropped); err != nil {
			return err
		}
		r.Dropped = s.dropped
	}
	if s.last == nil {
		return nil
	}
	seg, err := s.o.readRange(s.last.name(), 0, -1, nil)
	if err != nil {
		return err
	}
	if err := s.saveTornTail(r, seg); err != nil {
		return err
	}
	if r.Torn > 0 && r.TornFile == "" {
		return s.syncLastFrame(seg, int64(len(seg))) // disk full: leave the tail in place
	}
	if s.last.empty() {
		s.segments = s.segments[:len(s.segments)-1]
		return s.remove(s.last.name())
	}
	return s.syncLastFrame(seg, s.last.end)
}

// saveTornTail copies the bytes after the last valid frame to a separate file.
func (s *survey) saveTornTail(r *Recovery, seg []byte) error {
	tail := seg[s.last.end:]
	tail = tail[:contentEnd(tail)]
	if len(tail) == 0 {
		return nil
	}
	r.Torn = int64(len(tail))
	name := s.last.name() + tornSuffix
	err := vfs.WriteFileAtomic(s.o.FS, s.o.path(name), tail, filePerm)
	if err != nil && !vfs.IsNoSpace(err) {
		return fmt.Errorf("save the torn tail: %w", err)
	}
	if err == nil {
		r.TornFile = name
	}
	s.o.Log.Warn("journal: incomplete group truncated", "segment", s.last.name(), "bytes", r.Torn, "kept", err == nil)
	return nil
}

// syncLastFrame rewrites the last frame in place, truncates the file to size and syncs it. The
// frame may be only in the page cache: the process may have died before the fsync, or the fsync
// may have failed and the kernel marked the pages clean. No earlier frame can be in that state,
// because a failed fsync stops the journal.
func (s *survey) syncLastFrame(seg []byte, size int64) error {
	f, err := s.o.FS.OpenFile(s.o.path(s.last.name()), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	if at := int64(s.last.frameAt); at > 0 {
		if _, err := f.WriteAt(seg[at:s.last.end], at); err != nil {
			return fmt.Errorf("make the last group durable: %w", err)
		}
	}
	if size < int64(len(seg)) {
		if err := f.Truncate(size); err != nil {
			return fmt.Errorf("truncate the torn tail: %w", err)
		}
	}
	if err := f.Sync(); err != nil {
		return fmt.Errorf("make the last group durable: %w", err)
	}
	return nil
}

func (s *survey) remove(name string) error {
	if err := s.o.FS.Remove(s.o.path(name)); err != nil {
		return err
	}
	return s.o.FS.SyncDir(s.o.Dir)
}

func (s *survey) lastNumber() uint32 {
	if len(s.names) == 0 {
		return 0
	}
	n, _ := segmentNumber(s.names[len(s.names)-1])
	return n
}

func (o Options) newHeader(g Genesis, number uint32, next Seq, pre Hash) (header, error) {
	h := header{origin: g.Origin, number: number, keyID: o.Key.ID, first: next, pre: pre}
	h.origin.Lane = o.Lane
	if _, err := io.ReadFull(o.salts, h.salt[:]); err != nil {
		return header{}, errors.Join(errors.New("cannot generate a segment salt"), err)
	}
	check, err := keyCheck(o.Key, h.salt)
	h.check = check
	return h, err
}
