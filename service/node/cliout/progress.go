package cliout

import (
	"fmt"
	"io"
	"time"

	"tramxa/appliance/store"
)

// ProgressPrinter prints at most one line a second.
type ProgressPrinter struct {
	W    io.Writer
	last time.Time
	from time.Time
}

// Show prints how far a stage is, unless a line was printed just now.
func (p *ProgressPrinter) Show(stage string, done, total int64) {
	now := time.Now()
	if p.from.IsZero() {
		p.from, p.last = now, now
		return
	}
	if now.Sub(p.last) < time.Second {
		return
	}
	p.last = now
	line := fmt.Sprintf("%s: %d", stage, done)
	if total > 0 && done > 0 {
		left := time.Duration(float64(now.Sub(p.from)) / float64(done) * float64(total-done))
		line += fmt.Sprintf(" of %d, %s left", total, left.Round(time.Second))
	}
	fmt.Fprintln(p.W, line)
}

// ShowStore turns the store's progress into lines.
func ShowStore(p *ProgressPrinter) func(store.Progress) {
	return func(s store.Progress) { p.Show(s.Stage, s.Done, s.Total) }
}

// ShortTime is a time as tables show it; "never" for none.
func ShortTime(t interface {
	IsZero() bool
	Format(string) string
}) string {
	if t.IsZero() {
		return "never"
	}
	return fmt.Sprint(t.Format("2006-01-02 15:04:05"))
}
