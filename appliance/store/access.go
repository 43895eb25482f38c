package store

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/journal"
)

// AccessLog is the access log (lane 1) of an open store. It is safe for concurrent use.
type AccessLog struct{ s *Store }

// AccessLog returns the store's access log.
func (s *Store) AccessLog() AccessLog { return AccessLog{s} }

// Head returns the sequence and chain hash of the last durable record.
func (l AccessLog) Head() (journal.Seq, journal.Hash) { return l.s.lanes[journal.LaneAccess].Head() }

// Read calls fn for each record from sequence from to the head; see journal.Journal.Read.
func (l AccessLog) Read(ctx context.Context, from journal.Seq, fn func(journal.Record) error) error {
	return l.s.lanes[journal.LaneAccess].Read(ctx, from, fn)
}

// Append adds records, such as those from a replica of the access log. They are durable when it returns nil; after an
// error, only some of them may be.
func (l AccessLog) Append(ctx context.Context, drafts []journal.Draft) error {
	for group := range slices.Chunk(drafts, journal.MaxGroup) {
		if err := l.append(ctx, group); err != nil {
			return err
		}
	}
	return nil
}

// CheckSpace returns ErrFull if there is no disk space for the log. The log may use the reserve, so that
// reading continues when writing has stopped, but it leaves the space that the view needs.
func (l AccessLog) CheckSpace() error {
	return l.s.space.CheckFree(min(l.s.space.Reserve, viewHeadroom))
}

func (l AccessLog) append(ctx context.Context, group []journal.Draft) error {
	l.s.access.Lock()
	defer l.s.access.Unlock()
	if err := cmp.Or(ctx.Err(), l.CheckSpace()); err != nil {
		return err
	}
	_, err := l.s.append(journal.LaneAccess, group)
	return wrapFull(err)
}
