package localui

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
)

// Periods is the set of the kinds of period that a page can show. A page of Years alone takes the query
// parameter "nam". Any other takes "ky", and with Ranges also "tu" and "den".
type Periods uint8

// The kinds of period.
const (
	Months Periods = 1 << iota
	Quarters
	Years
	YearParts // the first six and nine months of a year
	Ranges    // any months

	AllPeriods = Months | Quarters | Years | YearParts | Ranges
)

// kindOf returns the kind of m.
func kindOf(m report.Months) Periods {
	switch {
	case m.From == m.To:
		return Months
	case m == report.QuarterOf(m.From):
		return Quarters
	case m == report.YearOf(m.From):
		return Years
	case m.TotalsForm() != "":
		return YearParts
	}
	return Ranges
}

// fit returns m if the set has its kind. For a page without months it may return the quarter or year that
// contains m. Any other page would seem to show the months that the user chose.
func (kinds Periods) fit(m report.Months) (_ report.Months, ok bool) {
	quarter, year := report.QuarterOf(m.From), report.YearOf(m.From)
	switch {
	case kinds&kindOf(m) != 0:
		return m, true
	case kinds&Months != 0:
		return m, false
	case kinds&Quarters != 0 && m.To <= quarter.To:
		return quarter, true
	}
	return year, kinds&Years != 0 && m.To <= year.To
}

// link returns href with the parameter that selects m.
func (kinds Periods) link(href string, m report.Months) string {
	path, query, _ := strings.Cut(href, "?")
	q, _ := url.ParseQuery(query) // the pages make these URLs
	if kinds == Years {
		q.Set("nam", m.String())
	} else {
		q.Set("ky", m.String())
	}
	return path + "?" + q.Encode()
}

// A PeriodChoice describes the periods that a page offers.
type PeriodChoice struct {
	Path        string
	Kept        url.Values // the page's other parameters
	Kinds       Periods
	Shown       report.Months     // zero if the page shows something else, such as all years
	First, Last population.Period // the months on offer; a period is offered if it has one of them

	// Without, if set, returns the parameter of Kept that the page would refuse for m, or "".
	Without func(m report.Months) string
}

// A PeriodPicker is the data of the template "period". Every choice in it is a link, so a page's buttons
// always act on the period that the page shows.
type PeriodPicker struct {
	Label      string
	Prev, Next string
	Years      []periodYear
	Others     []MenuItem // the shown period in other years
	More       []MenuItem // the page's own choices, such as all years

	Action   string // of the range form; "" if the page shows no ranges
	Kept     []HiddenField
	From, To string
	Open     bool // the page refused the range

	chosen    report.Months     // zero if the page shows its default
	lastMonth population.Period // of chosen, for the pages that cannot show all of it; may be 0
}

type periodYear struct {
	Year           int
	Months, Longer []MenuItem
}

// maxOtherYears bounds the picker of a page whose URL names a remote year.
const maxOtherYears = 12

// OfferPeriods sets v.Picker, which the page's head displays. Call it after setting v.Scope.
func (v *Visit) OfferPeriods(c PeriodChoice) {
	kept := url.Values{}
	maps.Copy(kept, c.Kept)
	if v.Scope.Code != "" {
		kept.Set(ScopeParam, v.Scope.Code)
	}
	c.Kept = kept
	v.Picker = v.periodPicker(c)
	q := v.r.URL.Query()
	// A search or a bookmark can name a period that is not on offer. Other pages may refuse it, so the menu drops it.
	remote := c.Last != 0 && !c.offers(c.Shown)
	if q.Get("ky")+q.Get("tu")+q.Get("den")+q.Get("nam") != "" && !remote {
		v.Picker.chosen = c.Shown
		if c.Kinds != Years { // a page of years may offer months that have not begun
			v.Picker.lastMonth = min(c.Shown.To, c.Last)
		}
	}
}

func (w Localizer) periodPicker(c PeriodChoice) *PeriodPicker {
	p := &PeriodPicker{}
	like := c.Shown
	if c.Shown.From == 0 {
		like = report.YearOf(c.Last)
	} else {
		p.Label = w.PeriodName(c.Shown)
		p.Prev, p.Next = c.step(-1), c.step(1)
	}
	if c.Kinds&Ranges != 0 {
		p.Action = c.Path
		for _, name := range slices.Sorted(maps.Keys(c.Kept)) {
			for _, value := range c.Kept[name] {
				p.Kept = append(p.Kept, HiddenField{Name: name, Value: value})
			}
		}
		if c.Shown.From != 0 && c.Shown.Form() == "" {
			p.From, p.To = w.Period(c.Shown.From), w.Period(c.Shown.To)
		}
	}

	top := min(like.To.Year()+1, c.Last.Year())
	for year := c.Last.Year(); year >= c.First.Year() && year > c.Last.Year()-maxOtherYears; year-- {
		if c.Kinds != Years && (year == top || year == top-1) {
			p.Years = append(p.Years, w.periodYear(c, year))
			continue
		}
		m := c.inYear(like, year)
		p.Others = append(p.Others, MenuItem{Href: c.href(m), Label: strconv.Itoa(year), Here: m == c.Shown})
	}
	return p
}

func (c PeriodChoice) href(m report.Months) string {
	kept := c.Kept
	if c.Without != nil {
		kept = maps.Clone(kept)
		kept.Del(c.Without(m))
	}
	return c.Kinds.link(c.Path+"?"+kept.Encode(), m)
}

func (c PeriodChoice) offers(m report.Months) bool { return m.To >= c.First && m.From <= c.Last }

// step returns the link to the period before (-1) or after (1) the shown one, or "" if that leads away
// from those on offer.
func (c PeriodChoice) step(n int) string {
	m := c.Shown.Step(n)
	if kindOf(c.Shown) == YearParts { // they are compared year by year
		m = report.Months{From: c.Shown.From + population.Period(12*n), To: c.Shown.To + population.Period(12*n)}
	}
	if n < 0 && m.To < c.First || n > 0 && m.From > c.Last {
		return ""
	}
	return c.href(m)
}

// inYear returns the period of year that corresponds to m, or one that is on offer if that is not.
func (c PeriodChoice) inYear(m report.Months, year int) report.Months {
	shift := population.Period(12 * (year - m.To.Year()))
	m = report.Months{From: m.From + shift, To: m.To + shift}
	if !c.offers(m) {
		month := min(max(m.To, c.First), c.Last)
		m, _ = c.Kinds.fit(report.Months{From: month, To: month})
	}
	return m
}

func (w Localizer) periodYear(c PeriodChoice, year int) periodYear {
	y := periodYear{Year: year}
	january := population.MonthPeriod(year, 1)
	add := func(links *[]MenuItem, kind Periods, first, count int, label string) {
		m := report.Months{From: january + population.Period(first), To: january + population.Period(first+count-1)}
		if c.Kinds&kind != 0 && c.offers(m) {
			*links = append(*links, MenuItem{Href: c.href(m), Label: label, Here: m == c.Shown})
		}
	}
	for month := range 12 {
		add(&y.Months, Months, month, 1, strconv.Itoa(month+1))
	}
	for quarter := range 4 {
		add(&y.Longer, Quarters, 3*quarter, 3, w.Text("period.quarter", "n", quarter+1))
	}
	add(&y.Longer, YearParts, 0, 6, w.Text("period.half"))
	add(&y.Longer, YearParts, 0, 9, w.Text("period.nine"))
	add(&y.Longer, Years, 0, 12, w.Text("period.year"))
	return y
}

// KeepMonth makes the menu keep the month of a page that has no picker, such as a slip.
func (v *Visit) KeepMonth(month population.Period) {
	v.Picker = &PeriodPicker{chosen: report.Months{From: month, To: month}}
}

// DropFromMenu keeps the shown period out of the menu's links.
func (p *PeriodPicker) DropFromMenu() { p.chosen = report.Months{} }

// keptBy returns the link of item, with the period that the user chose. A monthly page gets its last month.
func (p *PeriodPicker) keptBy(item MenuItem) string {
	if p == nil || p.chosen.From == 0 {
		return item.Href
	}
	m, ok := item.Periods.fit(p.chosen)
	if !ok && item.Periods&Months != 0 && p.lastMonth != 0 {
		m, ok = report.Months{From: p.lastMonth, To: p.lastMonth}, true
	}
	if !ok {
		return item.Href
	}
	return item.Periods.link(item.Href, m)
}

// PeriodName returns the name of a reporting period.
func (w Localizer) PeriodName(m report.Months) string {
	year := strconv.Itoa(m.From.Year())
	switch m.Form() {
	case report.Form01DSX:
		return w.Text("months.month", "period", w.Period(m.From))
	case report.Form02DSX:
		return w.Text("months.quarter", "n", m.From.Month()/3+1, "year", year)
	case report.Form03DSX:
		return w.Text("months.year", "year", year)
	}
	return w.Text("months.span", "from", w.Period(m.From), "to", w.Period(m.To))
}
