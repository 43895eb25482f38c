package opendata

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
	"tramxa/replication/docstore"
	"tramxa/replication/province/figures"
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

	mu     sync.Mutex
	drafts map[draftKey]draft
}

type draftKey struct {
	province string
	year     int
}

// A draft holds the totals that a province's open data would hide.
type draft struct {
	built  time.Time
	totals []disclosure.Key
}

// Building a draft reads a year of all the province's communes. Warm rebuilds it after refreshAge, and a
// request only after maxAge.
const (
	refreshAge = 12 * time.Hour
	maxAge     = 24 * time.Hour
)

// Preview builds the open data file of a past year without publishing it.
func (n *Nation) Preview(ctx context.Context, year int) (Edition, []byte, error) {
	today := submissions.VietnamDate(n.Now())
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
		y, err := readYear(ctx, s.Source, today, year)
		if errors.As(err, new(*i18n.Error)) { // no commune has figures
			continue
		} else if err != nil {
			return Edition{}, nil, fmt.Errorf("province %s: %w", s.Code, err)
		}
		values[s.Code], states[s.Code] = totalValues(y.communes), y.cover.States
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
func totalValues(list []commune) (values []value) {
	for _, m := range measures(list) {
		m.Suppress()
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
	for _, m := range measures(nil) {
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
func (n *Nation) Publish(ctx context.Context, by string, year int, incomplete bool) (Edition, error) {
	e, csv, err := n.Preview(ctx, year)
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
func (n *Nation) Withdraw(ctx context.Context, by string, year int) error {
	return remove(ctx, n.Store, staff.Entry{At: n.Now(), Who: by}, year)
}

// NewFilter returns the disclosure filter for r, the totals of the scope s. It hides at least what the open
// data hide, or would hide if their year were published now.
func (n *Nation) NewFilter(ctx context.Context, s submissions.Scope, r *indicator.Region) *disclosure.Filter {
	return disclosure.NewFilter(r, func(year int) (map[disclosure.Key]bool, error) {
		all, err := n.Scopes(ctx)
		if err != nil {
			return nil, err
		}
		byProvince, err := n.hiddenByProvince(ctx, all, s, year)
		keys := make(map[disclosure.Key]bool)
		if s.Level == coverage.Province {
			for _, k := range byProvince[s.Code] {
				keys[k] = true
			}
			return keys, err
		}
		hide := func(place string, provinces []string) {
			for _, code := range provinces {
				for _, k := range byProvince[code] {
					if k.Place == "" {
						k.Place = place
						keys[k] = true
					}
				}
			}
		}
		hide("", s.Provinces)
		for _, part := range r.Parts {
			inside, _ := s.PartScope(all, part.Code)
			hide(part.Code, inside.Provinces)
		}
		return keys, err
	})
}

// hiddenByProvince returns the hidden counts of each province of s in a year. Place is "" for the
// province's total. The counts of communes are included only if s is a province.
func (n *Nation) hiddenByProvince(ctx context.Context, all []submissions.Scope, s submissions.Scope, year int) (map[string][]disclosure.Key, error) {
	hidden := make(map[string][]disclosure.Key)
	file, err := published(n.Store, year)
	if err == nil && file != nil {
		err = eachHidden(file, func(level string, k disclosure.Key) {
			if code := k.Place; level == "province" {
				k.Place = ""
				hidden[code] = append(hidden[code], k)
			}
		})
	}
	if err != nil || file != nil && s.Level != coverage.Province {
		return hidden, err
	}
	if s.Level == coverage.Province {
		keys, err := n.buildDraft(ctx, s, year)
		hidden[s.Code] = append(hidden[s.Code], keys...)
		return hidden, err
	}
	for _, p := range all {
		if p.Level == coverage.Province && slices.Contains(s.Provinces, p.Code) {
			if hidden[p.Code], err = n.hiddenTotals(ctx, p, year, maxAge); err != nil {
				return nil, err
			}
		}
	}
	return hidden, nil
}

// Warm builds the drafts that the filters need for the unpublished years, so that no request waits for them.
// It does nothing for those that are fresh.
func (n *Nation) Warm(ctx context.Context) error {
	all, err := n.Scopes(ctx)
	if err != nil {
		return err
	}
	today := submissions.VietnamDate(n.Now())
	country, err1 := figures.ProvinceTotals(ctx, all[0].Source, today, today)
	list, err2 := Editions(n.Store)
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	for _, part := range country.Parts {
		province, ok := all[0].PartScope(all, part.Code)
		for year := part.First.Year(); ok && len(part.Months) > 0 && year < int(today.Year); year++ {
			if !slices.ContainsFunc(list, func(e Edition) bool { return e.Year == year }) {
				_, failed := n.hiddenTotals(ctx, province, year, refreshAge)
				err = errors.Join(err, failed)
			}
		}
	}
	return err
}

// hiddenTotals returns the totals that a province's open data would hide, from a draft younger than age.
func (n *Nation) hiddenTotals(ctx context.Context, province submissions.Scope, year int, age time.Duration) ([]disclosure.Key, error) {
	key, now := draftKey{province.Code, year}, n.Now()
	if checkYear(year, submissions.VietnamDate(now)) != nil {
		return nil, nil
	}
	n.mu.Lock()
	d, ok := n.drafts[key]
	n.mu.Unlock()
	if ok && now.Sub(d.built).Abs() < age {
		return d.totals, nil
	}
	keys, err := n.buildDraft(ctx, province, year)
	if keys == nil || err != nil {
		return nil, err
	}
	d = draft{now, slices.Clone(slices.DeleteFunc(keys, func(k disclosure.Key) bool { return k.Place != "" }))}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.drafts == nil {
		n.drafts = make(map[draftKey]draft)
	}
	n.drafts[key] = d
	return d.totals, nil
}

// buildDraft returns the counts that a province's open data would hide. The result is nil, and must not be
// cached, if the year is not over or the nation cannot read any commune of the province.
func (n *Nation) buildDraft(ctx context.Context, province submissions.Scope, year int) ([]disclosure.Key, error) {
	y, err := readYear(ctx, province.Source, submissions.VietnamDate(n.Now()), year)
	if err != nil && !errors.As(err, new(*i18n.Error)) {
		return nil, fmt.Errorf("province %s: %w", province.Code, err)
	}
	if y.cover == nil || y.cover.Communes == 0 {
		return nil, nil
	}
	keys := []disclosure.Key{}
	for _, m := range measures(y.communes) {
		m.Suppress()
		for p := range m.Cells() {
			if m.Hidden(p) {
				what, age := m.label(p[2])
				k := disclosure.Key{Measure: what, Sex: p[1], Age: slices.Index(ages, age)}
				if p[0] > 0 {
					k.Place = y.communes[p[0]-1].code
				}
				keys = append(keys, k)
			}
		}
	}
	return keys, nil
}
