package questions

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/query"
	"tramxa/replication/province/agency"
)

// TableInfo describes a published table to an agency.
type TableInfo struct {
	ID        string            `json:"id"`
	Title     string            `json:"title"`
	Question  i18n.Text         `json:"question"`
	From      population.Period `json:"from"`
	To        population.Period `json:"to"`
	Published population.Date   `json:"published"`
	Coverage  i18n.Text         `json:"coverage"`
}

// SharedTable is a published table as an agency receives it.
type SharedTable struct {
	TableInfo
	RowFields   []Label     `json:"row_fields"`
	ColumnField *Label      `json:"column_field,omitempty"`
	Columns     []Label     `json:"columns"`
	Rows        []SharedRow `json:"rows"`
	Total       *SharedRow  `json:"total,omitempty" doc:"Không có nếu mã truy cập chỉ được xem một số xã của bảng / absent if the token covers only some communes of the table"`
}

// A Label is the key and name of a field or of one of its values.
type Label struct {
	Key  string    `json:"key"`
	Name i18n.Text `json:"name"`
}

// SharedRow is a row of a SharedTable.
type SharedRow struct {
	Values []Label       `json:"values"` // one for each row field
	Cells  []SharedCount `json:"cells"`  // one for each column
	Total  SharedCount   `json:"total"`
}

// SharedCount is a count in a SharedTable.
type SharedCount struct {
	Count   *int `json:"count" doc:"null: bị ẩn hoặc chưa có số liệu / hidden, or no data"`
	Hidden  bool `json:"hidden,omitempty"`
	Rounded bool `json:"rounded,omitempty"`
}

// Info returns the description of p for a reader with the given rule.
func (p *Published) Info(rule disclosure.Rule) TableInfo {
	note := p.Table.Notes[0]
	if rule != disclosure.None {
		note = i18n.Sprintf("%s %s", "%s %s", note, rule.Description())
	}
	return TableInfo{p.ID, p.Title, p.Table.Sentence, p.Table.From, p.Table.To, p.Day, note}
}

// rowsFor returns the rows that a grant covers, and whether it covers the whole table. A grant for some
// communes covers a table about those communes, or their rows in a table by commune.
func (p *Published) rowsFor(g agency.Grant) (rows []int, whole bool) {
	q := p.Table.Question
	about := q.Filter("commune")
	whole = len(g.Communes) == 0 || about != nil && !slices.ContainsFunc(about, func(code string) bool { return !g.Covers(code) })
	commune := slices.Index(q.Rows, "commune")
	for i, r := range p.Table.Rows {
		if whole || commune >= 0 && g.Covers(r.Values[commune].Key) {
			rows = append(rows, i)
		}
	}
	return rows, whole
}

// VisibleTo reports whether a grant covers any part of p.
func (p *Published) VisibleTo(g agency.Grant) bool {
	rows, whole := p.rowsFor(g)
	if q := p.Table.Question; q.Sensitive() && belowCommune(q) && !g.Rule().AllowsSensitive(disclosure.BelowCommune) {
		return false // an earlier release published the table
	}
	return !p.Suspended && (whole || rows != nil)
}

// For returns the part of p that a grant covers, under its rule.
func (p *Published) For(g agency.Grant) (SharedTable, error) {
	switch {
	case p.Suspended:
		return SharedTable{}, ErrUnpublished
	case !p.VisibleTo(g):
		return SharedTable{}, agency.ErrScope
	}
	t := p.Table
	s := SharedTable{TableInfo: p.Info(g.Rule()), RowFields: []Label{}, Columns: []Label{}, Rows: []SharedRow{}}
	for _, group := range t.Question.Rows {
		s.RowFields = append(s.RowFields, p.fieldLabel(group))
	}
	if t.Question.Column != "" {
		s.ColumnField = new(p.fieldLabel(t.Question.Column))
	}
	for _, c := range t.Columns {
		s.Columns = append(s.Columns, Label{c.Key, c.Title()})
	}
	rows, whole := p.rowsFor(g)
	for _, i := range rows {
		row := p.sharedRow(i, g.Rule())
		for _, v := range t.Rows[i].Values {
			row.Values = append(row.Values, Label{v.Key, v.Title()})
		}
		s.Rows = append(s.Rows, row)
	}
	if whole {
		s.Total = new(p.sharedRow(query.All, g.Rule()))
	}
	return s, nil
}

func (p *Published) fieldLabel(g query.Group) Label {
	code := g.Field()
	if f := query.FieldOf(p.Table.Question.Subject, code); f != nil {
		return Label{code, f.Label}
	}
	return Label{code, i18n.Text{Vi: code, En: code}} // a later version published the table
}

// eventMeasures maps the events whose totals may stay exact to their measures.
var eventMeasures = map[string]string{"birth": "births", "death": "deaths", "arrival": "arrivals", "departure": "departures"}

// measureOf returns the measure whose total a cell is, and the level of its place. The measure is empty if the cell
// counts only a part, such as one sex.
func (p *Published) measureOf(row, column int) (measure string, level disclosure.Level) {
	q, c := p.Table.Question, p.Table.Cell(row, column)
	selected := make(map[string][]string) // by field
	for _, f := range q.Filters {
		selected[f.Field] = f.Values
	}
	for i, key := range c.Row {
		selected[q.Rows[i].Field()] = []string{key}
	}
	if column != query.All {
		selected[q.Column.Field()] = []string{c.Column}
	}
	if q.Subject == query.Persons {
		measure = "population"
	} else if events := selected["event"]; len(events) == 1 {
		measure = eventMeasures[events[0]]
	}
	level = disclosure.Province
	for field := range selected {
		switch field {
		case "event", "month", "quarter", "year":
		case "commune":
			level = disclosure.Commune
		default:
			measure = ""
		}
	}
	return measure, level
}

// Count returns the count in a row and column, either of which may be query.All, for a reader with the given rule.
func (p *Published) Count(rule disclosure.Rule, row, column int) SharedCount {
	n := p.Table.At(row, column)
	if n == query.NoData {
		return SharedCount{}
	}
	measure, level := p.measureOf(row, column)
	c := rule.Total(measure, level, int(n))
	if c.Status == disclosure.Hidden {
		return SharedCount{Hidden: true}
	}
	return SharedCount{Count: &c.N, Rounded: c.Status == disclosure.Rounded}
}

func (p *Published) sharedRow(row int, rule disclosure.Rule) SharedRow {
	r := SharedRow{Values: []Label{}, Cells: []SharedCount{}, Total: p.Count(rule, row, query.All)}
	for column := range p.Table.Columns {
		r.Cells = append(r.Cells, p.Count(rule, row, column))
	}
	return r
}
