package hubcommands

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/province/pgfeed"
	"tramxa/replication/province/staff"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// FeedCommand is 'hub feed'.
var FeedCommand = op.Op{Use: "feed", Short: "Replicate the province's registers to a PostgreSQL database", Sub: []op.Op{
	{Use: "status", Short: "Show the state; exit with 1 if failing, or held after a restore", Example: "--dir hub", Route: "POST /v1/feed/status", JSONBody: true,
		Action: op.Do(func(f pgfeed.Feed, _ context.Context, _ feedTarget) (pgfeed.Status, error) { return f.Status() }, showFeed)},
	{Use: "start", Short: "Start the feed", Example: "--to - --province 52 --dir hub < url.txt", Route: "POST /v1/feed/start", JSONBody: true, Action: op.Do(startFeed, showFeed)},
	{Use: "stop", Short: "Stop the feed", Example: "--dir hub", Route: "POST /v1/feed/stop", JSONBody: true, Action: op.Do(stopFeed, showFeed)},
	{Use: "run", Short: "Run one pass now", Example: "--dir hub", Route: "POST /v1/feed/run", JSONBody: true, Action: op.Do(runFeed, showFeedPass)},
	{Use: "check", Short: "Compare the counts of hub and database; exit with 1 if they differ", Example: "--dir hub",
		Route: "POST /v1/feed/check", JSONBody: true, Action: op.Do(checkFeed, showFeedCounts)},
	{Use: "schema", Short: "Print the SQL that creates the tables", Example: "--province 52", Action: op.Local(showSchema)},
}}

// feedTarget names a database and a province. Empty fields default to the stored settings.
type feedTarget struct {
	pgfeed.Target
	To   string `json:"-" all:"" flag:"to" help:"postgres://USER:PASSWORD@HOST/DATABASE?sslmode=verify-full, or - to read it from standard input (default: as started)"`
	Code string `json:"-" all:"" flag:"province" help:"code of the province (default: as started)"`
}

func (q *feedTarget) Prepare(c op.Client) error {
	if q.Province, _ = strconv.Atoi(q.Code); q.Code != "" && q.Province < 1 {
		return cliout.Usagef("--province must be the code of the province, such as 52 or 08")
	}
	q.URL = q.To
	if q.To == "-" {
		in, err := c.Ask("địa chỉ cơ sở dữ liệu / database URL:", cliout.Hidden)
		if err != nil {
			return err
		}
		line := bufio.NewScanner(cliout.NewTextReader(in))
		line.Scan()
		if q.URL = strings.TrimSpace(cliout.TrimLine(line.Text())); q.URL == "" {
			return cliout.Usagef("--to - needs the address on the standard input")
		}
		return cliout.CheckSecret(q.URL)
	}
	return nil
}

type startFeedRequest struct {
	feedTarget
	Every   time.Duration `json:"-" flag:"every" default:"15m0s" help:"interval between passes"`
	Seconds int           `json:"every_seconds"`
}

func (q *startFeedRequest) Prepare(c op.Client) error {
	q.Seconds = int(q.Every.Seconds())
	if q.Every < time.Second || q.Every > 7*24*time.Hour {
		return cliout.Usagef("--every must be between 1s and 168h")
	}
	return q.feedTarget.Prepare(c)
}

func startFeed(f pgfeed.Feed, ctx context.Context, q startFeedRequest) (pgfeed.Status, error) {
	to, err := f.ResolveTarget(q.Target)
	if err == nil {
		err = f.Start(ctx, staff.Console, to, q.Seconds)
	}
	if err != nil {
		return pgfeed.Status{}, err
	}
	return f.Status()
}

func stopFeed(f pgfeed.Feed, ctx context.Context, _ feedTarget) (pgfeed.Status, error) {
	if err := f.Stop(ctx, staff.Console); err != nil {
		return pgfeed.Status{}, err
	}
	return f.Status()
}

func runFeed(f pgfeed.Feed, ctx context.Context, q struct {
	feedTarget
	Rebuild bool `json:"anew" flag:"anew" help:"rewrite all rows"`
}) (pgfeed.SyncResult, error) {
	to, err := f.ResolveTarget(q.Target)
	if err != nil {
		return pgfeed.SyncResult{}, err
	}
	return f.SyncOnce(ctx, staff.Console, to, q.Rebuild)
}

func checkFeed(f pgfeed.Feed, ctx context.Context, q feedTarget) (pgfeed.CheckResult, error) {
	to, err := f.ResolveTarget(q.Target)
	if err != nil {
		return pgfeed.CheckResult{}, err
	}
	return f.Check(ctx, to)
}

func showSchema(c op.Client, q feedTarget) error {
	sql, err := pgfeed.Schema(q.Province)
	if err != nil {
		return cliout.Usagef("--province must be the code of the province, from 1 to 99")
	}
	if c.JSON {
		return cliout.WriteJSON(c.Out, map[string]string{"sql": sql})
	}
	_, err = io.WriteString(c.Out, sql)
	return err
}

func showFeed(w io.Writer, s pgfeed.Status) error {
	if s.State == pgfeed.Off {
		_, err := fmt.Fprintln(w, "the feed is off\nhint: 'tramxa hub feed start --to URL --province CODE' starts it")
		return err
	}
	_, err := fmt.Fprintf(w, "the feed of province %02d to %s, every %v, is %s\n", s.Province, s.To, time.Duration(s.Every)*time.Second, s.State)
	if s.Key != "" {
		fmt.Fprintln(w, "signing key:", s.Key)
	}
	switch s.State {
	case pgfeed.Failing:
		return hint.Wrap(fmt.Errorf("since %s: %s", cliout.ShortTime(s.Since), s.Error), "the feed retries automatically and resumes where it stopped")
	case pgfeed.Paused:
		return hint.New("this hub was restored from a backup", "once the stations have resent their records, resume with 'tramxa hub feed start'")
	}
	if err == nil && s.Error != "" {
		_, err = fmt.Fprintln(w, "warning:", s.Error)
	}
	return err
}

func showFeedPass(w io.Writer, f pgfeed.SyncResult) error {
	_, err := fmt.Fprintf(w, "%d rows written for %d of %d stations; %d written anew, %d removed; %d summaries\n", f.Rows, f.Changed, f.Stations, f.Rebuilt, f.Removed, f.Summaries)
	if err == nil && f.Outdated {
		_, err = fmt.Fprintln(w, "warning:", pgfeed.OutdatedAdvice)
	}
	return err
}

func showFeedCounts(w io.Writer, c pgfeed.CheckResult) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "count\thub\tdatabase")
	for _, n := range c.Counts {
		fmt.Fprintf(t, "%s\t%d\t%d\n", n.Of, n.Hub, n.Database)
	}
	if c.Equal {
		fmt.Fprintln(t, "the counts are equal for every station")
	}
	err := t.Flush()
	switch {
	case len(c.Differ) > 0:
		return hint.Wrap(fmt.Errorf("rows of the stations %v were changed in the database", c.Differ), "'tramxa hub feed run --anew' writes them again")
	case len(c.Behind) > 0:
		return hint.Wrap(fmt.Errorf("the database lacks the newest records of the stations %v", c.Behind), "'tramxa hub feed run' sends it")
	}
	return err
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
