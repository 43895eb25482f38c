package textenc

import (
	"bufio"
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

const text = "tên = \"Đỗ Thị Ưng 𐍈\"\r\nHồ = 1\r\n"

func utf16Of(s string, little, mark bool) []byte {
	var b []byte
	if mark {
		s = "\uFEFF" + s
	}
	for _, u := range utf16.Encode([]rune(s)) {
		if little {
			b = append(b, byte(u), byte(u>>8))
		} else {
			b = append(b, byte(u>>8), byte(u))
		}
	}
	return b
}

func TestDecodesNotepadEncodings(t *testing.T) {
	for name, b := range map[string][]byte{
		"utf-8": []byte(text), "utf-8 with a mark": []byte("\uFEFF" + text),
		"utf-16 le": utf16Of(text, true, true), "utf-16 be": utf16Of(text, false, true),
		"utf-16 le, no mark": utf16Of(text, true, false), "utf-16 be, no mark": utf16Of(text, false, false),
	} {
		if got := UTF8(b); string(got) != text {
			t.Errorf("%s: %q", name, got)
		}
		for how, r := range map[string]io.Reader{"at once": bytes.NewReader(b), "byte by byte": iotest.OneByteReader(bytes.NewReader(b))} {
			if got, err := io.ReadAll(NewReader(r)); err != nil || string(got) != text {
				t.Errorf("%s, %s: %q, %v", name, how, got, err)
			}
		}
	}
}

func TestNonUnicodeInputIsUnchanged(t *testing.T) {
	for _, s := range []string{"", "a", "\xEF", "D\xF5 \xD0inh", "PK\x03\x04\x00\x00\x00\x00"} {
		if got := UTF8([]byte(s)); string(got) != s {
			t.Errorf("%q became %q", s, got)
		}
		if got, err := io.ReadAll(NewReader(strings.NewReader(s))); err != nil || string(got) != s {
			t.Errorf("%q became %q, %v", s, got, err)
		}
	}
}

// A command written to a pipe must be readable before the next one is written.
func TestReaderDoesNotDelayLines(t *testing.T) {
	for _, mark := range []string{"", "\uFEFF"} {
		in, out := io.Pipe()
		lines := bufio.NewScanner(NewReader(in))
		for i, line := range []string{"{}", "{\"a\":1}"} {
			if i == 0 {
				line = mark + line
			}
			go io.WriteString(out, line+"\n")
			if !lines.Scan() || lines.Text() != strings.TrimPrefix(line, "\uFEFF") {
				t.Fatalf("read %q, %v", lines.Text(), lines.Err())
			}
		}
		out.Close()
		if lines.Scan() || lines.Err() != nil {
			t.Errorf("after the end: %q, %v", lines.Text(), lines.Err())
		}
	}
}

func FuzzReaderMatchesUTF8(f *testing.F) {
	f.Add([]byte(text))
	f.Add(utf16Of(text, true, true))
	f.Add([]byte("\xFF\xFE\x00"))
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := io.ReadAll(NewReader(bytes.NewReader(b)))
		if want := UTF8(b); err != nil || (len(b) <= 4096 && !bytes.Equal(got, want)) {
			t.Errorf("%q: a stream gives %q, %v, the whole %q", b, got, err, want)
		}
	})
}
