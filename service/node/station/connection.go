package station

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/identity"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
)

// connection holds a running station's state for connecting to the hub.
type connection struct {
	mu           sync.Mutex
	metered      bool
	reconnecting chan struct{} // closed by reconnect; nil if no exchange is waiting
	dialer       *link.Dialer  // cached for the current settings; nil until first use
	sessions     identity.SessionCache
	news         news
	saveMu       sync.Mutex // serializes writes of the cache file

	files    lazyMirror
	district districtState

	once sync.Once
	boot [8]byte // random ID of this process

	loadState sync.Once
	state     spoke.State // see Node.delivery
	late      sync.Mutex  // held while a replaced PC's file is imported
}

// RunSync syncs with the hub until ctx is done.
func (n *Node) RunSync(ctx context.Context) error {
	if len(n.Config.Hub) == 0 {
		<-ctx.Done()
		return nil
	}
	for ctx.Err() == nil {
		if err := n.exchange(ctx); err != nil {
			return err
		}
	}
	return nil
}

// exchange runs a spoke until ctx is done or reconnect is called.
func (n *Node) exchange(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	turned := make(chan struct{})
	n.conn.mu.Lock()
	n.conn.reconnecting = turned
	n.conn.mu.Unlock()
	go func() {
		select {
		case <-turned:
			stop()
		case <-ctx.Done():
		}
	}()
	sp, err := n.newSpoke()
	if err != nil {
		return err
	}
	n.Spoke.Store(sp)
	return sp.Run(ctx)
}

// Metered reports whether the connection is charged by volume.
func (n *Node) Metered() bool {
	n.conn.mu.Lock()
	defer n.conn.mu.Unlock()
	return n.conn.metered
}

// SetMetered stores whether the connection is charged by volume and applies the setting immediately.
func (n *Node) SetMetered(metered bool) error {
	if metered == n.Metered() {
		return nil
	}
	if err := config.SetMetered(n.Dir, metered); err != nil {
		return err
	}
	n.conn.mu.Lock()
	n.conn.metered, n.conn.dialer = metered, nil
	n.conn.mu.Unlock()
	n.conn.reconnect()
	n.conn.district.reconnect()
	return nil
}

// reconnect restarts the spoke with the current metered setting and cursor.
func (l *connection) reconnect() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reconnecting != nil {
		close(l.reconnecting)
		l.reconnecting = nil
	}
}

// setMetered is like SetMetered, but returns a bilingual error if TRAMXA_METERED overrides the setting.
func (n *Node) setMetered(metered bool) error {
	if os.Getenv("TRAMXA_METERED") != "" {
		return i18n.NewError("Kỹ thuật viên đã đặt sẵn điều này cho máy (TRAMXA_METERED). Hãy hỏi kỹ thuật viên.",
			"The technician has set this for the machine (TRAMXA_METERED). Ask the technician.")
	}
	return n.SetMetered(metered)
}

// dialer returns the dialer for the hub's nodes, which uses TLS with the station's key.
func (n *Node) dialer() (*link.Dialer, error) {
	n.conn.mu.Lock()
	defer n.conn.mu.Unlock()
	if n.conn.dialer != nil {
		return n.conn.dialer, nil
	}
	pin, err := identity.ParsePin(n.Config.HubPin)
	if err != nil {
		return nil, hint.Wrap(fmt.Errorf("hub_pin in %s: %w", config.FileName, err), "'tramxa hub init' prints it")
	}
	tls, err := identity.ClientTLS(identity.ClientOptions{Station: n.Store().Origin().Station, Key: n.Store().Keys().Signer, Pin: pin, Metered: n.conn.metered,
		Clock: identity.Clock{Now: n.Clock().Now, Floor: n.Clock().Floor}, Sessions: &n.conn.sessions})
	if err != nil {
		return nil, err
	}
	n.conn.dialer = &link.Dialer{TLS: tls, NetDial: n.Wire.Dial(nil), OnMail: n.onMail, OnWelcome: n.enrollment.welcomed}
	return n.conn.dialer, nil
}

func (n *Node) newSpoke() (*spoke.Spoke, error) {
	n.conn.once.Do(func() {
		_, _ = rand.Read(n.conn.boot[:]) // it never fails
		n.loadConnectionCache()
	})
	o, err := n.spokeOptions()
	if err != nil {
		return nil, err
	}
	if o.Dialer, err = n.dialer(); err != nil {
		return nil, err
	}
	o.Addresses, o.Boot, o.Metered = n.Config.Hub, n.conn.boot, n.Metered()
	o.Schedule = newSchedule(o.Origin.Station, o.Metered, n.Config.Gather, n.Clock()).pace()
	o.OnChange = func() {
		if l := n.conn.district.current(); l != nil {
			l.HubChanged()
		}
		n.Store().Notify()
	}
	o.OnNews, o.LastContact, o.OnContact = n.conn.news.heard, n.conn.news.last(), n.contacted
	if !o.Metered { // an unmetered link stays open while the station runs
		o.LastContact.At = time.Time{}
	}
	return spoke.New(o)
}

// spokeOptions returns the options common to syncing by network and by courier file.
func (n *Node) spokeOptions() (spoke.Options, error) {
	keys := n.Store().Keys()
	o := spoke.Options{Outbox: n.Outbox(), Origin: n.Store().Origin(), Secret: keys.Secret, Signer: keys.Signer,
		App: cliout.ReadVersion().Version, Log: n.log.For("spoke", n.Dir), Clock: n.Clock().Now}
	o.OnLevel = func(hub uint8) {
		if err := n.Store().RaiseLevel(min(hub, config.MaxDataLevel(n.Dir))); err != nil {
			o.Log.Error("cannot raise the data level", "err", err)
		}
	}
	o.OnWelcome = func(w link.Welcome) {
		n.setHubLevel(hubLevel{w.Level(), w.FinalizeLevel()})
		n.noteDocuments(w)
	}
	o.Document, o.Extras = n.storeDocument, extras{n}
	o.Problems, o.State, o.OnHubLoss = n.problems, n.delivery(), n.hubLost
	n.askForMint(&o)
	if !n.Metered() { // a clone waits for the operator's approval
		o.StoppedRetry = 10 * time.Minute
	}
	files, err := n.mirror()
	if err != nil {
		return o, err
	}
	o.Files = files
	id, err := os.ReadFile(filepath.Join(n.Dir, config.InstallFile))
	copy(o.Install[:], id)
	return o, err
}

// offlineAfter is how long the hub must be unreachable before the pages show it. Short outages
// are not worth reporting.
const offlineAfter = 45 * time.Second

// lineOf returns the connection state for the pages. A transfer counts as sending even if it is
// interrupted repeatedly.
func lineOf(st spoke.Status, now time.Time) string {
	switch {
	case st.Stage == spoke.StageStopped:
		return pagekit.LineStopped
	case !st.Down.IsZero() && now.Sub(st.Down) > offlineAfter:
		return pagekit.LineWaiting
	case st.Active:
		return pagekit.LineSending
	case st.Stage == spoke.StageConnecting:
		return pagekit.LineConnecting
	}
	return pagekit.LineIdle
}
