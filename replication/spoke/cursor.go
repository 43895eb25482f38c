package spoke

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/link"
)

// busyError means that the hub asked the station to retry after a delay.
type busyError struct{ after time.Duration }

func (b *busyError) Error() string { return "the hub is busy" }

func wrapCause(sentinel, cause error) error { return fmt.Errorf("%w (%w)", sentinel, cause) }

// welcomeError returns the error for a refused hello, or nil if w redirects to the leader.
func welcomeError(w link.Welcome) error {
	switch w.Status {
	case link.StatusNotLeader:
		if w.Leader == "" {
			return &busyError{w.RetryAfter}
		}
		return nil
	case link.StatusBusy:
		return &busyError{w.RetryAfter}
	case link.StatusFenced:
		if slices.Contains(w.Capabilities, link.CapClosed) {
			return ErrClosed
		}
		if slices.Contains(w.Capabilities, link.CapReplaced) {
			return ErrReplaced
		}
		if slices.Contains(w.Capabilities, link.CapRevoked) {
			return ErrRevoked
		}
		return ErrFenced
	case link.StatusRewound:
		return ErrRewound
	case link.StatusForked:
		return ErrForked
	case link.StatusUnregistered:
		return ErrUnregistered
	case link.StatusUpgrade:
		return fmt.Errorf("%w: the hub uses protocol version %d", ErrRejected, w.Protocol)
	}
	return fmt.Errorf("%w: unknown status %d from a newer version", ErrRejected, w.Status)
}

// syncCursors checks the hub's watermarks against the local journal and moves the cursors to
// them. It runs before anything is sent.
func (s *Spoke) syncCursors(ctx context.Context, w link.Welcome, hubTime time.Time) error {
	if w.Epoch > s.o.Origin.Epoch {
		return fmt.Errorf("%w: epoch %d", ErrFenced, w.Epoch)
	}
	for _, l := range s.lanes {
		m := w.Watermark(l.origin.Lane)
		if m.Seq < l.Acked() {
			s.o.Log.Warn("the hub lacks records that it acknowledged; sending them again", "lane", uint8(m.Lane), "hub", uint64(m.Seq), "acked", uint64(l.Acked()))
			s.hubLost(hubTime)
		}
		if err := l.checkWatermark(m.Seq, m.Hash); err != nil {
			return err
		}
		if err := s.setCursor(ctx, l, m.Seq, m.Hash, hubTime); err != nil {
			return err
		}
	}
	return nil
}

// checkWatermark checks that the hub's watermark is on the local hash chain.
func (l *lane) checkWatermark(seq journal.Seq, hash journal.Hash) error {
	if seq == 0 && hash == (journal.Hash{}) {
		return nil // the hub has no records and sent no base hash
	}
	head, _ := l.Head()
	if seq > head {
		return fmt.Errorf("%w: the hub is at record %d, but the journal ends at record %d", ErrRewound, seq, head)
	}
	own, err := l.HashAt(seq)
	if err != nil {
		return err
	}
	if own != hash {
		return fmt.Errorf("%w: at %d", ErrForked, seq)
	}
	return nil
}

// setCursor moves the cursor to a watermark that has passed checkWatermark.
func (s *Spoke) setCursor(ctx context.Context, l *lane, seq journal.Seq, hash journal.Hash, hubTime time.Time) error {
	l.done = seq
	if l.pending != nil && l.pending.first != seq+1 {
		l.pending = nil
	}
	if seq != l.Acked() || seq > 0 {
		if err := l.SetAcked(ctx, seq, hash, hubTime); err != nil {
			return fmt.Errorf("save the cursor: %w", err)
		}
	}
	left := s.timeLeft()
	s.set(func(st *Status) { st.LastAck, st.LastError, st.Left = time.Now(), nil, left })
	return nil
}

// resultError returns the error for a result that ends sending on this link.
func (s *Spoke) resultError(v link.Result) error {
	switch v.Kind {
	case link.ResultFork:
		return ErrForked
	case link.ResultFenced: // a batch does not identify the installation, so the whole station is fenced
		return ErrClosed
	case link.ResultUnregistered:
		return ErrUnregistered
	case link.ResultNotLeader:
		s.leader = v.Leader
		return errors.New("the hub's leader has changed")
	}
	return fmt.Errorf("%w: %s", ErrRejected, v.Kind)
}
