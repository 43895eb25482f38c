package eventlist

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
)

// Span is the range of days that a list covers, both ends included. The zero Span is unknown.
type Span struct {
	From population.Date `json:"from"`
	To   population.Date `json:"to"`
}

// IsZero reports whether the span is unknown.
func (s Span) IsZero() bool { return s == Span{} }

// Valid reports whether the span runs from one exact day to the same or a later one.
func (s Span) Valid() bool { return s.From.Exact() && s.To.Exact() && s.From.Days() <= s.To.Days() }

// contains reports whether d is certainly in the span.
func (s Span) contains(d population.Date) bool {
	return s.Valid() && !d.IsZero() && d.First().Days() >= s.From.Days() && d.Last().Days() <= s.To.Days()
}

// union returns the shortest span that covers s and o.
func (s Span) union(o Span) Span {
	if s.IsZero() {
		return o
	}
	if o.IsZero() {
		return s
	}
	return Span{population.DateOfDays(min(s.From.Days(), o.From.Days())), population.DateOfDays(max(s.To.Days(), o.To.Days()))}
}

var (
	daysTitle    = regexp.MustCompile(`\btu (?:ngay )?(\d\d?) (?:thang )?(\d\d?) (?:(?:nam )?(20\d\d) )?den (?:het )?(?:ngay )?(\d\d?) (?:thang )?(\d\d?) (?:nam )?(20\d\d)\b`)
	monthsTitle  = regexp.MustCompile(`\bthang (\d\d?) (?:(?:nam )?(20\d\d) )?den (?:het )?(?:thang )?(\d\d?) (?:nam )?(20\d\d)\b`)
	halfTitle    = regexp.MustCompile(`\b(\d\d?) thang (dau |cuoi )?nam (20\d\d)\b`)
	quarterTitle = regexp.MustCompile(`\bquy (i|ii|iii|iv|0?[1-4]) (?:nam )?(20\d\d)\b`)
	monthTitle   = regexp.MustCompile(`\bthang (\d\d?) (?:nam )?(20\d\d)\b`)
	yearTitle    = regexp.MustCompile(`\bnam (20\d\d)\b`)
	// signedOn matches the date of a letterhead, which is not the span.
	signedOn = regexp.MustCompile(`\bngay (\d\d? )?thang (\d\d? )?nam 20\d\d\b`)
)

// spanIn returns the span that a title states, or the zero Span.
func spanIn(title columnmap.Words) Span {
	var g []string
	text := string(title)
	find := func(re *regexp.Regexp) bool { g = re.FindStringSubmatch(text); return g != nil }
	n := func(i int) int { v, _ := strconv.Atoi(g[i]); return v }
	or := func(i, other int) int {
		if g[i] == "" {
			return n(other)
		}
		return n(i)
	}
	if find(daysTitle) {
		from, _ := population.NewDate(or(3, 6), n(2), n(1))
		to, _ := population.NewDate(n(6), n(5), n(4))
		return validOrZero(Span{from, to})
	}
	text = signedOn.ReplaceAllString(text, "")
	switch {
	case find(monthsTitle):
		return months(or(2, 4), n(1), n(4), n(3))
	case find(halfTitle) && g[2] == "cuoi ":
		return months(n(3), 13-n(1), n(3), 12)
	case g != nil:
		return months(n(3), 1, n(3), n(1))
	case find(quarterTitle):
		q := max(n(1), slices.Index(strings.Fields("i ii iii iv"), g[1])+1)
		return months(n(2), 3*q-2, n(2), 3*q)
	case find(monthTitle):
		return months(n(2), n(1), n(2), n(1))
	case find(yearTitle):
		return months(n(1), 1, n(1), 12)
	}
	return Span{}
}

func months(fromYear, fromMonth, toYear, toMonth int) Span {
	from, _ := population.NewDate(fromYear, fromMonth, 1)
	to, ok := population.NewDate(toYear, toMonth, 1)
	if !ok {
		return Span{}
	}
	return validOrZero(Span{from, population.PeriodOf(to).Last()})
}

func validOrZero(s Span) Span {
	if !s.Valid() {
		return Span{}
	}
	return s
}
