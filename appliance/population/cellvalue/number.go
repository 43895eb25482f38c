package cellvalue

import (
	"regexp"
	"strconv"
	"strings"
)

// TrimDecimals removes the one or two decimal zeros that a spreadsheet adds to a whole number, as in
// "2020.0" and "3,00". It returns other text unchanged, including "2.000", which may mean two thousand.
func TrimDecimals(s string) string {
	i := strings.LastIndexAny(s, ".,")
	if i > 0 && (s[i+1:] == "0" || s[i+1:] == "00") && strings.Trim(s[:i], "0123456789") == "" {
		return s[:i]
	}
	return s
}

// wholeNumber matches a number with optional thousands separators and decimal zeros.
var wholeNumber = regexp.MustCompile(`^'?(\d+|[1-9]\d{0,2}(?:[., ]\d{3})+)(?:[.,]00?)?$`)

// Number parses a whole number that is not negative, such as "28", "28.0", "1.234" or "1,234.00".
func Number(s string) (n int, ok bool) {
	m := wholeNumber.FindStringSubmatch(Text(s))
	if m == nil {
		return 0, false
	}
	u, err := strconv.ParseUint(strings.NewReplacer(".", "", ",", "", " ", "").Replace(m[1]), 10, 31)
	if err != nil {
		return 0, false
	}
	return int(u), true
}
