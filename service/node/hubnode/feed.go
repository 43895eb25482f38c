package hubnode

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/jackc/pgx/v5/pgconn"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

// FeedRequest is the request body of the 'hub feed' commands. Empty target fields default to
// the stored feed settings.
type FeedRequest struct {
	pgfeed.Target
	Every   int  `json:"every_seconds"`
	Rebuild bool `json:"anew"`
}

func (n *Node) openFeed(w *components) {
	f := pgfeed.Feed{Hub: n.Hub, Pin: n.Backups.pin, Now: n.Hub.Now, Summaries: submissions.NewPublisher(n.Hub)}
	w.run(func(ctx context.Context) { f.Run(ctx, w.log.For("feed", n.Config.ID)) })
	w.handle("POST /v1/feed/{verb}", control.JSONHandler(func(r *http.Request) (any, error) {
		var q FeedRequest
		if err := json.NewDecoder(r.Body).Decode(&q); err != nil {
			return nil, err
		}
		result, err := runFeedCommand(r.Context(), f, r.PathValue("verb"), q)
		return result, feedError(err)
	}))
}

func runFeedCommand(ctx context.Context, f pgfeed.Feed, verb string, q FeedRequest) (any, error) {
	to, err := f.ResolveTarget(q.Target)
	switch {
	case verb == "status":
		return f.Status()
	case verb == "stop":
		err = f.Stop(ctx, staff.Console)
	case err != nil:
	case verb == "run":
		return f.SyncOnce(ctx, staff.Console, to, q.Rebuild)
	case verb == "check":
		return f.Check(ctx, to)
	case verb == "start":
		err = f.Start(ctx, staff.Console, to, q.Every)
	default:
		err = cliout.Usagef("this node does not know 'hub feed %s'", verb)
	}
	if err != nil {
		return nil, err
	}
	return f.Status()
}

func feedError(err error) error {
	_, unreached := errors.AsType[*pgconn.ConnectError](err)
	switch {
	case errors.Is(err, pgfeed.ErrTarget):
		return &cliout.ExitError{Code: cliout.ExitUsage, Err: hint.Wrap(err, "--to names the database, --province the code")}
	case errors.Is(err, pgfeed.ErrClaimed), errors.Is(err, pgfeed.ErrProvince):
		return &cliout.ExitError{Err: err, Code: cliout.ExitRefused}
	case errors.Is(err, pgfeed.ErrPaused):
		return &cliout.ExitError{Code: cliout.ExitRefused, Err: hint.Wrap(err, "if this is the province's hub now, 'tramxa hub feed start' resumes the feed")}
	case unreached:
		return cliout.UnreachableError(err, "does PostgreSQL (14 or later) run there, and are database, user and password right?")
	}
	return err
}
