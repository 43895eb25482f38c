package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"tramxa/appliance/auth"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/service/node/config"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/station"
)

// sameReport compares two reports by the bytes a reader gets, but for the
// moment they were taken at.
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

// hubPages serves the pages of the first node, with an account to log in by.
func (d *Demo) hubPages(ctx context.Context) (*hubnode.Pages, error) {
	n := d.Nodes[0]
	dir := filepath.Join(d.Options.Dir, "hub", n.Config.ID)
	a, err := auth.Open(auth.Options{File: filepath.Join(dir, config.AccountsFile)})
	if err != nil {
		return nil, err
	}
	if err := a.Add(ctx, 1, Login, Password); err != nil {
		return nil, err
	}
	pages, err := hubnode.ServePages(dir, n, true, nil, d.log)
	if err != nil {
		return nil, err
	}
	d.hubPagesStop = pages.Close
	return pages, nil
}

// play shows the month while people watch, then stays until they have seen
// enough.
func (d *Demo) Play(ctx context.Context) error {
	pages, err := d.hubPages(ctx)
	if err != nil {
		return err
	}
	phones, err := pages.ServePhonesHere()
	if err != nil {
		return err
	}
	if err := d.settle(ctx); err != nil {
		return err
	}
	// Half of the month has happened when people come, so that the first page has
	// something to show.
	list := d.monthActs()
	over := len(list) / 2
	for _, act := range list[:over] {
		if err := d.Station.Invent(ctx, act...); err != nil {
			return err
		}
	}
	fmt.Fprintf(d.say, "\n  station  http://%s   (login %s, password %s)\n  hub      http://%s   (login %s, password %s)\n",
		d.Station.PageAddr, Login, Password, pages.Addr, Login, Password)
	fmt.Fprintf(d.say, "  phone    %s   (type the code of an invitation from the station's page Điện thoại CTV)\n", phones)
	fmt.Fprintf(d.say, "\nthe second half of the month %s happens within a minute; Ctrl-C ends\n", d.Month)
	pause := d.Options.Pace / time.Duration(max(len(list)-over, 1))
	last := time.Now()
	for i := over; i < len(list); i++ {
		// Who looks at the pages may have written into the book: what no longer goes
		// with that does not happen.
		if err := d.Station.Invent(ctx, list[i]...); err != nil && !errors.Is(err, station.ErrRefused) && !errors.Is(err, registrar.ErrBadCommand) {
			return err
		}
		if time.Since(last) > 5*time.Second || i == len(list)-1 {
			last = time.Now()
			st := d.Station.Status()
			fmt.Fprintf(d.say, "%d of %d acts · saved %d · province has %d\n", i+1, len(list), st.Head, st.Acked.Seq)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
	}
	fmt.Fprintln(d.say, "the month is over; the pages stay until Ctrl-C")
	select {
	case <-ctx.Done():
		return nil
	case err := <-d.served:
		d.served <- err
		return err
	}
}
