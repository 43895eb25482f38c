package localui

import (
	"html/template"
	"math"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/codelist"
	"tramxa/appliance/population"
)

func (l Locale) funcs(lang string) template.FuncMap {
	w := Localizer{l, lang}
	return template.FuncMap{
		"t": l.Text, "num": w.Num, "date": w.Date, "code": w.Code, "period": w.Period, "totalName": w.TotalName,
		"sex": w.Sex, "clock": w.Clock, "mask": Mask, "signed": w.signed,
		"note": noteAttributes, "files": downloadLinks, "upload": w.fileInput, "confirm": newConfirm,
	}
}

// Localizer translates messages and formats numbers, dates and codes in one language.
type Localizer struct {
	Locale
	Lang string
}

// Num formats an integer with the language's thousands separator: 1.042 or 1,042.
func (w Localizer) Num(v any) string {
	var n int64
	switch v := v.(type) {
	case int:
		n = int64(v)
	case uint64:
		n = int64(v)
	case uint32:
		n = int64(v)
	case int64:
		n = v
	}
	s := strconv.FormatInt(n, 10)
	head, neg := s, strings.HasPrefix(s, "-")
	if neg {
		head = s[1:]
	}
	for i := len(head) - 3; i > 0; i -= 3 {
		head = head[:i] + w.Text("num.separator") + head[i:]
	}
	if neg {
		return "−" + head
	}
	return head
}

// Decimal formats value, rounded to the given number of decimals: 1.042,5 or 1,042.5.
func (w Localizer) Decimal(value float64, decimals int) string {
	scale := int(math.Pow10(decimals))
	n := int(math.Round(math.Abs(value) * float64(scale)))
	text := w.Num(n / scale)
	if decimals > 0 {
		text += w.Text("num.point") + strconv.Itoa(scale + n%scale)[1:]
	}
	if value < 0 && n != 0 {
		return "−" + text
	}
	return text
}

func (w Localizer) signed(sign, n int) string {
	switch {
	case n == 0:
		return "0"
	case sign > 0:
		return "+" + w.Num(n)
	case sign < 0:
		return "−" + w.Num(n)
	}
	return w.Num(n)
}

// Date formats a date in Vietnamese order in every language, or returns a dash if it is zero.
func (w Localizer) Date(d population.Date) string {
	if d.IsZero() {
		return "–"
	}
	return d.Vi()
}

// Period formats a month as MM/YYYY.
func (w Localizer) Period(p population.Period) string {
	s := p.String()
	if len(s) != 7 {
		return s
	}
	return s[5:] + "/" + s[:4]
}

// Code returns the label of a code in a code list, or "".
func (w Localizer) Code(list string, c population.Code) string {
	return codelist.Label(codelist.List(list), c, w.Lang)
}

// Sex returns the label of s, or "" if it is unknown.
func (w Localizer) Sex(s population.Sex) string {
	switch s {
	case population.Male:
		return w.Text("sex.male")
	case population.Female:
		return w.Text("sex.female")
	}
	return ""
}

// Clock formats the time at in Vietnam's time zone. It omits the date if at and now are on the same day.
func (w Localizer) Clock(at, now time.Time) string {
	if at.IsZero() {
		return w.Text("never")
	}
	at, now = at.In(clock.Country), now.In(clock.Country)
	if at.YearDay() == now.YearDay() && at.Year() == now.Year() {
		return at.Format("15:04")
	}
	return at.Format("15:04 02/01/2006")
}

// MaskName abbreviates all but the first word of a name: "Trần T. B.", "Ksor H'P.".
func MaskName(name string) string {
	words := strings.Fields(name)
	for i, word := range words {
		letters := []rune(word)
		if i > 0 || len(words) == 1 {
			n := 1
			if len(letters) > 2 && strings.ContainsRune("'’", letters[1]) { // H' prefixes every Jarai woman's name
				n = 3
			}
			words[i] = string(letters[:n]) + "."
		}
	}
	return strings.Join(words, " ")
}

// Mask hides all but the last three digits of a number.
func Mask(s string) string {
	if len(s) <= 3 {
		return s
	}
	return "•••" + s[len(s)-3:]
}

// Bytes formats a size in KB, MB or GB.
func (w Localizer) Bytes(n int64) string {
	switch {
	case n >= 10<<30:
		return w.Num(n>>30) + " GB"
	case n >= 10<<20:
		return w.Num(n>>20) + " MB"
	}
	return w.Num((n+1023)>>10) + " KB"
}
