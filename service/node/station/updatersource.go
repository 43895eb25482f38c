package station

import (
	"encoding/json"
	"errors"
	"slices"
	"time"

	"tramxa/replication/courier"
	"tramxa/replication/link"
	"tramxa/replication/spoke"
	"tramxa/service/node/updater"
	"tramxa/service/update"
)

// ErrRestartPending is returned for an action that is not allowed while a restart is pending.
var ErrRestartPending = updater.ErrRestartPending

// AvailableRelease is a release that the station's updater can install.
type AvailableRelease = updater.AvailableRelease

// ImagePlatform calls [updater.ImagePlatform].
func ImagePlatform() string { return updater.ImagePlatform() }

// InUpdateWindow calls [updater.InUpdateWindow].
func InUpdateWindow(now time.Time, after time.Duration) bool {
	return updater.InUpdateWindow(now, after)
}

// NewUpdater returns an updater that installs the station's releases into the slots s.
func NewUpdater(n *Node, s *update.Store) *updater.Updater {
	return updater.New(updater.Node{
		Launcher: n.Launcher, Now: n.Clock().Time, CheckHealth: n.CheckHealth, Log: n.log,
		Restart: func(why string) { n.RestartWhenIdle(why) }, RestartPending: n.Tasks.RestartPending,
		Source: n.releaseSource, Refused: func() bool { return n.hubRefuses() || n.usesDistrict() },
		Due: func() bool {
			now, _ := n.Clock().Now()
			return n.usesDistrict() || n.conn.news.due(askReleases, n.Metered(), now)
		},
		Settled: func() {
			if n.usesDistrict() { // the hub was not asked
				return
			}
			now, _ := n.Clock().Now()
			n.conn.news.settled(askReleases, now)
			n.saveConnectionCache()
		},
	}, s)
}

// releaseSource returns a client for the hub's releases, or nil if the station has neither hub nor district.
func (n *Node) releaseSource() (updater.Source, error) {
	var hub *spoke.UpdateClient
	if len(n.Config.Hub) > 0 {
		dialer, err := n.dialer()
		if err != nil {
			return nil, err
		}
		hub = &spoke.UpdateClient{Dialer: dialer, Addresses: n.Config.Hub, Log: n.log.For("update", n.Dir),
			Busy: func() bool { return n.directStatus().Stage == spoke.StageSending }}
	}
	if l := n.conn.district.current(); l != nil {
		return &spoke.DistrictUpdates{Hub: hub, District: l, Offer: n.carriedOffer()}, nil
	}
	if hub == nil {
		return nil, nil
	}
	return hub, nil
}

// usesDistrict reports whether the station currently sends through its district.
func (n *Node) usesDistrict() bool { return n.conn.district.current() != nil && n.hubDown() }

// offerFile is the name of the encrypted file that holds the spoke.CarriedOffer.
const offerFile = "offer"

// carriedOffer returns the hub's offer from the last courier response. A damaged one is requested again.
func (n *Node) carriedOffer() (o spoke.CarriedOffer) {
	if err := n.loadConnectionFile(offerFile, func(b []byte) error { return json.Unmarshal(b, &o) }); err != nil {
		return spoke.CarriedOffer{}
	}
	return o
}

func (n *Node) updater() *updater.Updater {
	if n.Maintenance == nil {
		return nil
	}
	return n.Maintenance.updates
}

// updateRequests returns the update reports for a courier file. If the station has a district to
// download from, it also makes q ask for an offer.
func (n *Node) updateRequests(q *courier.Query) (requests []courier.Request) {
	u := n.updater()
	if u == nil {
		return nil
	}
	if query, err := u.Query(); err == nil && n.conn.district.current() != nil {
		q.Update, q.Offered = query, n.carriedOffer().Sequence()
	}
	reports, _ := u.Reports() // they are repeated in the next file
	for _, r := range reports {
		requests = append(requests, spoke.ReportRequest(r.Number, r.UpdateReport))
	}
	return requests
}

// importUpdates drops the reports that the hub has answered and stores its offer.
func (n *Node) importUpdates(w link.Welcome, a *courier.Reply, current bool) error {
	u := n.updater()
	if u == nil {
		return nil
	}
	reports, err := u.Reports()
	for _, r := range reports {
		id := spoke.ReportRequest(r.Number, r.UpdateReport).ID()
		if err != nil || !slices.ContainsFunc(a.Results, func(x courier.Result) bool { return x.ID == id }) {
			break
		}
		err = u.AckReports(r.Number)
	}
	offer := n.carriedOffer()
	if !current || offer.Offer == nil && a.Offer == nil {
		return err
	}
	b, jsonErr := json.Marshal(offer.Renew(a, time.Unix(w.HubTime, 0)))
	if err := errors.Join(err, jsonErr); err != nil {
		return err
	}
	return n.writeConnectionFile(offerFile, b)
}
