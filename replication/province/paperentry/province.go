// Package paperentry has the actions with which a province types, imports, corrects, withdraws and compares
// the reports of communes on paper, and the nation those of provinces. Package paper stores the reports.
//
// An error that the user can correct is an *i18n.Error.
package paperentry

import (
	"cmp"
	"context"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/submissions"
)

// A province caches what one action reads from an Office. After an error, its methods return zero values.
type province struct {
	figures submissions.View
	v       docstore.Reader
	today   population.Date
	adopted []report.Layout
	changes []borders.Change
	maps    map[report.Months][]Commune
	docs    map[string]docstore.Doc[paper.Report]
	closed  map[string]map[string]int // results of closedTotals, by paper.Key
	drafts  map[string]*draft         // those that review has found valid, by paper.Key
	matcher *submissions.PartMatcher
	err     error
}

// view calls fn with the current state of o. An error of reading takes precedence over that of fn.
func view(ctx context.Context, o Office, fn func(*province) error) error {
	return o.read(ctx, func(figures submissions.View, v docstore.Reader) error {
		p := &province{figures: figures, v: v, today: submissions.VietnamDate(o.Now()),
			maps: make(map[report.Months][]Commune), docs: make(map[string]docstore.Doc[paper.Report]),
			closed: make(map[string]map[string]int), drafts: make(map[string]*draft)}
		p.adopted, p.err = submissions.AdoptedLayouts(figures)
		if p.err == nil {
			p.changes, p.err = figures.Changes()
		}
		err := fn(p)
		return cmp.Or(p.err, err)
	})
}

// ofProvinces reports whether the Office is the nation's.
func (p *province) ofProvinces() bool { return submissions.LevelOf(p.figures).OfProvinces() }

// sender returns the noun for those that send the reports.
func (p *province) sender() i18n.Text {
	if p.ofProvinces() {
		return i18n.Text{Vi: "tỉnh", En: "province"}
	}
	return i18n.Text{Vi: "xã", En: "commune"}
}

// A Commune is a present or former commune that may send a report.
type Commune struct {
	borders.Commune
	Merged population.Date `json:"merged,omitzero"` // the day on which a former commune ended
}

func communeOf(u borders.Unit) Commune {
	return Commune{Commune: borders.Commune{Unit: u, Stations: []journal.Station{}}}
}

// communes returns the communes at the end of m, and then those that have merged into them and the parts with reports.
// In a past year, the office itself comes last.
func (p *province) communes(m report.Months) []Commune {
	if list, ok := p.maps[m]; ok {
		return list
	}
	last, err1 := p.figures.Map(m.To.Last())
	parts, err2 := paper.Parts(p.v)
	if p.err = cmp.Or(p.err, err1, err2); p.err != nil {
		return nil
	}
	var list []Commune
	for _, c := range last.Communes {
		list = append(list, Commune{Commune: c})
	}
	for _, change := range slices.Backward(p.changes) {
		if change.Kind != borders.Merge || change.Day.Days() > last.Day.Days() {
			continue
		}
		for _, u := range change.From {
			if !slices.ContainsFunc(list, func(c Commune) bool { return c.Code == u.Code }) {
				former := communeOf(u)
				former.Merged = change.Day
				list = append(list, former)
			}
		}
	}
	for _, part := range parts {
		code, name, _ := paper.CutPart(part)
		if i := slices.IndexFunc(list, func(c Commune) bool { return c.Code == code }); i >= 0 {
			list = append(list, partOf(list[i], name))
		}
	}
	if IsPastYear(m, p.today) {
		list = append(list, p.own())
	}
	p.maps[m] = list
	return list
}

func (p *province) commune(code string, m report.Months) (Commune, *i18n.Error) {
	if code == ownAlias {
		code = paper.Own
	}
	for _, c := range p.communes(m) {
		if c.Code == code {
			return c, nil
		}
	}
	if code == paper.Own {
		return p.own(), i18n.NewError("Số tổng chỉ nhập cho các năm đã qua, để so sánh.", "An office's own total is taken only for past years, for comparison.")
	}
	if p.ofProvinces() {
		return communeOf(borders.Unit{Code: code}),
			i18n.Errorf("Không có tỉnh mã “%s”. Mã tỉnh có hai chữ số, như 08.", "There is no province with the code “%s”. A code has two digits, such as 08.", code)
	}
	if whole, name, ok := paper.CutPart(code); ok {
		return p.part(whole, name, m)
	}
	return communeOf(borders.Unit{Code: code}),
		i18n.Errorf("Tỉnh không có xã mã “%s” trong %s.", "The province has no commune with the code “%s” in %s.", code, formtotals.PeriodName(m))
}

// newCode returns the code of the former commune c if its merger changed nothing else, and otherwise "".
func (p *province) newCode(c Commune) string {
	for _, change := range p.changes {
		if change.Kind != borders.Merge || change.Day != c.Merged || !change.Founds || len(change.From) != 1 {
			continue
		}
		joins := func(other borders.Change) bool {
			return other.ID != change.ID && other.Day == change.Day && (other.Alters(change.To.Code) || other.Alters(c.Code))
		}
		if change.From[0].Code == c.Code && change.To.Name == c.Name && !slices.ContainsFunc(p.changes, joins) {
			return change.To.Code
		}
	}
	return ""
}

// layout returns the layout in which the province sums the months m.
func (p *province) layout(m report.Months) (report.Layout, *i18n.Error) {
	l, err := submissions.PaperLayout(p.adopted, m)
	if err != nil {
		return l, i18n.Errorf("Không có biểu cho %s. Hãy chọn kỳ khác.", "There is no form for %s. Choose another period.", formtotals.PeriodName(m))
	}
	return l, nil
}

func (p *province) stored(code string, m report.Months) docstore.Doc[paper.Report] {
	key := paper.Key(code, m)
	d, ok := p.docs[key]
	if !ok && p.err == nil {
		d, p.err = paper.Reports.Get(p.v, key)
		p.docs[key] = d
	}
	return d
}

// totals returns the totals of a stored report, or nil if it is missing or withdrawn.
func (p *province) totals(code string, m report.Months) map[string]int {
	if r := p.stored(code, m).Value; !r.Withdrawn {
		return r.Totals
	}
	return nil
}

// latest returns the report that a commune will have once the drafts are saved, or the zero report.
func (p *province) latest(code string, m report.Months) paper.Report {
	if d := p.drafts[paper.Key(code, m)]; d != nil {
		return paper.Report{Totals: d.totals, Running: d.running}
	}
	if r := p.stored(code, m).Value; !r.Withdrawn {
		return r
	}
	return paper.Report{}
}

// knownTotals returns the totals for m of the communes that make up the given one in the month asOf. They come
// from paper, or else from closed books. The result is nil if one commune has neither.
func (p *province) knownTotals(ctx context.Context, code string, m report.Months, asOf population.Period) map[string]int {
	sum := sumTotals(p.predecessors(code, m.To, asOf), func(code string) map[string]int {
		if totals := p.latest(code, m).Totals; totals != nil {
			return totals
		}
		return p.closedTotals(ctx, code, m)
	})
	if len(sum) == 0 {
		return nil
	}
	return sum
}
