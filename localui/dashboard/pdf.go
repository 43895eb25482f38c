package dashboard

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"tramxa/localui/printout/pdf"
)

// A4, in millimeters.
const (
	pageWidth, pageHeight = 210.0, 297.0
	margin                = 20.0
	textWidth             = pageWidth - 2*margin
	halfWidth             = textWidth/2 - 4
)

// block is content that is never split across pages. draw receives its upper left corner.
type block struct {
	height float64
	draw   func(c *pdf.Canvas, x, y float64)
}

func space(height float64) block { return block{height, func(*pdf.Canvas, float64, float64) {}} }

// textBlock returns wrapped text. align is 0 for left, 0.5 for centered and 1 for right alignment.
func textBlock(f pdf.Face, size, width, align float64, text string) block {
	lines, step := pdf.Wrap(f, size, width, text), size*.45
	return block{float64(len(lines)) * step, func(c *pdf.Canvas, x, y float64) {
		for i, l := range lines {
			c.Text(f, size, x+align*(width-f.Width(size, l)), y+(float64(i)+.8)*step, l)
		}
	}}
}

func stack(blocks ...block) (all block) {
	for _, b := range blocks {
		all.height += b.height
	}
	all.draw = func(c *pdf.Canvas, x, y float64) {
		for _, b := range blocks {
			b.draw(c, x, y)
			y += b.height
		}
	}
	return all
}

// sideBySide places blocks in a row. first is the second block's x offset, and step the distance to each next.
func sideBySide(first, step float64, blocks ...block) (all block) {
	for _, b := range blocks {
		all.height = max(all.height, b.height)
	}
	all.draw = func(c *pdf.Canvas, x, y float64) {
		blocks[0].draw(c, x, y)
		for i, b := range blocks[1:] {
			b.draw(c, x+first+float64(i)*step, y)
		}
	}
	return all
}

// flow breaks blocks into pages.
type flow struct {
	pages [][]block
	left  float64
}

// add appends b to the current page. If b does not fit, add starts a new page and repeats the
// table heads.
func (f *flow) add(b block, heads ...block) {
	if b.height > f.left || f.pages == nil {
		b = stack(stack(heads...), b)
		f.pages, f.left = append(f.pages, nil), pageHeight-2*margin
	}
	f.pages[len(f.pages)-1], f.left = append(f.pages[len(f.pages)-1], b), f.left-b.height
}

func (d *document) writePDF(w io.Writer) error {
	var f flow
	f.add(d.titlePage())
	f.left = 0
	for panels := d.Panels; len(panels) > 0; panels = panels[1:] {
		switch p := panels[0]; {
		case p.Drawing == nil:
			f.panel(p)
		case len(panels) > 1 && panels[1].Drawing != nil:
			f.add(sideBySide(textWidth-halfWidth, 0, p.drawn(), panels[1].drawn()))
			panels = panels[1:]
		default:
			f.add(p.drawn())
		}
	}
	title := d.Title + " · " + d.Place + " · " + d.Period
	doc := pdf.New(w, title)
	for n, blocks := range f.pages {
		_ = doc.Page(pageWidth, pageHeight, func(c *pdf.Canvas) { // Close returns the first error
			stack(blocks...).draw(c, margin, margin)
			if n > 0 {
				c.Text(pdf.Regular, 8, margin, pageHeight-11, title)
				c.TextRight(pdf.Regular, 9, pageWidth-margin, pageHeight-11, strconv.Itoa(n+1))
			}
		})
	}
	return doc.Close()
}

func (d *document) titlePage() block {
	notes, size := strings.Join(d.Notes, " "), 11.0
	if len(notes) > 2000 { // the notes list most communes
		size = 7
	}
	return stack(space(15), textBlock(pdf.Bold, 16, textWidth, .5, strings.ToUpper(d.Place)), space(55),
		textBlock(pdf.Bold, 28, textWidth, .5, strings.ToUpper(d.Title)), space(6), textBlock(pdf.Regular, 20, textWidth, .5, d.Period), space(45),
		textBlock(pdf.Regular, size, textWidth, .5, notes), space(4), textBlock(pdf.Regular, 10, textWidth, .5, d.Source))
}

func (p panel) drawn() block {
	width := min(halfWidth, 220/p.Drawing.Height(1))
	drawing := block{p.Drawing.Height(width), func(c *pdf.Canvas, x, y float64) { p.Drawing.Draw(c, x, y, width) }}
	return stack(space(5), textBlock(pdf.Bold, 10, halfWidth, 0, p.Title), space(2), drawing, space(1), textBlock(pdf.Regular, 8, halfWidth, 0, p.Note))
}

func (f *flow) panel(p panel) {
	size := 14.0
	if p.Rows != nil {
		size = 11
	}
	top := []block{space(7), textBlock(pdf.Bold, size, textWidth, 0, p.Title), space(2)}
	for _, s := range p.Sentences {
		top = append(top, textBlock(pdf.Regular, 11.5, textWidth, 0, s), space(1.5))
	}
	if p.Rows == nil {
		f.add(stack(top...))
		return
	}
	heads := tableRow(pdf.Bold, p.headCells())
	var rows []block
	for _, cells := range p.Rows {
		rows = append(rows, tableRow(pdf.Regular, cells))
	}
	last := &rows[len(rows)-1]
	*last = stack(*last, space(1), textBlock(pdf.Regular, 8.5, textWidth, 0, p.Note))
	together := min(len(rows), 15) // keep a short table on one page
	f.add(stack(slices.Concat(top, []block{heads}, rows[:together])...))
	for _, row := range rows[together:] {
		f.add(row, heads)
	}
}

func (p panel) headCells() (cells []cell) {
	for _, h := range p.Heads {
		cells = append(cells, cell{Text: h})
	}
	return cells
}

func tableRow(face pdf.Face, cells []cell) block {
	others := float64(len(cells) - 1)
	step := min(25, (textWidth-44)/others)
	first := textWidth - others*step
	blocks := []block{stack(textBlock(face, 9, first, 0, cells[0].Text), textBlock(face, 7, first, 0, cells[0].Below))}
	for _, c := range cells[1:] {
		blocks = append(blocks, textBlock(face, 9, step-2.5, 1, c.Text))
	}
	line := block{0, func(c *pdf.Canvas, x, y float64) { c.Line(x, y, x+textWidth, y, .08) }}
	return stack(space(.5), sideBySide(first+2.5, step, blocks...), space(.5), line)
}
