package uplink

import (
	"cmp"
	"context"
	"errors"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/replication/district"
	"tramxa/replication/link"
	"tramxa/replication/netcheck"
	"tramxa/replication/spoke"
	"tramxa/replication/tunnel"
)

// CheckConnection tests the connection to the hub and to the station's district. It takes up to half a
// minute, and sends no records itself.
func (u *Uplink) CheckConnection(ctx context.Context) netcheck.Result {
	var targets []netcheck.Target
	for _, addr := range u.HubAddresses() {
		// A Dialer without a history tries every route.
		fresh := &tunnel.Dialer{NetDial: u.Tunnel.NetDial}
		fresh.Proxy, _ = tunnel.LoadProxy(u.Dir) // the test shows what works without it
		targets = append(targets, netcheck.Target{Address: addr, Tunnel: fresh, Probe: func(ctx context.Context, addr string) (time.Time, error) {
			at, err := u.probeHub(ctx, fresh, addr)
			// The probe compares no records, and is not told why it is fenced.
			if last := u.DirectStatus().LastError; isRefusal(last) && (err == nil && !errors.Is(last, spoke.ErrFenced) || isRefusal(err)) {
				err = last
			}
			return at, err
		}})
	}
	if a, _ := u.assignedDistrict(); a.Address != "" {
		targets = append(targets, netcheck.Target{Address: a.Address, District: true, Probe: u.probeDistrict})
	}
	r := netcheck.Run(ctx, func() time.Time { return u.Clock().Status().Wall }, targets)
	if sp := u.Spoke.Load(); r.OK && !r.District && sp != nil && !sp.Status().Down.IsZero() {
		sp.SyncNow() // the fault is gone, so end the backoff
	}
	return r
}

func (u *Uplink) probeHub(ctx context.Context, via *tunnel.Dialer, addr string) (time.Time, error) {
	o, err1 := u.spokeOptions()
	d, err2 := u.Dialer()
	if err := cmp.Or(err1, err2); err != nil {
		return time.Time{}, err
	}
	f := spoke.Fetcher{Dialer: &link.Dialer{TLS: d.TLS, Tunnel: via, HandshakeTimeout: netcheck.ProbeTimeout}, Addresses: []string{addr},
		Origin: o.Origin, Install: o.Install, App: o.App, Metered: u.Metered(), Clock: o.Clock}
	return f.Probe(ctx)
}

func (u *Uplink) probeDistrict(ctx context.Context, _ string) (none time.Time, err error) {
	o, err := u.spokeOptions()
	if err != nil {
		return none, err
	}
	c, err := u.districtClient(o.Install)
	if c == nil {
		return none, cmp.Or(err, errNoDistrictLink)
	}
	defer c.Close()
	switch st, err := c.Contact(ctx, 0); {
	case err != nil:
		return none, err
	case st.Refused != "" && st.Refused != district.Gap:
		return none, st.Refused.Err()
	case st.Full:
		return none, district.ErrFull
	case !st.CutOff.IsZero():
		return none, netcheck.ErrCutOff
	}
	_, st := u.districtStatus(u.conn.district.current())
	return none, st.Refused
}

// Proxy returns the proxy setting, without its password.
func (u *Uplink) Proxy() netcheck.ProxySetting { return netcheck.LoadProxy(u.Dir) }

// SetProxy stores the proxy setting, and reconnects with it.
func (u *Uplink) SetProxy(ctx context.Context, by access.Caller, s netcheck.ProxySetting) error {
	if err := by.Require(access.Operate); err != nil {
		return err
	}
	if err := s.Save(u.Dir); err != nil {
		return err
	}
	u.conn.reconnect()
	u.conn.district.reconnect()
	return u.LogAccess(ctx, by.Number, appliance.AccessEvent{What: kindProxy})
}

// kindProxy is the access log's entry for a change of the proxy setting.
const kindProxy = "setting:proxy"
