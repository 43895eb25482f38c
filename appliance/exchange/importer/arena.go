package importer

import "strings"

// stringArena copies strings into a few large buffers, so that the source table can be freed. A
// commune has several hundred thousand short strings.
type stringArena struct {
	piece strings.Builder
	last  string // consecutive rows often repeat a value
}

const pieceSize = 64 << 10

func (k *stringArena) clone(s string) string {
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
