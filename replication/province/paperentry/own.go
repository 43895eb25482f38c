package paperentry

import (
	"tramxa/replication/province/borders"
	"tramxa/replication/province/paper"
)

// ownAlias is the name by which a command's user may give the code paper.Own.
const ownAlias = "total"

// IsOwn reports whether c stands for the office's own total.
func (c Commune) IsOwn() bool { return c.Code == paper.Own }

// own returns the sender of the office's own total.
func (p *province) own() Commune {
	name := "Toàn tỉnh"
	if p.ofProvinces() {
		name = "Cả nước"
	}
	return communeOf(borders.Unit{Code: paper.Own, Name: name})
}
