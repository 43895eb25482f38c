package hubpages

import (
	"net/http"
	"net/url"
	"path"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/submissions"
)

// formPeriods are the kinds of period that have an official form.
const formPeriods = localui.Months | localui.Quarters | localui.Years

// totalsPeriods are those that a district and the nation can add up, because they have only totals.
const totalsPeriods = formPeriods | localui.YearParts

// firstMonth is the earliest month on offer: the first that has a form.
var firstMonth = population.MonthPeriod(2022, 3)

func (h *hubPages) dueMonth() population.Period { return submissions.DueMonth(h.o.Now()) }

func (h *hubPages) currentMonth() population.Period { return h.dueMonth().Next() }

// newestMonth returns the latest month that has a form. Provinces send a month to the nation when it has ended.
func (h *hubPages) newestMonth() population.Period {
	if h.nation != nil {
		return h.dueMonth()
	}
	return h.currentMonth()
}

// defaultMonth returns the month of a request that names none. A page opens on the due month. A file has the newest,
// because scripts depend on that.
func (h *hubPages) defaultMonth(r *http.Request) population.Period {
	if path.Ext(r.URL.Path) != "" {
		return h.newestMonth()
	}
	return h.dueMonth()
}

// orLastMonth wraps a page that shows only periods with a form. The menu keeps the quarter or year of another page,
// which may be older than its form. Such a link leads to the period's last month.
func orLastMonth(page localui.Handler) localui.Handler {
	return func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		q := r.URL.Query()
		m, err := report.ParseMonths(q.Get("ky"))
		if err != nil || m.From == m.To || m.Form() == "" || submissions.HasBoard(m) {
			return page(w, r, v)
		}
		q.Set("ky", m.To.String())
		return localui.Redirect(w, r, r.URL.Path+"?"+q.Encode())
	}
}

func wholeYear(year int) report.Months { return report.YearOf(population.MonthPeriod(year, 1)) }

// yearPicker returns the picker for the table of moves, which is only a part of its page. It offers the years from
// the first to the last of years, and all years together, which shown selects with 0.
func yearPicker(v *localui.Visit, page string, kept url.Values, shown int, years []int) *localui.PeriodPicker {
	if len(years) == 0 {
		return nil
	}
	c := localui.PeriodChoice{Path: page, Kept: kept, Kinds: localui.Years, First: wholeYear(years[0]).From, Last: wholeYear(years[len(years)-1]).To}
	if shown != 0 {
		c.Shown = wholeYear(shown)
	}
	v.OfferPeriods(c)
	p := v.Picker
	v.Picker = nil // the head and the menu are not about this year
	all := localui.MenuItem{Href: page + "?" + kept.Encode(), Label: v.Text("movers.all_years"), Here: shown == 0}
	if all.Here {
		p.Label = all.Label
	}
	p.More = []localui.MenuItem{all}
	links := []*string{&p.Prev, &p.Next, &p.More[0].Href}
	for i := range p.Others {
		links = append(links, &p.Others[i].Href)
	}
	for _, href := range links {
		if *href != "" {
			*href += "#bang"
		}
	}
	return p
}

// keptParams returns the named parameters of q that are not empty.
func keptParams(q url.Values, names ...string) url.Values {
	kept := url.Values{}
	for _, name := range names {
		if q.Get(name) != "" {
			kept[name] = q[name]
		}
	}
	return kept
}

// requestedYear returns the parameter "nam", or 0 if there is none. ok reports whether yearPicker offers it.
func requestedYear(q url.Values, years []int) (year int, ok bool) {
	if q.Get("nam") == "" {
		return 0, true
	}
	year, _ = strconv.Atoi(q.Get("nam")) // 0 is before every year
	return year, len(years) > 0 && years[0] <= year && year <= years[len(years)-1]
}
