package localui

import (
	"strings"
	"time"

	"tramxa/appliance/lib/check"
)

// A CheckLine is a check in the user's language. The template "checks" shows a slice of them as a
// table, and "problems" as notes without details.
type CheckLine struct {
	CheckResult
	Name   string
	Result check.Result
	Remedy string // "" if the result is good; links to Href
	Detail string
	At     string // "" if the check has never run
}

// CheckLines translates list, in its order. If mayOpen is nil, the lines have no links, as for the checks
// of another machine. If it refuses a check's link, the remedy says whom to ask.
func (w Localizer) CheckLines(list check.List, now time.Time, mayOpen func(href string) bool) (lines []CheckLine) {
	for _, c := range list {
		l := CheckLine{Name: c.Name, Result: c.Result, Remedy: c.Remedy.In(w.Lang), Detail: c.Detail.In(w.Lang)}
		if l.Label, l.Text = c.Title.In(w.Lang), c.Text.In(w.Lang); l.Label == "" {
			l.Label = c.Name
		}
		if !c.At.IsZero() {
			l.At = w.Clock(c.At, now)
		}
		switch {
		case c.Result == check.Good:
			l.Class, l.Sign, l.Remedy = "good", "✓", ""
		case c.Result != check.Bad:
			l.Class, l.Sign = "off", "?"
		case c.Urgent:
			l.Class, l.Sign = "bad", "✕"
		default:
			l.Class, l.Sign = "warn", "⚠"
		}
		switch page, _, _ := strings.Cut(c.Link, "#"); {
		case c.Result == check.Good || page == "" || mayOpen == nil:
		case mayOpen(page):
			l.Href = c.Link
		case strings.HasPrefix(c.Remedy.Vi, "Nhờ "), strings.HasPrefix(c.Remedy.Vi, "Báo kỹ thuật"): // it already says whom to ask
		default:
			l.Remedy = strings.TrimSpace(w.Text("checks.ask") + " " + l.Remedy)
		}
		lines = append(lines, l)
	}
	return lines
}
