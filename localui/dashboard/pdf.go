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

// layOut breaks the panels into pages. starts holds the index of the page on which each panel begins.
func layOut(panels []panel) (pages [][]block, starts []int) {
	var f flow
	for ; len(panels) > 0; panels = panels[1:] {
		var heading []block
		if p := panels[0]; p.Heading && p.Sentences == nil && len(panels) > 1 { // stays with what follows
			heading, panels, starts = []block{space(7), textBlock(pdf.Bold, 14, textWidth, 0, p.Title)}, panels[1:], append(starts, -1)
		}
		first, rest := panels[0].blocks()
		if panels[0].Drawing != nil && len(panels) > 1 && panels[1].Drawing != nil {
			first, panels, starts = sideBySide(textWidth-halfWidth, 0, first, panels[1].drawn()), panels[1:], append(starts, -1)
		}
		f.add(stack(append(heading, first)...))
		starts = append(starts, -1)
		for i := len(starts) - 1; i >= 0 && starts[i] < 0; i-- {
			starts[i] = len(f.pages) - 1
		}
		for _, row := range rest {
			f.add(row, tableRow(pdf.Bold, panels[0].headCells()))
		}
	}
	return f.pages, starts
}

// contentsPages returns the table of contents, given the index of each panel's page and the number of the first one.
func (d *document) contentsPages(starts []int, first int) [][]block {
	if d.Contents == "" {
		return nil
	}
	var f flow
	f.add(stack(textBlock(pdf.Bold, 16, textWidth, .5, strings.ToUpper(d.Contents)), space(4)))
	for i, p := range d.Panels {
		face, indent, above := pdf.Regular, 6.0, 1.0
		if p.Heading {
			face, indent, above = pdf.Bold, 0, 3
		}
		title := sideBySide(indent, 0, space(0), textBlock(face, 10.5, textWidth-15-indent, 0, p.Title))
		f.add(stack(space(above), sideBySide(0, 0, title, textBlock(face, 10.5, textWidth, 1, strconv.Itoa(first+starts[i])))))
	}
	return f.pages
}

func (d *document) writePDF(w io.Writer) error {
	body, starts := layOut(d.Panels)
	contents := d.contentsPages(starts, 2+len(d.contentsPages(starts, 0)))
	title := strings.TrimSuffix(d.Title+" · "+d.Place+" · "+d.Period+" · "+d.Internal, " · ")
	doc := pdf.New(w, title)
	for n, blocks := range slices.Concat([][]block{{d.titlePage()}}, contents, body) {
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
	line := func(f pdf.Face, size float64, text string) block { return textBlock(f, size, textWidth, .5, text) }
	return stack(space(10), line(pdf.Bold, 14, strings.ToUpper(d.Publisher)), space(50), line(pdf.Bold, 28, strings.ToUpper(d.Title)), space(6),
		line(pdf.Bold, 18, d.Place), space(4), line(pdf.Regular, 18, d.Period), space(10), line(pdf.Bold, 12, strings.ToUpper(d.Internal)),
		space(40), line(pdf.Regular, 11, strings.Join(d.Notes, " ")), space(4), line(pdf.Regular, 10, d.Source))
}

func (p panel) heading(size, width float64) block {
	if p.Finding == "" {
		return textBlock(pdf.Bold, size, width, 0, p.Title)
	}
	return stack(textBlock(pdf.Bold, size, width, 0, p.Finding), textBlock(pdf.Regular, 9, width, 0, p.Title))
}

func (p panel) drawn() block {
	width := min(halfWidth, 220/p.Drawing.Height(1))
	drawing := block{p.Drawing.Height(width), func(c *pdf.Canvas, x, y float64) { p.Drawing.Draw(c, x, y, width) }}
	return stack(space(5), p.heading(10, halfWidth), space(2), drawing, space(1), textBlock(pdf.Regular, 8, halfWidth, 0, p.Note))
}

// blocks returns the part of p that stays on one page, and the table rows that follow it.
func (p panel) blocks() (first block, rest []block) {
	if p.Drawing != nil {
		return p.drawn(), nil
	}
	size := 14.0
	if p.Rows != nil {
		size = 11
	}
	top := []block{space(7), p.heading(size, textWidth), space(2)}
	for _, s := range p.Sentences {
		top = append(top, textBlock(pdf.Regular, 11.5, textWidth, 0, s), space(1.5))
	}
	if p.Rows == nil {
		return stack(top...), nil
	}
	heads := tableRow(pdf.Bold, p.headCells())
	var rows []block
	for _, cells := range p.Rows {
		rows = append(rows, tableRow(pdf.Regular, cells))
	}
	last := &rows[len(rows)-1]
	*last = stack(*last, space(1), textBlock(pdf.Regular, 8.5, textWidth, 0, p.Note))
	together := min(len(rows), 15) // keep a short table on one page
	return stack(slices.Concat(top, []block{heads}, rows[:together])...), rows[together:]
}

func (p panel) headCells() (cells []cell) {
	for _, h := range p.Heads {
		cells = append(cells, cell{Text: h})
	}
	return cells
}

func tableRow(face pdf.Face, cells []cell) block {
	others := float64(len(cells) - 1)
	step := (textWidth - 44) / others
	if others > 4 {
		step = min(step, 25)
	} else {
		step = min(step, 36)
	}
	first := textWidth - others*step
	blocks := []block{stack(textBlock(face, 9, first, 0, cells[0].Text), textBlock(face, 7, first, 0, cells[0].Below))}
	for _, c := range cells[1:] {
		blocks = append(blocks, stack(textBlock(face, 9, step-2.5, 1, c.Text), textBlock(face, 7, step-2.5, 1, c.Below)))
	}
	line := block{0, func(c *pdf.Canvas, x, y float64) { c.Line(x, y, x+textWidth, y, .08) }}
	return stack(space(.5), sideBySide(first+2.5, step, blocks...), space(.5), line)
}
