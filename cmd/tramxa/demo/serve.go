package demo

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/staff"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/process/config"
)

const portalPath = "/chia-se/du-lieu-mo"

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

// serve does the commune's work from the start of last year until today, prints the pages' addresses, and
// waits until ctx is done. The portal needs a whole year for its main figures.
func (d *Demo) serve(ctx context.Context) error {
	if err := d.create(ctx); err != nil {
		return err
	}
	pages, err := d.serveHubPages(ctx)
	if err != nil {
		return err
	}
	phones, err := pages.ServePhonesLocally()
	if err != nil {
		return err
	}
	first := population.MonthPeriod(d.Month.Next().Year()-1, 1)
	if err := d.importBook(ctx, first); err != nil {
		return err
	}
	fmt.Fprintf(d.out, "recording and signing the months %s to %s …\n", first, d.Month)
	if err := d.recordMonths(ctx, first); err != nil {
		return err
	}
	births, err := handInSlips(ctx, d.Station)
	if err != nil {
		return err
	}
	if err := d.startStation(ctx); err != nil {
		return err
	}
	fmt.Fprintf(d.out, "\n  station  http://%s   (login %s, password %s)\n  hub      http://%s   (login %s, password %s)\n  phone    %s\n",
		d.Station.PageAddr, Login, Password, pages.Addr, Login, Password, phones)
	showSteps(d.out, d.Station.PageAddr, pages.Addr, d.Month.Next(), births)

	// The rest runs while the user logs in.
	if err := setPasswords(ctx, d.Station); err != nil {
		return err
	}
	if _, err := d.WaitForHub(ctx); err != nil {
		return err
	}
	if err := d.publish(ctx, first, d.Month); err != nil {
		return err
	}
	fmt.Fprintf(d.out, "The hub has published the commune's figures at http://%s%s\n", pages.Addr, portalPath)
	select {
	case <-ctx.Done():
		return nil
	case err := <-d.process.served:
		d.process.served <- err
		return err
	}
}

// publish puts the last two years and six months that are between first and last on the portal.
// It leaves the quarters for the user to try.
func (d *Demo) publish(ctx context.Context, first, last population.Period) error {
	year := report.YearOf(last.Next())
	periods := []report.Months{year.Step(-2), year.Step(-1)}
	for month := last - 5; month <= last; month++ {
		periods = append(periods, report.Months{From: month, To: month})
	}
	return d.WithLeader(ctx, func(ctx context.Context, lead *hubnode.Node) error {
		lead.Hub.CatchUp(ctx)
		published, err := opendata.Editions(lead.Hub) // by a former leader
		if err != nil {
			return err
		}
		for _, m := range periods {
			if m.From < first || slices.ContainsFunc(published, func(e opendata.Edition) bool { return e.Months() == m }) {
				continue
			}
			if _, err := opendata.Publish(ctx, agency.Service{Hub: lead.Hub, Now: lead.Hub.Now}, staff.Console, m, true); err != nil {
				return fmt.Errorf("publish %s: %w", m, err)
			}
		}
		return nil
	})
}
