package hubcommands

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"tramxa/replication/province/dhis2"
	"tramxa/replication/province/staff"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// DHIS2Command is 'hub dhis2'.
var DHIS2Command = op.Op{Use: "dhis2", Short: "Export the communes' reports to DHIS2", NoDefault: true, Sub: []op.Op{
	{Use: "mapping", Short: "Print the table of communes and report rows as CSV", Example: "--dir hub > mapping.csv", Route: "POST /v1/dhis2/mapping", JSONBody: true,
		Action: op.Do(func(h Sharing, _ context.Context, _ struct{}) (dhis2.Mapping, error) {
			return dhis2.EditableMapping(h.Agency)
		},
			func(w io.Writer, m dhis2.Mapping) error { return m.Write(w, "csv") })},
	{Use: "import FILE", Short: "Import that table, filled in with DHIS2 IDs", Example: "mapping.csv --dir hub", Route: "POST /v1/dhis2/import", Action: op.Do(Sharing.importMapping, showMapping)},
	{Use: "file", Short: "Print a period's dataValueSets", Example: "--period 2026-03 --dir hub", Route: "POST /v1/dhis2/file", ShowJSON: true,
		Action: op.Do(Sharing.exportValues, func(w io.Writer, set valueSet) error {
			return cmp.Or(showValueSet(op.Stderr(w), set.Export), cliout.WriteJSON(w, set.File))
		})},
	{Use: "push", Short: "Send each commune's values and register completion; reads a token or user:password from standard input",
		Example: "--to https://dhis2.example --dir hub < token.txt", Route: "POST /v1/dhis2/push", JSONBody: true, Action: op.Do(Sharing.pushValues, showPushed)},
}}

type mappingRequest struct {
	Name string `arg:""`
	Body []byte `body:""`
}

func (q *mappingRequest) Prepare(op.Client) error {
	f, err := os.Open(q.Name)
	if err != nil {
		return err
	}
	defer f.Close()
	q.Body, err = io.ReadAll(io.LimitReader(f, dhis2.MaxFileSize+1))
	return err
}

func (h Sharing) importMapping(ctx context.Context, q mappingRequest) (dhis2.Mapping, error) {
	return dhis2.ImportMapping(ctx, h.Agency, staff.Console, q.Body)
}

func showMapping(w io.Writer, m dhis2.Mapping) error {
	units, rows := m.Filled()
	_, err := fmt.Fprintf(w, "the mapping has %d communes and %d rows\n", units, rows)
	return err
}

// valueSet is a DHIS2 data value set with a summary of the data that it omits.
type valueSet struct {
	dhis2.Export
	File dhis2.Set `json:"file"`
}

func (h Sharing) exportValues(ctx context.Context, q struct {
	Period string `body:"" flag:"period" help:"2026-03, 2026-Q1 or 2026 (default: last month)"`
	Signed bool   `name:"signed" help:"take a signed period's figures from its latest edition (default: the live sum)"`
}) (valueSet, error) {
	e, err := dhis2.BuildExport(ctx, h.publishing(q.Signed), q.Period)
	return valueSet{e, e.Set}, err
}

type pushRequest struct {
	dhis2.Server
	signedFlag
	To     string `json:"-" flag:"to" help:"HTTPS address of DHIS2 (default: the one used last)"`
	Period string `json:"period" flag:"period" help:"2026-03, 2026-Q1 or 2026 (default: last month)"`
	DryRun bool   `json:"dry_run" flag:"dry-run" help:"let DHIS2 validate the values without saving them"`
}

func (q *pushRequest) Prepare(c op.Client) (err error) {
	const prompt = "mã truy cập DHIS2 / token or user:password:"
	if !c.JSON && !cliout.IsTerminal(c.In) { // released versions prompt a pipe too
		fmt.Fprintln(c.Err, prompt)
	}
	q.Address = q.To
	q.Secret, err = c.AskSecret(prompt, cliout.Hidden)
	return err
}

func (h Sharing) pushValues(ctx context.Context, q pushRequest) (dhis2.Export, error) {
	return dhis2.Push(ctx, h.publishing(q.Signed), staff.Console, q.Period, q.Server, q.DryRun)
}

func showPushed(w io.Writer, e dhis2.Export) error {
	if err := showValueSet(w, e); err != nil || !e.Outcome.Refused {
		return err
	}
	return cliout.Refusedf("DHIS2 refuses values: correct the listed values and push again")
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
	some("sent, but not registered as complete because the register opened within the first month", e.PartMonth)
	some("closed but incomplete", e.Partial)
	if len(e.Partial) > 0 {
		fmt.Fprintf(&b, "  %s\n", dhis2.PartialAdvice)
	}
	some("not joined", e.NotJoined)
	some("sent from paper reports", e.Paper)
	some("communes without an id", e.NoUnit)
	some("rows without an id", e.NoRow)
	if o := e.Outcome; o != nil {
		some("refused", o.Conflicts)
		if o.DryRun {
			b.WriteString("dry run: DHIS2 saved nothing\n")
		} else {
			fmt.Fprintf(&b, "DHIS2: %d imported, %d updated, %d deleted, %d ignored\n", o.Imported, o.Updated, o.Deleted, o.Ignored)
		}
		fmt.Fprintf(&b, "%d of %d communes accepted, %d registered as complete\n", o.Accepted, len(o.Communes), o.Completed)
		if e.NoDataSet {
			b.WriteString("to register completion, fill in the form's dataset line in the mapping\n")
		}
		for _, p := range o.Problems {
			fmt.Fprintf(&b, "%s: %s\n", p.Cause, p.Advice)
			some("  communes", p.Communes)
			some("  rows", p.Rows)
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
