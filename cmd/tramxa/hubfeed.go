package main

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"tramxa/appliance/lib/hint"
	"tramxa/replication/province/pgfeed"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func hubFeedVerbs() []verb {
	return []verb{{name: "feed", args: "status|start [--every 15m]|stop|run [--anew]|check|schema [--to URL|-] [--province 52] --dir D [--json]",
		about: "keep the province's registers in a PostgreSQL database; feed it once; count both sides; print its tables", run: runHubFeed}}
}

func runHubFeed(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub feed", std)
	c := feedCall{dir: dirFlag(f, "hub node"), out: std.Out}
	f.StringVar(&c.URL, "to", "", "postgres://USER:PASSWORD@HOST/DATABASE?sslmode=verify-full; - reads it from the standard input; none: as it was started")
	province := f.String("province", "", "code of the province; none: as it was started")
	f.BoolVar(&c.Anew, "anew", false, "run: write all rows again")
	f.BoolVar(&c.asJSON, "json", false, "answer as JSON")
	every := f.Duration("every", 15*time.Minute, "start: rest between two passes")
	words, err := f.parse(args, -1)
	if err != nil {
		return err
	}
	if err := c.read(*province, *every, std.In); err != nil {
		return err
	}
	switch word := cmp.Or(strings.Join(words, " "), "status"); word {
	case "status", "start", "stop":
		return callFeed(ctx, c, word, showFeed)
	case "run":
		return callFeed(ctx, c, word, showFed)
	case "check":
		return callFeed(ctx, c, word, showFeedCounts)
	case "schema":
		return c.schema()
	}
	return cliout.Usagef("hub feed takes one of: status, start, stop, run, check, schema")
}

// feedCall is the command line of 'hub feed'.
type feedCall struct {
	hubnode.FeedRequest
	dir    *string
	asJSON bool
	out    io.Writer
}

func (c *feedCall) read(province string, every time.Duration, in io.Reader) error {
	if c.Province, _ = strconv.Atoi(province); province != "" && c.Province < 1 { // a flag for numbers would read 08 as octal
		return cliout.Usagef("--province is the code of the province, as 52 or 08")
	}
	if c.Every = int(every.Seconds()); every < time.Second || every > 7*24*time.Hour {
		return cliout.Usagef("--every is from 1s to 168h")
	}
	if c.URL == "-" {
		line := bufio.NewScanner(in)
		line.Scan()
		if c.URL = strings.TrimSpace(line.Text()); c.URL == "" {
			return cliout.Usagef("--to - wants the address as a line on the standard input")
		}
	}
	return nil
}

func (c feedCall) schema() error {
	sql, err := pgfeed.Schema(c.Province)
	if err != nil {
		return cliout.Usagef("--province is the code of the province, 1 to 99")
	}
	if c.asJSON {
		return cliout.WriteJSON(c.out, map[string]string{"sql": sql})
	}
	_, err = io.WriteString(c.out, sql)
	return err
}

func callFeed[T any](ctx context.Context, c feedCall, word string, show func(io.Writer, T) error) error {
	return postToHub(ctx, *c.dir, "/v1/feed/"+word, nil, c.FeedRequest, c.asJSON, c.out, show)
}

func showFeed(w io.Writer, s pgfeed.Status) error {
	if s.State == pgfeed.Off {
		_, err := fmt.Fprintln(w, "the feed is off\nhint: 'tramxa hub feed start --to URL --province CODE' starts it")
		return err
	}
	_, err := fmt.Fprintf(w, "the feed of province %02d to %s, every %v, is %s\n", s.Province, s.To, time.Duration(s.Every)*time.Second, s.State)
	switch s.State {
	case pgfeed.Failing:
		return hint.Wrap(fmt.Errorf("since %s: %s", cliout.ShortTime(s.Since.Local()), s.Trouble), "it tries again by itself, and goes on where it was")
	case pgfeed.Held:
		return hint.New("this hub was restored from a copy", "when the stations have sent again, 'tramxa hub feed start' lets it go on")
	}
	return err
}

func showFed(w io.Writer, f pgfeed.Fed) error {
	_, err := fmt.Fprintf(w, "%d rows written for %d of %d stations; %d written anew, %d removed\n", f.Rows, f.Changed, f.Stations, f.Anew, f.Removed)
	return err
}

func showFeedCounts(w io.Writer, c pgfeed.Checked) error {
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
		return hint.Wrap(fmt.Errorf("the database has not got the newest of the stations %v", c.Behind), "'tramxa hub feed run' sends it")
	}
	return err
}
