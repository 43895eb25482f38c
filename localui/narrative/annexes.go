package narrative

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/reporting/coverage"
	"tramxa/localui/printout/document"
	"tramxa/localui/reports"
	"tramxa/replication/province/submissions"
	"tramxa/replication/province/yearplan"
)

const legend = "Dấu –: chưa có số liệu, không phải bằng 0. Dấu *: còn thiếu số liệu hoặc có người chưa phân loại được."

// cell formats the sum of a row. A zero of only some months is "*0", because the portal publishes it as 0.
func (p *period) cell(list lines, id string) string {
	switch row := list.row(id); {
	case reports.IsExact(row) && !slices.ContainsFunc(list, p.isPartial):
		return num(row.Value)
	case list.isKnown(row), !row.Blank && row.Unclassified == 0:
		return "*" + num(row.Value)
	}
	return "–"
}

// anyPeriod rewords the rows of a form that is used for other months than its own.
var anyPeriod = strings.NewReplacer("trong tháng", "trong kỳ", "cuối tháng", "cuối kỳ", "trong quý", "trong kỳ", "cuối quý", "cuối kỳ", "trong năm", "trong kỳ", "cuối năm", "cuối kỳ")

// formTable returns the annex with every row of the form.
func (p *period) formTable() document.Annex {
	t := &document.Table{Columns: []document.Column{centered("STT", 13), text("Tên chỉ tiêu", 104), centered("Đơn vị tính", 23), number("Số lượng", 25)}}
	note := legend
	for _, r := range p.sum.Rows {
		if p.sum.Form != p.query.Months.Form() {
			r.Vi = anyPeriod.Replace(r.Vi)
		}
		if r.Heading {
			t.Rows = append(t.Rows, document.Row{Cells: []string{"", r.Vi}, Bold: !strings.HasSuffix(r.Vi, ":"), KeepNext: true})
			continue
		}
		t.Add(r.Code, r.Vi, r.UnitVi, p.cell(p.known, r.ID))
		if row := p.known.row(r.ID); row.MayOvercount() && reports.IsKnown(row) {
			note = legend + " Số cặp chưa sử dụng BPTT gồm cả những cặp mà sổ chưa ghi mục này, nên có thể cao hơn thực tế."
		}
	}
	return document.Annex{Title: "Số liệu tổng hợp theo các chỉ tiêu của biểu " + p.sum.Form, Body: []document.Block{t, document.Note(note)}}
}

// partsTable returns the annex with each part's main figures, and the names of the parts that have none.
func (p *period) partsTable() document.Annex {
	t := &document.Table{Columns: []document.Column{centered("STT", 11), text(reports.Upper(p.parts), 43), text("Số liệu", 24),
		number("Dân số", 21), number("Sinh", 15), number("Chết", 15), number("Chuyển đến", 18), number("Chuyển đi", 18)}}
	figures := func(list lines, cells ...string) []string {
		for _, id := range []string{"end", "births", "deaths", "arrivals", "departures"} {
			cells = append(cells, p.cell(list, id))
		}
		return cells
	}
	cover := p.sum.Cover
	var absent []string
	for _, l := range p.sum.Lines {
		if hasFigures(l) {
			t.Add(figures([]submissions.Line{l}, strconv.Itoa(len(t.Rows)+1), l.Title(), p.stateOf(l))...)
		} else {
			absent = append(absent, l.Title())
		}
	}
	t.Rows = append(t.Rows, document.Row{Cells: figures(p.known, "", "Tổng số", ""), Bold: true})
	body := []document.Block{t, document.Note(legend + " " + cover.States.Level.InnerMoves().Vi)}
	if cover.States.Level.OfProvinces() {
		body = append(body, p.ratesTable()...)
	}
	if len(absent) > 0 {
		body = append(body, document.Paragraph(fmt.Sprintf("%d %s chưa có số liệu: %s.", len(absent), p.parts, strings.Join(absent, ", "))))
	}
	return document.Annex{Title: "Số liệu của từng " + p.parts, Body: body}
}

// ratesTable returns the main rates of each part, with a note.
func (p *period) ratesTable() []document.Block {
	t := &document.Table{Columns: []document.Column{centered("STT", 11), text(reports.Upper(p.parts), 44)}}
	var items []yearplan.Item
	for _, code := range []string{"birth_rate", "sex_ratio_at_birth", "third_births", "prenatal_screening", "newborn_screening"} {
		item := itemOf(code)
		items = append(items, item)
		t.Columns = append(t.Columns, number(item.Name.Vi+" ("+item.Unit.Vi+")", 22))
	}
	figures := func(l submissions.Line, cells ...string) []string {
		for _, item := range items {
			switch f := p.rates.Of(indicatorOf(item), l.Code, p.query.Months); {
			case !f.Known || f.Minor:
				cells = append(cells, "–")
			case f.Partial || f.Small || l.Communes.IsPilot():
				cells = append(cells, "*"+digits(item, f.Value))
			default:
				cells = append(cells, digits(item, f.Value))
			}
		}
		return cells
	}
	for n, l := range p.known {
		t.Add(figures(l, strconv.Itoa(n+1), l.Title())...)
	}
	t.Rows = append(t.Rows, document.Row{Cells: figures(submissions.Line{}, "", "Mức chung"), Bold: true})
	caption := document.Paragraph("Các chỉ số chính của từng " + p.parts + " (cách tính ở Phụ lục III):")
	return []document.Block{caption, t, document.Note("Dấu –: chưa tính được. Dấu *: còn thiếu số liệu hoặc ít trường hợp.")}
}

// stateOf says how complete a line is, whether it has paper reports, and whether its province has signed it.
func (p *period) stateOf(l submissions.Line) string {
	state := p.sum.Cover.ByCommune[l.Code]
	text := p.sum.Cover.States.Level.Label(state).Vi
	switch {
	case l.Doubted:
		return "chờ chọn sổ hay giấy"
	case l.Paper && state == coverage.NotJoined:
		text = "báo cáo giấy"
	case l.Paper:
		text = "sổ và báo cáo giấy"
	}
	if l.Paper && !l.Reported {
		text += ", chưa đủ"
	}
	if l.Provisional {
		text += "; tỉnh chưa ký, tạm tính"
	} else if l.Edition > 0 {
		text += fmt.Sprintf("; bản ký lần %d", l.Edition)
	}
	return text
}

// definitions returns the annex that defines each rate as the dashboard does.
func (p *period) definitions() document.Annex {
	t := &document.Table{Columns: []document.Column{text("Chỉ số", 60), text("Cách tính", 105)}}
	for _, s := range sections {
		for _, code := range slices.Concat(s.main, s.more) {
			if item := itemOf(code); item.Row == "" {
				t.Add(item.Name.Vi, cmp.Or(p.figure(item).RowFormula().Vi, indicatorOf(item).Formula.Vi))
			}
		}
	}
	c := p.sum.Cover
	basis := fmt.Sprintf("Các tổng số dùng địa giới ngày %s, tính %s.", c.Borders.Vi(), c.BasisLabel().Vi)
	if len(c.Provisional) > 0 {
		basis += " Tỉnh chưa ký báo cáo thì tạm tính theo số trên máy chủ tỉnh."
	}
	return document.Annex{Title: "Cách tính các chỉ số", Body: []document.Block{t,
		document.Note(basis),
		document.Note("Tổng tỷ suất sinh và chỉ số già hóa cần đến sổ điện tử. Các chỉ số khác tính theo báo cáo của kỳ, gồm cả báo cáo giấy và số chuyển sang, " +
			"ở những nơi và những tháng có cả tử số và mẫu số; biểu thiếu dòng thì lấy từ sổ. " +
			"Dân số trung bình là trung bình của đầu kỳ và cuối kỳ; chỉ biết một số thì lấy số ấy. Biểu tháng dùng dân số của báo cáo quý, năm gần nhất."),
		document.Note("Mức tăng, giảm so cùng những nơi và những tháng của hai năm; chỉ số có ít trường hợp thì không so. " +
			"Một nơi cao hoặc thấp hơn “rõ rệt” khi chênh lệch với các nơi còn lại khó có thể do ngẫu nhiên: " +
			"mức 5%, chia đều cho mọi phép so sánh của báo cáo (phương pháp Bonferroni)."),
	}}
}
