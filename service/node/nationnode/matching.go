package nationnode

import (
	"context"
	"errors"
	"math"
	"net/http"
	"slices"
	"strconv"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/schedule"
	"tramxa/replication/nation/matching"
	"tramxa/replication/province/movers"
	"tramxa/replication/province/staff"
	"tramxa/service/node/cliout"
)

// MigrationResponse is the output of 'nation match' and 'nation migration'.
type MigrationResponse struct {
	matching.Status
	Migration matching.Migration    `json:"migration"`
	Cases     []movers.DetailedCase `json:"cases,omitzero"` // if requested
}

// MatchingStatus is the part of 'nation status' about the nightly matching.
type MatchingStatus struct {
	At          time.Time `json:"at,omitzero"` // of the last pass that succeeded
	Unavailable []string  `json:"unavailable,omitempty"`
	Error       string    `json:"error,omitempty"` // of a later pass
}

func (n *Node) matchingStatus(ctx context.Context) *MatchingStatus {
	s, err := n.Matcher.Status(ctx)
	switch {
	case err != nil:
		return &MatchingStatus{Error: err.Error()}
	case s.Result == nil:
		return &MatchingStatus{Error: s.Error}
	}
	return &MatchingStatus{s.At, s.Unavailable(), s.Error}
}

func (n *Node) matchOnRequest(ctx context.Context) {
	n.Matcher.Run(ctx, n.log.For("matching", "nation"))
}

func (n *Node) matchNightly(ctx context.Context) {
	_ = n.scheduler.Run(ctx) // only returns ctx's error
}

func (n *Node) newScheduler() *schedule.Scheduler {
	log := n.log.For("matching", "nation")
	s := schedule.Scheduler{Dir: n.dir, Now: func() (time.Time, bool) { return time.Now(), true }, Log: log, Jobs: []schedule.Job{n.Matcher.Job(log)}}
	// The scheduler's long pause after a start spares an old PC. A server catches up after a minute.
	s.Sleep = func(ctx context.Context, d time.Duration) bool { return ctxtime.Sleep(ctx, min(d, time.Minute)) }
	return &s
}

func (n *Node) serveMatch(w http.ResponseWriter, r *http.Request) error {
	entry := n.console()
	entry.What = "matching.run"
	if err := staff.Record(r.Context(), n.Store, entry); err != nil {
		return err
	}
	if result, err := n.Matcher.Match(r.Context()); errors.Is(err, matching.ErrBusy) {
		return &cliout.ExitError{Err: err, Code: cliout.ExitRefused}
	} else if err != nil {
		return err
	} else if result.InvalidValues() == nil {
		n.scheduler.Succeeded("matching")
	}
	return n.serveMigration(w, r)
}

func (n *Node) serveMigration(w http.ResponseWriter, r *http.Request) (err error) {
	var a MigrationResponse
	if a.Status, err = n.Matcher.Status(r.Context()); err != nil {
		return err
	}
	if a.Result == nil {
		return hint.Wrap(errors.New("no matching has finished yet"), "run 'tramxa nation match'")
	}
	year, _ := strconv.Atoi(r.FormValue("year"))
	if year != 0 && !slices.Contains(a.Years(), year) {
		return cliout.Usagef("there are no paired moves in %d; the years with moves are %v", year, a.Years())
	}
	if a.Migration, err = n.Matcher.Migration(a.Result, year, r.FormValue("by-region") == "true"); err != nil {
		return err
	}
	if r.FormValue("list") == "true" {
		a.Cases, err = n.Matcher.Cases(r.Context(), r.FormValue("province"), 0, math.MaxInt32, func(keys string) error {
			entry := n.console()
			entry.What, entry.About, entry.Why, entry.Person = "movers.abroad", keys, r.FormValue("why"), true
			return staff.Record(r.Context(), n.Store, entry)
		})
		if err != nil {
			return err
		}
	}
	return cliout.WriteJSON(w, a)
}
