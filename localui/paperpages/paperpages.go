// Package paperpages has the pages on which a province enters the reports of communes on paper, and compares them
// with the stations'. The nation does the same for provinces and their hubs. Package hubpages adds them to its site.
package paperpages

import (
	"cmp"
	"embed"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/paperentry"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

//go:embed templates/*.html locale
var pageFiles embed.FS

func init() { localui.RegisterTemplates(pageFiles) }

// Path is the URL path of the list of paper reports.
const Path = "/bao-cao-giay"

// Pages serves the paper reports on the site of a hub or the nation.
type Pages struct {
	Site   *localui.Site
	Office paperentry.Office
	Actor  func(*http.Request, *localui.Visit) staff.Actor

	OfProvinces bool // the Office is the nation's

	uploads localui.PendingUploads // their Fields are the answers of the latest preview
}

// Register adds the pages with handle, which must admit only users with the given permission.
func (p *Pages) Register(handle func(pattern string, need staff.Permission, h localui.Handler)) {
	handle("GET "+Path, staff.SeeOperations, p.list)
	handle("GET "+Path+"/doi-chieu", staff.SeeOperations, p.compare)
	handle("GET "+Path+"/nhap", staff.EnterReports, p.form)
	handle("POST "+Path+"/nhap", staff.EnterReports, p.formPost)
	handle("POST "+Path+"/rut", staff.EnterReports, p.withdraw)
	handle("POST "+Path+"/luy-ke", staff.EnterReports, p.answerRecheck)
	if !p.OfProvinces {
		handle("GET "+bookStartPath, staff.EnterReports, p.bookStart)
		handle("POST "+bookStartPath, staff.EnterReports, p.saveBookStart)
	}
	handle("POST "+Path+"/tep", staff.EnterReports, p.upload)
	handle("POST "+Path+"/luu", staff.EnterReports, p.saveUpload)
	handle("GET "+Path+"/tep", staff.EnterReports, p.reopen)
	handle("GET "+Path+"/luu", staff.EnterReports, p.reopen)
}

// months returns the period that the request names, or else the month that is due.
func (p *Pages) months(r *http.Request) (report.Months, error) {
	m, err := paperentry.ParsePeriod(r.Form.Get("ky"), p.Office.Now())
	if err != nil {
		return m, localui.ErrNotFound
	}
	return m, nil
}

// offered returns the months whose reports the pages offer: from January two years ago until this month.
func (p *Pages) offered() (first, last population.Period) {
	last = population.PeriodOf(submissions.VietnamDate(p.Office.Now()))
	return population.MonthPeriod(last.Year()-2, 1), last
}

// OfferForms offers the months from first to last, and those of their quarters and years that have a form.
func OfferForms(v *localui.Visit, page string, shown report.Months, first, last population.Period) {
	for shown.From != shown.To && first < last && !submissions.HasBoard(report.YearOf(first)) {
		first = report.YearOf(first).To.Next()
	}
	v.OfferPeriods(localui.PeriodChoice{Path: page, Kinds: localui.Months | localui.Quarters | localui.Years, Shown: shown, First: first, Last: last})
	for i, y := range v.Picker.Years {
		if !submissions.HasBoard(report.YearOf(population.MonthPeriod(y.Year, 1))) {
			v.Picker.Years[i].Longer = nil
		}
	}
}

// periods returns the periods that an uploaded report may be of, newest first, and the chosen one if that is another.
func (p *Pages) periods(w localui.Localizer, chosen report.Months) (options []localui.OptionView) {
	var all []report.Months
	first, last := p.offered()
	for month := last; month >= first; month-- {
		for _, m := range slices.Backward(paper.PeriodsEnding(month)) {
			if m.Form() != "" || paperentry.IsPastYear(m, last.First()) {
				all = append(all, m)
			}
		}
	}
	if chosen.To != 0 && !slices.Contains(all, chosen) {
		all = append(all, chosen)
	}
	for _, m := range all {
		options = append(options, localui.OptionView{Value: m.String(), Label: w.PeriodName(m), On: m == chosen})
	}
	return options
}

// refusal returns the text of an error that the user can correct. It returns any other error.
func refusal(w localui.Localizer, err error) (string, error) {
	if e, ok := errors.AsType[*i18n.Error](err); ok {
		return e.In(w.Lang), nil
	}
	return "", err
}

type listBody struct {
	Period           string
	Lines            []paperentry.Line
	Entered, Missing int              // communes with a paper report, and with neither that nor a station
	Changed          *paperentry.Line // the report that the user has just changed
	Next             string           // the code of the commune to type next
	Rechecks         []paperentry.Recheck
	Doubts           []DoubtView
	Books            map[string]string // the decisions about books, by commune code
	Decided          *paperentry.Line  // the commune about whose book the user has just decided
	PastYear         bool              // the period takes the office's own total
	BeforeMergers    bool
	MayEnter         bool
	OfProvinces      bool
	Error            string
}

func (p *Pages) list(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return p.showList(w, r, v, http.StatusOK, "")
}

// showList lists the communes with their paper reports of a period, and counts the entered and missing reports.
func (p *Pages) showList(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, message string) error {
	m, err := p.months(r)
	if err != nil {
		return err
	}
	first, last := p.offered()
	v.OfferPeriods(localui.PeriodChoice{Path: Path, Kinds: localui.AllPeriods &^ localui.Ranges, Shown: m, First: first, Last: last})
	b := listBody{Period: m.String(), MayEnter: p.Actor(r, v).Role.May(staff.EnterReports), Error: message, OfProvinces: p.OfProvinces}
	b.PastYear = paperentry.IsPastYear(m, last.First())
	b.BeforeMergers = paperentry.BeginsBeforeMergers(m)
	if b.Lines, err = paperentry.List(r.Context(), p.Office, m); err != nil {
		return err
	}
	if b.Rechecks, err = paperentry.Rechecks(r.Context(), p.Office, m); err != nil {
		return err
	}
	doubts, err1 := paperentry.DoubtsAround(r.Context(), p.Office, m)
	starts, err2 := paperentry.ListBookStarts(r.Context(), p.Office)
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	b.Doubts = DoubtViews(v.Localizer, doubts, m, b.MayEnter)
	b.Books = bookTags(v.Localizer, starts)
	smallsort.Func(b.Lines, func(a, b paperentry.Line) int { return cmp.Compare(localui.SortKey(a.Name), localui.SortKey(b.Name)) })
	for _, l := range b.Lines {
		switch {
		case l.IsOwn():
		case l.Report != nil && !l.Report.Withdrawn:
			b.Entered++
		case !l.HasFigures() && l.Merged.IsZero() && !l.IsPart():
			b.Missing++
			b.Next = cmp.Or(b.Next, l.Code)
		}
		if l.Code == r.Form.Get("da-chon") {
			b.Decided = &l
		}
		if l.Report != nil && l.Code == r.Form.Get("xong") {
			b.Changed, b.Next = &l, ""
		}
	}
	return p.Site.Show(w, v, status, "paper-list", v.Text("onpaper.title"), b)
}

// backToList redirects to the list, which confirms the change of the request's report.
func backToList(w http.ResponseWriter, r *http.Request, m report.Months) error {
	return localui.Redirect(w, r, Path+"?"+url.Values{"ky": {m.String()}, "xong": {r.Form.Get("xa")}}.Encode())
}
