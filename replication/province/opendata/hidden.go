package opendata

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strconv"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/replication/docstore"
	"tramxa/replication/province/agency"
)

// NewFilter returns the disclosure filter for a province's totals within the borders of day. It
// hides at least what the open data hide, or would hide if their year were published now.
func NewFilter(ctx context.Context, o agency.Service, r *indicator.Region, day population.Date) *disclosure.Filter {
	f := disclosure.NewFilter(r, func(year int) (map[disclosure.Key]bool, error) {
		keys, successors, err := HiddenKeys(ctx, o, year, day)
		return inNewBorders(keys, successors), err
	})
	f.SetEditions(func(year int) (disclosure.Editions, error) {
		d, err := decisions.Read(o.Hub, strconv.Itoa(year))
		return d.Value, err
	})
	return f
}

// inNewBorders returns keys with each commune replaced by its successors.
func inNewBorders(keys map[disclosure.Key]bool, successors map[string][]string) map[disclosure.Key]bool {
	moved := make(map[disclosure.Key]bool)
	for k := range keys {
		if k.Place == "" {
			moved[k] = true
		}
		for _, k.Place = range successors[k.Place] {
			moved[k] = true
		}
	}
	return moved
}

// HiddenKeys returns the counts that the open data of a year hide, or would hide if the year were published
// now. It also maps each commune of that year to its successors within the borders of day.
func HiddenKeys(ctx context.Context, o agency.Service, year int, day population.Date) (map[disclosure.Key]bool, map[string][]string, error) {
	file, err := publishedOrDraft(ctx, o, year)
	if file == nil || err != nil {
		return nil, nil, err
	}
	keys, err1 := readHiddenKeys(file)
	successors, err2 := Successors(o, population.MonthPeriod(year, 12).Last(), day)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, nil, err
	}
	return keys, successors, nil
}

// hideLikeAPI sets y.hiddenTotals and y.withheld to what the API hides of r.
func (y *provinceYear) hideLikeAPI(r *indicator.Region) {
	f := disclosure.NewFilter(r, nil)
	f.SetEditions(func(int) (disclosure.Editions, error) { return nil, nil })
	y.hiddenTotals, y.withheld = make(map[disclosure.Key]bool), f.Withheld(y.months.To)
	for _, sex := range []int{disclosure.AllSexes, disclosure.Female} {
		y.hiddenTotals[disclosure.Key{Sex: sex}] = f.HidesPopulation(y.months, sex, "")
		for _, p := range r.Parts {
			y.hiddenTotals[disclosure.Key{Place: p.Code, Sex: sex}] = f.HidesPopulation(y.months, sex, p.Code)
		}
	}
}

// hideLikeLastYear adds to y.hiddenTotals the populations that the published file of the year before hides. Today's
// counts may choose other covers than that file did.
func (y provinceYear) hideLikeLastYear(o agency.Service) error {
	december := y.months.From - 1
	file, err := published(o.Hub, december.Year())
	if file == nil || err != nil {
		return err
	}
	keys, err1 := readHiddenKeys(file)
	successors, err2 := Successors(o, december.Last(), y.months.To.Last())
	for k := range inNewBorders(keys, successors) {
		if k.Measure == "population" && k.Age == 0 {
			y.hiddenTotals[disclosure.Key{Place: k.Place, Sex: k.Sex}] = true
		}
	}
	return cmp.Or(err1, err2)
}

// publishedOrDraft returns the CSV file of a year, or nil if the year cannot be published.
func publishedOrDraft(ctx context.Context, o agency.Service, year int) (io.Reader, error) {
	if file, err := published(o.Hub, year); file != nil || err != nil {
		return file, err
	}
	_, draft, err := Preview(ctx, o, Year(year))
	if errors.As(err, new(*i18n.Error)) {
		return nil, nil
	}
	return bytes.NewReader(draft), err
}

// published returns the stored CSV file of a year, or nil.
func published(h docstore.Store, year int) (io.Reader, error) {
	d, err := files.Read(h, strconv.Itoa(year))
	if err != nil || !d.Found() {
		return nil, err
	}
	return gzip.NewReader(bytes.NewReader(d.Value))
}

// Successors maps the code of each commune on the day from to the communes on the day to that share a register with it.
func Successors(o agency.Service, from, to population.Date) (map[string][]string, error) {
	then, err1 := o.Map(from)
	now, err2 := o.Map(to)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	codes := make(map[string][]string)
	for _, old := range then.Communes {
		for _, c := range now.Communes {
			shares := slices.ContainsFunc(c.Stations, func(s journal.Station) bool { return slices.Contains(old.Stations, s) })
			if c.Code == old.Code || shares && then.Stamp != now.Stamp {
				codes[old.Code] = append(codes[old.Code], c.Code)
			}
		}
	}
	return codes, nil
}

// readHiddenKeys returns the hidden counts of a file.
func readHiddenKeys(file io.Reader) (map[disclosure.Key]bool, error) {
	keys := make(map[disclosure.Key]bool)
	return keys, eachHidden(file, func(level string, k disclosure.Key) {
		if level == "province" {
			k.Place = ""
		}
		keys[k] = true
	})
}

// eachHidden calls fn for each hidden count of a file. The key's Place is the unit's code.
func eachHidden(file io.Reader, fn func(level string, k disclosure.Key)) error {
	const level, code, measure, sex, age = 1, 2, 5, 6, 7
	r := csv.NewReader(file)
	r.FieldsPerRecord = len(header)
	rows, err := r.ReadAll()
	for _, row := range rows {
		k := disclosure.Key{Place: row[code], Measure: row[measure], Sex: slices.Index(sexes, row[sex]), Age: slices.Index(ages, row[age])}
		if row[statusColumn] == "hidden" && min(k.Sex, k.Age) >= 0 {
			fn(row[level], k)
		}
	}
	return err
}
