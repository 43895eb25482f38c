package hubcommands

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/reporting/completeness"
	"tramxa/appliance/reporting/shortfall"
	"tramxa/localui"
	"tramxa/localui/narrative"
	"tramxa/localui/qualitypages"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/quality"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// numberOr returns the number in text, or usual if text is empty, or 0 if it is malformed.
func numberOr(text string, usual int) int {
	n, _ := strconv.Atoi(cmp.Or(text, strconv.Itoa(usual)))
	return n
}

func invalidAsUsage(err error) error {
	if errors.As(err, new(*i18n.Error)) {
		return cliout.Usagef("%v", err)
	}
	return err
}

// SampleCommand is 'hub sample'.
var SampleCommand = op.Op{Use: "sample", Short: "Order a second visit to a random sample of households and segments", Example: "--commune 23764 --households 100 --dir hub",
	Long:     "The order replaces each commune's previous one. 'tramxa hub quality' shows the results.",
	HelpArgs: map[string][]any{"households": {sample.DefaultHouseholds}, "segments": {sample.DefaultSegments}, "due": {quality.DefaultDays}},
	Route:    "POST /v1/samples", Action: op.Do(Province.orderSample, op.Table(showPlaced))}

func (h Province) orderSample(ctx context.Context, in struct {
	Communes   []string `name:"commune" help:"{codes} of communes, comma-separated or repeated (default: all)"`
	Households string   `name:"households" help:"{number} of households from each book (default %d)"`
	Segments   string   `name:"segments" help:"{number} of segments of about 20 households to walk door to door (default %d)"`
	Due        string   `name:"due" help:"last {day} for the visits, such as 2027-01-31 (default: in %d days)"`
	Seed       string   `name:"seed" help:"{text} that determines the draw (default: random)"`
	Round      string   `name:"round" help:"{id} of a round to add communes to; those that have its sample keep it (default: a new round)"`
}) (p quality.Placed, err error) {
	q := quality.Request{Round: cmp.Or(in.Round, quality.NewRound()), Seed: in.Seed, Communes: in.Communes,
		Households: numberOr(in.Households, sample.DefaultHouseholds), Segments: numberOr(in.Segments, sample.DefaultSegments)}
	if in.Due != "" {
		if q.Due, err = borders.ParseDay(in.Due); err != nil {
			return p, cliout.Usagef("--due must be a date such as 2027-01-31")
		}
	}
	return quality.Place(ctx, h.Hub, h.Console, q)
}

func showPlaced(w io.Writer, p quality.Placed) {
	fmt.Fprintf(w, "round %s\ncommune\tstation\thouseholds\tsegments\tdue\tseed\n", p.Round)
	for _, o := range p.Orders {
		fmt.Fprintf(w, "%s\t%d\t%d of %d\t%d of %d\t%s\t%s\n", o.Commune, o.Station, len(o.Households), o.Frame.Households, len(o.Segments), o.Frame.Segments, o.Due, o.Seed)
	}
	if len(p.Skipped) > 0 {
		fmt.Fprintf(w, "communes without a register at the hub: %d\n", len(p.Skipped))
	}
}

// The commands 'hub quality' and 'hub programme'.
var (
	QualityCommand = op.Op{Use: "quality", Short: "Show each commune's error rates, missing values and late events", Example: "--out chat-luong.xlsx --dir hub",
		Route: "GET /v1/quality", Action: op.DoRaw(Province.readQuality, op.Table(showQuality))}
	ProgrammeCommand = op.Op{Use: "programme", Short: "Show a year's communes online, collaborators on phones and agencies using the data", Example: "--year 2026 --dir hub",
		Route: "GET /v1/programme", Action: op.DoRaw(Province.readProgramme, op.Table(showProgramme))}
)

func (h Province) readQuality(ctx context.Context, q struct {
	Round op.Joined `name:"round" help:"{id} of a round of 'hub sample' (default: each commune's newest)"`
	workbookFlag
}) (any, error) {
	o, err := quality.Read(ctx, h.Hub, string(q.Round))
	return withWorkbook(q.workbookFlag, o, err, qualitypages.QualityTables)
}

func (h Province) readProgramme(ctx context.Context, q struct {
	Year op.Joined `name:"year" help:"the {year} (default: this year)"`
	programmeFlag
}) (any, error) {
	p, err := quality.ReadProgramme(ctx, h.Hub, numberOr(string(q.Year), int(h.today().Year)))
	if err != nil || q.Format != "docx" {
		return withWorkbook(workbookFlag(q.programmeFlag), p, err, qualitypages.ProgrammeTables)
	}
	d, err := narrative.Programme(ctx, h.Hub, p)
	if err != nil {
		return nil, err
	}
	var file bytes.Buffer
	err = d.WriteDOCX(&file)
	return op.Raw(file.Bytes()), err
}

// programmeFlag is a workbookFlag that also accepts a Word file.
type programmeFlag struct {
	Out    string `flag:"out" saves:"" help:"write the tables to this .xlsx {file}, or the narrative report to a .docx file"`
	Format string `name:"format"`
}

func (q *programmeFlag) Prepare(op.Client) error {
	if q.Format = strings.ToLower(strings.TrimPrefix(filepath.Ext(q.Out), ".")); q.Out != "" && q.Format != "xlsx" && q.Format != "docx" {
		return cliout.Usagef("--out must name a file that ends in .xlsx or .docx")
	}
	return nil
}

func (q *programmeFlag) Save(c op.Client, send func() ([]byte, error)) error {
	return (*workbookFlag)(q).Save(c, send)
}

type workbookFlag struct {
	Out    string `flag:"out" saves:"" help:"write the tables to this .xlsx {file}"`
	Format string `name:"format"`
}

func (q *workbookFlag) Prepare(op.Client) error {
	if q.Out == "" {
		return nil
	}
	q.Format = "xlsx"
	if !strings.EqualFold(filepath.Ext(q.Out), ".xlsx") {
		return cliout.Usagef("--out must name a file that ends in .xlsx")
	}
	return nil
}

func (q *workbookFlag) Save(c op.Client, send func() ([]byte, error)) error {
	file, err := send()
	if err == nil {
		err = vfs.WriteOutputFile(q.Out, file, 0o644)
	}
	if err != nil {
		return err
	}
	text := "the tables are in %s\n"
	if q.Format == "docx" {
		text = "the report is in %s\n"
	}
	return c.Print(map[string]any{"file": q.Out, "bytes": len(file)}, text, q.Out)
}

// withWorkbook returns value, or its Vietnamese workbook if q asks for that, unless reading the value failed.
func withWorkbook[T any](q workbookFlag, value T, failed error, tables func(localui.Localizer, T) []tablewriter.Table) (any, error) {
	if failed != nil || q.Format != "xlsx" {
		return value, failed
	}
	locales, err := localui.LoadLocales()
	if err != nil {
		return nil, err
	}
	var file bytes.Buffer
	err = tablewriter.WriteWorkbook(&file, tables(localui.Localizer{Locale: locales["vi"], Lang: "vi"}, value))
	return op.Raw(file.Bytes()), err
}

func showQuality(w io.Writer, o quality.Overview) {
	figures := func(s *sample.Summary, c *completeness.Counts) (cells string) {
		var rates sample.Rates
		var counts completeness.Counts
		if s != nil {
			rates = s.Rates
		}
		if c != nil {
			counts = *c
		}
		for _, r := range []*sample.Rate{rates.All, rates.Missed, rates.Duplicated, rates.OutOfScope, rates.WrongData} {
			if r == nil {
				cells += "\tunknown"
			} else {
				cells += fmt.Sprintf("\t%.1f (%.1f-%.1f)", r.Value, r.Low, r.High)
			}
		}
		for _, share := range []completeness.Share{counts.Any, counts.Late} {
			if x, ok := share.Percent(); ok {
				cells += fmt.Sprintf("\t%.1f", x)
			} else {
				cells += "\tunknown"
			}
		}
		return cells
	}
	fmt.Fprintln(w, "code\tcommune\tsample\tall errors\tmissed\tduplicated\tout of scope\twrong data\tmissing values\tlate events")
	for _, c := range o.Communes {
		state := strings.ReplaceAll(string(c.State), "_", " ")
		if s := c.Sample; s != nil {
			state += fmt.Sprintf(", %d/%d households, %d/%d segments", s.Resolved, s.Households, s.Walked, s.Segments)
			if !s.Representative {
				state += ", not in the total"
			}
		}
		if c.State != quality.NotJoined {
			fmt.Fprintf(w, "%s\t%s\t%s%s\n", c.Code, c.Title(), state, figures(c.Sample, c.Completeness))
		}
	}
	t := o.Total
	fmt.Fprintf(w, "total\t\t%d of %d communes%s\n", len(t.Covers), t.Communes, figures(t.Sample, t.Completeness))
	fmt.Fprintf(w, "Figures are percentages, with 95%% intervals. Missing values and late events cover the %d communes that have joined.\n", t.Joined)
	showComparisons(w, o.Communes)
	if n := o.Shortfall.Verdicts[shortfall.Low]; n > 0 {
		fmt.Fprintf(w, "\nAreas with improbably few births and deaths, by a statistical model: %d. --out and --json list them.\n", n)
	}
}

// showComparisons prints the communes' completeness by other offices' lists, if there are any.
func showComparisons(w io.Writer, communes []quality.Commune) {
	var rows strings.Builder
	for _, commune := range communes {
		for _, book := range commune.Lists {
			for _, c := range book.Comparisons {
				value := "unknown"
				if e := c.Estimate; e != nil {
					value = fmt.Sprintf("%.1f (%.1f-%.1f)", 100*e.Value, 100*e.Low, 100*e.High)
				}
				fmt.Fprintf(&rows, "%s\t%d\t%s\t%s\t%s\t%s\t%s\t%s\n", commune.Code, book.Station, c.Event, c.Source, c.From, c.To, c.Date, value)
			}
		}
	}
	if rows.Len() > 0 {
		fmt.Fprintf(w, "\ncode\tstation\tevent\tsource\tfrom\tto\tcompared\tcompleteness\n%sLists that copy each other overstate completeness.\n", &rows)
	}
}

func showProgramme(w io.Writer, p quality.Programme) {
	text := func(s quality.Share) string {
		switch {
		case s.Count == nil:
			return "unknown"
		case s.Of == nil:
			return fmt.Sprintf("%d of an unknown number; see 'tramxa hub units'", *s.Count)
		case s.Percent == nil:
			return fmt.Sprint(*s.Count)
		}
		return fmt.Sprintf("%d of %d (%.1f%%)", *s.Count, *s.Of, *s.Percent)
	}
	fmt.Fprintf(w, "%d, as of %s\n", p.Year, p.AsOf)
	fmt.Fprintf(w, "communes online\t%s\tsent their book or reported a month of the year\n", text(p.Online))
	fmt.Fprintf(w, "collaborators on phones\t%s\thave a paired phone, in the %d communes that list collaborators\n", text(p.Phones), p.PhoneCommunes)
	fmt.Fprintf(w, "agencies using the data\t%s\tread data, of those with a valid token\n", text(p.Agencies))
}
