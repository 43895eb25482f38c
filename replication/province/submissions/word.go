package submissions

import (
	"context"
	"fmt"
	"time"

	"tramxa/appliance/journal"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
)

// words has for each station that ever had trouble the first hello that told how it is now.
const words docstore.Shelf[hub.Word] = "word"

const (
	underWay   = 10 * time.Minute // announced records may take so long before they are worth a word
	otherEvery = time.Hour        // how often the calls of another machine are written down
)

func keyOf(s journal.Station) string { return fmt.Sprintf("%08d", s) }

// WordOf returns how a station said it is, on any node; At is since when. It is zero for a
// station that was always well.
func WordOf(v *fsm.View, s journal.Station) (hub.Word, error) {
	d, err := words.Get(v, keyOf(s))
	return d.Value, err
}

// newer joins what is written down with what this node heard: the later counts.
func newer(kept, heard hub.Word, now time.Time) hub.Word {
	if inFuture(kept.At, now) && !heard.At.IsZero() {
		kept = hub.Word{}
	}
	w := kept
	if !heard.At.IsZero() && !heard.At.Before(kept.At) {
		w = heard
	}
	if w.Other = kept.Other; heard.Other.Sub(kept.Other) > otherEvery && !heard.Other.Before(kept.At) {
		w.Other = heard.Other
	}
	if heard.Other.IsZero() && heard.At.After(w.Other) { // it was let in, or has given up
		w.Other = time.Time{}
	}
	return w
}

// inFuture reports whether a stored time can only come from a clock that was ahead.
func inFuture(t, now time.Time) bool { return t.Sub(now) > 24*time.Hour }

// gist is a word without what changes with each hello.
func gist(w hub.Word, s fsm.StationRow) hub.Word {
	if w.At, w.Since = (time.Time{}), (time.Time{}); w.Head <= s.Lane[0].Seq {
		w.Head, w.Mark = 0, 0
	}
	w.Head = min(w.Head, 1)
	return w
}

// Spread writes down what this node heard and the others do not know. A hub whose stations are
// well writes nothing.
func Spread(ctx context.Context, h *hub.Hub, now time.Time) error {
	return docstore.Change(ctx, h, func(v *fsm.View) (edits []docstore.Edit, _ error) {
		for station, heard := range h.Words() {
			s, _, err := v.Station(station)
			if err != nil {
				return nil, err
			}
			d, err := words.Get(v, keyOf(station))
			if err != nil {
				return nil, err
			}
			w := newer(d.Value, heard, now)
			if now.Sub(w.Since) < underWay {
				w.Head, w.Mark, w.Since = d.Value.Head, d.Value.Mark, d.Value.Since
			}
			if gist(w, s) != gist(d.Value, s) && len(edits) < fsm.MaxEdits {
				d.Value = w
				edits = append(edits, words.Put(d))
			}
		}
		return edits, nil
	})
}
