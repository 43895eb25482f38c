package printout

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/localui/printout/pdf"
)

// RecoveryData is the content of a recovery sheet. Code is the only secret on it.
type RecoveryData struct {
	Place, Unit, Province, UnitCode string
	Station                         uint32
	Hub                             []string // hub addresses; empty if not yet known
	District                        string   // the district server's address, if known
	Date                            population.Date
	Code                            string // hyphen-separated groups; required
	Asked                           []int  // zero-based indexes of the groups marked ▢
	Fingerprint                     string // of the station's key
}

// KeyFingerprint returns the first 8 bytes of the hash of a station's public key, formatted for comparison by eye.
func KeyFingerprint(key []byte) string {
	sum := sha256.Sum256(key)
	return fmt.Sprintf("%X %X %X %X", sum[:2], sum[2:4], sum[4:6], sum[6:8])
}

// RecoverySheet returns an A4 PDF with the recovery code, which decrypts a station's backups
// after its PC is lost. The output is deterministic.
func RecoverySheet(f RecoveryData) ([]byte, error) {
	groups := CodeGroups(f.Code)
	if len(groups) == 0 {
		return nil, errors.New("recovery sheet: no recovery code")
	}
	p, err := newDocument("Phiếu khôi phục · "+f.Place, f.Place+" · tramxa")
	if err != nil {
		return nil, err
	}
	p.text(style{face: pdf.Bold, size: 23, centered: true}, p.vi.Text("sheet.title"))
	p.text(style{size: 12, colour: grey, centered: true}, p.en.Text("sheet.title"))
	p.y += 3
	p.fact(p.vi.Text("sheet.place"), f.Place)
	unit := f.Unit
	if f.Province != "" {
		unit += ", " + f.Province
	}
	p.fact(p.vi.Text("sheet.unit"), unit+" ("+f.UnitCode+")")
	p.fact(p.vi.Text("sheet.station"), fmt.Sprint(f.Station))
	if len(f.Hub) > 0 {
		p.fact(p.vi.Text("sheet.hub"), strings.Join(f.Hub[:min(len(f.Hub), 2)], ", "))
	}
	if f.District != "" {
		p.fact(p.vi.Text("sheet.district"), f.District)
	}
	p.fact(p.vi.Text("sheet.date"), f.Date.Vi())
	p.heading(p.vi.Text("sheet.code"))
	if err := p.codeBlock(f, groups); err != nil {
		return nil, err
	}
	p.heading(p.vi.Text("sheet.what"))
	use := "sheet.what4"
	if len(f.Hub) > 0 || f.District != "" {
		use = "sheet.what5"
	}
	for _, key := range []string{"sheet.what1", "sheet.what2", "sheet.what3", use} {
		p.both(key)
	}
	if f.Fingerprint != "" {
		p.heading(p.vi.Text("sheet.fingerprint"))
		p.text(style{size: 11}, f.Fingerprint)
	}
	p.signatures()
	return p.bytes()
}

// codeBlock draws the recovery code's character groups, three per line, next to its QR code.
func (p *document) codeBlock(f RecoveryData, groups []string) error {
	const side, high, wide = 46, 18, 40
	top := p.y
	for i, g := range groups {
		x, y := float64(margin+i%3*wide), top+float64(i/3)*high+2
		p.line(y, rowHeight, cell{x, wide, style{face: pdf.Bold, size: 13, colour: darkGrey}, fmt.Sprint(i + 1)})
		if slices.Contains(f.Asked, i) {
			p.symbol(x+4, y, "▢")
		}
		p.line(y+6, 8, cell{x, wide, style{face: pdf.Bold, size: 19}, g})
	}
	if err := p.qr(strings.Join(groups, "-"), paperWidth-margin-side, top, side); err != nil {
		return err
	}
	p.y = top + max(side, float64((len(groups)+2)/3)*high+2)
	return nil
}

// signatures draws signature lines for the station's head and the person who keeps the recovery sheet.
func (p *document) signatures() {
	p.reserve(37)
	top, s := max(p.y+6, 235), style{size: 12, centered: true}
	for i, key := range []string{"sheet.signed_head", "sheet.signed_keeper"} {
		x := margin + float64(i)*textWidth/2
		p.line(top, 6, cell{x, textWidth / 2, s, p.vi.Text(key)})
		p.line(top+22, 5, cell{x, textWidth / 2, s, "……………………………………"})
	}
}
