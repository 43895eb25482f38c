package a0

import (
	"fmt"
	"io"
	"strconv"

	"tramxa/localui/printout/pdf"
)

// Options holds the settings common to all sheets.
type Options struct {
	Year   int    // any year of the five that part II covers
	Footer string // text at the bottom of each sheet
	Since  string // date since which marked rows are new; "" if none are marked
}

// Book writes household sheets to one PDF document.
type Book struct {
	o      Options
	doc    *pdf.Document
	form   pdf.Stamp
	sheets int
}

// New starts a document that is written to w.
func New(w io.Writer, o Options) *Book {
	b := &Book{o: o, doc: pdf.New(w, "Sổ A0")}
	b.form = b.doc.Stamp(pageWidth, pageHeight, func(c *pdf.Canvas) { drawForm(c, FirstYear(o.Year)) })
	return b
}

// Sheets returns the number of pages drawn so far.
func (b *Book) Sheets() int { return b.sheets }

// Close finishes the document. It returns an error if no page was drawn.
func (b *Book) Close() error { return b.doc.Close() }

// Add draws the sheets of a household.
func (b *Book) Add(h Household) error {
	for i, n := 0, h.sheets(); i < n; i++ {
		s := sheet{Household: &h, number: h.Number.String(), first: i * people,
			people: part(h.People, i, people), wife: part(h.Wives, i, 1), births: part(h.Births, i, births), changes: part(h.Changes, i, changes)}
		if i > 0 && h.Number.Number != 0 {
			s.number = fmt.Sprintf("%d.%d", h.Number.Number, int(max(h.Number.Sheet, h.LastUsedSheet))+i)
		}
		err := b.page(func(c *pdf.Canvas) {
			c.DrawStamp(b.form)
			s.draw(c)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *Book) page(draw func(*pdf.Canvas)) error {
	b.sheets++
	return b.doc.Page(pageWidth, pageHeight, func(c *pdf.Canvas) {
		draw(c)
		b.foot(c)
	})
}

func (b *Book) foot(c *pdf.Canvas) {
	foot := b.o.Footer
	if b.o.Since != "" {
		foot += " · • " + fmt.Sprintf("thay đổi từ ngày %s", b.o.Since)
	}
	c.Text(pdf.Regular, 8, left, footLine, foot)
	c.TextRight(pdf.Regular, 8, right, footLine, "Trang "+strconv.Itoa(b.sheets))
}

// Numbers of table rows on one household sheet.
const (
	people  = 7
	births  = 3
	changes = 7
)

func (h *Household) sheets() int {
	need := func(n, capacity int) int { return (n + capacity - 1) / capacity }
	return max(1, need(len(h.People), people), len(h.Wives), need(len(h.Births), births), need(len(h.Changes), changes))
}

func part[T any](list []T, i, capacity int) []T {
	from := min(i*capacity, len(list))
	return list[from:min(from+capacity, len(list))]
}
