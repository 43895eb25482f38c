package bookpages

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

const entriesPerPage = 100

// eventsBody is the data of the page that lists the entries counted in a month.
type eventsBody struct {
	Ky       string
	Kinds    []pagekit.CountTab
	Health   []pagekit.CountTab // kinds that the unfiltered list omits
	Months   []localui.Link     // offered if this month is empty
	Kind     string
	Entries  []pagekit.EntryLine
	Total    int
	Late     int
	Pager    localui.Pager
	CanWrite bool
}

// events lists a month's entries, newest first, with a tab for each kind. Only users who may write see health entries.
func (s *Pages) events(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	month, err := s.offerEventMonths(r, v)
	if err != nil {
		return err
	}
	b := eventsBody{CanWrite: pagekit.MayWrite(v.User), Ky: month.String()}
	only, _ := population.ParseKind(q.Get("loai")) // 0 if no tab is selected
	if only.Group() == population.Health {
		if !pagekit.MayWrite(v.User) {
			return localui.ErrForbidden
		}
		if err := s.LogAccess(r.Context(), v, access.KindHealth, 0); err != nil {
			return err
		}
	}
	page, _ := strconv.Atoi(q.Get("trang"))
	counts := make(map[population.Kind]int)
	err = s.View(r.Context(), func(book *register.View) error {
		kinds := pagekit.EventKinds()
		if only != population.KindHealthChecked { // a round adds a check for everybody, and the page shows only their number
			kinds = slices.DeleteFunc(slices.Clone(kinds), func(k population.Kind) bool { return k == population.KindHealthChecked })
			n, err := book.CountOfPeriod(month, population.KindHealthChecked)
			if err != nil {
				return err
			}
			if n > 0 && pagekit.MayWrite(v.User) {
				counts[population.KindHealthChecked] = n
			}
		}
		var list []population.LiveEntry
		err := book.EntriesOfPeriod(month, func(l population.LiveEntry) bool {
			if review.IsReviewEntry(book, l) || pagekit.MarksDistinct(book, l.Seq, l.Entry) {
				return true
			}
			health := population.GroupOf(l.Entry) == population.Health
			if health && !pagekit.MayWrite(v.User) {
				return true
			}
			counts[l.Entry.Kind()]++
			if only == 0 && !health || l.Entry.Kind() == only { // list health entries only on request
				list = append(list, l)
			}
			return true
		}, kinds...)
		if err != nil {
			return err
		}
		if len(counts) == 0 {
			// Signing advances the working month, so an entry to correct is often in the last signed one.
			for _, other := range slices.Compact([]population.Period{book.LastClosed(), s.WorkingMonth(book).Month, s.ThisMonth()}) {
				if other != 0 && other != month {
					b.Months = append(b.Months, localui.Link{Href: "/bien-dong?ky=" + other.String(), Label: v.Text("events.see", "period", v.Period(other))})
				}
			}
		}
		slices.Reverse(list)
		list = pagekit.OnePerCommand(book, list)
		b.Total = len(list)
		b.Pager = v.Pager(len(list), entriesPerPage, page, func(n int) string {
			to := url.Values{"ky": {b.Ky}, "trang": {strconv.Itoa(n)}}
			if only != 0 {
				to.Set("loai", only.String())
			}
			return "/bien-dong?" + to.Encode()
		})
		for _, l := range list {
			if d := l.Entry.When(); d.Month != 0 && population.PeriodOf(d) < month && !pagekit.IsPriorState(book, l.Entry) {
				b.Late++
			}
		}
		for _, l := range list[b.Pager.From:b.Pager.To] {
			line, err := pagekit.DescribeCommand(v.Localizer, book, l.Seq)
			if err != nil {
				return err
			}
			if only.Group() == population.Health {
				line.MaskNames()
			}
			b.Entries = append(b.Entries, line)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, k := range pagekit.EventKinds() {
		if counts[k] > 0 || k == only {
			tab := pagekit.CountTab{Label: v.Text("kind." + k.String()), Href: "/bien-dong?ky=" + b.Ky + "&loai=" + k.String(), N: counts[k], On: k == only}
			if only == 0 && k.Group() == population.Health {
				b.Health = append(b.Health, tab)
			} else {
				b.Kinds = append(b.Kinds, tab)
			}
		}
	}
	if only != 0 {
		b.Kind = only.String()
	}
	return s.Show(w, v, http.StatusOK, "events", v.Text("events.title"), b)
}

// offerEventMonths sets the picker of the list of entries. It returns the requested month, by default the working month.
func (s *Pages) offerEventMonths(r *http.Request, v *localui.Visit) (month population.Period, err error) {
	q := r.URL.Query()
	err = s.View(r.Context(), func(book *register.View) error {
		working := s.WorkingMonth(book).Month
		q.Set("ky", cmp.Or(q.Get("ky"), working.String()))
		o, err := s.ReportOptions(q)
		if err != nil {
			return err
		}
		month = o.From
		c := localui.PeriodChoice{Path: "/bien-dong", Kinds: localui.Months, Shown: report.Months{From: month, To: month},
			First: cmp.Or(book.Opening().Period, working), Last: max(working, s.ThisMonth())}
		if kind := q.Get("loai"); kind != "" {
			c.Kept = url.Values{"loai": {kind}}
		}
		v.OfferPeriods(c)
		return nil
	})
	return month, err
}

// areasBody is the data of the areas page, with the households of the opened area.
type areasBody struct {
	Areas     []areaLine
	Open      *areaLine
	Homes     *localui.ListView
	CanWrite  bool
	HasFormer bool // an area has a former commune
}

type areaLine struct {
	ID, Name, Collaborator, Former string
	Homes                          int
	Counting                       bool // Homes is not known yet
	Closed                         bool
}

func homesList(w localui.Localizer, book *register.View, homes []*population.Household) *localui.List {
	return &localui.List{Count: len(homes), Columns: []localui.Column{
		{Label: "f.household_number", Class: "lead mono", Name: "ho", Order: func(i int) string { return localui.SortKey(homes[i].Number.String()) }},
		{Label: "areas.head", Name: "chu-ho", Order: func(i int) string { return localui.NameSortKey(w.HouseholdLine(book, homes[i]).Head) }},
		{Label: "f.address", Name: "dia-chi", Order: func(i int) string { return localui.SortKey(homes[i].Address) }},
		{Label: "col.persons", Class: "num", Name: "so-nguoi", Order: func(i int) string { return localui.SortKey(strconv.Itoa(len(book.Members(homes[i].ID)))) }},
	}, Row: func(i int) []localui.Cell {
		h := w.HouseholdLine(book, homes[i])
		return []localui.Cell{{Text: h.Number, Href: h.Href}, {Text: cmp.Or(h.Head, "–"), Href: h.Href}, {Text: h.Address}, {Text: strconv.Itoa(len(book.Members(homes[i].ID)))}}
	}}
}
