package printout

import (
	"fmt"

	"tramxa/localui/printout/pdf"
)

// PhoneInvitation is the content of one collaborator's invitation. Link and Code are secret.
type PhoneInvitation struct {
	Who, Areas string
	Link       string // for the QR code
	Steps      []string
	Typed      string // says where to type Code
	Code       string
	Until      string
}

// PhoneInvitations returns an A4 PDF with one page for each invitation, so that nobody sees another's code.
func PhoneInvitations(title string, list []PhoneInvitation) ([]byte, error) {
	p, err := newDocument(title, "tramxa")
	if err != nil {
		return nil, err
	}
	for i, f := range list {
		if i > 0 {
			p.addPage()
		}
		p.text(style{size: 14, colour: grey, centered: true}, title)
		p.text(style{face: pdf.Bold, size: 21, centered: true}, f.Who)
		p.text(style{size: 12, centered: true}, f.Areas)
		const side = 80
		p.reserve(side)
		if err := p.qr(f.Link, (paperWidth-side)/2, p.y, side); err != nil {
			return nil, err
		}
		p.y += side
		for n, step := range f.Steps {
			p.row(rowHeight, cell{margin, 7, style{face: pdf.Bold, size: 12}, fmt.Sprint(n+1, ".")}, cell{margin + 7, textWidth - 7, style{size: 12}, step})
		}
		p.y += rowHeight
		p.text(style{size: 12, centered: true}, f.Typed)
		p.text(style{face: pdf.Bold, size: 22, centered: true}, f.Code)
		p.text(style{size: 12, centered: true}, f.Until)
	}
	return p.bytes()
}
