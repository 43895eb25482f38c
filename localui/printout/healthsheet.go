package printout

import (
	"tramxa/appliance/population"
	"tramxa/localui"
	"tramxa/localui/printout/pdf"
)

// HealthData is the content of a PC's health sheet. It contains no personal data.
type HealthData struct {
	Place    string
	Date     population.Date
	Version  string
	Sections []localui.Section
}

// HealthSheet returns a PDF report on a PC's hardware.
func HealthSheet(f HealthData) ([]byte, error) {
	p, err := newDocument("Sức khỏe máy · "+f.Place, f.Place+" · tramxa "+f.Version)
	if err != nil {
		return nil, err
	}
	p.text(style{face: pdf.Bold, size: 20}, p.vi.Text("health.title"))
	p.text(style{size: 12, colour: grey}, p.en.Text("health.title"))
	if f.Place != "" {
		p.fact(p.vi.Text("sheet.place"), f.Place)
	}
	p.fact(p.vi.Text("sheet.date"), f.Date.Vi())
	for _, s := range f.Sections {
		p.heading(s.Title.Vi)
		for _, r := range s.Rows {
			p.healthRow(r)
		}
	}
	return p.bytes()
}

// healthRow adds one row with its status symbol and hint.
func (p *document) healthRow(r localui.Row) {
	const labelX, valueX, right = margin + 7, margin + 62, margin + textWidth
	p.reserve(rowHeight)
	p.symbol(margin, p.y, localui.RowSigns[r.State])
	p.row(rowHeight, cell{labelX, valueX - labelX - 2, style{size: 12, colour: darkGrey}, r.Label.Vi},
		cell{valueX, right - valueX, style{face: pdf.Bold, size: 12}, r.Value.Vi})
	if r.Hint.Vi != "" {
		p.row(5, cell{labelX, right - labelX, style{size: 11, colour: darkGrey}, "→ " + r.Hint.Vi})
	}
}
