package dsx

import (
	"fmt"
	"io"
	"strings"

	"tramxa/localui/printout/pdf"
)

// Letter is a report's cover letter: an official document with text sections instead of a
// table. Heading, recipients and footer come from the Document.
type Letter struct {
	Document
	Sections []Section
}

// Section is a section of a Letter. Part is the heading of the part that it belongs to, and
// Title is set if that part has several sections. Text has one paragraph per line. Empty
// sections are omitted, and the rest are numbered in order.
type Section struct{ Part, Title, Text string }

// Letters use 13-point type, 6 mm line spacing and a 10 mm paragraph indent.
const (
	letterSize, letterLeading = 13, 6.0
	indent                    = 10
)

type textLine struct {
	x    float64
	face pdf.Face
	text string
	keep bool // keep on the same page as the next line
}

// Write writes the letter to w as a PDF.
func (l *Letter) Write(w io.Writer) error {
	doc := pdf.New(w, "Báo cáo "+l.months())
	lines := l.lines()
	pages := l.pages(lines)
	for i, page := range pages {
		err := doc.Page(pageWidth, pageHeight, func(c *pdf.Canvas) {
			y := float64(top)
			if i == 0 {
				y = l.heading(c)
			}
			for _, t := range page {
				y += letterLeading
				c.Text(t.face, letterSize, t.x, y, t.text)
			}
			if i == len(pages)-1 {
				l.signature(c, y)
			}
			c.Text(pdf.Regular, 8, left, footLine, l.Footer)
			c.TextRight(pdf.Regular, 8, right, footLine, fmt.Sprintf("Trang %d/%d", i+1, len(pages)))
		})
		if err != nil {
			return err
		}
	}
	return doc.Close()
}

// heading draws everything above the text and returns its bottom.
func (l *Letter) heading(c *pdf.Canvas) float64 {
	l.office(c)
	nationalHeading(c)
	c.TextSlanted(pdf.Regular, 13, rightMiddle-pdf.Regular.Width(13, l.day())/2, top+17, l.day())
	c.TextCentered(pdf.Bold, 14, (left+right)/2.0, top+27, "BÁO CÁO")
	c.TextCentered(pdf.Bold, 13, (left+right)/2.0, top+33, "Kết quả công tác dân số "+lowerFirst(l.months()))
	return top + letterTop
}

const letterTop = 36

func lowerFirst(s string) string { return strings.ToLower(s[:1]) + s[1:] }

func (l *Letter) lines() (list []textLine) {
	title := func(text string) {
		for _, text := range pdf.Wrap(pdf.Bold, letterSize, right-left-indent, text) {
			list = append(list, textLine{left + indent, pdf.Bold, text, true})
		}
	}
	part, parts, sections := "", 0, 0
	for _, s := range l.Sections {
		if strings.TrimSpace(s.Text) == "" {
			continue
		}
		if s.Part != part {
			part, sections = s.Part, 0
			title([...]string{"I", "II", "III", "IV", "V"}[min(parts, 4)] + ". " + strings.ToUpper(part))
			parts++
		}
		if s.Title != "" {
			sections++
			title(fmt.Sprintf("%d. %s", sections, s.Title))
		}
		for paragraph := range strings.SplitSeq(s.Text, "\n") {
			list = append(list, wrapIndented(paragraph)...)
		}
	}
	return list
}

func wrapIndented(text string) (list []textLine) {
	words := strings.Fields(text)
	x := float64(left + indent)
	for len(words) > 0 {
		n := 1
		for n < len(words) && pdf.Regular.Width(letterSize, strings.Join(words[:n+1], " ")) <= right-x {
			n++
		}
		for _, part := range pdf.Wrap(pdf.Regular, letterSize, right-x, strings.Join(words[:n], " ")) { // splits an overlong word
			list = append(list, textLine{x: x, text: part})
		}
		words, x = words[n:], left
	}
	return list
}

// pages splits the lines into pages. It keeps titles with their text, and the signature with at
// least two lines.
func (l *Letter) pages(lines []textLine) (pages [][]textLine) {
	y, from := float64(top+letterTop), 0
	for i := range lines {
		if y+letterLeading > bottom {
			to := i
			for to > from+1 && lines[to-1].keep {
				to--
			}
			pages, from = append(pages, lines[from:to]), to
			y = top + float64(i-to)*letterLeading
		}
		y += letterLeading
	}
	if y+l.signatures(nil, 0) > bottom {
		last := max(from, len(lines)-2)
		pages, from = append(pages, lines[from:last]), last
	}
	return append(pages, lines[from:])
}

func (l *Letter) signature(c *pdf.Canvas, y float64) {
	y += 10
	l.headSignature(c, y)
	l.recipients(c, y)
}
