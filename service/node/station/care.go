package station

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"tramxa/appliance/recovery/backups"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/service/installdir"
	"tramxa/service/machine"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/httpserver"
	"tramxa/service/node/pc"
)

// Care looks after what is around the book: the copies, the machine, the
// program.
type Care struct {
	n       *Node
	base    installdir.Base // "": run by hand
	Backups *backups.Nightly
	pc      *pc.PC
	updates *Updating // nil: not installed, or no launcher has run yet

	wanted chan struct{} // somebody pressed the button: make a copy now
}

// NewCare looks after the machine, the copies and the program of a running station.
func NewCare(r *Running, n *Node) (*Care, error) {
	c := &Care{n: n, base: r.Base, pc: r.PC, wanted: make(chan struct{}, 1)}
	c.greet()
	home := filepath.Join(n.Dir, "backups")
	if c.base != "" {
		home = c.base.Backups()
	}
	var err error
	c.Backups, err = backups.New(backups.Options{
		Station: n.Store(), KeyFile: n.Config.Key, Sealed: filepath.Join(n.Dir, backups.SealedName), Info: n.BackupInfo,
		Targets: c.targets, Home: home, Now: n.Clock().Time, Running: n.Copying(), Log: n.log.For("backups", n.Dir),
	})
	if err != nil || c.base == "" {
		return c, err
	}
	slots, err := OpenSlots(c.base)
	if err == nil {
		_, err = slots.State()
	}
	if err != nil {
		n.log.Info("no updates here", "cause", err)
		return c, nil
	}
	c.updates = NewUpdating(n, slots)
	return c, nil
}

// greet notes the machine. A book that was on another one gets another number for its
// ids and one for its installation first, so that the hub notices two of it; while that
// cannot be written the machine is not noted either, and the next start tries again.
func (c *Care) greet() {
	if c.pc.Moved() {
		c.n.log.Warn("this book was on another machine before; the province will ask which of the two goes on")
		if err := errors.Join(c.n.Store().BeginCopy(), c.n.forgetLine(), config.NewInstall(c.n.Dir)); err != nil {
			c.n.log.Error("the copy is not marked yet", "error", err)
			return
		}
	}
	c.pc.Started(c.n.Clock().Floor())
}

// BackupInfo is what a restore needs beside the book and the keys.
func (n *Node) BackupInfo() backups.Info {
	return backups.Info{Station: uint32(n.Store().Origin().Station), Unit: n.Store().Genesis().Unit, Name: n.Config.Name,
		Hub: n.Config.Hub, HubPin: n.Config.HubPin, Metered: n.Metered(), Program: cliout.ReadVersion().Version}
}

// targets are the places for copies there are now: other disks and sticks before
// the station's own.
func (c *Care) targets() []backups.Target {
	var list []backups.Target
	for _, dir := range c.n.Config.Backup {
		list = append(list, backups.Target{Dir: dir, Kind: backups.Disk, Label: dir})
	}
	sticks, err := machine.Removable(context.Background())
	if err != nil {
		c.n.log.Warn("sticks cannot be looked for", "error", err)
	}
	for _, v := range sticks {
		dir := filepath.Join(v.Dir, backups.StickFolder)
		if fi, err := os.Stat(dir); err == nil && fi.IsDir() {
			list = append(list, backups.Target{Dir: dir, Kind: backups.Stick, Label: v.Label})
		}
	}
	if c.base != "" {
		list = append(list, backups.Target{Dir: c.base.Backups(), Kind: backups.Local})
	}
	return list
}

// Run does what is to be done from time to time, until ctx ends.
func (c *Care) Run(ctx context.Context) error {
	var parts sync.WaitGroup
	defer parts.Wait()
	parts.Go(func() { c.measure(ctx) })
	parts.Go(func() { c.copyWhenAsked(ctx) })
	if c.updates != nil {
		parts.Go(func() { c.updates.confirmRoot(ctx) })
		parts.Go(func() { _ = c.updates.Run(ctx) }) // ctx's error, as below
	}
	return c.Backups.Run(ctx)
}

// measure looks at the machine some minutes after the start, when nobody waits
// for it any more, and then once a day.
func (c *Care) measure(ctx context.Context) {
	for wait := 5 * time.Minute; ; wait = 24 * time.Hour {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		st := c.n.Status()
		c.pc.Measure(ctx, st.Free, st.Reserve)
	}
}

// BackupNow asks for a copy; one that is asked for already is enough.
func (c *Care) BackupNow() {
	select {
	case c.wanted <- struct{}{}:
	default:
	}
}

// copyWhenAsked makes copies that were asked for, until ctx ends: the book is not
// closed while one reads it.
func (c *Care) copyWhenAsked(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.wanted:
			_, _ = c.Backups.Once(ctx) // logged, and told by the status
		}
	}
}

// pages is what the pages show of it.
func (c *Care) pages(d *httpserver.Doors) adminpages.Care {
	p := adminpages.Care{
		Warnings:  c.pc.Warnings,
		Machine:   c.pc.Sections,
		Moved:     func() bool { return c.pc.Watch.History().Moved },
		MoveMeant: func() error { return c.pc.Watch.See(machine.Accepted{}) },
		Addresses: func() ([]string, string) { return d.Addresses(), d.Fingerprint() },
		Backups:   c.backupStatus,
		BackupNow: c.BackupNow,
		Diagnosis: c.n.diagnosis,

		Inventory: c.n.Store().Inventory(),
		RepairItems: func(ctx context.Context) error {
			_, err := c.n.RepairItems(ctx, nil)
			return err
		},

		FinalizeState: c.n.finalizeState,
		Finalize: func(ctx context.Context) error {
			_, err := c.n.finalize(ctx, "")
			return err
		},
	}
	if u := c.updates; u != nil {
		p.Updates, p.UpdateCheck, p.UpdateApply, p.UpdateBack = u.status, u.check, u.Apply, u.back
	}
	return p
}

func (c *Care) backupStatus() adminpages.BackupStatus {
	st := c.Backups.Status()
	out := adminpages.BackupStatus{Running: st.Running}
	for _, p := range st.Places {
		l := adminpages.BackupPlace{Name: p.Label, At: p.Made, Bytes: p.Bytes, Proven: p.Proven == backups.Restored || p.Proven == backups.Read,
			Problem: string(p.Problem), Other: p.Kind != backups.Local}
		out.Places = append(out.Places, l)
	}
	return out
}

// careFacts is what the diagnosis bundle tells of all this.
type careFacts struct {
	At      time.Time       `json:"at"`
	Machine machine.Facts   `json:"machine"`
	History machine.History `json:"history"`
	Backups backups.Status  `json:"backups"`
}

func (c *Care) report() any {
	if c == nil {
		return nil
	}
	return careFacts{At: time.Now(), Machine: c.pc.Facts, History: c.pc.Watch.History(), Backups: c.Backups.Status()}
}
