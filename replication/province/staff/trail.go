package staff

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// Console is the Who of a verb that was typed on a server. No login can look like it.
const Console = "(console)"

// Unknown is the Who of a caller whose login or token the hub does not know.
const Unknown = "(unknown)"

// Entry is a line of the trail. It names persons by their ids, never by name or number.
type Entry struct {
	At     time.Time `json:"at"`               // zero: now
	Who    string    `json:"who"`              // a login, an agency's token, or Console
	What   string    `json:"what"`             // a key like "operator.reset"; pages word it by "audit." + What
	About  string    `json:"about,omitempty"`  // ids of the persons, a station, a list
	Why    string    `json:"why,omitempty"`    // the purpose that was given
	Person bool      `json:"person,omitempty"` // persons were shown
	From   string    `json:"from,omitempty"`   // address of the asking machine
}

// ErrUnrecorded means that the trail did not take an entry: the caller shows no person.
var ErrUnrecorded = errors.New("the audit trail cannot be written")

const (
	trail docstore.Shelf[Entry] = "staff-trail"

	keyTime = "20060102T150405.000000000"
	maxText = 300 // runes of every text but About, which is never cut
)

// Record writes an entry, from any node, and returns when a majority has it. Call it before
// a person is shown. Every error is an ErrUnrecorded.
func Record(ctx context.Context, h docstore.Hub, e Entry) error {
	if err := docstore.Write(ctx, h, e.Edit()); err != nil {
		return fmt.Errorf("%w: %w", ErrUnrecorded, err)
	}
	return nil
}

// Edit is the entry for desk.Write, so that an act and its line are written both or neither.
// The same Edit written twice makes one line.
func (e Entry) Edit() docstore.Edit { return e.EditAs(rand.Text()[:10]) }

// EditAs is Edit for an entry that may be written again after a restart: entries with the same
// time and id make one line.
func (e Entry) EditAs(id string) docstore.Edit {
	if e.At.IsZero() {
		e.At = time.Now()
	}
	e.At = e.At.UTC()
	e.Who, e.What, e.Why, e.From = short(e.Who), short(e.What), short(e.Why), short(e.From)
	e.About = oneLine(e.About)
	return trail.Set(e.At.Format(keyTime)+"-"+id, e)
}

func short(s string) string {
	r := []rune(oneLine(s))
	return string(r[:min(len(r), maxText)])
}

// oneLine keeps a text from forging lines, or steering a terminal.
func oneLine(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return unicode.IsControl(r) || unicode.IsSpace(r) }), " ")
}

// Query picks entries. The zero Query picks all.
type Query struct {
	From, Until time.Time // From ≤ At < Until
	Who         string
	Text        string // a part of What, About or Why
	Persons     bool   // looks at persons only
	Before      string // a key that Walk gave: older entries only

	Words func(what string) string // how the reader sees a What; Text finds that too. May be nil.
}

func (q Query) picks(e Entry) bool {
	has := func(s string) bool { return strings.Contains(strings.ToLower(s), strings.ToLower(q.Text)) }
	texts := []string{e.What, e.About, e.Why}
	if q.Words != nil {
		texts = append(texts, q.Words(e.What))
	}
	return (q.Who == "" || strings.EqualFold(q.Who, e.Who)) && (!q.Persons || e.Person) && slices.ContainsFunc(texts, has)
}

// walkStep is how many entries are read in one view.
const walkStep = 200

// Walk hands over entries with their keys, the newest first, until yield returns false.
// It holds no view meanwhile, so yield may be slow.
func Walk(ctx context.Context, h docstore.Hub, q Query, yield func(key string, e Entry) bool) error {
	before := q.Before
	if until := q.Until.UTC().Format(keyTime); !q.Until.IsZero() && (before == "" || until < before) {
		before = until
	}
	for ctx.Err() == nil {
		var list []docstore.Doc[Entry]
		err := h.View(func(v *fsm.View) (err error) {
			list, err = trail.List(v, docstore.Range{From: before, Backward: true, Limit: walkStep})
			return err
		})
		if err != nil {
			return err
		}
		for _, d := range list {
			if d.Value.At.Before(q.From) || d.Key != before && q.picks(d.Value) && !yield(d.Key, d.Value) {
				return nil
			}
		}
		if len(list) < walkStep {
			return nil
		}
		before = list[len(list)-1].Key
	}
	return ctx.Err()
}

// Days limits a query to calendar days of a zone, both included, written like 2027-01-31.
// An empty one sets no limit.
func (q *Query) Days(first, last string, zone *time.Location) (err error) {
	if first != "" {
		q.From, err = time.ParseInLocation(time.DateOnly, first, zone)
	}
	if last != "" && err == nil {
		q.Until, err = time.ParseInLocation(time.DateOnly, last, zone)
		q.Until = q.Until.AddDate(0, 0, 1)
	}
	if err != nil || last != "" && first > last {
		return errors.New("days are written like 2027-01-31, the earlier one first")
	}
	return nil
}
