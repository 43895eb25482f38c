package printout

import (
	"fmt"
	"strings"

	"tramxa/localui/printout/pdf"
)

// InvitationData is the content of one commune's invitation. Code and Text are secret.
type InvitationData struct {
	Commune, UnitCode string
	Station           uint32
	Until             string
	Code              string
	Text              string // for the QR code
	Hub               []string
}

// Invitations returns an A4 PDF with one page for each invitation.
func Invitations(list []InvitationData) ([]byte, error) {
	p, err := newDocument("Giấy mời", "tramxa")
	if err != nil {
		return nil, err
	}
	for i, f := range list {
		if i > 0 {
			p.addPage()
		}
		p.text(style{size: 14, colour: grey, centered: true}, p.vi.Text("invitation.title"))
		p.text(style{face: pdf.Bold, size: 21, centered: true}, f.Commune)
		const side = 62
		if err := p.qr(f.Text, (paperWidth-side)/2, p.y, side); err != nil {
			return nil, err
		}
		p.y += side
		p.text(style{size: 12, colour: grey, centered: true}, p.vi.Text("gate.code"))
		p.text(style{face: pdf.Bold, size: 26, centered: true}, f.Code)
		p.fact(p.vi.Text("gate.address"), strings.Join(f.Hub[:min(len(f.Hub), 3)], "\n"))
		p.fact(p.vi.Text("invitation.until"), f.Until)
		p.fact(p.vi.Text("sheet.station"), p.vi.Text("tram.numbers", "n", f.Station, "unit", f.UnitCode))
		p.heading(p.vi.Text("invitation.steps"))
		for n, key := range []string{"invitation.step1", "invitation.step2", "invitation.step3", "invitation.step4"} {
			p.row(rowHeight, cell{margin, 7, style{face: pdf.Bold, size: 12}, fmt.Sprint(n+1, ".")}, cell{margin + 7, textWidth - 7, style{size: 12}, p.vi.Text(key)})
		}
		p.y += 4
		p.text(style{face: pdf.Bold, size: 11}, p.vi.Text("invitation.secret"))
	}
	return p.bytes()
}
