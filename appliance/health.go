package appliance

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tuple"
	"tramxa/appliance/register"
)

// KindProgram is the kind of the access log record that SelfTest writes when a new program version
// first runs. It shows which version wrote the records that follow.
//
// Body, version 1: a tuple of the program version, a string of at most 64 bytes.
const KindProgram = 2

const (
	programVersion = 1
	maxProgram     = 64
)

// CheckHealth returns nil if the journal is writable and the register includes every record
// that was durable at the time of the call. It writes nothing, and may block if the disk hangs.
func (s *Station) CheckHealth(ctx context.Context) error {
	if err := s.store.CheckHealth(ctx); err != nil {
		return fmt.Errorf("journal: %w", err)
	}
	head, _ := s.store.Head()
	return s.View(ctx, func(v *register.View) error {
		if v.Applied() < head {
			return fmt.Errorf("view is at record %d, behind the journal at %d", v.Applied(), head)
		}
		return v.Err()
	})
}

// SelfTest appends the program's version to the access log and reads it back from the disk, to
// verify that a new version can write and read this journal.
func (s *Station) SelfTest(ctx context.Context, version string) error {
	if version == "" || len(version) > maxProgram {
		return fmt.Errorf("program version must have 1 to %d bytes", maxProgram)
	}
	var w tuple.Writer
	w.String(version)
	body := w.Tuple()
	now, trusted := s.clock.Time()
	err := s.store.AppendAccess(ctx, journal.Draft{
		Envelope: journal.Envelope{Class: journal.ClassOrdinary, Trusted: trusted, At: now.Unix(), Kind: KindProgram, Version: programVersion},
		Body:     body,
	})
	if err != nil {
		return err
	}
	lane := s.store.Journal(journal.LaneAccess)
	head, _ := lane.Head()
	found := false
	back := head - min(head-1, selfTestWindow)
	err = lane.Read(ctx, back, func(r journal.Record) error {
		e, err := r.Envelope()
		found = found || err == nil && e.Kind == KindProgram && bytes.Equal(r.Body, body)
		return err
	})
	if err == nil && !found {
		err = errors.New("self-test wrote an access log record but could not read it back")
	}
	return err
}

// selfTestWindow is the maximum number of records that other goroutines may append to the
// access log between SelfTest's write and read.
const selfTestWindow = 1000
