package districtpages

import (
	"cmp"
	"net"
	"net/http"
	"slices"
	"time"

	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/staff"
)

// A message is the outcome of an action.
type message struct{ Done, Failed string }

type statusBody struct {
	message
	Problems []localui.CheckLine
	NotSent  string
	Manage   bool

	Heard, Members  int // stations that were in contact recently, and all on the roster
	Waiting         uint64
	Backlog, Uplink string
	Connected       bool
	Clear           bool // no file waits
	Fleet           *hubpages.FleetView
	Stations        []stationRow
	Refused         bool
	Port            string
	Disk            string
	Code, Hub       string
}

type stationRow struct {
	Number           uint32
	Commune, Refused string
}

// pill returns the badge in the header of every page.
func pill(w localui.Localizer, s Status) localui.Pill {
	unconfirmed := slices.ContainsFunc(s.Stations, func(m Station) bool { return m.Unconfirmed })
	switch {
	case len(s.Checks.Problems()) > 0:
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("relay.pill.problem")}
	case !s.CutOff.IsZero() || s.LastSync.IsZero():
		return localui.Pill{Class: "off", Sign: "○", Text: w.Text("relay.pill.cut")}
	case s.Waiting > 0:
		return localui.Pill{Class: "wait", Sign: "↻", Text: w.Text("relay.pill.waiting", "n", w.Num(s.Waiting))}
	case unconfirmed:
		return localui.Pill{Class: "wait", Sign: "↻", Text: w.Text("relay.pill.unconfirmed")}
	}
	return localui.Pill{Class: "good", Sign: "✓", Text: w.Text("relay.pill.clear")}
}

func (p *pages) statusPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return p.showStatus(w, r, v, message{})
}

func (p *pages) showStatus(w http.ResponseWriter, r *http.Request, v *localui.Visit, m message) error {
	s, now := p.o.Status(), p.o.Tier.Now()
	b := statusBody{message: m, Manage: p.May(v, staff.Manage), Waiting: s.Waiting, Clear: s.Files == 0, Connected: s.CutOff.IsZero() && !s.LastSync.IsZero(),
		Backlog: v.Text("relay.backlog_none"), Uplink: uplinkText(v.Localizer, s, now),
		Disk: v.Text("relay.free", "size", v.Bytes(int64(s.FreeMB<<20))), Code: r.PostForm.Get("code"), Hub: r.PostForm.Get("hub")}
	_, b.Port, _ = net.SplitHostPort(s.Address)
	b.Problems = v.CheckLines(s.Checks.Problems(), now, nil)
	if text := s.Error.In(v.Lang); text != "" && m.Failed == "" {
		b.NotSent = v.Text("relay.not_sent", "why", text)
	}
	if s.Files > 0 {
		b.Backlog = v.Text("relay.backlog", "n", v.Num(s.Files), "size", v.Bytes(s.Bytes), "since", v.Clock(s.Oldest, now))
	}
	b.Fleet = hubpages.NewFleetView(r, v, statusPath, s.Fleet, now)
	for _, m := range s.Stations {
		row := stationRow{Number: uint32(m.Station), Commune: m.Commune}
		if m.Refused != "" {
			row.Refused, b.Refused = m.Refused.Err().In(v.Lang), true
		}
		if !m.Former {
			b.Members++
		}
		if !m.Former && now.Sub(m.Contact) <= fleet.QuietAfter {
			b.Heard++
		}
		if i := slices.IndexFunc(b.Fleet.Lines, func(l hubpages.FleetLine) bool { return l.Station.Station == m.Station }); i >= 0 {
			describe(v.Localizer, &b.Fleet.Lines[i], m, now)
		}
		b.Stations = append(b.Stations, row)
	}
	status := http.StatusOK
	if m.Failed != "" {
		status = http.StatusUnprocessableEntity
	}
	return p.Show(w, v, status, "relay", v.Text("relay.title"), b)
}

func uplinkText(w localui.Localizer, s Status, now time.Time) string {
	text := w.Text("relay.never_synced")
	if !s.LastSync.IsZero() {
		text = w.Text("relay.last_sync", "at", w.Clock(s.LastSync, now))
	}
	if !s.CutOff.IsZero() {
		text = w.Text("relay.cut_since", "at", w.Clock(s.CutOff, now)) + " " + text
	}
	return text
}

// describe adds to a line of the list what only the district knows about the station.
func describe(w localui.Localizer, l *hubpages.FleetLine, m Station, now time.Time) {
	l.Title, l.Note = cmp.Or(m.Name, m.Commune, l.Title), w.Text("relay.no_summary")
	if m.Summary != 0 {
		l.Note = w.Text("relay.latest", "month", w.Period(m.Summary))
	}
	if m.Files > 0 {
		l.Note += " " + w.Text("relay.holds", "records", w.Num(m.Waiting), "size", w.Bytes(m.Bytes), "since", w.Clock(m.Oldest, now))
	}
	l.Facts = append(l.Facts, hubpages.Fact{Label: w.Text("relay.confirmed"), Value: w.Num(uint64(m.Confirmed.Seq))})
}
