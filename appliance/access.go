package appliance

import (
	"context"
	"errors"
	"fmt"

	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/tuple"
	"tramxa/appliance/population"
)

// KindAccess is the kind of an access log record that holds an AccessEvent. The envelope's
// actor is the user who read the data.
//
// Body, version 1: a tuple of What (a string of at most 32 bytes) and the mint and serial of
// the person or household; both are 0 for a list.
const KindAccess = 1

const accessVersion = 1

// maxAccessWhat is the maximum length of AccessEvent.What in bytes.
const maxAccessWhat = 32

// An AccessEvent describes one read of personal data, for the access log.
type AccessEvent struct {
	What string // such as "person", "household", "list", "export"
	Of   population.ID
}

// ErrBadAccessEvent is wrapped by errors about an invalid AccessEvent or encoding.
var ErrBadAccessEvent = errors.New("invalid access log event")

// Body returns the encoding of the event as a record body.
func (l AccessEvent) Body() ([]byte, error) {
	if l.What == "" || len(l.What) > maxAccessWhat {
		return nil, fmt.Errorf("%w: the type of data accessed must have 1 to %d bytes", ErrBadAccessEvent, maxAccessWhat)
	}
	if l.Of != 0 && !l.Of.Valid() { // ParseAccessEvent would reject it
		return nil, fmt.Errorf("%w: invalid person or household id", ErrBadAccessEvent)
	}
	var w tuple.Writer
	w.String(l.What)
	w.Uint(uint64(l.Of.Mint()))
	w.Uint(uint64(l.Of.Serial()))
	return w.Tuple(), nil
}

// ParseAccessEvent decodes the output of Body and rejects any other input.
func ParseAccessEvent(b []byte) (AccessEvent, error) {
	r := tuple.NewReader(b)
	l := AccessEvent{What: r.String(maxAccessWhat)}
	mint, serial := r.Uint(1<<32-1), r.Uint(1<<32-1)
	if err := r.Close(); err != nil {
		return AccessEvent{}, fmt.Errorf("%w: %w", ErrBadAccessEvent, err)
	}
	if l.What == "" || (mint == 0) != (serial == 0) {
		return AccessEvent{}, ErrBadAccessEvent
	}
	if serial != 0 {
		l.Of = population.NewID(population.Mint(mint), uint32(serial))
	}
	return l, nil
}

// LogAccess records in the access log that the user actor read personal data. The record is durable
// when LogAccess returns nil, unless its kind is an access.Page; see pageDelay.
func (s *Station) LogAccess(ctx context.Context, actor uint32, l AccessEvent) error {
	if _, _, ok := access.ParsePage(l.What); ok {
		return s.logPage(ctx, pageKey{actor, l})
	}
	return s.LogAccesses(ctx, actor, []AccessEvent{l})
}

// LogAccesses durably records several events. The first journal.MaxGroup of them are adjacent in the log.
func (s *Station) LogAccesses(ctx context.Context, actor uint32, events []AccessEvent) (err error) {
	drafts := make([]journal.Draft, len(events))
	for i, l := range events {
		if drafts[i], err = s.accessDraft(actor, l); err != nil {
			return err
		}
	}
	if err = s.store.AccessLog().Append(ctx, drafts); err == nil && len(events) > 0 {
		access.MarkLogged(ctx)
	}
	return err
}

func (s *Station) accessDraft(actor uint32, l AccessEvent) (journal.Draft, error) {
	now, trusted := s.clock.Time()
	body, err := l.Body()
	return journal.Draft{
		Envelope: journal.Envelope{Class: journal.ClassOrdinary, Trusted: trusted, At: now.Unix(), Kind: KindAccess, Version: accessVersion, Actor: actor},
		Body:     body,
	}, err
}
