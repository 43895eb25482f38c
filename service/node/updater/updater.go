// Package updater keeps an installed station or district server up to date.
package updater

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"tramxa/appliance/clock"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
	"tramxa/service"
	"tramxa/service/machine"
	"tramxa/service/node/cliout"
	"tramxa/service/update"
)

// A Source offers the hub's releases and takes reports of their installation.
type Source interface {
	Check(context.Context, link.UpdateQuery) (*link.Offer, error)
	Fetch(ctx context.Context, p link.OfferedPart, to spoke.DownloadFile, have int64) (int64, error)
	Report(context.Context, link.UpdateReport) error
}

// Node is the process that an Updater updates.
type Node struct {
	Launcher       *service.Reporter
	Now            func() (now time.Time, trusted bool)
	Restart        func(why string) // restarts once no long task is running
	RestartPending func() bool
	CheckHealth    func(context.Context) error
	Log            cliout.Logger

	Source func() (Source, error) // returns nil, nil if there is no hub

	// The remaining functions save traffic, and may be nil.
	Due     func() bool // reports whether the hub's offer may have changed
	Settled func()      // is called when the hub offers nothing to install
	Refused func() bool // reports whether the hub refuses this node
}

// Updater finds new releases on USB drives and at the hub, downloads them at night, and reports
// the outcome to the hub.
type Updater struct {
	n     Node
	store *update.Store

	mu       sync.Mutex
	Stage    string // "", checking, fetching; see adminpages.UpdateStatus
	percent  int
	Offer    *AvailableRelease
	hubOffer *AvailableRelease // the hub's last offer

	Requested chan struct{} // signals a request to download now
}

// AvailableRelease is a release that can be installed, from a file or from the hub.
type AvailableRelease struct {
	release update.Release
	File    string        // "" if the hub offers it
	after   time.Duration // delay after the start of the night, to spread the load
}

// The updater's schedule.
const (
	updateFirst = time.Minute      // after startup and during a trial, so that the outcome is reported soon
	updateEvery = 10 * time.Minute // between reports to the hub
	askEvery    = time.Hour        // between checks for releases; the hub is polled only if due
	nightBegins = 22               // hour in Vietnam
	nightEnds   = 5
)

// New returns an Updater that installs releases into the slots s.
func New(n Node, s *update.Store) *Updater {
	return &Updater{n: n, store: s, Requested: make(chan struct{}, 1)}
}

// Run checks for and installs updates until ctx is done. Failures are logged and retried later.
func (u *Updater) Run(ctx context.Context) error {
	var root sync.WaitGroup
	defer root.Wait()
	root.Go(func() { u.confirmRoot(ctx) })
	tick := time.NewTicker(updateFirst)
	defer tick.Stop()
	var asked time.Time
	for {
		byHand := false
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-u.Requested:
			byHand = true
		case <-tick.C:
		}
		if u.n.Launcher.Trial() || u.n.RestartPending() {
			continue // one update at a time
		}
		tick.Reset(updateEvery)
		u.sendReports(ctx)
		if !byHand && time.Since(asked) < askEvery {
			continue
		}
		asked = time.Now()
		if err := u.round(ctx, byHand); err != nil && ctx.Err() == nil {
			u.n.Log.Warn("update", "error", err)
		}
	}
}

// round checks for a release and installs the one that the hub offers if it is night, the release is
// overdue, or a user asked. A release on a USB drive is installed only by Apply.
func (u *Updater) round(ctx context.Context, byHand bool) error {
	if err := u.findRelease(ctx, byHand); err != nil {
		return err
	}
	u.mu.Lock()
	o := u.Offer
	u.mu.Unlock()
	if o == nil || o.File != "" || !byHand && !u.night(o.after) && !u.overdue(o.release) {
		return nil
	}
	return u.install(ctx, o, byHand)
}

// night reports whether the nightly update window is open. It returns true if the clock is not trusted.
func (u *Updater) night(after time.Duration) bool {
	now, trusted := u.n.Now()
	return !trusted || InUpdateWindow(now, after)
}

// overdue reports whether a release is old enough to be installed by day, since many PCs are
// switched off at night.
func (u *Updater) overdue(r update.Release) bool {
	now, trusted := u.n.Now()
	return trusted && now.Sub(r.Released) > maxNightWait
}

const maxNightWait = 7 * 24 * time.Hour

// InUpdateWindow reports whether now is between 22:00, plus the given delay, and 05:00 in Vietnam.
func InUpdateWindow(now time.Time, after time.Duration) bool {
	const long = (nightEnds + 24 - nightBegins) * time.Hour
	now = now.In(clock.Country)
	since := time.Duration(now.Hour()+24-nightBegins)%24*time.Hour + time.Duration(now.Minute())*time.Minute
	return since < long && since >= min(after, long-2*askEvery) // a longer delay still gets the last two hours
}

// findRelease sets u.Offer to the newest installable release. If byHand is true, it polls the
// hub even if nothing new was announced.
func (u *Updater) findRelease(ctx context.Context, byHand bool) error {
	u.set("checking", 0)
	defer u.set("", 0)
	best, err := u.findOnUSB(ctx)
	hub, hubErr := u.fromProvince(ctx, byHand)
	if hub != nil && (best == nil || hub.release.Sequence > best.release.Sequence) {
		best = hub
	}
	u.mu.Lock()
	u.Offer = best
	u.mu.Unlock()
	return errors.Join(err, hubErr)
}

func (u *Updater) findOnUSB(ctx context.Context) (*AvailableRelease, error) {
	sticks, err := machine.RemovableVolumes(ctx)
	if err != nil {
		return nil, err
	}
	var places []string
	for _, v := range sticks {
		places = append(places, v.Dir)
	}
	if len(places) == 0 {
		return nil, nil
	}
	found, err := u.store.FindBundles(places...)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	f, _, err := u.store.NewestInstallable(found, update.InstallOptions{Manual: true})
	if err != nil {
		return nil, nil // none is newer, or none is for this machine: nothing to offer
	}
	return &AvailableRelease{release: f.Release, File: f.Path}, nil
}

// fromProvince returns the hub's offer. It polls the hub only if the offer may have changed or
// byHand is true.
func (u *Updater) fromProvince(ctx context.Context, byHand bool) (*AvailableRelease, error) {
	if u.n.Due != nil && !u.n.Due() && !byHand {
		u.mu.Lock()
		defer u.mu.Unlock()
		return u.hubOffer, nil
	}
	o, err := u.queryHub(ctx)
	if o == nil && (err == nil || update.AsRefusal(err) != nil) && u.n.Settled != nil {
		u.n.Settled()
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.hubOffer = o
	return o, err
}

// Query describes the installed release to the hub.
func (u *Updater) Query() (link.UpdateQuery, error) {
	st, err := u.store.Status()
	if err != nil {
		return link.UpdateQuery{}, err
	}
	a := link.UpdateQuery{App: st.Current.Version, Sequence: st.Current.Sequence, Systems: append([]string{update.CurrentPlatform()}, rootSystems()...), From: []link.Hash{link.Hash(st.Current.SHA256)}}
	if st.Previous != nil {
		a.From = append(a.From, link.Hash(st.Previous.SHA256))
	}
	return a, nil
}

// A Report is an update report that the hub has not acknowledged.
type Report struct {
	link.UpdateReport
	Number uint64
}

// Reports returns the unacknowledged reports, oldest first.
func (u *Updater) Reports() (list []Report, err error) {
	reports, err := u.store.Reports()
	if err != nil || len(reports) == 0 {
		return nil, err
	}
	st, err := u.store.Status()
	if err != nil {
		return nil, err
	}
	for _, r := range reports {
		list = append(list, Report{link.UpdateReport{Sequence: r.Sequence, Stage: r.Outcome, Running: st.Current.Sequence, Version: st.Current.Version, Reason: r.Reason.Vi}, r.Number})
	}
	return list, nil
}

// AckReports drops the reports up to number.
func (u *Updater) AckReports(number uint64) error { return u.store.AckReports(number) }

// queryHub requests and verifies the hub's offer. It returns nil if there is no offer or no hub.
func (u *Updater) queryHub(ctx context.Context) (*AvailableRelease, error) {
	client, err := u.n.Source()
	if client == nil || err != nil {
		return nil, err
	}
	a, err := u.Query()
	if err != nil {
		return nil, err
	}
	offer, err := client.Check(ctx, a)
	if err != nil || offer == nil {
		return nil, err
	}
	trust, err := u.store.TrustedKeys()
	if err != nil {
		return nil, err
	}
	r, err := trust.Verify(offer.Manifest, offer.Signatures)
	if err != nil {
		return nil, fmt.Errorf("verify the release that the hub offers: %w", err)
	}
	if _, err := u.store.Check(r, update.InstallOptions{}); err != nil {
		if no := update.AsRefusal(err); no != nil && no.Reason != update.ReasonFailed { // a rollback is reported separately
			return nil, errors.Join(err, u.store.ReportRefusal(r, no))
		}
		return nil, err
	}
	return &AvailableRelease{release: r, after: time.Duration(offer.After) * time.Second}, nil
}

func (u *Updater) sendReports(ctx context.Context) {
	reports, err := u.Reports()
	if err != nil || len(reports) == 0 || u.n.Refused != nil && u.n.Refused() {
		return
	}
	client, err := u.n.Source()
	if client == nil || err != nil {
		return
	}
	for _, r := range reports {
		err := client.Report(ctx, r.UpdateReport)
		if errors.Is(err, link.ErrConflict) || errors.Is(err, link.ErrProtocol) {
			u.n.Log.Warn("the hub rejected an update report; dropping it", "error", err)
			err = nil
		}
		if err == nil {
			err = u.store.AckReports(r.Number)
		}
		if err != nil {
			u.n.Log.Info("cannot send an update report; will retry", "error", err)
			return
		}
	}
}

func (u *Updater) set(stage string, percent int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.Stage, u.percent = stage, percent
}
