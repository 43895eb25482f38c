// Package textenc reads text files as people save them. Notepad and Excel write
// UTF-8 with a byte-order mark, or UTF-16; the program wants plain UTF-8.
package textenc

import (
	"bufio"
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// UTF8 returns a text as UTF-8 without a byte-order mark. It may be UTF-8 or
// UTF-16, with a mark or without. What is neither comes back unchanged: other
// encodings, and files that are no text, are the caller's to find out. Half a
// character of UTF-16 becomes U+FFFD.
func UTF8(b []byte) []byte {
	if utf8Plain(b) {
		return b
	}
	out, _, err := transform.Bytes(decoder(b), b)
	if err != nil {
		return b // no decoder of these fails
	}
	return out
}

// Reader does to a stream what UTF8 does to a whole text. It holds nothing back:
// a line can be read as soon as it was written.
func Reader(r io.Reader) io.Reader { return &reader{in: bufio.NewReader(r)} }

type reader struct {
	in  *bufio.Reader
	out io.Reader // nil until the first read
}

func (r *reader) Read(p []byte) (int, error) {
	if r.out == nil {
		_, _ = r.in.Peek(3) // a shorter text ends here; an error comes again below
		first, _ := r.in.Peek(r.in.Buffered())
		if r.out = r.in; !utf8Plain(first) {
			r.out = transform.NewReader(r.in, decoder(first))
		}
	}
	return r.out.Read(p)
}

// utf8Plain says that there is nothing to decode.
func utf8Plain(first []byte) bool {
	return !bytes.HasPrefix(first, []byte("\xEF\xBB\xBF")) && !bytes.HasPrefix(first, []byte("\xFF\xFE")) &&
		!bytes.HasPrefix(first, []byte("\xFE\xFF")) && bytes.IndexByte(first, 0) < 0
}

// decoder chooses by the mark, else by where the zero bytes stand: a text has
// none but those of UTF-16, nearly all on one side of their characters.
func decoder(first []byte) transform.Transformer {
	var zeros [2]int
	for i, c := range first {
		if c == 0 {
			zeros[i%2]++
		}
	}
	var without transform.Transformer = transform.Nop
	switch {
	case zeros[1] > 4*zeros[0]:
		without = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
	case zeros[0] > 4*zeros[1]:
		without = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
	}
	return unicode.BOMOverride(without)
}
