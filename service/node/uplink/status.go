package uplink

import (
	"errors"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/replication/netcheck"
	"tramxa/replication/spoke"
)

// offlineAfter is how long the hub must be unreachable before the pages show it. Short outages
// are not worth reporting.
const offlineAfter = 45 * time.Second

// ShowConnection sets the fields of s that describe the connection. s.Now and s.Acked must be set.
func (u *Uplink) ShowConnection(s *pagekit.Status) {
	if sp := u.Spoke.Load(); sp != nil {
		line := sp.Status()
		s.Line, s.Connected, s.Hub, s.Leaves = lineOf(line, time.Now()), line.Connected, line.Hub, line.NextSend
		if wall, _ := u.Clock().Now(); !s.Leaves.IsZero() { // the spoke plans by the system clock
			s.Leaves = s.Leaves.Add(s.Now.Sub(wall))
		}
		s.Takes, s.Metered = line.Left, u.Metered()
		if line.LastError != nil {
			s.Problem, s.Advice = line.LastError.Error(), netcheck.Explain(line.LastError).Advice
		}
		if line.Stage == spoke.StageStopped || isUnknown(line, s.Acked) {
			s.Line, s.Stopped = pagekit.LineStopped, stopReason(line.LastError)
		}
	}
	if u.showDistrict(s); s.District.InUse {
		s.Advice = i18n.Text{} // the district's state matters, and has its own text
	}
	if r := u.lastRefusal(); r.Refused && s.Line != pagekit.LineStopped && len(u.Config.Hub) > 0 {
		s.Line, s.Stopped = pagekit.LineStopped, r.Reason
	}
	s.Behind = u.delivery().Behind(u.Store().Origin().Epoch, u.Outbox())
	if u.delivery().ForgottenByHub() {
		s.Stopped = pagekit.StoppedForgotten
		if s.Line != pagekit.LineNone {
			s.Line = pagekit.LineStopped
		}
	}
}

// lineOf returns the connection state for the pages. A transfer counts as sending even if it is
// interrupted repeatedly.
func lineOf(st spoke.Status, now time.Time) string {
	switch {
	case st.Stage == spoke.StageStopped:
		return pagekit.LineStopped
	case !st.Down.IsZero() && now.Sub(st.Down) > offlineAfter, st.Failing() && netcheck.Explain(st.LastError).Cause.Step() == netcheck.StepProxy:
		return pagekit.LineWaiting
	case st.Active:
		return pagekit.LineSending
	case st.Stage == spoke.StageConnecting:
		return pagekit.LineConnecting
	}
	return pagekit.LineIdle
}

// isUnknown reports whether the hub does not know the station. A node that is still catching up
// responds the same way, so a station that has synced before waits for offlineAfter first.
func isUnknown(line spoke.Status, acked uint64) bool {
	return errors.Is(line.LastError, spoke.ErrUnregistered) && !line.Down.IsZero() && (acked == 0 || time.Since(line.Down) > offlineAfter)
}

func stopReason(err error) string {
	switch {
	case isBehind(err):
		return pagekit.StoppedBehind
	case errors.Is(err, spoke.ErrUnregistered):
		return pagekit.StoppedUnknown
	case errors.Is(err, spoke.ErrClosed):
		return pagekit.StoppedClosed
	case errors.Is(err, spoke.ErrReplaced):
		return pagekit.StoppedReplaced
	case errors.Is(err, spoke.ErrFenced):
		return pagekit.StoppedCopy
	}
	return ""
}
