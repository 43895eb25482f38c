package localui

import (
	"cmp"
	"time"

	"tramxa/replication/orders"
)

// A RequestLine is a request of the province with its result, as hub and station show it.
type RequestLine struct {
	When, By, Kind      string
	Class, Sign, Result string
	Detail              string
	HasBundle           bool
}

// RequestLines formats requests for the template "requests".
func RequestLines(w Localizer, list []orders.Entry, now time.Time) (lines []RequestLine) {
	for _, e := range list {
		l := RequestLine{When: w.Clock(e.At, now), By: e.By, Kind: w.Text("request.kind." + string(e.Kind)), Result: w.Text("request.outcome." + string(e.Outcome)),
			Detail: e.Detail.In(w.Lang), HasBundle: e.Kind == orders.Diagnosis && e.Outcome == orders.Done}
		l.Class = cmp.Or(map[orders.Outcome]string{orders.Done: "good", orders.Waiting: "wait", orders.Failed: "bad"}[e.Outcome], "warn")
		l.Sign = map[string]string{"good": "✓", "wait": "●", "bad": "✕", "warn": "⚠"}[l.Class]
		lines = append(lines, l)
	}
	return lines
}
