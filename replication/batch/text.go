package batch

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math/bits"
)

// MaxText bounds the text of PackText, which is too slow for large files.
const MaxText = 64 << 10

// PackText compresses a short text, such as lines of JSON, with the predictor of batches. The
// predictor first learns from sample, which UnpackText needs too. The format must not change.
func PackText(sample, text []byte) []byte {
	m := newTextModel(sample, newEncoder())
	for _, b := range text {
		m.code(b)
	}
	return append(binary.AppendUvarint(nil, uint64(len(text))), m.c.finish()...)
}

// UnpackText returns the text that PackText compressed with the same sample.
func UnpackText(sample, packed []byte) ([]byte, error) {
	size, n := binary.Uvarint(packed)
	if n <= 0 || size > MaxText {
		return nil, fmt.Errorf("%w: length of a text", ErrMalformed)
	}
	m := newTextModel(sample, newDecoder(packed[n:]))
	for range size {
		m.code(0)
	}
	if !m.c.atEnd() {
		return nil, fmt.Errorf("%w: end of a text", ErrMalformed)
	}
	return m.text[len(sample):], nil
}

// A textModel predicts a byte from the bytes before it, from the same place in earlier JSON values
// with the same key, and from the byte that followed the latest occurrence of the same bytes.
type textModel struct {
	*model
	text   []byte
	recent uint64 // the last eight bytes

	word   uint32          // hash of the bytes since the last quote
	quoted uint32          // hash of the bytes between the last two quotes
	key    uint32          // hash of the last key
	field  uint32          // hash of that key and the bytes since
	column uint32          // the number of those bytes
	above  map[uint32]byte // the latest byte for each key and column

	follows map[uint64]int // the position after the latest occurrence of four or eight bytes
	match   int            // the position of the predicted byte, or 0
	matched int            // how many predictions in a row were right

	refs   []int // the positions of the values of "ref" that no list has repeated
	taking bool  // the text ends inside the list "taken"
}

func newTextModel(sample []byte, c *coder) *textModel {
	m := &textModel{model: &model{predictor: newPredictor(newEncoder())}, above: make(map[uint32]byte), follows: make(map[uint64]int)}
	for _, b := range sample {
		m.code(b)
	}
	m.c = c
	return m
}

// code encodes b or decodes a byte, and appends it to m.text.
func (m *textModel) code(b byte) {
	var predicted, trust uint32
	if m.match > 0 {
		predicted, trust = uint32(m.text[m.match])+1, uint32(min(bits.Len(uint(m.matched)), 5))
	}
	place := join(m.key, m.column)
	ctx := [inputs]uint32{place, join(place, uint32(m.above[place])), m.field, uint32(m.recent & 0xffffff), join(predicted, min(trust, 2))}
	b = byte(m.symbol(int(b), 8, 8*trust, &ctx))
	m.text, m.recent, m.above[place] = append(m.text, b), m.recent<<8|uint64(b), b
	m.trackField(b)
	m.trackMatch(uint32(b)+1 == predicted)
	m.trackRefs()
}

// trackRefs predicts that the list "taken" repeats the earlier values of "ref", as a slip's approval does.
func (m *textModel) trackRefs() {
	endsWith := func(s string) bool { return bytes.HasSuffix(m.text, []byte(s)) }
	switch {
	case endsWith(`"ref":"`):
		m.refs = append(m.refs, len(m.text))
	case endsWith(`"taken":["`), m.taking && endsWith(`,"`):
		if m.taking = len(m.refs) > 0; m.taking {
			m.match, m.matched, m.refs = m.refs[0], 32, m.refs[1:]
		}
	case m.taking && endsWith("]"):
		m.taking, m.refs = false, nil
	}
}

func (m *textModel) trackField(b byte) {
	m.field, m.column = join(m.field, uint32(b)), m.column+1
	switch pair := uint16(m.recent); {
	case pair == ','<<8|'"': // the next key or member, whatever the length of the value
		m.word, m.column = 0, 100
	case b < ' ': // binary data has no keys, so small numbers serve instead
		m.key, m.field, m.column = uint32(pair), uint32(m.recent), 0
	case b == '"':
		m.word, m.quoted = 0, m.word
	case pair == '"'<<8|':':
		m.key, m.field, m.column = m.quoted, m.quoted, 0
	default:
		m.word = join(m.word, uint32(b))
	}
}

// trackMatch keeps a long match, and otherwise prefers the latest occurrence of eight bytes to that of four.
func (m *textModel) trackMatch(right bool) {
	if right {
		m.match, m.matched = m.match+1, m.matched+1
	} else {
		m.match, m.matched = 0, 0
	}
	long, short := m.recent, m.recent<<32
	if m.matched < 32 {
		m.match = cmp.Or(m.follows[long], m.match, m.follows[short])
	}
	m.follows[long], m.follows[short] = len(m.text), len(m.text)
}
