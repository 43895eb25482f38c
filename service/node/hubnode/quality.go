package hubnode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/localui/hubpages"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/quality"
	"tramxa/service/node/cliout"
	"tramxa/service/node/op"
)

func (n *Node) openQuality(w *components) {
	w.run(func(ctx context.Context) { quality.Run(ctx, n.Hub, w.log.For("quality", n.Config.ID)) })
	n.serve(invalidAsUsage, SampleCommand)
	w.handle("GET /v1/quality", func(w http.ResponseWriter, r *http.Request) error {
		o, err := quality.Read(r.Context(), n.Hub, r.FormValue("round"))
		if err != nil {
			return invalidAsUsage(err)
		}
		return writeJSONOrWorkbook(w, r, o, hubpages.QualityTables)
	})
	w.handle("GET /v1/programme", func(w http.ResponseWriter, r *http.Request) error {
		p, err := quality.ReadProgramme(r.Context(), n.Hub, numberOr(r.FormValue("year"), int(n.today().Year)))
		if err != nil {
			return invalidAsUsage(err)
		}
		return writeJSONOrWorkbook(w, r, p, hubpages.ProgrammeTables)
	})
}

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
	Route:    "POST /v1/samples", Action: op.Do((*Node).orderSample, op.Table(showPlaced))}

func (n *Node) orderSample(ctx context.Context, in struct {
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
	return quality.Place(ctx, n.Hub, n.console(), q)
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

// writeJSONOrWorkbook writes value as JSON, or as a Vietnamese workbook if the request asks for format xlsx.
func writeJSONOrWorkbook[T any](w http.ResponseWriter, r *http.Request, value T, tables func(localui.Localizer, T) []tablewriter.Table) error {
	if r.FormValue("format") != "xlsx" {
		return cliout.WriteJSON(w, value)
	}
	locales, err := localui.LoadLocales()
	if err != nil {
		return err
	}
	return tablewriter.WriteWorkbook(w, tables(localui.Localizer{Locale: locales["vi"], Lang: "vi"}, value))
}
