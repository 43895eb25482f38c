package roundview

import (
	"cmp"
	"strings"

	"tramxa/appliance/fieldwork/round"
	"tramxa/localui"
	"tramxa/localui/printout/document"
)

// Report returns a result as a report, with the tables of the given groups. The caller fills in the office, the
// date and the signer.
func Report(w localui.Localizer, d *round.Definition, res *round.Result, groups []Group) *document.Document {
	verdict, method := Summary(w, d, res)
	return ReportOf(w, d, []string{verdict}, Tables(w, d, groups, ""), method)
}

// ReportOf is like Report, with the caller's own paragraphs and tables.
func ReportOf(w localui.Localizer, d *round.Definition, findings []string, tables []Table, method string) *document.Document {
	doc := &document.Document{Kind: "Báo cáo", Subject: w.Text("rounds.result") + ": " + d.Title, Recipients: []string{"Lưu: VT"},
		Body: []document.Block{document.Paragraph(w.Text("rounds.roll") + ": " + Who(w, d) + ".")}}
	for _, text := range findings {
		doc.Body = append(doc.Body, document.Paragraph(text))
	}
	for _, t := range tables {
		if t.Note != "" {
			doc.Body = append(doc.Body, document.Section(t.Title), document.Paragraph(t.Note))
			continue
		}
		table := new(document.Table)
		for _, head := range t.Heads {
			table.Columns = append(table.Columns, document.Column{Head: head, Width: 1, Align: document.Right})
		}
		table.Columns[0] = document.Column{Head: cmp.Or(t.Heads[0], w.Text("rounds.group")), Width: 1.6}
		for _, cells := range t.Texts() {
			table.Rows = append(table.Rows, document.Row{Cells: cells, Bold: strings.TrimSuffix(cells[0], " *") == w.Text("rounds.total")})
		}
		doc.Body = append(doc.Body, document.Section(t.Title), table)
	}
	doc.Body = append(doc.Body, document.Note(method), document.Prompt(w.Text("rounds.assessment")))
	return doc
}
