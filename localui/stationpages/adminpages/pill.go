package adminpages

import (
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/localui"
	"tramxa/replication/stationstatus"
)

// SyncBadge returns the badge that every page shows: the state of the sync, unless a check needs action
// today. It is green only if all checks are good.
func SyncBadge(w localui.Localizer, s stationstatus.Status, checks check.List) localui.Pill {
	p := lineBadge(w, s)
	switch problems := checks.Problems(); {
	case len(problems) == 0:
		return p
	case problems[0].Result == check.Bad && problems[0].Urgent:
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("pill.act")}
	}
	return localui.Pill{Class: "wait", Sign: "⚠", Text: w.Text("pill.look", "state", p.Text)}
}

func lineBadge(w localui.Localizer, s stationstatus.Status) localui.Pill {
	waiting := s.Unsent() - s.AtDistrict()
	switch {
	case s.Line == stationstatus.LineStopped && s.Stopped == stationstatus.StoppedBehind:
		return localui.Pill{Class: "wait", Sign: "↻", Text: w.Text("line.behind")}
	case s.Rebuilding:
		return localui.Pill{Class: "wait", Sign: "↻", Text: w.Text("pill.rebuilding")}
	case s.Line == stationstatus.LineNone:
		return localui.Pill{Class: "off", Sign: "○", Text: w.Text("pill.local")}
	case s.Line == stationstatus.LineSending && waiting > 0:
		return localui.Pill{Class: "wait", Sign: "↻", Text: w.Text("pill.sending", "n", w.Num(waiting))}
	case waiting == 0 && s.AtDistrict() > 0:
		return districtBadge(w, s)
	case waiting == 0 && s.FilesWaiting > 0:
		return localui.Pill{Class: "wait", Sign: "●", Text: w.Text("files.pill", "n", w.Num(s.FilesWaiting))}
	case waiting == 0 && s.Acked > 0:
		return localui.Pill{Class: "good", Sign: "✓", Text: w.Text("pill.received", "at", w.Clock(s.AckedAt, s.Now))}
	case waiting == 0 && s.Line != stationstatus.LineWaiting:
		return localui.Pill{Class: "off", Sign: "○", Text: w.Text("pill.local")}
	case s.Line != stationstatus.LineWaiting:
		return localui.Pill{Class: "wait", Sign: "●", Text: w.Text("pill.waiting", "n", w.Num(waiting))}
	}
	last := s.AckedAt
	if s.AtDistrict() > 0 && s.District.Contact.After(last) {
		last = s.District.Contact
	}
	if days := int(s.Now.Sub(last) / (24 * time.Hour)); !last.IsZero() && days > 0 {
		return localui.Pill{Class: "off", Sign: "⌁", Text: w.Text("pill.offline_days", "days", w.Num(days), "n", w.Num(waiting))}
	}
	return localui.Pill{Class: "off", Sign: "⌁", Text: w.Text("pill.offline", "n", w.Num(waiting))}
}
