package demo

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/station/importapi"
)

// formerCommunes are two of the communes that became Ia Grai in 2025.
var formerCommunes = [2]string{"Ia Kha", "Ia Bă"}

// NewCommune returns the synthetic commune of a demo whose book opens in the given month. It has at least two
// hamlets, one for each former commune.
func NewCommune(seed int64, persons int, month population.Period) *synthetic.Commune {
	return synthetic.New(synthetic.Options{Seed: seed, Persons: persons, Hamlet: min(950, persons/2), Start: month.First(), Mint: StationNumber, Unit: 23764})
}

// importBook creates the commune's users and imports its register as of the first of a month, from
// the files of two former communes that both number their areas from 1.
func (d *Demo) importBook(ctx context.Context, month population.Period) error {
	d.commune, d.ids = NewCommune(d.Options.Seed, d.Options.Persons, month), make(map[population.ID]population.ID)
	staff, collaborators := d.commune.Users[:2], d.commune.Users[2:]
	for _, u := range staff {
		if err := d.Station.RecordConfirmed(ctx, u); err != nil {
			return err
		}
	}
	rows, err := bookRows(d.commune)
	if err != nil {
		return err
	}
	areas := slices.Clone(d.commune.Areas)
	border := len(areas) / 2
	border = slices.IndexFunc(areas, func(a population.AreaDefined) bool { return a.Hamlet == areas[border].Hamlet })
	if border == 0 {
		border = slices.IndexFunc(areas, func(a population.AreaDefined) bool { return a.Hamlet != areas[0].Hamlet })
	}
	for i, part := range [][]population.AreaDefined{areas[:border], areas[border:]} {
		if err := d.importFormer(ctx, i, part, rows); err != nil {
			return fmt.Errorf("import the book of %s: %w", formerCommunes[i], err)
		}
	}
	if err := d.Station.View(ctx, func(v *register.View) error { return d.learnIDs(v, areas) }); err != nil {
		return err
	}
	for i, u := range collaborators {
		if err := d.Station.RecordConfirmed(ctx, d.withBookIDs([]population.Entry{u, areas[i]})...); err != nil {
			return err
		}
	}
	return nil
}

// importFormer imports the rows of the areas of the nth former commune, and sets each area's Number
// and Hamlet to those that the import gave it.
func (d *Demo) importFormer(ctx context.Context, n int, areas []population.AreaDefined, rows [][]string) error {
	paper := make(map[string]string)
	for i, a := range areas {
		paper[strconv.Itoa(int(a.Number))] = strconv.Itoa(i + 1)
	}
	own := [][]string{rows[0]}
	for _, row := range rows[1:] {
		if number, ok := paper[row[0]]; ok {
			own = append(own, append([]string{number}, row[1:]...))
		}
	}
	var file bytes.Buffer
	if err := csv.NewWriter(&file).WriteAll(own); err != nil {
		return err
	}
	book, err := importer.Read(&file, importer.ReadOptions{Today: population.DateOf(time.Now().In(clock.Country)), Date: d.commune.Options().Start,
		Mapping: columnmap.Mapping{Answers: map[string]string{columnmap.AskFormer: formerCommunes[n]}}})
	if err != nil {
		return err
	}
	show := &cliout.ProgressPrinter{W: d.out}
	res, err := importer.Run(ctx, book, importer.Options{Registrar: d.Station.Registrar(), Store: d.Station.Store(), Actor: 1, Source: fmt.Sprintf("so-a0-%d.csv", n+1), Unit: 23764,
		Progress: func(stage string, done, total int) { show.Show(importapi.StageLabel(stage), int64(done), int64(total)) }})
	if err != nil {
		return err
	}
	if res.Taken != res.Lines {
		return fmt.Errorf("the import accepted only %d of %d persons", res.Taken, res.Lines)
	}
	for _, p := range res.Places {
		areas[p.Number-1].Number, areas[p.Number-1].Hamlet = p.To, p.Name
	}
	fmt.Fprintf(d.out, "imported the book of the former commune %s as of %s: %d persons in %d households, %d users of contraception\n",
		formerCommunes[n], d.commune.Options().Start, res.Taken, res.Households, res.Health.Methods)
	return nil
}

// learnIDs fills d.ids. The areas have the generator's IDs and the register's numbers.
func (d *Demo) learnIDs(v *register.View, areas []population.AreaDefined) error {
	for _, a := range areas {
		d.ids[a.ID] = v.AreaByNumber(a.Number)
	}
	for _, h := range d.commune.Households {
		d.ids[h.ID] = v.HouseholdAt(d.ids[h.Area], h.Number)
		members := slices.Sorted(slices.Values(v.Members(d.ids[h.ID]))) // in the order of the file
		if len(members) != len(h.Members) {
			return errors.Join(v.Err(), fmt.Errorf("imported household %s has %d members, want %d", h.Number, len(members), len(h.Members)))
		}
		for i, m := range h.Members {
			d.ids[m.ID] = members[i]
		}
	}
	return v.Err()
}

// withBookIDs replaces the generator's IDs in entries by those of the register, and returns entries.
// The imports use as many IDs as the generator, so both give the same ID to a new person.
func (d *Demo) withBookIDs(entries []population.Entry) []population.Entry {
	for i, e := range entries {
		entries[i] = population.MapIDs(e, func(id population.ID) population.ID { return cmp.Or(d.ids[id], id) })
	}
	return entries
}

// bookRows returns the commune's register as an office would save it, with relatives' names and
// health data (mục II). The first column is the area's number.
func bookRows(c *synthetic.Commune) ([][]string, error) {
	var plain bytes.Buffer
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
	return rows, nil
}

// monthCommands returns the commands of a month: vital events first, then health entries.
func (d *Demo) monthCommands(month population.Period) [][]population.Entry {
	list := append(GroupByCommand(d.commune.GenerateMonth(month)), GroupByCommand(d.commune.HealthEvents(month))...)
	for _, entries := range list {
		d.withBookIDs(entries)
	}
	return list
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
