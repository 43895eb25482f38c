package population

import "strings"

// NormalizePersonalNumber removes spaces, dots, hyphens and apostrophes from a personal number. ok reports
// whether the result is a số định danh (12 digits) or a CMND (9 digits). If not, norm is s with
// surrounding spaces trimmed.
func NormalizePersonalNumber(s string) (norm string, ok bool) {
	norm = stripSeparators(s)
	if (len(norm) == 12 || len(norm) == 9) && allDigits(norm) {
		return norm, true
	}
	return strings.TrimSpace(s), false
}

// NumberInfo holds the details encoded in a 12-digit personal number (Nghị định 137/2015/NĐ-CP).
type NumberInfo struct {
	Place uint16 // where the birth was registered: the province at that time, or a country from 100 up
	Sex   Sex
	Year  int // of birth
}

// DecodePersonalNumber decodes a normalized personal number. ok is false unless it has 12 digits; a
// CMND encodes no details.
func DecodePersonalNumber(norm string) (m NumberInfo, ok bool) {
	if len(norm) != 12 || !allDigits(norm) {
		return NumberInfo{}, false
	}
	six, _ := digits(norm, 0, 6)
	g := six / 100 % 10
	return NumberInfo{
		Place: uint16(six / 1000),
		Sex:   Male + Sex(g%2),
		Year:  1900 + g/2*100 + six%100,
	}, true
}

// numberDigits returns digits four to six of a 12-digit personal number, which encode sex and
// year of birth. ok is false if the sex is unknown or the year is unknown or before 1900.
func numberDigits(sex Sex, born Date) (three int, ok bool) {
	if sex != Male && sex != Female || born.Year < 1900 {
		return 0, false
	}
	year := int(born.Year)
	return (year/100-19)*200 + int(sex-Male)*100 + year%100, true
}

// NormalizeInsurance normalizes a health insurance number (BHYT) to capital letters and digits. ok
// reports whether the result has a valid form: ten digits, twelve digits, or 15 characters (two
// letters, rate, province, ten digits). If not, norm is s with surrounding spaces trimmed.
func NormalizeInsurance(s string) (norm string, ok bool) {
	norm = strings.ToUpper(stripSeparators(s))
	if InsuranceCore(norm) != "" {
		return norm, true
	}
	return strings.TrimSpace(s), false
}

// InsuranceCore returns the part of a normalized insurance number that identifies the person:
// the last ten digits of the 15-character form, or all of a ten- or twelve-digit number. It
// returns "" for any other input.
func InsuranceCore(norm string) string {
	switch {
	case len(norm) == 10 && allDigits(norm), len(norm) == 12 && allDigits(norm):
		return norm
	case isLongInsurance(norm):
		return norm[5:]
	}
	return ""
}

func isLongInsurance(s string) bool {
	return len(s) == 15 && capital(s[0]) && capital(s[1]) && s[2] >= '1' && s[2] <= '5' && allDigits(s[3:])
}

func capital(c byte) bool { return c >= 'A' && c <= 'Z' }

func allDigits(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}

func stripSeparators(s string) string {
	return strings.Map(func(r rune) rune {
		if r == ' ' || r == '.' || r == 0x00A0 || r == '\t' || isApostrophe(r) || isHyphen(r) {
			return -1
		}
		return r
	}, strings.TrimSpace(s))
}
