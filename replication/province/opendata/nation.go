package opendata

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

// Nation publishes the open data of the nation, its regions and its provinces. It is safe for concurrent use.
//
// A province's rows are those that its hub would publish from the same data. A total of a region or of the
// nation is hidden if one of its provinces hides that cell. Every shown total is therefore a sum of shown
// cells, and reveals nothing that they do not.
type Nation struct {
	Store  docstore.Store
	Scopes func(context.Context) ([]submissions.Scope, error) // see submissions.Archive.Scopes
	Now    func() time.Time

	drafts   sync.Map   // a draft for each province's code
	building sync.Mutex // held while a draft is built
}

// Preview builds the open data file of a past year without publishing it.
func (n *Nation) Preview(ctx context.Context, m report.Months) (Edition, []byte, error) {
	today, year := submissions.VietnamDate(n.Now()), m.From.Year()
	if m != Year(year) {
		return Edition{}, nil, i18n.Errorf("Trung ương chỉ công bố theo năm. Hãy ghi một năm đã hết.", "the nation publishes only years: give a year that is over")
	}
	all, err := n.Scopes(ctx)
	if err != nil {
		return Edition{}, nil, err
	}
	explain := func(err error) error {
		for _, s := range all {
			if s.Level == coverage.Nation {
				return explainYear(ctx, s.Source, today, err)
			}
		}
		return err
	}
	if err := checkYear(year, today); err != nil {
		return Edition{}, nil, explain(err)
	}
	values, states := make(map[string][]value), make(map[string]coverage.Counts)
	for _, s := range all {
		if s.Level != coverage.Province {
			continue
		}
		y, err := read(ctx, s.Source, today, m, nil)
		if errors.As(err, new(*i18n.Error)) { // no commune has figures
			continue
		} else if err != nil {
			return Edition{}, nil, fmt.Errorf("province %s: %w", s.Code, err)
		}
		values[s.Code], states[s.Code] = totalValues(y), y.cover.States
	}
	if len(values) == 0 {
		return Edition{}, nil, explain(i18n.Errorf("Chưa tỉnh nào có số liệu năm %d.", "no province has figures of %d", year))
	}
	e := Edition{Year: year, Counted: today}
	rows := [][]string{header}
	for _, s := range all {
		if s.Level == coverage.Regions {
			continue
		}
		c := statesOf(s, states)
		u := unit{s.Unit, withoutComma(c.Title(s.Name).Vi), c.Total() > 0 && c.Closed == c.Total()}
		if c.Joined() == 0 {
			u.name = s.Name
		}
		if s.Level == coverage.Nation {
			e.Place, e.Communes, e.Complete = u.name, c.Total(), c.Closed
		}
		rows = appendTotal(rows, year, cmp.Or(string(s.Level), "province"), u, sumValues(s.Provinces, values))
	}
	for _, row := range rows[1:] {
		if e.Cells++; row[statusColumn] == "hidden" {
			e.Hidden++
		}
	}
	csv, err := asCSV(rows)
	e.SHA256 = fmt.Sprintf("%x", sha256.Sum256(csv))
	return e, csv, err
}

// statesOf counts the parts of s by state, given the states of each province's communes.
func statesOf(s submissions.Scope, communes map[string]coverage.Counts) coverage.Counts {
	if s.Level == coverage.Province {
		return communes[s.Code]
	}
	c := coverage.Counts{Level: s.Level}
	for _, code := range s.Provinces {
		c.Add(communes[code].State())
		c.Communes, c.CommunesJoined = c.Communes+communes[code].Total(), c.CommunesJoined+communes[code].Joined()
	}
	return c
}

// totalValues returns the cells of a province's total, in the order of the file.
func totalValues(y provinceYear) (values []value) {
	for _, m := range measures(y) {
		for p := range m.Cells() {
			if p[0] > 0 {
				break
			}
			values = append(values, value{m.Count(p), m.Hidden(p)})
		}
	}
	return values
}

// sumValues adds up the provinces that have figures. It returns nil if none has.
func sumValues(provinces []string, of map[string][]value) (sum []value) {
	for _, code := range provinces {
		for i, v := range of[code] {
			if i == len(sum) {
				sum = append(sum, value{})
			}
			sum[i] = value{sum[i].count + v.count, sum[i].hidden || v.hidden}
		}
	}
	return sum
}

// appendTotal appends the rows of one unit. If values is nil, they have the status "missing".
func appendTotal(rows [][]string, year int, level string, u unit, values []value) [][]string {
	i := 0
	for _, m := range measures(provinceYear{}) {
		for p := range m.Cells() {
			text, status := "", "missing"
			if values != nil {
				text, status = values[i].text()
			}
			what, age := m.label(p[2])
			if i++; text != "0" && values != nil || !unknown(sexes[p[1]], age) {
				rows = append(rows, []string{strconv.Itoa(year), level, u.code, u.name, strconv.FormatBool(u.complete), what, sexes[p[1]], age, text, status})
			}
		}
	}
	return rows
}

// Publish builds and publishes a year's file. It fails if the year is already published or, unless
// incomplete is set, if a province is not complete.
func (n *Nation) Publish(ctx context.Context, by string, m report.Months, incomplete bool) (Edition, error) {
	e, csv, err := n.Preview(ctx, m)
	if err != nil {
		return e, err
	}
	if e.Complete < e.Communes && !incomplete {
		return e, i18n.Errorf("Mới có %d trong %d tỉnh, thành phố đủ số liệu cả năm. Hãy chờ, hoặc chọn công bố dù chưa đủ.",
			"only %d of %d provinces are complete for the whole year: wait, or publish it as incomplete", e.Complete, e.Communes)
	}
	return e, store(ctx, n.Store, staff.Entry{At: n.Now(), Who: by}, e, csv)
}

// Withdraw removes the published file of a year.
func (n *Nation) Withdraw(ctx context.Context, by string, m report.Months) error {
	return remove(ctx, n.Store, staff.Entry{At: n.Now(), Who: by}, m)
}
