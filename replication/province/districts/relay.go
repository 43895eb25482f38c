package districts

import (
	"context"
	"fmt"
	"io"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/district"
	"tramxa/replication/districtbackup"
	"tramxa/replication/docstore"
	"tramxa/replication/netcheck"
	"tramxa/replication/province/staff"
)

// A Relay holds the actions of a district server's operator. Files must move even if the disk is
// full, so only Key fails if its audit log entry cannot be written at once.
type Relay struct {
	Server  *district.Server
	Backups *districtbackup.Server
	Staff   *staff.Service
	Store   docstore.Store // of Staff
	Now     func() time.Time
}

// do runs an action and logs it, with the subject that it returns, if it succeeds.
func (r Relay) do(ctx context.Context, by staff.Actor, what string, action func() (about any, err error)) error {
	if err := by.MayManage(); err != nil {
		return err
	}
	about, err := action()
	if err == nil {
		r.Staff.Log(context.WithoutCancel(ctx), by.Entry(r.Now(), what, fmt.Sprint(about)))
	}
	return err
}

// Sync forwards the waiting files now. Repeated calls, as from a script, share an audit log entry.
func (r Relay) Sync(ctx context.Context, by staff.Actor) error {
	if err := by.MayManage(); err != nil {
		return err
	}
	if e := by.Entry(r.Now(), "district.send", ""); !staff.IsRetry(ctx, r.Store, e) {
		r.Staff.Log(ctx, e)
	}
	return r.Server.Sync(ctx)
}

// ExportBundle writes the waiting files for a USB drive.
func (r Relay) ExportBundle(ctx context.Context, by staff.Actor, w io.Writer) error {
	return r.do(ctx, by, "district.export", func() (any, error) { return r.Server.ExportBundle(w) })
}

// ImportBundle imports the province's reply, and returns how many files it confirms.
func (r Relay) ImportBundle(ctx context.Context, by staff.Actor, from io.Reader) (confirmed int, err error) {
	err = r.do(ctx, by, "district.reply", func() (any, error) {
		confirmed, err = r.Server.ImportBundle(from)
		return confirmed, err
	})
	return confirmed, err
}

// ExportRefused calls save for each file that the province has refused.
func (r Relay) ExportRefused(ctx context.Context, by staff.Actor, save func(name string, content []byte) error) error {
	return r.do(ctx, by, "district.export_refused", func() (any, error) {
		files := 0
		err := r.Server.EachRefused(func(name string, content []byte) error {
			files++
			return save(name, content)
		})
		return files, err
	})
}

// DiscardRefused deletes a station's refused files, and returns their number.
func (r Relay) DiscardRefused(ctx context.Context, by staff.Actor, s journal.Station) (files int, err error) {
	err = r.do(ctx, by, "district.discard", func() (any, error) {
		files = r.Server.DiscardRefused(s)
		return fmt.Sprintf("%d (%d)", s, files), nil
	})
	return files, err
}

// SetProxy stores the proxy setting of the server in dir, and contacts the hub with it.
func (r Relay) SetProxy(ctx context.Context, by staff.Actor, dir string, s netcheck.ProxySetting) error {
	return r.do(ctx, by, "district.proxy", func() (any, error) {
		defer r.Server.Wake()
		err := s.Save(dir)
		return netcheck.LoadProxy(dir).Address, err
	})
}

// Key returns the server's credentials, with its private key.
func (r Relay) Key(ctx context.Context, by staff.Actor) ([]byte, error) {
	if err := by.MayManage(); err != nil {
		return nil, err
	}
	b, err := r.Server.Credentials()
	if err == nil {
		err = staff.Record(ctx, r.Store, by.Entry(r.Now(), "district.key", ""))
	}
	if err != nil {
		return nil, err
	}
	return b, nil
}
