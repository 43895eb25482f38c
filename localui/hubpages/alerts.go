package hubpages

import (
	"slices"
	"time"

	"tramxa/localui"
	"tramxa/replication/province/monitor"
)

type alertsCard struct {
	None      bool
	Groups    []alertGroup
	Receivers []localui.CheckResult
}

// alertGroup holds the alerts of one monitoring rule, which share one recommended action.
type alertGroup struct {
	Name, Class, Action string
	Lines               []localui.CheckResult
}

// cardOfAlerts omits the alerts about the hub itself, because the page lists its checks.
func cardOfAlerts(w localui.Localizer, m *monitor.Monitor, now time.Time) *alertsCard {
	alerts := m.Alerts()
	c := &alertsCard{None: len(alerts) == 0}
	for _, a := range slices.DeleteFunc(alerts, monitor.Alert.RepeatsCheck) {
		if len(c.Groups) == 0 || c.Groups[len(c.Groups)-1].Name != a.Name {
			c.Groups = append(c.Groups, alertGroup{Name: a.Name, Class: "warn", Action: a.Action.In(w.Lang)})
		}
		g := &c.Groups[len(c.Groups)-1]
		line := localui.CheckResult{Sign: "●", Text: a.Summary.In(w.Lang), Label: w.Text("alerts.pending", "at", w.Clock(a.Since, now))}
		if a.Status == monitor.Firing {
			g.Class, line.Sign, line.Label = "bad", "⚠", w.Text("alerts.firing", "at", w.Clock(a.Since, now))
		}
		if !slices.Contains(g.Lines, line) { // a station's problems have the same summary
			g.Lines = append(g.Lines, line)
		}
	}
	deliveries, err := m.Deliveries()
	if err != nil { // the page is needed most when the state is unreadable
		c.Receivers = append(c.Receivers, localui.CheckResult{Class: "bad", Text: w.Text("alerts.unreadable")})
	}
	for _, d := range deliveries {
		line := localui.CheckResult{Text: w.Text("alerts.receiver", "channel", d.Channel, "to", d.To)}
		if d.Error != "" { // the check "alerts" raises the alarm
			line.Text += " " + w.Text("alerts.failed", "node", d.Node, "at", w.Clock(d.Time, now), "error", d.Error)
		} else if !d.Time.IsZero() {
			line.Text += " " + w.Text("alerts.sent", "at", w.Clock(d.Time, now))
		}
		c.Receivers = append(c.Receivers, line)
	}
	return c
}

// alertsPill turns the status indicator red while an alert is firing.
func alertsPill(w localui.Localizer, m *monitor.Monitor, pill localui.Pill) localui.Pill {
	if pill.Class != "bad" && slices.ContainsFunc(m.Alerts(), func(a monitor.Alert) bool { return a.Status == monitor.Firing }) {
		return localui.Pill{Class: "bad", Sign: "⚠", Text: w.Text("pill.act")}
	}
	return pill
}
