package document

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"tramxa/localui/printout/pdf"
)

// A flow is the content of pages that are numbered together: the document itself, or one annex.
type flow struct {
	items           []item
	parts, sections int // headings so far
}

// An item is a grid, or else a paragraph.
type item struct {
	paragraph
	grid *grid
}

type paragraph struct {
	*style
	text     string
	strong   bool    // bold in any style
	prompt   bool    // see Prompt
	keepNext bool    // like style.keep
	rule     float64 // if not 0, the paragraph is a centered line of this length in millimeters
}

// A grid is a table whose cells hold paragraphs.
type grid struct {
	widths []float64 // in millimeters
	rows   [][]cell
	ruled  bool // it has borders, and its first row is a heading
}

type cell []paragraph

func (g *grid) padding() float64 {
	if g.ruled {
		return cellPadding
	}
	return 0
}

// plain returns s in NFC on one line, without the characters that XML forbids or that reorder text.
func plain(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsControl(r):
			return ' '
		case unicode.In(r, unicode.Bidi_Control, unicode.Noncharacter_Code_Point):
			return -1
		}
		return r
	}, s)
	return norm.NFC.String(strings.Join(strings.Fields(s), " "))
}

func (s *style) of(text string) paragraph { return paragraph{style: s, text: plain(text)} }

// underline returns a line whose length is a fraction of the text of p, which is set in the given width.
func (p paragraph) underline(fraction, width float64) paragraph {
	return paragraph{style: ruleStyle, rule: fraction * min(width, p.face().Width(p.size, p.text))}
}

func (p paragraph) face() pdf.Face {
	if p.bold || p.strong {
		return pdf.Bold
	}
	return pdf.Regular
}

func (f *flow) add(list ...paragraph) {
	for _, p := range list {
		f.items = append(f.items, item{paragraph: p})
	}
}

// addGrid keeps g on a page with the text before it. The gap also stops Word from joining two tables.
func (f *flow) addGrid(g *grid) {
	if n := len(f.items); n > 0 {
		f.items[n-1].keepNext = true
		f.add(gapStyle.of(""))
	}
	f.items = append(f.items, item{grid: g})
}

func (f *flow) addBlocks(list []Block) {
	for _, b := range list {
		b.addTo(f)
	}
}

func (p Part) addTo(f *flow) {
	f.parts, f.sections = f.parts+1, 0
	f.add(partStyle.of(roman(f.parts) + ". " + strings.ToUpper(string(p))))
}

func (s Section) addTo(f *flow) {
	f.sections++
	f.add(sectionStyle.of(fmt.Sprintf("%d. %s", f.sections, s)))
}

func (p Paragraph) addTo(f *flow) {
	if text := bodyStyle.of(string(p)); text.text != "" {
		f.add(text)
	}
}

func (n Note) addTo(f *flow) { f.add(noteStyle.of(string(n))) }

func (p Prompt) addTo(f *flow) {
	text := bodyStyle.of("[" + string(p) + "]")
	text.prompt = true
	f.add(text)
}

func (t *Table) addTo(f *flow) {
	g, total := &grid{ruled: true}, 0.0
	for _, c := range t.Columns {
		total += c.Width
	}
	var heads []cell
	for _, c := range t.Columns {
		g.widths, heads = append(g.widths, textWidth*c.Width/total), append(heads, cell{headStyle.of(c.Head)})
	}
	g.rows = append(g.rows, heads)
	for _, r := range t.Rows {
		row, cells := make([]cell, len(t.Columns)), make([]string, len(t.Columns))
		copy(cells, r.Cells)
		for i, c := range t.Columns {
			lines := []string{cells[i]}
			if c.Lines {
				lines = strings.Split(cells[i], "\n")
			}
			for _, text := range lines {
				row[i] = append(row[i], paragraph{style: cellStyles[c.Align], text: plain(text), strong: r.Bold, keepNext: r.KeepNext})
			}
		}
		g.rows = append(g.rows, row)
	}
	g.fitNumbers()
	f.addGrid(g)
}

// fitNumbers widens the columns in which a number would break across lines. The widest column gives up to half its width.
func (g *grid) fitNumbers() {
	const margin = 0.3 // for the rounding of widths, and the borders
	widest := slices.Index(g.widths, slices.Max(g.widths))
	least := g.widths[widest] / 2
	for _, row := range g.rows {
		for i, c := range row {
			if p := c[0]; p.style == cellStyles[Right] && !strings.Contains(p.text, " ") {
				lacking := p.face().Width(p.size, p.text) + 2*cellPadding + margin - g.widths[i]
				by := max(0, min(lacking, g.widths[widest]-least))
				g.widths[i] += by
				g.widths[widest] -= by
			}
		}
	}
}

// roman is correct up to 39.
func roman(n int) string {
	return strings.Repeat("X", n/10) + [...]string{"", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX"}[n%10]
}

// The heading and the signature have two columns. The right one holds the country's name on one line.
const leftColumn, rightColumn = 70, textWidth - 70

// flows returns the document's text, followed by its annexes.
func (d *Document) flows() []*flow {
	f := new(flow)
	f.addGrid(d.heading())
	subject := subjectStyle.of(d.Subject)
	f.add(kindStyle.of(strings.ToUpper(d.Kind)), subject)
	if d.Remark != "" {
		f.add(remarkStyle.of(d.Remark))
	}
	f.add(subject.underline(0.4, textWidth))
	if d.Addressee != "" {
		f.add(addresseeStyle.of("Kính gửi: " + d.Addressee + "."))
	}
	f.addBlocks(d.Body)
	f.addGrid(d.signature())
	list := []*flow{f}
	for i, a := range d.Annexes {
		f, name := new(flow), "Phụ lục"
		if len(d.Annexes) > 1 {
			name += " " + roman(i+1)
		}
		f.add(annexStyle.of(name), subjectStyle.of(strings.ToUpper(a.Title)),
			remarkStyle.of(fmt.Sprintf("(Kèm theo %s số %s %s", d.Kind, d.number(), dateText(d.Date))), remarkStyle.of("của "+d.Office+")"))
		f.addBlocks(a.Body)
		list = append(list, f)
	}
	return list
}

func (d *Document) title() string { return plain(d.Kind + " " + d.Subject) }

func (d *Document) number() string { return "........./" + d.Symbol }

// heading returns the letterhead: the office and the number on the left, the country, place and date on the right.
func (d *Document) heading() *grid {
	var issuer cell
	if d.Parent != "" {
		issuer = cell{parentStyle.of(strings.ToUpper(d.Parent))}
	}
	office, motto := officeStyle.of(strings.ToUpper(d.Office)), mottoStyle.of("Độc lập - Tự do - Hạnh phúc")
	return &grid{widths: []float64{leftColumn, rightColumn}, rows: [][]cell{
		{append(issuer, office, office.underline(0.4, leftColumn)), {countryStyle.of("CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM"), motto, motto.underline(1, rightColumn)}},
		{{numberStyle.of("Số: " + d.number())}, {dateStyle.of(PlaceAndDate(d.Town, d.Date))}},
	}}
}

func (d *Document) signature() *grid {
	if len(d.Cosigners) == 0 {
		return &grid{widths: []float64{leftColumn, rightColumn}, rows: [][]cell{{d.recipients(), signerCell(d.SignerTitle, d.Signer)}}}
	}
	var row []cell
	for _, title := range d.Cosigners {
		row = append(row, signerCell(title, ""))
	}
	row = append(row, signerCell(d.SignerTitle, d.Signer))
	return &grid{widths: slices.Repeat([]float64{textWidth / float64(len(row))}, len(row)), rows: [][]cell{row}}
}

func (d *Document) recipients() cell {
	names := d.Recipients
	if d.Addressee != "" {
		names = append([]string{"Như trên"}, names...)
	}
	recipients := cell{recipientsStyle.of("Nơi nhận:")}
	for i, name := range names {
		end := ";"
		if i == len(names)-1 {
			end = "."
		}
		recipients = append(recipients, recipientStyle.of("- "+name+end))
	}
	return recipients
}

func signerCell(title, name string) cell {
	var signer cell
	for line := range strings.SplitSeq(title, "/") {
		signer = append(signer, signerTitleStyle.of(strings.ToUpper(line)))
	}
	return append(signer, signerStyle.of(name))
}
