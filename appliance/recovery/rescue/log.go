package rescue

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/lib/i18n"
)

// A Log records the steps of a rescue in Vietnamese and English, for printing. It contains
// paths, numbers and times, but no personal data. The zero value is ready to use.
type Log struct {
	Now  func() time.Time // nil: time.Now
	Show func(i18n.Text)  // called with each new line; may be nil

	mu    sync.Mutex
	lines []line
}

type line struct {
	at   time.Time
	text i18n.Text
}

// addf formats and adds one of the messages in text.go.
func (l *Log) addf(t i18n.Text, args ...any) { l.Add(i18n.Sprintf(t.Vi, t.En, args...)) }

// Add adds a line to the log. It does nothing if l is nil.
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

// Text returns the whole log, first in Vietnamese and then in English.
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

// WriteTo writes the result of Text to w.
func (l *Log) WriteTo(w io.Writer) (int64, error) {
	n, err := io.WriteString(w, l.Text())
	return int64(n), err
}
