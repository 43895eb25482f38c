package monitor

import (
	"maps"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/lib/i18n"
)

// A Status is the state of an alert.
type Status string

// The values of Status.
const (
	Pending  Status = "pending" // the threshold is crossed, but not yet for Rule.For
	Firing   Status = "firing"
	Reminder Status = "reminder" // in messages: still firing
	Resolved Status = "resolved" // in messages
)

// An Alert is the violation of a Rule by one time series of a metric.
type Alert struct {
	Name     string            `json:"name"`
	Status   Status            `json:"status"`
	Severity string            `json:"severity"`
	Labels   map[string]string `json:"labels"`
	Summary  i18n.Text         `json:"summary"`
	Action   i18n.Text         `json:"action,omitzero"`
	Since    time.Time         `json:"since,omitzero"` // when this node first saw it
}

// A seriesKey holds the label values of a series, joined by tabs.
type seriesKey string

func keyOf(labels []string) seriesKey { return seriesKey(strings.Join(labels, "\t")) }

// labels returns exactly one value for each label of m.
func (k seriesKey) labels(m *Metric) []string {
	values := make([]string, len(m.Labels))
	copy(values, strings.Split(string(k), "\t"))
	return values
}

func (r *Rule) alert(key seriesKey, status Status) Alert {
	values := key.labels(r.Metric)
	a := Alert{Name: r.Name, Status: status, Severity: r.severity(), Labels: map[string]string{}, Summary: r.summary(values)}
	for i, name := range r.Metric.Labels {
		a.Labels[name] = values[i]
	}
	if status != Resolved {
		a.Action = r.Action
	}
	return a
}

// An evaluation is the result of applying one alert rule to one snapshot of the hub's health.
type evaluation struct {
	rule     *Rule
	snapshot Snapshot
	sampled  map[seriesKey]bool
	active   map[seriesKey]Alert // includes alerts whose value is now unknown
}

// evaluate applies a rule. before holds the alerts of the previous evaluation.
func evaluate(r *Rule, s Snapshot, all samples, before map[seriesKey]Alert) evaluation {
	e := evaluation{r, s, map[seriesKey]bool{}, map[seriesKey]Alert{}}
	for _, sample := range all {
		if sample.Metric != r.Metric {
			continue
		}
		key := keyOf(sample.Labels)
		e.sampled[key] = true
		if !r.violated(sample.Value) {
			continue
		}
		a := r.alert(key, Pending)
		a.Since = s.Time
		if old, ok := before[key]; ok {
			a.Since = old.Since
		}
		if s.Time.Sub(a.Since) >= r.For {
			a.Status = Firing
		}
		a.Summary.Vi = strings.TrimSpace(a.Summary.Vi + " " + sample.detail)
		e.active[key] = a
	}
	for key, a := range before {
		if !e.known(key) {
			e.active[key] = a
		}
	}
	return e
}

// known reports whether the snapshot has a value for the time series or shows that it no longer exists.
func (e evaluation) known(key seriesKey) bool {
	return e.sampled[key] || e.snapshot.gone(e.rule.Metric, key.labels(e.rule.Metric))
}

func (e evaluation) keys() []seriesKey { return slices.Sorted(maps.Keys(e.active)) }
