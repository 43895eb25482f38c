package columnmap

import (
	"strings"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
)

// Personal numbers have twelve digits and begin with 0. A spreadsheet that treats them as
// numbers drops the leading zeros, adds .0, or keeps only six digits and an exponent.

// wholeNumber removes spreadsheet formatting from a long number: trailing decimal zeros, an
// exponent that kept all digits, and thousands separators.
func wholeNumber(s string) (text string, why Reason) {
	s = strings.TrimPrefix(strings.TrimSpace(s), "'")
	if i := strings.IndexAny(s, "eE"); i > 0 && i < len(s)-1 && strings.Trim(s[:i], "0123456789.,") == "" {
		digits := strings.NewReplacer(".", "", ",", "").Replace(s[:i])
		size, ok := atoi(strings.TrimPrefix(s[i+1:], "+"))
		if !ok || len(digits) != size+1 {
			return s, DigitsLost
		}
		return digits, ""
	}
	if i := strings.LastIndexAny(s, ".,"); i >= 8 && i < len(s)-1 && strings.Trim(s[i+1:], "0") == "" && strings.Trim(s[:i], "0123456789") == "" {
		return s[:i], ""
	}
	return strings.ReplaceAll(s, ",", ""), ""
}

func atoi(s string) (n int, ok bool) {
	for _, c := range []byte(s) {
		if c < '0' || c > '9' || n > 1<<20 {
			return 0, false
		}
		n = n*10 + int(c-'0')
	}
	return n, s != ""
}

// idVotes counts the evidence that a column of personal numbers has lost its leading zeros.
type idVotes struct {
	full  int // twelve digits that begin with 0
	short int // ten or eleven that do not
}

func (v *idVotes) add(c tablereader.Cell) {
	s, why := wholeNumber(c.Text)
	if why != "" || s == "" {
		return
	}
	switch {
	case len(s) == 12 && s[0] == '0':
		v.full++
	case (len(s) == 11 || len(s) == 10) && s[0] != '0':
		v.short++
	}
}

func (v idVotes) lost() bool { return v.short > 0 && v.full == 0 }

// readID parses a personal number. It restores the leading zeros of a short number if the
// result fits the person's sex and birth year, or if the whole column has lost them.
func readID(c tablereader.Cell, sex population.Sex, born population.Date, lost bool) (norm string, why Reason) {
	if none(c.Text) {
		return "", ""
	}
	s, why := wholeNumber(c.Text)
	if why != "" {
		return "", why
	}
	norm, ok := population.NormalizePersonalNumber(s)
	if ok {
		return norm, ""
	}
	norm = strings.ReplaceAll(norm, " ", "")
	if norm == "" || norm[0] == '0' || strings.Trim(norm, "0123456789") != "" {
		return "", BadIDNumber
	}
	full := strings.Repeat("0", max(0, 12-len(norm))) + norm
	fits, known := fitsPerson(full, sex, born)
	switch {
	case len(norm) == 11 && (lost || known && fits),
		len(norm) == 10 && fits && (lost || known):
		return full, ""
	case len(norm) == 8 && lost:
		return "0" + norm, "" // an old nine-digit identity card
	}
	return "", BadIDNumber
}

// fitsPerson reports whether a personal number encodes the given sex and birth year. known is false if
// either is unknown.
func fitsPerson(number string, sex population.Sex, born population.Date) (fits, known bool) {
	m, ok := population.DecodePersonalNumber(number)
	if !ok {
		return false, true
	}
	fits = (sex == population.SexUnknown || m.Sex == sex) && (born.Year == 0 || m.Year == int(born.Year))
	return fits, sex != population.SexUnknown && born.Year != 0
}

// readInsurance parses an insurance number. Ten digits may be a social insurance number or a
// personal number without its two leading zeros; the person's sex and birth year decide.
func readInsurance(c tablereader.Cell, sex population.Sex, born population.Date, personal bool) (norm string, why Reason) {
	if none(c.Text) {
		return "", ""
	}
	s, why := wholeNumber(c.Text)
	if why != "" {
		return "", why
	}
	norm, ok := population.NormalizeInsurance(s)
	short := len(norm) == 10 || len(norm) == 11
	if short && strings.Trim(norm, "0123456789") == "" && norm[0] != '0' {
		full := strings.Repeat("0", 12-len(norm)) + norm
		switch fits, known := fitsPerson(full, sex, born); {
		case known && fits:
			return full, ""
		case !known && personal && len(norm) == 11:
			return full, ""
		case !known && personal:
			return "", BadInsurance // ambiguous
		}
	}
	if ok {
		return norm, ""
	}
	return "", BadInsurance
}
