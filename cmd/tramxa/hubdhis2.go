package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"tramxa/replication/province/dhis2"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
)

func runHubDHIS2(ctx context.Context, args []string, std cliout.Stdio) error {
	f := newFlags("hub dhis2", std)
	c := sharingCall{dirFlag(f, "hub node"), f.Bool("json", false, "answer as JSON"), std.Out}
	var p hubnode.PushOrder
	f.StringVar(&p.Period, "period", "", "2026-03, 2026-Q1 or 2026; none: last month")
	f.StringVar(&p.Address, "to", "", "with push: the https address of DHIS2; none: that of last time")
	f.BoolVar(&p.DryRun, "dry-run", false, "with push: DHIS2 checks and saves nothing")
	words, err := f.parse(args, -1)
	switch do := strings.Join(words, " "); {
	case err != nil:
		return err
	case do == "mapping":
		_, err = tellSharing(ctx, c, "dhis2/mapping", nil, func(w io.Writer, m dhis2.Mapping) error { return m.Write(w, "csv") })
		return err
	case len(words) == 2 && words[0] == "import":
		return importMapping(ctx, c, words[1])
	case do == "file":
		return writeValueSet(ctx, c, p.Period, std)
	case do == "push":
		return pushValueSet(ctx, c, p, std)
	}
	return cliout.Usagef("hub dhis2 takes: mapping, import FILE, file, or push")
}

func importMapping(ctx context.Context, c sharingCall, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	file, err := io.ReadAll(io.LimitReader(f, dhis2.MaxFile+1))
	if err != nil {
		return err
	}
	_, err = tellSharing(ctx, c, "dhis2/import", file, func(w io.Writer, m dhis2.Mapping) error {
		units, rows := m.Filled()
		_, err := fmt.Fprintf(w, "the mapping has %d communes and %d rows\n", units, rows)
		return err
	})
	return err
}

func writeValueSet(ctx context.Context, c sharingCall, period string, std cliout.Stdio) error {
	set, err := askSharing[hubnode.ValueSet](ctx, c, "dhis2/file", period)
	if err == nil {
		err = showValueSet(std.Err, set.Export)
	}
	if err != nil {
		return err
	}
	return cliout.WriteJSON(std.Out, set.File)
}

func pushValueSet(ctx context.Context, c sharingCall, p hubnode.PushOrder, std cliout.Stdio) (err error) {
	if !*c.asJSON {
		fmt.Fprintln(std.Err, "mã truy cập DHIS2 / token or user:password:")
	}
	if p.Secret, err = readSecret(std.In); err != nil {
		return err
	}
	e, err := tellSharing(ctx, c, "dhis2/push", p, showValueSet)
	if err == nil && e.Outcome.Refused {
		return cliout.Refusedf("DHIS2 refuses values: mend what it names and push again")
	}
	return err
}

func showValueSet(w io.Writer, e dhis2.Export) error {
	var b strings.Builder
	some := func(what string, names []string) {
		if len(names) > 0 {
			fmt.Fprintf(&b, "%s: %s\n", what, strings.Join(names, "; "))
		}
	}
	fmt.Fprintf(&b, "%s by %s: %d values of %d of %d communes\n", e.Period, e.Layout, e.Values, e.Taken, e.Communes)
	some("not closed", e.Open)
	some("communes without an id", e.NoUnit)
	some("rows without an id", e.NoRow)
	if o := e.Outcome; o != nil {
		if some("refused", o.Conflicts); o.DryRun {
			b.WriteString("dry run: DHIS2 saved nothing\n")
		} else {
			fmt.Fprintf(&b, "DHIS2: %d imported, %d updated, %d deleted, %d ignored\n", o.Imported, o.Updated, o.Deleted, o.Ignored)
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
