// Package notice is what the province has to say to stations: a title, a text, who says
// it. It owns the form in which it travels as a letter of the hub, and the board on which
// a station keeps what came until somebody has read it.
//
// A notice speaks of no person: it travels sealed, but everybody at the station reads it.
package notice

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Bounds of a notice, in characters.
const (
	MaxTitle = 120
	MaxText  = 4000
	maxBy    = 80
)

// first begins the bytes of a notice; letters of phones begin otherwise.
const first = 2

// ErrFormat is wrapped by errors about bytes, or words, that are no notice.
var ErrFormat = errors.New("not a notice")

// Notice is one, as it travels: the byte 2 and JSON. Fields of later programs are passed
// over.
type Notice struct {
	Title string `json:"title"`
	Text  string `json:"text"`
	By    string `json:"by,omitempty"`
	Until string `json:"until,omitempty"` // last day on which it is shown, 2027-01-31; "": until it is read
}

// Marshal checks a notice and gives the bytes of its letter.
func (n Notice) Marshal() ([]byte, error) {
	if err := n.check(); err != nil {
		return nil, err
	}
	b, err := json.Marshal(n)
	return append([]byte{first}, b...), err
}

// Parse reads what Marshal wrote, or a later program.
func Parse(b []byte) (n Notice, err error) {
	if len(b) == 0 || b[0] != first {
		return n, ErrFormat
	}
	if err := json.Unmarshal(b[1:], &n); err != nil {
		return n, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	return n, n.check()
}

func (n Notice) check() error {
	for _, part := range []struct {
		name, text  string
		least, most int
	}{{"title", n.Title, 1, MaxTitle}, {"text", n.Text, 1, MaxText}, {"sender", n.By, 0, maxBy}} {
		size := utf8.RuneCountInString(strings.TrimSpace(part.text))
		odd := func(r rune) bool { return unicode.IsControl(r) && r != '\n' }
		if size < part.least || utf8.RuneCountInString(part.text) > part.most || !utf8.ValidString(part.text) || strings.ContainsFunc(part.text, odd) {
			return fmt.Errorf("%w: its %s has %d to %d characters of plain text", ErrFormat, part.name, part.least, part.most)
		}
	}
	if n.Until != "" {
		if _, err := time.Parse(time.DateOnly, n.Until); err != nil {
			return fmt.Errorf("%w: its last day is written like 2027-01-31", ErrFormat)
		}
	}
	return nil
}
