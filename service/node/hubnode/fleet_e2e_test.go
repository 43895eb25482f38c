//go:build e2e || race

package hubnode

import (
	"fmt"
	"html"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/replication/province/fleet"
	"tramxa/replication/province/monitor"
)

func TestPagesCommandAndAlertsShowOneList(t *testing.T) {
	t.Parallel()
	r, rnd := newReporter(t), rand.New(rand.NewPCG(7, 1))
	for end := time.Now().Add(time.Minute); !slices.ContainsFunc(r.n.monitor.Samples(), func(s monitor.Sample) bool { return s.Metric.Scope == monitor.Cluster }) && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}
	for round := range 20 {
		var sent check.List
		for name := range strings.FieldsSeq("write space journal backup copy job.new machine.hot of-2030") {
			c := check.Check{Name: name, Result: check.Good, Urgent: rnd.IntN(2) == 0, Title: i18n.Text{Vi: "=" + name}, Text: i18n.Text{Vi: "<i>" + name}}
			if rnd.IntN(5) == 0 {
				c.Result = []check.Result{check.Bad, check.Bad, check.Unknown}[rnd.IntN(3)]
			}
			sent = append(sent, c)
		}
		r.send(0, sent...)
		s, all, own, table := r.listed(), string(r.Get("/tram")), string(r.Get("/tram/1")), string(r.Get("/tram.csv"))
		gauges, alert := map[string]string{}, false
		for _, x := range r.n.monitor.Samples() {
			if x.Metric.Name == "tramxa_hub_station_check" {
				gauges[x.Labels[2]] = x.Labels[3]
			}
			for _, rule := range monitor.Rules {
				alert = alert || strings.HasPrefix(rule.Name, "TramxaStation") && rule.Metric == x.Metric && x.Value > rule.Threshold
			}
		}
		if want := sent.Result(); alert != (want == check.Bad) || (s.Level == fleet.Good) != (want == check.Good) {
			t.Errorf("round %d: got the level %s and an alert: %t, want %s", round, s.Level, alert, want)
		}
		for _, c := range sent {
			got, _ := s.Checks.Find(c.Name)
			if onPage := strings.Contains(own, fmt.Sprintf(`data-check=%q data-result=%q`, c.Name, c.Result)); !onPage || got.Result != c.Result || gauges[c.Name] != c.Result.String() {
				t.Errorf("round %d, %s: got %s in JSON, %q in metrics, on the page: %t; want %s", round, c.Name, got.Result, gauges[c.Name], onPage, c.Result)
			}
			if c.Result != check.Good && (!strings.Contains(all, html.EscapeString(c.Text.Vi)) || !strings.Contains(table, c.Text.Vi) || !strings.Contains(table, "'=")) {
				t.Errorf("round %d: got the export %q, want %q as text there and on the page", round, table, c.Text.Vi)
			}
		}
	}
}
