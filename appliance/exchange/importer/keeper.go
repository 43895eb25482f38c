package importer

import "strings"

// keeper copies texts into a few large pieces, so that the table they come from
// can go: a commune has some hundred thousand short ones.
type keeper struct {
	piece strings.Builder
	last  string // lines in a row often say the same
}

const pieceSize = 64 << 10

func (k *keeper) keep(s string) string {
	if s == "" || s == k.last {
		return k.last[:len(s)]
	}
	if len(s) > pieceSize/8 {
		return strings.Clone(s)
	}
	if k.piece.Cap()-k.piece.Len() < len(s) {
		k.piece = strings.Builder{}
		k.piece.Grow(pieceSize)
	}
	from := k.piece.Len()
	k.piece.WriteString(s)
	k.last = k.piece.String()[from:]
	return k.last
}
