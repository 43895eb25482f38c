package tablereader

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/lib/textenc"
)

// sample is how much of a file tells its letters.
const sample = 256 << 10

// letters turns the bytes of a text file into UTF-8 and names what they were.
func letters(b []byte) (text []byte, name string, err error) {
	if wide(b) {
		return textenc.UTF8(b), "utf-16", nil
	}
	b = bytes.TrimPrefix(b, []byte("\ufeff"))
	if mostlyUTF8(b) {
		return b, "utf-8", nil
	}
	var from func([]byte) []byte
	best := 0
	for _, try := range []struct {
		name string
		from func([]byte) []byte
	}{{"windows-1258", from1258}, {"tcvn3", fromTCVN3}, {"vni", fromVNI}} {
		if n := Vietnamese(string(try.from(b[:min(len(b), sample)]))); n > best {
			best, name, from = n, try.name, try.from
		}
	}
	if from == nil {
		return nil, "", problem(Letters)
	}
	return from(b), name, nil
}

// wide reports UTF-16: by its mark, or because a quarter of the bytes is zero. A
// single zero byte is dirt in a cell.
func wide(b []byte) bool {
	if bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff")) {
		return true
	}
	b = b[:min(len(b), sample)]
	return bytes.Count(b, []byte{0}) > len(b)/4
}

// mostlyUTF8 forgives single damaged letters: their cells say so later.
func mostlyUTF8(b []byte) bool {
	if utf8.Valid(b) {
		return true
	}
	good, bad := 0, 0
	for i := 0; i < len(b); {
		if b[i] < utf8.RuneSelf {
			i++
			continue
		}
		r, n := utf8.DecodeRune(b[i:])
		if r == utf8.RuneError && n == 1 {
			bad++
		} else {
			good++
		}
		i += n
	}
	return good > 10*bad
}

// from1258 reads the Vietnamese code page, which keeps tones apart.
func from1258(b []byte) []byte {
	out, _ := charmap.Windows1258.NewDecoder().Bytes(b) // unknown bytes become U+FFFD
	return norm.NFC.Bytes(out)
}

func fromTCVN3(b []byte) []byte { return []byte(FromTCVN3(latin(b))) }

func fromVNI(b []byte) []byte { return []byte(FromVNI(latin(b))) }

// latin gives every byte the letter of its number.
func latin(b []byte) string {
	out, _ := charmap.ISO8859_1.NewDecoder().Bytes(b)
	return string(out)
}
