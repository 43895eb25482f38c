package dsx

import (
	"fmt"
	"io"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/printout/pdf"
)

// Paper is a report with what stands around it on paper.
type Paper struct {
	Report *report.Report
	Parent string // the office above, "" is left out
	Office string // whose report it is
	Number string // of the paper in the office's book; "": written in by hand
	Town   string // where it is signed, "Ia Grai"
	Date   population.Date
	Issue  int    // 2 and more are said
	Draft  bool   // it may still change, and says so
	Maker  string // name of who made it; "" room for it
	Head   string // name of the head of the station
	Title  string // of the head; "" is DefaultTitle, and a slash starts a new line
	To     []string
	Foot   string

	province bool
}

// DefaultTitle is the title of who signs a station's reports unless the station sets another.
const DefaultTitle = "Trưởng trạm y tế"

// OfProvince is the paper of a sum of communes, which has a Cover.
func OfProvince(r *report.Report, office string) *Paper {
	return &Paper{Report: r, Office: office, Draft: len(r.Cover.Missing) > 0, province: true}
}

// A portrait A4 page, in millimetres, with the margins of Nghị định 30.
const (
	pageWidth, pageHeight = 210, 297
	left, right           = 30, 195
	top, bottom           = 20, 275
	footLine              = 287
	leftMiddle            = left + 34  // of the half with the office's name
	rightMiddle           = right - 47 // of the half with the name of the state
)

// Write writes the PDF.
func (p *Paper) Write(w io.Writer) error {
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
			c.Text(pdf.Regular, 8, left, footLine, p.Foot)
			c.Right(pdf.Regular, 8, right, footLine, fmt.Sprintf("Trang %d/%d", i+1, len(pages)))
		})
		if err != nil {
			return err
		}
	}
	return doc.Close()
}

// pages divides the lines. The signatures stand below at least two of them.
func (p *Paper) pages(lines []line) (pages [][]line) {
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

// months says of when the report is, as offices do.
func (p *Paper) months() string {
	m := report.Months{From: p.Report.From, To: p.Report.To}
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
