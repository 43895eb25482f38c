package dsx

import (
	"cmp"
	"fmt"
	"strings"

	"tramxa/localui/printout/document"
	"tramxa/localui/printout/pdf"
)

// heading draws everything above the table and returns its bottom. If c is nil it only measures.
func (p *Document) heading(c *pdf.Canvas) float64 {
	title := p.title()
	const after = top + 25 // bottom of the office, national heading and date
	y := float64(after)
	if c != nil {
		p.office(c)
		nationalHeading(c)
		day := document.PlaceAndDate(p.Town, p.Date)
		c.TextSlanted(pdf.Regular, 13, rightMiddle-pdf.Regular.Width(13, day)/2, top+17, day)
	}
	for i, line := range title {
		if c != nil {
			size := 13.0
			if i == 0 {
				size = 14
			}
			c.TextCentered(pdf.Bold, size, (left+right)/2.0, y, line)
		}
		y += 6
	}
	if c != nil {
		about := "(Biểu " + p.Report.Form + " theo Thông tư số 01/2022/TT-BYT)"
		c.TextSlanted(pdf.Regular, 11, (left+right)/2.0-pdf.Regular.Width(11, about)/2, y, about)
	}
	return p.notes(c, y) + 4
}

// notes draws the report's notes on scope and completeness below y and returns the y at which they end.
// Long notes are set smaller, so that the names of 168 communes fit on the first page twice.
func (p *Document) notes(c *pdf.Canvas, y float64) float64 {
	for _, n := range p.Report.Notes() {
		if n.Key == "period" { // already in the title
			continue
		}
		size := 11.0
		if len(n.Vi) > 600 {
			size = 8
		}
		y++
		for _, line := range pdf.Wrap(pdf.Regular, size, right-left, n.Vi) {
			y += size * 0.4
			if c != nil {
				c.Text(pdf.Regular, size, left, y, line)
			}
		}
	}
	return y
}

func (p *Document) title() []string {
	name, _, _ := strings.Cut(p.Report.Title().Vi, " (")
	if p.province {
		name = "Tổng hợp " + name
	}
	lines := []string{strings.ToUpper(name), p.months()}
	if p.Issue > 1 {
		lines = append(lines, fmt.Sprintf("(phát hành lần %d)", p.Issue))
	}
	switch c := p.Report.Cover; {
	case !p.Draft:
	case c == nil || c.Edition == nil:
		lines = append(lines, "(số liệu tạm tính, chưa chốt)")
	case c.Lacks(""):
		lines = append(lines, "(chưa đủ số liệu)")
	default:
		lines = append(lines, "(có số liệu tạm tính)")
	}
	return lines
}

// office draws the issuing office and the document number.
func (p *Document) office(c *pdf.Canvas) {
	y := float64(top)
	if p.Parent != "" {
		c.TextCentered(pdf.Regular, 12, leftMiddle, y, strings.ToUpper(p.Parent))
		y += 5
	}
	lines := pdf.Wrap(pdf.Bold, 12, 68, strings.ToUpper(p.Office))
	for _, line := range lines {
		c.TextCentered(pdf.Bold, 12, leftMiddle, y, line)
		y += 5
	}
	c.Line(leftMiddle-12, y-3, leftMiddle+12, y-3, thin)
	number := cmp.Or(p.Number, ".........")
	number += "/BC"
	if !p.province {
		number += "-TYT"
	}
	c.TextCentered(pdf.Regular, 13, leftMiddle, max(y+2, top+17), "Số: "+number)
}

func nationalHeading(c *pdf.Canvas) {
	const motto = "Độc lập - Tự do - Hạnh phúc"
	c.TextCentered(pdf.Bold, 12, rightMiddle, top, "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM")
	c.TextCentered(pdf.Bold, 13, rightMiddle, top+5.5, motto)
	half := pdf.Bold.Width(13, motto) / 2
	c.Line(rightMiddle-half, top+7.3, rightMiddle+half, top+7.3, thin)
}

// signatures draws the signature blocks and recipients and returns their height. If c is nil it
// only measures.
func (p *Document) signatures(c *pdf.Canvas, y float64) float64 {
	height := 42 + titleLeading*float64(len(p.headTitle())-1)
	receivers := float64(5 + 5*len(p.To))
	if c == nil {
		return height + receivers
	}
	y += 10
	c.TextCentered(pdf.Bold, 13, leftMiddle, y, "NGƯỜI LẬP BIỂU")
	c.TextCentered(pdf.Bold, 13, leftMiddle, y+(height-15), p.Author)
	p.headSignature(c, y)
	p.recipients(c, y+height-8)
	return height + receivers
}

const titleLeading = 5.5

// headTitle returns the job title of the office's head, wrapped into one or more lines.
func (p *Document) headTitle() (lines []string) {
	if p.province {
		return []string{"THỦ TRƯỞNG ĐƠN VỊ"}
	}
	for part := range strings.SplitSeq(p.Title, "/") {
		lines = append(lines, pdf.Wrap(pdf.Bold, 13, 2*(right-rightMiddle), strings.ToUpper(part))...)
	}
	if len(lines) == 0 {
		return []string{strings.ToUpper(DefaultTitle)}
	}
	return lines
}

// headSignature draws the job title of the office's head and, below the space to sign in, the name.
func (p *Document) headSignature(c *pdf.Canvas, y float64) {
	lines := p.headTitle()
	for i, line := range lines {
		c.TextCentered(pdf.Bold, 13, rightMiddle, y+titleLeading*float64(i), line)
	}
	c.TextCentered(pdf.Bold, 13, rightMiddle, y+27+titleLeading*float64(len(lines)-1), p.Head)
}

func (p *Document) recipients(c *pdf.Canvas, y float64) {
	if len(p.To) == 0 {
		return
	}
	c.TextSlanted(pdf.Bold, 12, left, y, "Nơi nhận:")
	for i, to := range p.To {
		end := ";"
		if i == len(p.To)-1 {
			end = "."
		}
		c.Text(pdf.Regular, 11, left, y+5*float64(i+1), "- "+to+end)
	}
}
