package rescue

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/lib/i18n"
)

// Log is what a rescue did, in Vietnamese and English, to be printed and kept. Its
// zero value is ready. It holds paths, numbers and times, and nothing of a person.
type Log struct {
	Now  func() time.Time // nil: time.Now
	Show func(i18n.Text)  // told each line as it comes; nil: nobody

	mu    sync.Mutex
	lines []line
}

type line struct {
	at   time.Time
	text i18n.Text
}

// say adds a line of the table in text.go.
func (l *Log) say(t i18n.Text, args ...any) { l.Add(i18n.Sprintf(t.Vi, t.En, args...)) }

// Add adds a line.
func (l *Log) Add(t i18n.Text) {
	if l == nil {
		return
	}
	now := time.Now
	if l.Now != nil {
		now = l.Now
	}
	l.mu.Lock()
	l.lines = append(l.lines, line{now(), t})
	l.mu.Unlock()
	if l.Show != nil {
		l.Show(t)
	}
}

// Text is the whole log, Vietnamese first.
func (l *Log) Text() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var b strings.Builder
	b.WriteString("NHẬT KÝ CỨU HỘ / RESCUE LOG\n")
	for _, lang := range []string{"vi", "en"} {
		b.WriteByte('\n')
		for _, e := range l.lines {
			fmt.Fprintf(&b, "%s  %s\n", e.at.Format("2006-01-02 15:04:05"), e.text.In(lang))
		}
	}
	return b.String()
}

// WriteTo writes Text.
func (l *Log) WriteTo(w io.Writer) (int64, error) {
	n, err := io.WriteString(w, l.Text())
	return int64(n), err
}
