package access

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/link"
	"tramxa/replication/province/staff"
)

// AuditRestore writes the latest restore to the audit log, once. Any node may call it. The entry is
// dated at the node's start, so that it precedes the changes that the node accepted before this call.
func (o *Service) AuditRestore(ctx context.Context) error {
	return docstore.Change(ctx, o.Agency.Hub, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := hub.Restores.Get(v, hub.RestoreKey)
		if err != nil || !d.Found() || !d.Value.Started.IsZero() {
			return nil, err
		}
		b := d.Value.Backup
		about := fmt.Sprintf("%s #%d, %s", b.Node, b.Number, b.Made.In(clock.Country).Format(time.DateTime))
		e := o.entry(staff.Actor{Login: staff.Console}, "hub.restore", about)
		if !o.Started.IsZero() && o.Started.Before(e.At) {
			e.At = o.Started
		}
		d.Value.Started = e.At.UTC()
		return []docstore.Edit{hub.Restores.Put(d), e.Edit()}, nil
	})
}

// RecloseMailboxes closes the mailboxes of unpaired phones that a restore of the hub has reopened. A
// station asks to close a mailbox only once, but it resends the record that unpaired the phone.
func (o *Service) RecloseMailboxes(ctx context.Context) error {
	h := o.Agency.Hub
	reopened := make(map[link.BoxID]link.Peer)
	err := h.View(func(v *fsm.View) error {
		if d, err := hub.Restores.Get(v, hub.RestoreKey); err != nil || !d.Found() {
			return err
		}
		var open []fsm.StationRow
		err := v.Stations(func(s fsm.StationRow) error {
			if !s.Fenced {
				open = append(open, s)
			}
			return nil
		})
		for _, s := range open {
			err = errors.Join(err, findReopened(v, s, reopened))
		}
		return err
	})
	if err != nil {
		return err
	}
	for box, station := range reopened {
		err = errors.Join(err, h.Mail.CloseBox(ctx, station, box))
	}
	return err
}

// findReopened adds to reopened the mailboxes of a station's unpaired phones that are open, or unknown
// to the hub, in which case an old pairing invitation could open them.
func findReopened(v *fsm.View, s fsm.StationRow, reopened map[link.BoxID]link.Peer) error {
	access, err := hub.AccessOf(v, s.Station)
	if err != nil || access.Value.IsRevoked() { // the new PC closes all mailboxes
		return err
	}
	book := v.Register(s.Station)
	for _, phone := range book.Phones() {
		if !phone.Closed {
			continue
		}
		keys, err := phonemsg.ParsePhone(phone.Keys)
		if err != nil {
			continue // such a phone has no mailbox
		}
		box, known, err := v.Box(fsm.BoxID(keys.Box))
		if err != nil {
			return err
		}
		if !known || box.Closed == 0 && box.Station == s.Station {
			reopened[link.BoxID(keys.Box)] = link.Peer{Station: s.Station, Key: access.Value.Key}
		}
	}
	return book.Err()
}
