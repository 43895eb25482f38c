package p0form

import (
	"cmp"
	"fmt"
	"io"

	"tramxa/localui/printout/pdf"
)

// Slip is the content of one collaborator's slip for one month.
type Slip struct {
	Commune, Area, Collaborator string
	Month                       string
	Tables                      []Table
}

// Table is one table of a slip. Its Rows are followed by Blank empty rows.
type Table struct {
	Title   string
	Columns []Column
	Rows    [][]string
	Blank   int
}

// Column is a table column. Its width is proportional to Share.
type Column struct {
	Head  string
	Share float64
}

// A landscape A4 page, in millimetres.
const (
	pageWidth, pageHeight = 297, 210
	left, right           = 12, 285
	top, bottom           = 12, 196
	footLine              = 203
	number                = 9 // width of the first column
	size, leading         = 9.5, 4.2
	blankHeight           = 7.5
	titleHeight           = 8
)

// Write writes the slips to w as one PDF. Each slip starts on a new page, and foot is the
// footer of every page.
func Write(w io.Writer, foot string, slips ...Slip) error {
	doc := pdf.New(w, "P0/CTV")
	for _, s := range slips {
		pages := s.pages()
		for i, page := range pages {
			err := doc.Page(pageWidth, pageHeight, func(c *pdf.Canvas) {
				if i == 0 {
					s.heading(c)
				}
				for _, b := range page {
					b.paint(c, b.y)
				}
				c.Text(pdf.Regular, 8, left, footLine, foot)
				c.TextRight(pdf.Regular, 8, right, footLine, fmt.Sprintf("%s · %s · Trang %d/%d", s.Area, s.Month, i+1, len(pages)))
			})
			if err != nil {
				return err
			}
		}
	}
	return doc.Close()
}

const headingHeight = 24

func (s *Slip) heading(c *pdf.Canvas) {
	const middle = (left + right) / 2.0
	c.Text(pdf.Bold, 11, left, top+4, s.Commune)
	c.TextRight(pdf.Regular, 10, right, top+4, "Mẫu P0/CTV")
	c.TextCentered(pdf.Bold, 14, middle, top+5, "PHIẾU THU TIN VỀ DÂN SỐ")
	c.TextCentered(pdf.Regular, 11, middle, top+11, s.Month)
	who := cmp.Or(s.Collaborator, "........................................")
	c.Text(pdf.Regular, 11, left, top+18, s.Area+"     Cộng tác viên: "+who)
}

// block is an unbreakable part of a page: a table heading, a row, or the signatures.
type block struct {
	height, y float64
	paint     func(c *pdf.Canvas, y float64)
}

// pages splits the tables into pages, repeating the heading of a continued table.
func (s *Slip) pages() (pages [][]block) {
	y := float64(top + headingHeight)
	var page []block
	put := func(b block) {
		b.y = y
		page, y = append(page, b), y+b.height
	}
	turn := func() { pages, page, y = append(pages, page), nil, top }
	for i, t := range s.Tables {
		widths := t.widths()
		head := t.head(i+1, widths)
		lines := t.lines(widths)
		if y+head.height+lines[0].height > bottom {
			turn()
		}
		put(head)
		for _, l := range lines {
			if y+l.height > bottom {
				turn()
				put(head)
			}
			put(l)
		}
	}
	end := signatures()
	if y+end.height > bottom {
		turn()
	}
	put(end)
	return append(pages, page)
}
