package station

import (
	"time"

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
		Source: n.releaseSource, Refused: n.hubRefuses,
		Due: func() bool {
			now, _ := n.Clock().Now()
			return n.conn.news.due(askReleases, n.Metered(), now)
		},
		Settled: func() {
			now, _ := n.Clock().Now()
			n.conn.news.settled(askReleases, now)
			n.saveConnectionCache()
		},
	}, s)
}

// releaseSource returns a client for the hub's releases, or nil if the station has no hub.
func (n *Node) releaseSource() (updater.Source, error) {
	if len(n.Config.Hub) == 0 {
		return nil, nil
	}
	dialer, err := n.dialer()
	if err != nil {
		return nil, err
	}
	return &spoke.UpdateClient{Dialer: dialer, Addresses: n.Config.Hub, Log: n.log.For("update", n.Dir),
		Busy: func() bool { sp := n.Spoke.Load(); return sp != nil && sp.Status().Stage == spoke.StageSending }}, nil
}
