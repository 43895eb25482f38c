package adminpages

import (
	"context"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/journal"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Losses reports the saved records that the station has lost; see appliance.Station.
type Losses interface {
	Losses() []appliance.Loss
	AcknowledgeLosses(ctx context.Context, by access.Caller) error
}

// A LossLine describes a loss that the head has not acknowledged.
type LossLine struct {
	Journal, Text string
	Records       int  // a lower bound; 1 if unknown
	Register      bool // false for the access log
}

// LossLines returns a line for each unacknowledged loss.
func (s *Pages) LossLines(w localui.Localizer) (lines []LossLine) {
	if s.Losses == nil {
		return nil
	}
	for _, l := range s.Losses.Losses() {
		line := LossLine{Journal: w.Text("loss.access"), Records: max(int(l.Records), 1), Register: l.Lane == journal.LaneRegister}
		if line.Register {
			line.Journal = w.Text("loss.register")
		}
		switch {
		case l.Records == 0:
			line.Text = w.Text("loss.some", "what", line.Journal)
		case l.Since.IsZero():
			line.Text = w.Text("loss.count", "what", line.Journal, "n", w.Num(line.Records))
		default:
			line.Text = w.Text("loss.since", "what", line.Journal, "n", w.Num(line.Records), "time", w.Clock(l.Since, s.Status().Now))
		}
		lines = append(lines, line)
	}
	return lines
}

// LossTodos returns a to-do line for each unacknowledged loss of the register's records.
func (s *Pages) LossTodos(v *localui.Visit, _ *register.View) (todos []pagekit.Todo, _ error) {
	for _, l := range s.LossLines(v.Localizer) {
		if l.Register {
			todos = append(todos, pagekit.Todo{Text: l.Text, Href: "/", Warn: true})
		}
	}
	return todos, nil
}
