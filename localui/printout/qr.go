package printout

import (
	"fmt"
	"html/template"
	"image/color"
	"strings"

	"github.com/boombuler/barcode/qr"
)

// Length limits for QR codes, by character set. Longer texts make the modules too small for an
// old phone's camera.
const (
	maxQR       = 420
	maxCapitals = 1400
	maxDigits   = 3000

	digits   = "0123456789"
	capitals = digits + "ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:"
)

// qrModules encodes text as a QR code without the quiet zone. True is dark.
func qrModules(text string) ([][]bool, error) {
	most, packing := maxQR, qr.Unicode
	switch {
	case strings.Trim(text, digits) == "":
		most, packing = maxDigits, qr.Numeric
	case strings.Trim(text, capitals) == "":
		most, packing = maxCapitals, qr.AlphaNumeric
	}
	if text == "" || len(text) > most {
		return nil, fmt.Errorf("text for a QR code must have 1 to %d characters", most)
	}
	code, err := qr.Encode(text, qr.M, packing)
	if err != nil {
		return nil, fmt.Errorf("QR code: %w", err)
	}
	n := code.Bounds().Dx()
	rows := make([][]bool, n)
	for y := range rows {
		rows[y] = make([]bool, n)
		for x := range rows[y] {
			rows[y][x] = color.GrayModel.Convert(code.At(x, y)).(color.Gray).Y < 128
		}
	}
	return rows, nil
}

// QRSVG returns text as a QR code in SVG, including the quiet zone.
func QRSVG(text string) (template.HTML, error) {
	rows, err := qrModules(text)
	if err != nil {
		return "", err
	}
	const rim = 4
	var path strings.Builder
	for y, row := range rows {
		for x := 0; x < len(row); x++ {
			if !row[x] {
				continue
			}
			w := 1
			for x+w < len(row) && row[x+w] {
				w++
			}
			fmt.Fprintf(&path, "M%d %dh%dv1h-%dz", x+rim, y+rim, w, w)
			x += w
		}
	}
	n := len(rows) + 2*rim
	return template.HTML(fmt.Sprintf(`<svg class="qr" viewBox="0 0 %d %d" role="img" aria-label="QR" shape-rendering="crispEdges"><rect class="qr-back" width="%d" height="%d"/><path class="qr-dark" d="%s"/></svg>`,
		n, n, n, n, path.String())), nil
}
