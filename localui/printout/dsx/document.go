package dsx

import (
	"fmt"
	"io"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/pdf"
)

// Document is a report with the heading and signature details for printing.
type Document struct {
	Report *report.Report
	Parent string // parent office; omitted if ""
	Office string // issuing office
	Number string // document number; "" leaves a blank
	Town   string // place of signing, such as "Ia Grai"
	Date   population.Date
	Issue  int    // issue number; printed if above 1
	Draft  bool   // marks the figures as provisional
	Author string // name of the preparer; "" leaves a blank
	Head   string // name of the head of the station
	Title  string // of the head; "" is DefaultTitle, and a slash starts a new line
	To     []string
	Footer string

	Columns []report.ComparisonColumn // of the annex, which follows the signatures

	province bool
}

// DefaultTitle is the job title printed for a report's signer unless the station sets another.
const DefaultTitle = "Trưởng trạm y tế"

// ProvinceDocument returns the Document for a report that sums several communes. r.Cover must be set.
// If there are several columns, the document has an annex with them.
func ProvinceDocument(r *report.Report, office string, columns []report.ComparisonColumn) *Document {
	if len(columns) < 2 {
		columns = nil
	}
	d := &Document{Report: r, Office: office, Columns: columns, Draft: r.Cover.IsProvisional(), province: true}
	if s := r.Signed; s != nil && r.Cover.Edition != nil {
		d.Issue, d.Date = s.Issue, s.Date
		d.Author, d.Head = s.Name(report.SignerMaker), s.Name(report.SignerOfficeHead)
	}
	return d
}

// A portrait A4 page, in millimetres, with the margins of Nghị định 30.
const (
	pageWidth, pageHeight = 210, 297
	left, right           = 30, 195
	top, bottom           = 20, 275
	footLine              = 287
	leftMiddle            = left + 34  // center of the office heading
	rightMiddle           = right - 47 // center of the national heading
)

// Write writes the report to w as a PDF.
func (p *Document) Write(w io.Writer) error {
	doc := pdf.New(w, p.Report.Form+" "+p.months())
	doc.Verbatim = p.Report.Signed != nil && p.Report.Signed.Legacy
	lines := p.lines()
	pages := p.pages(lines)
	for i, page := range pages {
		err := doc.Page(pageWidth, pageHeight, func(c *pdf.Canvas) {
			y := float64(top)
			if i == 0 {
				y = p.heading(c)
			}
			if len(page) > 0 {
				y = p.table(c, y, page)
			}
			if i == len(pages)-1 {
				p.signatures(c, y)
			}
			c.Text(pdf.Regular, 8, left, footLine, p.Footer)
			c.TextRight(pdf.Regular, 8, right, footLine, fmt.Sprintf("Trang %d/%d", i+1, len(pages)))
		})
		if err != nil {
			return err
		}
	}
	if p.Columns != nil {
		if err := p.writeAnnex(doc); err != nil {
			return err
		}
	}
	return doc.Close()
}

// pages splits the report's rows into pages, so that at least two rows share a page with the signatures.
func (p *Document) pages(lines []line) (pages [][]line) {
	y, from := p.heading(nil)+headHeight, 0
	for i, l := range lines {
		if y+l.height > bottom {
			pages, from, y = append(pages, lines[from:i]), i, top+headHeight
		}
		y += l.height
	}
	if y+p.signatures(nil, 0) > bottom {
		last := max(from, len(lines)-2)
		pages, from = append(pages, lines[from:last]), last
	}
	return append(pages, lines[from:])
}

func (p *Document) months() string {
	return PeriodTitle(report.Months{From: p.Report.From, To: p.Report.To})
}

// PeriodTitle returns a period in official Vietnamese wording, such as "Quý II năm 2026".
func PeriodTitle(m report.Months) string {
	switch m.Form() {
	case report.Form01DSX:
		return fmt.Sprintf("Tháng %d năm %d", m.From.Month(), m.From.Year())
	case report.Form02DSX:
		return fmt.Sprintf("Quý %s năm %d", [...]string{"I", "II", "III", "IV"}[m.From.Month()/3], m.From.Year())
	case report.Form03DSX:
		return fmt.Sprintf("Năm %d", m.From.Year())
	}
	return "Từ tháng " + m.From.Vi() + " đến tháng " + m.To.Vi()
}
