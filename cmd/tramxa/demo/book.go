package demo

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"time"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/service/node/cliout"
)

// importBook creates the commune's users and areas and imports its register as of the first of
// last month.
func (d *Demo) importBook(ctx context.Context) error {
	today := population.DateOf(time.Now())
	d.Month = population.PeriodOf(today).Prev()
	d.commune = synthetic.New(synthetic.Options{Seed: d.Options.Seed, Persons: d.Options.Persons,
		Start: d.Month.First(), Mint: StationNumber, Unit: 23764})
	for _, e := range d.commune.SetupEntries() {
		if err := d.Station.RecordConfirmed(ctx, e); err != nil {
			return err
		}
	}
	file, err := bookCSV(d.commune)
	if err != nil {
		return err
	}
	book, err := importer.Read(bytes.NewReader(file), importer.ReadOptions{Today: today, Date: d.Month.First()})
	if err != nil {
		return err
	}
	show := &cliout.ProgressPrinter{W: d.out}
	res, err := importer.Run(ctx, book, importer.Options{Registrar: d.Station.Registrar(), Store: d.Station.Store(), Actor: 1, Source: "so-a0.csv", Unit: 23764,
		Progress: func(stage string, done, total int) { show.Show(stage, int64(done), int64(total)) }})
	if err != nil {
		return err
	}
	if res.Taken != res.Lines {
		return fmt.Errorf("the import accepted only %d of the demo's %d persons", res.Taken, res.Lines)
	}
	fmt.Fprintf(d.out, "imported the book of %s: %d persons in %d households, %d users of contraception\n", d.Month.First(), res.Taken, res.Households, res.Health.Methods)
	return nil
}

// bookCSV returns the commune's register as an office would save it, with relatives' names and
// health data (mục II).
func bookCSV(c *synthetic.Commune) ([]byte, error) {
	var plain, out bytes.Buffer
	if _, _, err := c.WriteCSV(&plain, synthetic.CSVOptions{}); err != nil {
		return nil, err
	}
	rows, err := csv.NewReader(&plain).ReadAll()
	if err != nil {
		return nil, err
	}
	methods := make(map[population.ID]population.ContraceptionStarted)
	for _, e := range c.ContraceptionEntries() {
		m := e.(population.ContraceptionStarted)
		methods[m.Person] = m
	}
	rows[0] = append(rows[0], "Họ tên mẹ", "Họ tên cha", "Họ tên vợ/chồng", "BPTT", "Tháng năm bắt đầu sử dụng")
	names := make(map[population.ID]string)
	for p := range c.Residents() {
		names[p.ID] = p.Facts.Name
	}
	line := 1
	for _, h := range c.Households {
		for _, m := range h.Members {
			method := methods[m.ID]
			rows[line] = append(rows[line], names[m.Mother], names[m.Father], names[m.Spouse], codelist.Label(codelist.Contraception, method.Method, "vi"), method.Date.Vi())
			line++
		}
	}
	err = csv.NewWriter(&out).WriteAll(rows)
	return out.Bytes(), err
}

// monthCommands returns the commands of the demo's month: vital events first, then health entries.
func (d *Demo) monthCommands() [][]population.Entry {
	return append(GroupByCommand(d.commune.GenerateMonth(d.Month)), GroupByCommand(d.commune.HealthEvents(d.Month))...)
}

// verifyMonth compares the month's report with the generator's counts.
func (d *Demo) verifyMonth(r *report.Report, list [][]population.Entry) error {
	want := map[string]int{"end": d.commune.PersonCount(), "births": 0, "deaths": 0}
	for _, act := range list {
		for _, e := range act {
			switch e.(type) {
			case population.Birth:
				want["births"]++
			case population.Death:
				want["deaths"]++
			}
		}
	}
	for term, n := range want {
		if got := r.Line(term).Total; got != n {
			return fmt.Errorf("the report of %s has %d under %q, the generator counted %d", d.Month, got, term, n)
		}
	}
	return nil
}
