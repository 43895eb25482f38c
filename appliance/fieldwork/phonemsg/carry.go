package phonemsg

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"
)

// Letters are carried without a network as a text file, which every messenger takes, or
// as QR codes. Both have the same bytes: of each letter its length and itself.
const (
	textMark = "TXL1."
	codeMark = "TXQ"

	maxCarried = 1024  // letters at once
	maxPart    = 900   // bytes in a QR code; a phone reads it from another's screen
	maxParts   = 9     // QR codes
	markSize   = 3 + 8 // with part, parts and six digits of the sum
)

// Bundle puts letters behind each other.
func Bundle(letters ...[]byte) []byte {
	var b []byte
	for _, l := range letters {
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(l))), l...)
	}
	return b
}

// Unbundle splits a bundle. A damaged letter is returned like the others, so that it does
// not block them; a bundle without any valid header is an error.
func Unbundle(b []byte) (letters [][]byte, err error) {
	valid := false
	for len(b) > 0 {
		if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) || len(letters) == maxCarried {
			return nil, fmt.Errorf("%w: letters that were carried; is the file whole?", ErrFormat)
		}
		n := binary.BigEndian.Uint32(b)
		_, err = ParseHead(b[4 : 4+n])
		valid = valid || err == nil
		letters, b = append(letters, b[4:4+n]), b[4+n:]
	}
	if letters == nil {
		return nil, fmt.Errorf("%w: there is no letter in it", ErrFormat)
	}
	if !valid {
		return nil, err
	}
	return letters, nil
}

// Text is letters as a file that people can send each other; say tells them what it is.
func Text(say string, letters ...[]byte) string {
	return say + "\r\n\r\n" + textMark + b64.EncodeToString(Bundle(letters...)) + "\r\n"
}

// ParseText finds the letters in a text. A messenger may have put lines around them, or a
// mark of the encoding before.
func ParseText(text []byte) ([][]byte, error) {
	_, rest, found := bytes.Cut(text, []byte(textMark))
	if !found {
		return nil, fmt.Errorf("%w: there is no letter in it", ErrFormat)
	}
	end := bytes.IndexFunc(rest, func(r rune) bool {
		return (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && r != '-' && r != '_'
	})
	if end >= 0 {
		rest = rest[:end]
	}
	b, err := b64.AppendDecode(nil, rest)
	if err != nil {
		return nil, fmt.Errorf("%w: letters in a text; is the file whole?", ErrFormat)
	}
	return Unbundle(b)
}

// Codes is letters as the texts of QR codes, all of about one size. ErrLarge: they are
// for a file.
func Codes(letters ...[]byte) ([]string, error) {
	b := Bundle(letters...)
	n := (len(b) + maxPart - 1) / maxPart
	if n > maxParts {
		return nil, ErrLarge
	}
	size := (len(b) + n - 1) / n
	size += size % 2
	var out []string
	for i := range n {
		part := b[min(i*size, len(b)):min((i+1)*size, len(b))]
		out = append(out, fmt.Sprintf("%s%d%d%s%s", codeMark, i+1, n, sumOf(b), base45(part)))
	}
	return out, nil
}

func sumOf(b []byte) string {
	sum := sha256.Sum256(b)
	return fmt.Sprintf("%X", sum[:3])
}

// Scan puts the texts of QR codes together, in whatever order they were read; others
// among them and the same twice do not matter. missing are the parts still to be read, of
// the newest text's letters; nil with the letters themselves.
func Scan(texts ...string) (letters [][]byte, missing []int, err error) {
	var newest string
	parts := make(map[byte]string)
	for i := len(texts) - 1; i >= 0; i-- {
		t := strings.TrimSpace(texts[i])
		if !isPart(t) || newest != "" && t[4:markSize] != newest {
			continue
		}
		newest = t[4:markSize]
		parts[t[3]-'0'] = t[markSize:]
	}
	if newest == "" {
		return nil, nil, fmt.Errorf("%w: this QR code is no letter", ErrFormat)
	}
	var all []byte
	for n := byte(1); n <= newest[0]-'0'; n++ {
		part, read := parts[n]
		if !read {
			missing = append(missing, int(n))
			continue
		}
		b, err := unbase45(part)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, b...)
	}
	if missing != nil {
		return nil, missing, nil
	}
	if sumOf(all) != newest[1:] {
		return nil, nil, fmt.Errorf("%w: the QR codes do not fit together; read them once more", ErrFormat)
	}
	letters, err = Unbundle(all)
	return letters, nil, err
}

func isPart(t string) bool {
	return len(t) > markSize && strings.HasPrefix(t, codeMark) && t[3] >= '1' && t[4] <= '9' && t[3] <= t[4]
}

// signs are the characters of a QR code's alphanumeric mode (base45, RFC 9285).
const signs = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:"

func base45(b []byte) string {
	var out strings.Builder
	for i := 0; i < len(b); i += 2 {
		n, digits := int(b[i]), 2
		if i+1 < len(b) {
			n, digits = n<<8|int(b[i+1]), 3
		}
		for ; digits > 0; digits-- {
			out.WriteByte(signs[n%45])
			n /= 45
		}
	}
	return out.String()
}

func unbase45(s string) (out []byte, err error) {
	for len(s) > 0 {
		part := s[:min(3, len(s))]
		s = s[len(part):]
		n, most := 0, 1<<16
		for i := len(part) - 1; i >= 0; i-- {
			n = n*45 + strings.IndexByte(signs, part[i])
			if strings.IndexByte(signs, part[i]) < 0 {
				n = most
			}
		}
		if len(part) == 2 {
			most = 1 << 8
		}
		if len(part) == 1 || n >= most {
			return nil, fmt.Errorf("%w: a QR code; read it once more", ErrFormat)
		}
		if len(part) == 3 {
			out = append(out, byte(n>>8))
		}
		out = append(out, byte(n))
	}
	return out, nil
}
