package cliout

import (
	"bufio"
	"encoding/binary"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

func encodeUTF16(order binary.AppendByteOrder, s string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(s)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

func TestNewPasswordFromPipe(t *testing.T) {
	const password = "gạo trắng nước trong"
	for _, tt := range []struct {
		name, input, want string // want is "" for a refusal
		warns             bool
	}{
		{"UTF-8", password + "\n", password, false},
		{"no line ending", password, password, false},
		{"CRLF", password + "\r\nsecond line\r\n", password, false},
		{"CRLF converted twice", password + "\r\r\n", password, false},
		{"byte order mark", "\ufeff" + password + "\r\n", password, false},
		{"two marks", "\ufeff\ufeff" + password + "\r\n", password, false},
		{"UTF-16LE", encodeUTF16(binary.LittleEndian, "\ufeff"+password+"\r\n"), password, false},
		{"UTF-16BE", encodeUTF16(binary.BigEndian, "\ufeff"+password+"\r\n"), password, false},
		{"cmd /u", encodeUTF16(binary.LittleEndian, password+"\r\n"), password, false},
		{"cmd /u, accent first", encodeUTF16(binary.LittleEndian, "ướt "+password+"\r\n"), "ướt " + password, false},
		{"decomposed, for package auth to normalize", "ga\u0323o trong\n", "ga\u0323o trong", false},
		{"code page 1258", "ga\xf2o tr\xe3\xecng n\xfd\xf5\xecc trong\r\n", "", false},
		{"damaged by an earlier conversion", "ga\ufffdo trong\n", "", false},
		{"empty", "", "", false},
		{"PowerShell 5", "g?o tr?ng n??c trong\r\n", "g?o tr?ng n??c trong", true},
		{"cmd's echo", password + " \r\n", password + " ", true},
	} {
		for _, in := range []io.Reader{strings.NewReader(tt.input), iotest.OneByteReader(strings.NewReader(tt.input))} {
			var stderr strings.Builder
			got, err := Stdio{In: in, Err: &stderr}.AskNewPassword()
			switch {
			case tt.want == "" && (err == nil || ExitCode(err) != ExitUsage):
				t.Errorf("%s: got %q, %v, want a usage error", tt.name, got, err)
			case tt.want != "" && (err != nil || got != tt.want):
				t.Errorf("%s: got %q, %v, want %q", tt.name, got, err, tt.want)
			case tt.warns != (stderr.Len() > 0):
				t.Errorf("%s: got output %q, want a warning %t", tt.name, &stderr, tt.warns)
			}
		}
	}
}

func TestExistingSecretKeepsUndecodedLine(t *testing.T) {
	for input, want := range map[string][]string{
		"gạo\r\n":                {"gạo"},
		"\ufeffgạo\r\n":          {"gạo", "\ufeffgạo"},
		"ga\xf2o\r\n":            {"ga\xf2o"},
		"a\x00b\x00\r\x00\n\x00": {"ab", "a\x00b\x00\r\x00"},
	} {
		got, err := Stdio{In: strings.NewReader(input)}.AskExistingSecret("", Hidden)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: got %q, %v, want %q", input, got, err, want)
		}
	}
}

// A dialog's peer sends the next line only after the next prompt.
func TestTextReaderDoesNotReadAhead(t *testing.T) {
	for _, line := range []string{"\n", "1\n"} {
		in := io.MultiReader(strings.NewReader(line), failingReader{t})
		if got, err := bufio.NewReader(NewTextReader(in)).ReadString('\n'); got != line || err != nil {
			t.Errorf("got %q, %v, want %q", got, err, line)
		}
	}
}

type failingReader struct{ t *testing.T }

func (r failingReader) Read([]byte) (int, error) {
	r.t.Error("got a read after the line, want none")
	return 0, io.EOF
}
