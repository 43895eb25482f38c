package questions

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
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
	Count  *int `json:"count" doc:"null: bị ẩn hoặc chưa có số liệu / hidden, or no data"`
	Hidden bool `json:"hidden,omitempty"`
}

// Info returns the description of p.
func (p *Published) Info() TableInfo {
	note := p.Table.Notes[0]
	switch {
	case !p.Audited:
		note = i18n.Sprintf("Mọi số tạm ẩn đến khi tỉnh kiểm tra lại bảng, trừ với mã được xem số nhỏ. %s",
			"Except for tokens that see small counts, all counts are hidden until the province has checked the table. %s", note)
	case p.Changed:
		note = i18n.Sprintf("%s Sổ đã thay đổi sau khi công bố; ô không còn khớp với sổ được ẩn như số nhỏ.",
			"%s The registers have changed since the table was published; the counts that differ are hidden like small ones.", note)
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
	if p.HidesRows() && !g.Exact { // the answer must not tell whether the grant's communes have rows
		return !p.Suspended && (whole || slices.Contains(p.Table.Question.Rows, "commune"))
	}
	return !p.Suspended && (whole || rows != nil)
}

// For returns the part of p that a grant covers. Small counts are hidden unless the grant is for exact counts.
func (p *Published) For(g agency.Grant) (SharedTable, error) {
	switch {
	case p.Suspended:
		return SharedTable{}, ErrUnpublished
	case !p.VisibleTo(g):
		return SharedTable{}, agency.ErrScope
	}
	t := p.Table
	s := SharedTable{TableInfo: p.Info(), RowFields: []Label{}, Columns: []Label{}, Rows: []SharedRow{}}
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
	if p.HidesRows() && !g.Exact {
		rows = nil
	}
	for _, i := range rows {
		row := p.sharedRow(i, g.Exact)
		for _, v := range t.Rows[i].Values {
			row.Values = append(row.Values, Label{v.Key, v.Title()})
		}
		s.Rows = append(s.Rows, row)
	}
	if whole {
		s.Total = new(p.sharedRow(query.All, g.Exact))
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

func (p *Published) sharedRow(row int, exact bool) SharedRow {
	count := func(column int) SharedCount {
		switch n := p.Table.At(row, column); {
		case n == query.NoData:
			return SharedCount{}
		case exact || !p.IsHidden(row, column):
			return SharedCount{Count: new(int(n))}
		}
		return SharedCount{Hidden: true}
	}
	r := SharedRow{Values: []Label{}, Cells: []SharedCount{}, Total: count(query.All)}
	for column := range p.Table.Columns {
		r.Cells = append(r.Cells, count(column))
	}
	return r
}
