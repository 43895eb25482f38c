package hubpages

import (
	"cmp"
	"net/http"
	"time"

	"tramxa/localui"
	"tramxa/replication/hub"
)

// Times without contact after which a station is shown as late or lost.
const (
	lateContact = 48 * time.Hour
	lostContact = 7 * 24 * time.Hour
)

// boardBody is the template data of the station list.
type boardBody struct {
	Lines   []boardLine
	Counts  []localui.CheckResult // number of stations in each state
	Filter  string
	Total   int
	Records uint64
	Waiting uint64
}

// boardLine is a station with its state as an icon, a label and a color.
type boardLine struct {
	hub.StationStatus
	Watermark, Waiting uint64 // as plain numbers, for the template
	Title              string
	Contact            string
	Ago                string
	localui.CheckResult
	Share int                 // percentage of its records that the hub has
	State localui.CheckResult // update state; Text is empty if there is none
}

func (h *hubPages) board(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	list, err := h.o.Board.Stations(r.Context())
	if err != nil {
		return err
	}
	now := h.o.Now()
	b := boardBody{Filter: r.URL.Query().Get("xem"), Total: len(list)}
	counts := make(map[string]int)
	for _, s := range list {
		l := lineOfBoard(v.Localizer, s, now)
		counts[l.Label]++
		b.Records += l.Watermark
		b.Waiting += l.Waiting
		if b.Filter == "" || b.Filter == l.Label {
			b.Lines = append(b.Lines, l)
		}
	}
	for _, key := range []string{"fenced", "other", "quarantined", "lost", "never", "late", "waiting", "good"} {
		if n := counts[key]; n > 0 {
			c := stationState(key)
			c.Text = stationLabel(v.Localizer, key) + " " + v.Num(n)
			b.Counts = append(b.Counts, c)
		}
	}
	return h.Show(w, v, http.StatusOK, "board", v.Text("board.title"), b)
}

func lineOfBoard(w localui.Localizer, s hub.StationStatus, now time.Time) boardLine {
	key := "good"
	age := now.Sub(s.LastContact)
	switch {
	case s.Fenced:
		key = "fenced"
	case !s.Other.IsZero():
		key = "other"
	case s.Quarantined > 0:
		key = "quarantined"
	case s.LastContact.IsZero():
		key = "never"
	case age > lostContact:
		key = "lost"
	case age > lateContact:
		key = "late"
	case s.Waiting > 0:
		key = "waiting"
	}
	l := boardLine{StationStatus: s, Watermark: uint64(s.Watermark), Waiting: uint64(s.Waiting),
		Title: cmp.Or(s.Name, s.UnitName, w.Text("board.station", "n", s.Station)), Contact: w.Clock(s.LastContact, now), Ago: ago(w, s.LastContact, now), CheckResult: stationState(key)}
	if s.LastContact.IsZero() {
		l.Contact = ""
	}
	l.Text = stationLabel(w, key)
	l.State = updateState(w, s.Update)
	if all := s.Watermark + s.Waiting; all > 0 {
		l.Share = int(s.Watermark * 100 / all)
	}
	return l
}

// stationLabel returns the label of a station's sync state, which says nothing about its monthly reports.
func stationLabel(w localui.Localizer, key string) string {
	if key == "good" {
		key = "received"
	}
	return w.Text("state.station." + key)
}

// stationState returns the icon and color of a state. Lack of contact is not shown as an error.
func stationState(key string) localui.CheckResult {
	switch key {
	case "good":
		return localui.CheckResult{Label: key, Class: "good", Sign: "✓"}
	case "waiting":
		return localui.CheckResult{Label: key, Class: "info", Sign: "●"}
	case "never", "late":
		return localui.CheckResult{Label: key, Class: "off", Sign: "⌁"}
	case "lost":
		return localui.CheckResult{Label: key, Class: "warn", Sign: "⌁"}
	}
	return localui.CheckResult{Label: key, Class: "bad", Sign: "⚠"}
}

func ago(w localui.Localizer, at, now time.Time) string {
	if at.IsZero() {
		return w.Text("never")
	}
	switch d := now.Sub(at); {
	case d < time.Minute:
		return w.Text("ago.now")
	case d < time.Hour:
		return w.Text("ago.minutes", "n", int(d.Minutes()))
	case d < 48*time.Hour:
		return w.Text("ago.hours", "n", int(d.Hours()))
	default:
		return w.Text("ago.days", "n", int(d.Hours()/24))
	}
}
