package printout

import (
	"errors"

	"tramxa/localui/printout/pdf"
)

// PosterData is the content of the poster that shows the station's LAN address. None of it is secret.
type PosterData struct {
	Place       string
	Address     string // e.g. "https://192.168.1.10:8443"; required
	Fingerprint string // of the LAN certificate
}

// Poster returns an A4 PDF with the station's LAN address as text and as a QR code.
func Poster(f PosterData) ([]byte, error) {
	if f.Address == "" {
		return nil, errors.New("poster: the station's LAN address is missing")
	}
	p, err := newDocument("Địa chỉ trạm · "+f.Place, f.Place+" · tramxa")
	if err != nil {
		return nil, err
	}
	p.y += 6
	p.text(style{face: pdf.Bold, size: 28, centered: true}, f.Place)
	p.text(style{size: 16, centered: true}, p.vi.Text("poster.about"))
	const side = 110
	if err := p.qr(f.Address, (paperWidth-side)/2, p.y+2, side); err != nil {
		return nil, err
	}
	p.y += side + 6
	p.text(style{face: pdf.Bold, size: 26, centered: true}, f.Address)
	p.y += 4
	for _, key := range []string{"help.step2", "help.step3"} {
		p.text(style{size: 13}, p.vi.Text(key))
	}
	if f.Fingerprint != "" {
		p.text(style{face: pdf.Bold, size: 12}, f.Fingerprint)
	}
	p.text(style{size: 13}, p.vi.Text("help.step4"))
	return p.bytes()
}
