package hubcmd

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/hint"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/province/pgfeed"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func Feed(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("feed", "Replicate the province's registers to a PostgreSQL database")
	c := feedCall{dir: nodecli.DirFlag(f, "hub node"), out: std.Out}
	f.StringVar(&c.URL, "to", "", "postgres://USER:PASSWORD@HOST/DATABASE?sslmode=verify-full, or - to read it from standard input (default: as started)")
	province := f.String("province", "", "code of the province (default: as started)")
	f.BoolVar(&c.Rebuild, "anew", false, "rewrite all rows")
	f.BoolVar(&c.asJSON, "json", false, nodecli.JSONUsage)
	every := f.Duration("every", 15*time.Minute, "interval between passes")
	cli.LimitFlagsTo(f, "start", "every")
	cli.LimitFlagsTo(f, "run", "anew")
	cmd.PersistentPreRunE = func(*cobra.Command, []string) error { return c.read(*province, *every, std.In) }
	cli.SetDefault(cli.AddSubcommand(cmd, "status", "Show the state; exit with 1 if failing, or held after a restore", "--dir hub", feedAction(&c, "status", showFeed)))
	cli.AddSubcommand(cmd, "start", "Start the feed", "--to - --province 52 --dir hub < url.txt", feedAction(&c, "start", showFeed))
	cli.AddSubcommand(cmd, "stop", "Stop the feed", "--dir hub", feedAction(&c, "stop", showFeed))
	cli.AddSubcommand(cmd, "run", "Run one pass now", "--dir hub", feedAction(&c, "run", showFeedPass))
	cli.AddSubcommand(cmd, "check", "Compare the counts of hub and database; exit with 1 if they differ", "--dir hub", feedAction(&c, "check", showFeedCounts))
	cli.AddSubcommand(cmd, "schema", "Print the SQL that creates the tables", "--province 52", func(context.Context, []string) error { return c.schema() })
	return cmd
}

type feedCall struct {
	hubnode.FeedRequest
	dir    *string
	asJSON bool
	out    io.Writer
}

func (c *feedCall) read(province string, every time.Duration, in io.Reader) error {
	if c.Province, _ = strconv.Atoi(province); province != "" && c.Province < 1 { // an integer flag would parse 08 as octal
		return cliout.Usagef("--province must be the code of the province, such as 52 or 08")
	}
	if c.Every = int(every.Seconds()); every < time.Second || every > 7*24*time.Hour {
		return cliout.Usagef("--every must be between 1s and 168h")
	}
	if c.URL == "-" {
		line := bufio.NewScanner(in)
		line.Scan()
		if c.URL = strings.TrimSpace(line.Text()); c.URL == "" {
			return cliout.Usagef("--to - needs the address on the standard input")
		}
	}
	return nil
}

func (c feedCall) schema() error {
	sql, err := pgfeed.Schema(c.Province)
	if err != nil {
		return cliout.Usagef("--province must be the code of the province, from 1 to 99")
	}
	if c.asJSON {
		return cliout.WriteJSON(c.out, map[string]string{"sql": sql})
	}
	_, err = io.WriteString(c.out, sql)
	return err
}

func feedAction[T any](c *feedCall, name string, show func(io.Writer, T) error) cli.Action {
	return func(ctx context.Context, _ []string) error {
		return nodecli.PostToHub(ctx, *c.dir, "/v1/feed/"+name, nil, c.FeedRequest, c.asJSON, c.out, show)
	}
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
		return hint.Wrap(fmt.Errorf("since %s: %s", cliout.ShortTime(s.Since.Local()), s.Error), "the feed retries automatically and resumes where it stopped")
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
