package reportpages

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/pagekit"
)

// monthBody is the data of the report page for a month, a quarter or a year to date, with the
// population balance.
type monthBody struct {
	reports.View
	Form     string // "" for the period's default form
	Files    *localui.Download
	Letter   string         // "" for read-only users
	Figures  *localui.Link  // link to the manual figures
	More     []localui.Link // the rarer jobs
	Area     string
	Scope    localui.Choice
	Deadline pagekit.Deadline
	Closed   bool
	Unsigned bool          // a part of the commune in signed months, counted from the current book
	Amended  bool          // Unsigned, and the book was corrected after signing
	Close    *localui.Link // the button that signs the report
	Signed   *signedView
	Longer   []localui.Link // the reports that were just signed with this one
	Code     string         // the row whose persons are listed
	What     string
	Remedy   *localui.Link // to the page that makes the listed persons known
	People   *localui.ListView
	Download *localui.Download
}

// Basis says whether the page shows a signed report or a count of today's book.
func (b monthBody) Basis() coverage.Basis {
	if b.Signed != nil {
		return coverage.AsSigned
	}
	return coverage.AsKnownNow
}

// monthPage shows a period's report. If the parameter so has a row's code, it also lists what the row counts.
func (s *Pages) monthPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o, err := s.pageOptions(r)
	if err != nil {
		s.offerRangeAgain(v, r.URL.Query())
		return s.noForm(w, v, v.Text("months.kind"), err)
	}
	m := report.Months{From: o.From, To: o.To}
	b := monthBody{
		View: reports.View{Health: pagekit.MayWrite(v.User), Ky: m.String(), Period: v.PeriodName(m)},
		Code: r.URL.Query().Get("so"),
		Area: scopeName(o.Scope),
	}
	b.Form = otherForm(o)
	err = s.View(r.Context(), func(book *register.View) error {
		base := url.Values{}
		if b.Area != "" {
			base.Set("diaban", b.Area)
		}
		// The picker comes first, because the refusal of a period without a form needs it too.
		v.OfferPeriods(localui.PeriodChoice{Path: "/thang", Kept: base, Kinds: localui.AllPeriods, Shown: m, First: s.firstOffered(book), Last: s.ThisMonth()})
		rep, err := report.Read(book, o)
		if err != nil {
			return err
		}
		base.Set("ky", b.Ky)
		if b.Form != "" {
			base.Set("mau", o.Layout)
		}
		if o.Issue != 0 {
			base.Set("lan", strconv.Itoa(o.Issue))
		}
		b.Files = &localui.Download{Files: []localui.DownloadFile{
			{Format: "xlsx", Href: "/thang.xlsx?" + base.Encode()},
			{Format: "csv", Href: "/thang.csv?" + base.Encode()},
		}}
		maySign := pagekit.MayWrite(v.User) && o.Scope.Whole() && b.Form == ""
		if o.Scope.Area == 0 && o.Layout != report.Overview {
			b.Files.Print = "/thang.pdf?" + base.Encode()
			if maySign && o.Issue == 0 {
				b.Letter = pagekit.LetterPath + "?" + base.Encode()
				b.Files.Files = append(b.Files.Files, localui.DownloadFile{Format: "docx", Note: v.Text("letter.short"), Href: pagekit.LetterPath + ".docx?" + base.Encode()})
			}
		}
		b.Fill(v.Localizer, rep, "/thang?"+base.Encode())
		if rep.LacksMethodList() && pagekit.MayWrite(v.User) {
			b.MethodLists = &localui.Link{Href: pagekit.MethodListsPath, Label: v.Text("methodlists.open")}
		}
		before, err := report.PreviousYear(book, rep)
		if err != nil {
			return err
		}
		b.SetYearBefore(before)
		if m == report.YearOf(m.From) && pagekit.MayWrite(v.User) && s.CanRecord(population.KindFiguresGiven) {
			b.More = append(b.More, localui.Link{Href: targetsHref(m, ""), Label: v.Text("targets.title")})
		}
		if b.Figures, err = s.figuresLink(v, book, m); err != nil {
			return err
		}
		if !rep.Opened.IsZero() && pagekit.MayWrite(v.User) {
			b.More = append(b.More,
				localui.Link{Href: pagekit.OpeningPath, Label: v.Text("opening.title")},
				localui.Link{Href: pagekit.TotalsPath, Label: v.Text("totals.link")})
		}
		b.Closed = book.PeriodClosed(o.To)
		b.Deadline = s.ReportDeadline(book, m)
		if !o.Scope.Whole() {
			b.Unsigned, b.Amended = report.SignedStatus(book, m)
		}
		if b.Signed, err = s.signedView(r.Context(), book, v, rep, &b.View); err != nil {
			return err
		}
		if r.URL.Query().Has(pagekit.TogetherField) {
			b.Longer = signedLonger(v.Localizer, book, m)
		}
		if key := documentFaults[r.URL.Query().Get("loi")]; key != "" && b.Signed != nil {
			b.Signed.Wrong = v.Text(key)
		}
		if maySign {
			b.Close = s.closeButton(v.Localizer, book, m, b.Signed)
			if b.Close == nil && b.Signed != nil && !b.Signed.Replaced { // no edition is due, but the signers may be wrong
				b.More = append(b.More, localui.Link{Href: "/thang/khoa?ky=" + b.Ky, Label: v.Text("signed.resign")})
			}
		}
		b.More = append(b.More, otherFormLinks(v.Localizer, m, b.Area, rep.Form)...)
		b.Scope, err = scopeChoice(v.Localizer, book, o, rep.PartOfCommune)
		if err != nil {
			return err
		}
		if b.Code == "" {
			return nil
		}
		if ofHealth(rep, b.Code) { // health lists have no download
			if !pagekit.MayWrite(v.User) {
				return localui.ErrForbidden
			}
			if err := s.LogAccess(r.Context(), v, access.KindHealth, 0); err != nil {
				return err
			}
			return s.openRow(&b, book, v.Localizer, rep, o, r.URL.Query())
		}
		if err := s.LogAccess(r.Context(), v, access.List("month"), 0); err != nil {
			return err
		}
		b.Download = s.DownloadButton(v.Localizer, "thang", url.Values{"ky": {b.Ky}, "diaban": {b.Area}, "mau": {base.Get("mau")}, "so": {b.Code}})
		return s.openRow(&b, book, v.Localizer, rep, o, r.URL.Query())
	})
	if err != nil {
		return s.noForm(w, v, b.Period, err)
	}
	return s.Show(w, v, http.StatusOK, "month", v.Text("menu.month"), b)
}

// ofHealth reports whether listing the persons counted in a row reveals health data.
func ofHealth(rep *report.Report, code string) bool {
	code = strings.TrimPrefix(code, report.UnclassifiedPrefix)
	return slices.ContainsFunc(rep.Rows, func(row report.Row) bool { return row.Code == code && reports.IsHealthRow(row) })
}

// openRow adds to b the list of persons counted in the report row with the code b.Code.
func (s *Pages) openRow(b *monthBody, book *register.View, w localui.Localizer, rep *report.Report, o report.Options, q url.Values) error {
	ids, err := report.People(book, o, b.Code)
	if err != nil {
		return localui.ErrNotFound
	}
	for _, row := range rep.Rows {
		if row.Code == b.Code {
			b.What = reports.RowName(w, row)
		} else if report.UnclassifiedPrefix+row.Code == b.Code {
			b.What = unclassifiedHeading(w, row)
			if row.LacksMethodList() {
				b.Remedy = b.MethodLists
			}
		}
	}
	for _, l := range rep.Balance {
		if "balance."+l.Term == b.Code {
			b.What = l.Vi
			if w.Lang == "en" {
				b.What = l.En
			}
		}
	}
	of := url.Values{"ky": {b.Ky}, "so": {b.Code}}
	if b.Area != "" {
		of.Set("diaban", b.Area)
	}
	if b.Form != "" {
		of.Set("mau", o.Layout)
	}
	people := s.PersonList(w, book, ids)
	if ofHealth(rep, b.Code) {
		pagekit.MaskNames(people)
	}
	b.People = people.View(w, "/thang", of, q, "#nguoi")
	return nil
}

// unclassifiedHeading names the list of a row's unclassified persons, and says why they are unknown:
// for example, they have no date of birth, or their area has no family planning list.
func unclassifiedHeading(w localui.Localizer, row report.Row) string {
	name := reports.RowName(w, row)
	personal := row.MissingPersonalFacts(w.Lang)
	switch {
	case !row.LacksMethodList():
		return w.Text("report.unclassified_of", "row", name, "what", personal)
	case personal == "":
		return w.Text("report.unlisted_of", "row", name)
	default:
		return w.Text("report.unclassified_or_unlisted_of", "row", name, "what", personal)
	}
}

// writeMonth exports the persons counted in one row of a report.
func (s *Pages) writeMonth(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	o, err := s.ReportOptions(r.PostForm)
	if err != nil {
		return "", err
	}
	code := r.PostForm.Get("so")
	err = s.View(r.Context(), func(book *register.View) error {
		rep, err := report.Compute(book, o)
		if err != nil {
			return err
		}
		if ofHealth(rep, code) {
			return localui.ErrForbidden
		}
		ids, err := report.People(book, o, code)
		if err != nil {
			return localui.ErrNotFound
		}
		list := s.NewPersonWriter(book, v, out)
		for _, id := range ids {
			list.Add(book.Person(id))
		}
		return list.Err
	})
	return "danh-sach-" + report.Months{From: o.From, To: o.To}.String() + "-" + strings.ReplaceAll(code, ".", "-"), err
}
