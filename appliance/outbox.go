package appliance

import (
	"context"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/journal"
	"tramxa/appliance/store"
)

// An Outbox lets the send loop read a journal's records and move the cursor of those that the hub has
// acknowledged. It reads the journal directly and stores no records of its own.
type Outbox struct {
	s *Station
	j *journal.Journal
}

// Outbox returns the outbox of the register's journal (lane 0).
func (s *Station) Outbox() Outbox { return Outbox{s: s, j: s.store.Journal(journal.LaneRegister)} }

// Head returns the sequence and chain hash of the last durable record.
func (o Outbox) Head() (journal.Seq, journal.Hash) { return o.j.Head() }

// HashAt returns the chain hash after record seq, which must be between 0 and the head.
func (o Outbox) HashAt(seq journal.Seq) (journal.Hash, error) { return o.j.HashAt(seq) }

// Read calls fn for each record from sequence from to the head; see journal.Journal.Read.
func (o Outbox) Read(ctx context.Context, from journal.Seq, fn func(journal.Record) error) error {
	return o.j.Read(ctx, from, fn)
}

// Wait blocks until the journal has a record with a sequence greater than after.
func (o Outbox) Wait(ctx context.Context, after journal.Seq) error { return o.j.Wait(ctx, after) }

// Acked returns the sequence of the last record that the hub has acknowledged.
func (o Outbox) Acked() journal.Seq { return o.s.store.Acked().Seq }

// SetAcked durably moves the cursor, forward or back, and passes hubTime, unless it is zero, to
// the clock. It returns store.ErrCursor if seq and hash do not match this journal.
func (o Outbox) SetAcked(ctx context.Context, seq journal.Seq, hash journal.Hash, hubTime time.Time) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if hubTime.IsZero() || !o.s.clock.SyncToHub(hubTime) {
		hubTime, _ = o.s.clock.Time()
	}
	o.s.saveClockIfStale()
	return o.s.store.SetAcked(store.Cursor{Seq: seq, Hash: hash, At: hubTime})
}

// SetAckedByCourier is like SetAcked for an acknowledgment that arrived in a courier file after
// hours or weeks, so that hubTime is a past time, not the current one.
func (o Outbox) SetAckedByCourier(ctx context.Context, seq journal.Seq, hash journal.Hash, hubTime time.Time) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	o.s.clock.ObservePastHubTime(hubTime)
	if now, _ := o.s.clock.Time(); hubTime.Before(clock.Earliest) || hubTime.After(now) {
		hubTime = now
	}
	o.s.saveClockIfStale()
	return o.s.store.SetAcked(store.Cursor{Seq: seq, Hash: hash, At: hubTime})
}
