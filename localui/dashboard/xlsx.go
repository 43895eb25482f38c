package dashboard

import (
	"io"
	"slices"
	"strings"

	"tramxa/appliance/lib/tablewriter"
)

// writeXLSX writes a first sheet with all sentences, and a sheet for each table.
func (d *document) writeXLSX(w io.Writer) error {
	about := strings.TrimSuffix(d.Place+" · "+d.Period+" · "+d.Internal, " · ")
	tables := []tablewriter.Table{{Title: d.Title, Notes: slices.Concat([]string{about}, d.Notes, []string{d.Source})}}
	if d.Contents != "" {
		tables[0].Notes = slices.Concat([]string{d.Publisher}, tables[0].Notes, []string{d.Contents})
		for _, p := range d.Panels {
			if p.Rows != nil {
				tables[0].Notes = append(tables[0].Notes, p.Title)
			}
		}
	}
	for _, p := range d.Panels {
		if p.Sentences != nil {
			tables[0].Notes = slices.Concat(tables[0].Notes, []string{"", p.Title}, p.Sentences)
		}
		if p.Rows == nil {
			continue
		}
		t := tablewriter.Table{Title: p.Title, Notes: []string{about, p.Note}, Heads: p.Heads, Plotted: p.plotted, Bars: p.bars}
		for _, cells := range p.Rows {
			var row []tablewriter.Cell
			for _, c := range cells {
				row = append(row, tablewriter.Cell{Text: c.Text, Number: c.number, Value: c.value, Decimals: c.decimals, Starred: c.Pale})
			}
			for _, c := range cells {
				if c.Below != "" {
					row = append(row, tablewriter.Cell{Text: c.Below})
				}
			}
			t.Rows = append(t.Rows, row)
		}
		tables = append(tables, t)
	}
	return tablewriter.WriteWorkbook(w, tables)
}
