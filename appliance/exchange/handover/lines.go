package handover

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// If no scanner is available, the user types the slip's digits. They are printed in lines with
// check digits, so a typo requires retyping only one line. The format, version 1, must not
// change:
//
//  07. 12345 67890 12345 67890 12345 67890 42
//
// Each line has its number, 30 digits of the text (fewer in the last line), and two check
// digits, chosen so that all digits of the line, read as one number, equal 1 modulo 97.
const (
	lineDigits  = 30
	groupDigits = 5
)

// LineError reports a wrong or missing line in the manually typed digits of a moving slip.
type LineError struct{ Line int }

func (e *LineError) Error() string {
	return fmt.Sprintf("line %d of the slip is wrong or missing", e.Line)
}

func (e *LineError) Unwrap() error { return ErrText }

// FormatLines splits a moving slip's digits into numbered lines with check digits, for manual entry.
func FormatLines(text string) (lines []string) {
	for n := 1; text != ""; n++ {
		digits := text[:min(lineDigits, len(text))]
		text = text[len(digits):]
		line := fmt.Sprintf("%02d.", n)
		for at := 0; at < len(digits); at += groupDigits {
			line += " " + digits[at:min(at+groupDigits, len(digits))]
		}
		lines = append(lines, line+" "+checkDigits(n, digits))
	}
	return lines
}

// checkDigits computes the two check digits of a printed line.
func checkDigits(line int, digits string) string {
	rest := 0
	for _, d := range strconv.Itoa(line) + digits + "00" {
		rest = (rest*10 + int(d-'0')) % 97
	}
	return fmt.Sprintf("%02d", 98-rest)
}

var typedLine = regexp.MustCompile(`^(?:\d{1,2}\.)?(\d{1,30})(\d\d)$`)

// ParseLines verifies typed lines in the format of FormatLines and returns the moving slip's digits.
// Spaces and line numbers are optional. Lines missing at the end are detected only by Parse.
func ParseLines(typed string) (string, error) {
	var text strings.Builder
	n := 0
	for line := range strings.Lines(typed) {
		if line = strings.Join(strings.Fields(line), ""); line == "" {
			continue
		}
		n++
		m := typedLine.FindStringSubmatch(line)
		if m == nil || m[2] != checkDigits(n, m[1]) || text.Len() > 3*maxBytes {
			return "", &LineError{n}
		}
		text.WriteString(m[1])
	}
	return text.String(), nil
}
