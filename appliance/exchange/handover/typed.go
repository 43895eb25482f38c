package handover

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Where nothing reads the code, its digits are typed. They are printed in lines that prove
// themselves, so that a wrong key costs one line. Version 1, frozen:
//
//  07. 12345 67890 12345 67890 12345 67890 42
//
// The line's number, 30 digits of the text (the last line fewer), and two with which all
// digits of the line, read as one number, leave 1 when divided by 97.
const (
	lineDigits  = 30
	groupDigits = 5
)

// LineError says which typed line is wrong or missing.
type LineError struct{ Line int }

func (e *LineError) Error() string {
	return fmt.Sprintf("line %d of the slip is wrong or missing", e.Line)
}

// Unwrap makes it an ErrText.
func (e *LineError) Unwrap() error { return ErrText }

// Lines is the text of a slip as it is printed for typing.
func Lines(text string) (lines []string) {
	for n := 1; text != ""; n++ {
		digits := text[:min(lineDigits, len(text))]
		text = text[len(digits):]
		line := fmt.Sprintf("%02d.", n)
		for at := 0; at < len(digits); at += groupDigits {
			line += " " + digits[at:min(at+groupDigits, len(digits))]
		}
		lines = append(lines, line+" "+proof(n, digits))
	}
	return lines
}

// proof is the last two digits of a line.
func proof(line int, digits string) string {
	rest := 0
	for _, d := range strconv.Itoa(line) + digits + "00" {
		rest = (rest*10 + int(d-'0')) % 97
	}
	return fmt.Sprintf("%02d", 98-rest)
}

var typedLine = regexp.MustCompile(`^(?:\d{1,2}\.)?(\d{1,30})(\d\d)$`)

// Typed returns the text that was typed line by line, with or without spaces and the lines'
// numbers. Lines that are missing at the end show when it is parsed.
func Typed(typed string) (string, error) {
	var text strings.Builder
	n := 0
	for line := range strings.Lines(typed) {
		if line = strings.Join(strings.Fields(line), ""); line == "" {
			continue
		}
		n++
		m := typedLine.FindStringSubmatch(line)
		if m == nil || m[2] != proof(n, m[1]) || text.Len() > 3*maxBytes {
			return "", &LineError{n}
		}
		text.WriteString(m[1])
	}
	return text.String(), nil
}
