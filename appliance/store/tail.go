package store

import (
	"context"
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
)

// ErrLostTail means that a journal lacks records at its end that were saved. The error also wraps
// a *journal.Damage. RepairJournal with AcceptEnd lets the station open again.
var ErrLostTail = errors.New("the newest saved records are missing")

// A tail is what the files outside a journal show about its end. The journal alone cannot detect a
// lost tail: a zero-filled segment looks like a torn write, and a missing one leaves no trace.
type tail struct {
	seq    journal.Seq  // the highest sequence that was durable
	hash   journal.Hash // chain hash at seq
	source string       // describes the evidence
	live   witness      // zero if there is none
	last   journal.Seq  // the record that the live witness or the clean marker names as the last
}

// readTail reads a lane's witnesses and, for the register, the cursor, the clean marker and the checkpoints.
func readTail(fsys vfs.FS, dir string, g journal.Genesis, lane journal.Lane) (t tail, err error) {
	add := func(seq journal.Seq, hash journal.Hash, source string) {
		if seq > t.seq {
			t.seq, t.hash, t.source = seq, hash, source
		}
	}
	empty, err := emptyWitness(fsys, dir, g, lane)
	if err != nil {
		return t, err
	}
	if w, ok := readWitness(fsys, witnessPath(dir, liveWitness, lane), empty); ok {
		t.live, t.last = w, w.seq
		add(w.seq, w.hash, "the station has saved")
	}
	if w, ok := readWitness(fsys, witnessPath(dir, copiedWitness, lane), empty); ok {
		add(w.seq, w.hash, "a backup, a courier file or the district was given")
	}
	if lane != journal.LaneRegister {
		return t, nil
	}
	c, _, err := readCursor(fsys, dir)
	if err != nil {
		return t, err
	}
	add(c.Seq, c.Hash, "the hub has acknowledged")
	m, _, err := readMarker(fsys, dir)
	if err != nil {
		return t, err
	}
	t.last = max(t.last, m.Seq)
	add(m.Seq, journal.Hash(m.Chain), "the last clean stop had")
	seqs, err := checkpoints(fsys, dir)
	for _, seq := range seqs {
		if info, err := readCheckpointInfo(fsys, ckptPath(dir, seq)); err == nil && info.Origin == g.Origin {
			add(info.Seq, info.Chain, "a checkpoint has")
		}
	}
	return t, err
}

// check returns an error if a journal that ends at head lacks a record that was durable.
func (t tail) check(head journal.Seq) error {
	if t.seq <= head {
		return nil
	}
	return t.lost(&journal.Damage{
		Segment: "the newest segment", From: head + 1, To: t.seq, Open: t.live.seq < t.seq, Cause: "the journal ends too early, detected",
	})
}

// lost returns the error for damage d, which reaches the end of the journal.
func (t tail) lost(d *journal.Damage) error {
	return hint.Wrap(fmt.Errorf("%w: %s record %d: %w", ErrLostTail, t.source, t.seq, d),
		"Cắm USB sao lưu (nếu có) rồi khởi động lại trạm: trạm tự lấy lại các bản ghi cuối, và báo ở trang đầu nếu còn thiếu. / "+
			"Connect the backup drive, if any, and start the station: it recovers the newest records, and reports on Home those that it cannot.")
}

// openLane opens a lane's journal and checks its end.
func (s *Store) openLane(ctx context.Context, lane journal.Lane, g journal.Genesis) error {
	t, err := readTail(s.fs, s.dir, g, lane)
	if err != nil {
		return err
	}
	o := s.laneOptions(lane)
	o.Genesis = g
	j, r, err := journal.Open(ctx, o)
	if d, ok := errors.AsType[*journal.Damage](err); ok && r.Head < d.From && d.From <= t.seq {
		return t.lost(d)
	}
	if err != nil {
		return err
	}
	s.lanes[lane] = j
	if err := t.check(r.Head); err != nil {
		return err
	}
	if hash, err := j.HashAt(t.live.seq); err != nil || t.live.seq == 0 || hash == t.live.hash {
		return nil // Verify reports damage in older segments
	}
	// A version that knows no witnesses has lost the tail unnoticed, and has gone on writing.
	if err := s.editLosses(lostRange{Lane: lane}.add); err != nil {
		return err
	}
	return removeFile(s.fs, witnessPath(s.dir, copiedWitness, lane))
}
