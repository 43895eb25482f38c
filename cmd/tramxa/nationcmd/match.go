package nationcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/hint"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/replication/nation/matching"
	"tramxa/replication/province/movers"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/nationnode"
)

func matchCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("match", "Match moves, duplicates and deaths between provinces now; the server does it every night", "--dir nation")
	cmd.Long = "Each hub fetches its findings with its next feed pass. The exit code is 1 if a province could not be read; its findings then stay as they were."
	c := newCall(f, std)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		var a nationnode.MigrationResponse
		err := c.With(ctx, func(node *control.Client) error { return node.Post(ctx, "/v1/match", nil, &a) })
		if err == nil {
			err = cmp.Or(nodecli.Print(c, a, showMatching), a.InvalidValues())
		}
		if err == nil && len(a.Unavailable()) > 0 {
			err = hint.Wrap(fmt.Errorf("provinces %s could not be read", strings.Join(a.Unavailable(), " ")), "see 'tramxa nation status'")
		}
		return err
	})
}

func migrationCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("migration", "Show the last matching: population, open cases, and migration between provinces",
		"--year 2026 --by-region --dir nation", "--list --province 52 --why review --dir nation")
	c := newCall(f, std)
	year := f.Int("year", 0, "year of the moves (default: all)")
	byRegion := f.Bool("by-region", false, "moves between regions instead of provinces")
	list := f.Bool("list", false, "list the persons of the open cases; the access is recorded in the audit log")
	province := f.String("province", "", "with --list: only the cases of the province with this `code`")
	why := f.String("why", "", "with --list: purpose to record in the audit log")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		if *list && (*year != 0 || *byRegion) || !*list && *province+*why != "" {
			return cliout.Usagef("--province and --why need --list, which cannot be combined with --year or --by-region")
		}
		var a nationnode.MigrationResponse
		q := url.Values{"year": {strconv.Itoa(*year)}, "by-region": {strconv.FormatBool(*byRegion)}, "list": {strconv.FormatBool(*list)}, "province": {*province}, "why": {*why}}
		if err := c.With(ctx, func(node *control.Client) error { return node.Get(ctx, "/v1/migration", q, &a) }); err != nil {
			return err
		}
		if *list {
			return nodecli.Print(c, a, showCases)
		}
		return nodecli.Print(c, a, showMigration)
	})
}

func showMatchingStatus(b *strings.Builder, s *nationnode.MatchingStatus) {
	if s == nil {
		return
	}
	if !s.At.IsZero() {
		fmt.Fprintf(b, "last matching: %s\n", cliout.ShortTime(s.At))
	}
	if len(s.Unavailable) > 0 {
		fmt.Fprintf(b, "it could not read provinces %s and kept their findings; it is repeated every hour\n", strings.Join(s.Unavailable, " "))
	}
	if s.Error != "" {
		fmt.Fprintf(b, "the matching failed and is repeated every hour: %s\n", s.Error)
	}
}

func showMatching(w io.Writer, a nationnode.MigrationResponse) error {
	t, n := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0), a.Population
	fmt.Fprintf(t, "matched at %s in %.1f s\n", cliout.ShortTime(a.At), a.Seconds)
	if a.Error != "" {
		fmt.Fprintf(t, "a later matching failed: %s\n", a.Error)
	}
	fmt.Fprintf(t, "%d persons = %d in the books + %d on the way − %d not let go − %d duplicates − %d duplicates within a province − %d dead elsewhere\n",
		n.Total, n.Registered, n.OnTheWay, n.NotLetGo, n.Duplicates, n.DuplicatesWithin, n.Dead+n.DeadWithin)
	fmt.Fprintf(t, "paired moves: %d by slip, %d by relayed handover, %d by number, %d by similarity; %d open cases\n\n",
		a.Moves[movers.BySlip], a.Moves[movers.ByHandover], a.Moves[movers.ByNumber], a.Moves[movers.BySimilarity], a.Open.Sum())
	fmt.Fprintln(t, "province\tcommunes\tresidents\tno arrival\tno departure\tduplicates\tdeaths\tdeaths twice\tin no book\tstate")
	var silent []string
	for _, p := range a.Provinces {
		switch o := p.Open; {
		case p.State == matching.Silent:
			silent = append(silent, p.Code)
		case p.CountedAt.IsZero():
			fmt.Fprintf(t, "%s %s\t-\t-\t-\t-\t-\t-\t-\t-\t%s, not counted\n", p.Code, p.Name, p.State)
		default:
			state := string(p.State)
			if p.State == matching.Unavailable {
				state += ", as of " + cliout.ShortTime(p.CountedAt)
			}
			fmt.Fprintf(t, "%s %s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%s\n", p.Code, p.Name, p.Communes, p.Residents, o.Departures, o.Arrivals, o.Duplicates, o.Deaths, o.DeathsTwice, o.Lost, state)
		}
	}
	if len(silent) > 0 {
		fmt.Fprintf(t, "missing, so these are not national figures: %s\n", strings.Join(silent, " "))
	}
	return t.Flush()
}

func showMigration(w io.Writer, a nationnode.MigrationResponse) error {
	if err := showMatching(w, a); err != nil {
		return err
	}
	t, names := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0), make(map[string]string)
	fmt.Fprintln(t, "\nplace\tin\tout\tnet")
	for _, p := range a.Migration.Places {
		if names[p.Code] = p.Name; p.Missing > 0 {
			p.Name += fmt.Sprintf(" (%d provinces missing)", p.Missing)
		}
		fmt.Fprintf(t, "%s\t%d\t%d\t%+d\n", p.Name, p.In, p.Out, p.Net)
	}
	fmt.Fprintln(t, "\nfrom\tto\tpersons")
	for _, f := range a.Migration.Flows {
		fmt.Fprintf(t, "%s\t%s\t%d\n", names[f.From], names[f.To], f.Persons)
	}
	return t.Flush()
}

func showCases(w io.Writer, a nationnode.MigrationResponse) error {
	t := tabwriter.NewWriter(w, 2, 8, 2, ' ', 0)
	fmt.Fprintln(t, "kind\tdate\tname\tborn\tfrom\tto")
	for _, c := range a.Cases {
		p := cmp.Or(c.AtFrom, c.AtTo)
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\n", c.Kind, c.Date, p.Name, p.Born, c.From.Place, c.To.Place)
	}
	return t.Flush()
}
