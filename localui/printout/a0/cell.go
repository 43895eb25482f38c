package a0

import "tramxa/localui/printout/pdf"

type align int

const (
	start align = iota
	middle
)

const (
	smallest = 6.0  // points; smaller type is illegible on old printers
	leading  = 0.38 // line spacing in millimeters per point
)

// cell draws text in a rectangle, wrapping it and shrinking the font as needed. Text that still
// does not fit is truncated with "…".
func cell(c *pdf.Canvas, f pdf.Face, size, x, y, w, h float64, a align, text string) {
	if text == "" {
		return
	}
	const pad = 0.8
	var lines []string
	for capacity := 0; ; size -= 0.5 {
		lines = pdf.Wrap(f, size, w-2*pad, text)
		if capacity = max(1, int(h/(size*leading))); len(lines) <= capacity {
			break
		}
		if size <= smallest {
			lines = lines[:capacity]
			lines[capacity-1] += "…"
			break
		}
	}
	base := y + h/2 - float64(len(lines)-1)*size*leading/2 + size*0.12
	for i, line := range lines {
		at := base + float64(i)*size*leading
		if a == middle {
			c.TextCentered(f, size, x+w/2, at, line)
		} else {
			c.Text(f, size, x+pad, at, line)
		}
	}
}
