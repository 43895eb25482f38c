package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/service/node/config"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/practice"
)

func sameReport(a, b *report.Report) (bool, error) {
	var x, y bytes.Buffer
	if err := a.WriteJSON(&x); err != nil {
		return false, err
	}
	if err := b.WriteJSON(&y); err != nil {
		return false, err
	}
	return bytes.Equal(x.Bytes(), y.Bytes()), nil
}

// serveHubPages serves every node's pages, and returns those of the first, which has the demo's account.
func (d *Demo) serveHubPages(ctx context.Context) (*hubnode.Pages, error) {
	dir := filepath.Join(d.Options.Dir, "hub", d.Nodes[0].Config.ID)
	a, err := auth.Open(auth.Options{File: filepath.Join(dir, config.AccountsFile)})
	if err != nil {
		return nil, err
	}
	if err := a.AddAccount(ctx, 1, Login, Password); err != nil {
		return nil, err
	}
	for _, n := range d.Nodes { // a node reports that it is starting until it serves its pages
		pages, err := hubnode.ServePages(filepath.Join(d.Options.Dir, "hub", n.Config.ID), n, true, nil, d.log)
		if err != nil {
			return nil, err
		}
		d.hubPages = append(d.hubPages, pages)
	}
	return d.hubPages[0], nil
}

// PlayMonth records the month gradually while it serves the pages, and then waits until ctx is done.
func (d *Demo) PlayMonth(ctx context.Context) error {
	pages, err := d.serveHubPages(ctx)
	if err != nil {
		return err
	}
	phones, err := pages.ServePhonesLocally()
	if err != nil {
		return err
	}
	if err := d.importBook(ctx); err != nil {
		return err
	}
	// Record half of the month first, so that the home page is not empty.
	list := d.monthCommands()
	over := len(list) / 2
	for _, act := range list[:over] {
		if err := d.Station.RecordConfirmed(ctx, act...); err != nil {
			return err
		}
	}
	fmt.Fprintf(d.out, "\n  station  http://%s   (login %s, password %s)\n  hub      http://%s   (login %s, password %s)\n",
		d.Station.PageAddr, Login, Password, pages.Addr, Login, Password)
	fmt.Fprintf(d.out, "  phone    %s   (type the code of an invitation from the station's page Điện thoại CTV)\n", phones)
	fmt.Fprintf(d.out, "\nthe second half of the month %s happens within a minute; Ctrl-C ends\n", d.Month)
	pause := d.Options.Pace / time.Duration(max(len(list)-over, 1))
	last := time.Now()
	for i := over; i < len(list); i++ {
		// The user may have edited the register. Skip events that conflict with those edits.
		if err := d.Station.RecordConfirmed(ctx, list[i]...); err != nil && !errors.Is(err, practice.ErrRefused) && !errors.Is(err, registrar.ErrBadCommand) {
			return err
		}
		if time.Since(last) > 5*time.Second || i == len(list)-1 {
			last = time.Now()
			st := d.Station.Status()
			fmt.Fprintf(d.out, "%d of %d acts · saved %d · province has %d\n", i+1, len(list), st.Head, st.Acked.Seq)
		}
		if !ctxtime.Sleep(ctx, pause) {
			return nil
		}
	}
	fmt.Fprintln(d.out, "the month is over; the pages stay until Ctrl-C")
	select {
	case <-ctx.Done():
		return nil
	case err := <-d.served:
		d.served <- err
		return err
	}
}
