package localui

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// StationName returns the default name of the station of an administrative unit.
func StationName(unitName string) string {
	if unitName == "" {
		return ""
	}
	r, size := utf8.DecodeRuneInString(unitName)
	for _, kind := range unitKinds {
		if strings.HasPrefix(unitName, kind) {
			r = unicode.ToLower(r)
		}
	}
	return placeBegin + string(r) + unitName[size:]
}

const placeBegin = "Trạm y tế "

var unitKinds = []string{"Xã ", "Phường ", "Đặc khu "}

// UnitName is the inverse of StationName. It returns "" if the name has another form.
func UnitName(place string) string {
	rest := strings.TrimPrefix(CleanLine(place), placeBegin) // the prefix is optional
	r, size := utf8.DecodeRuneInString(rest)
	name := string(unicode.ToUpper(r)) + rest[size:]
	for _, kind := range unitKinds {
		if strings.HasPrefix(name, kind) {
			return name
		}
	}
	return ""
}

// IsDigits reports whether s is a non-empty string of ASCII digits.
func IsDigits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// CleanLine converts s to NFC and collapses white space. For invalid UTF-8 it returns "\x00".
func CleanLine(s string) string {
	if !utf8.ValidString(s) {
		return "\x00" // fails every later validation
	}
	return strings.Join(strings.Fields(norm.NFC.String(s)), " ")
}
