package handover

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

// TestParseLines checks the round trip, and that an error names the wrong or missing line.
func TestParseLines(t *testing.T) {
	if got := FormatLines("1234567"); !slices.Equal(got, []string{"01. 12345 67 17"}) {
		t.Errorf("the printed form changed: %q", got)
	}
	_, b := signed(t)
	lines := FormatLines(EncodeDigits(b))
	t.Logf("a family of five: %d lines", len(lines))
	lines[1] = strings.ReplaceAll(lines[1][3:], " ", "") // without number and spaces
	if got, err := ParseLines(strings.Join(lines, "\r\n\n")); err != nil || got != EncodeDigits(b) {
		t.Fatal(err)
	}
	wrong := func(typed []string) {
		t.Helper()
		var at *LineError
		if _, err := ParseLines(strings.Join(typed, "\n")); !errors.As(err, &at) || at.Line != 2 {
			t.Errorf("%q: %v", typed[1], err)
		}
	}
	wrong(slices.Delete(slices.Clone(lines), 1, 2))
	for i := range len(lines[1]) {
		line := []byte(lines[1])
		line[i] ^= 1
		wrong([]string{lines[0], string(line)})
	}
}

func FuzzParseLines(f *testing.F) {
	f.Add(strings.Join(FormatLines(strings.Repeat("1234567", 9)), "\n"))
	f.Fuzz(func(t *testing.T, typed string) {
		if text, err := ParseLines(typed); err == nil && strings.Trim(text, "0123456789") != "" {
			t.Fatalf("%q", text)
		}
	})
}
