package reportpages

import (
	"bytes"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/store/inventory"
	"tramxa/localui"
	"tramxa/localui/printout/dsx"
	"tramxa/localui/reports"
	"tramxa/localui/stationpages/pagekit"
)

// letterBody is the data of the page that edits and prints a report's cover letter.
type letterBody struct {
	Ky, Period, Back string
	Sections         []letterSection

	CanSave, Saved, Edited, Damaged bool
}

type letterSection struct {
	reports.Section
	Rows  int // height of the text area
	Opens []localui.Link

	Base     string   // textDigest of the draft
	Shown    string   // textDigest of Text
	Outdated []string // lines of the draft, if it has changed since the section was edited
}

// letterOf returns the report that the requested letter covers.
func (s *Pages) letterOf(book *register.View, q url.Values) (*report.Report, error) {
	o, err := s.ReportOptions(q)
	if err != nil || !o.Scope.Whole() || otherForm(o) != "" {
		return nil, localui.ErrNotFound
	}
	return report.Read(book, o)
}

// draftOf drafts the letter for a report, comparing it with the previous period and the previous year.
func draftOf(book *register.View, now *report.Report) ([]reports.Section, error) {
	m := report.Months{From: now.From, To: now.To}.Step(-1)
	before, err := report.Read(book, report.Options{From: m.From, To: m.To, Layout: now.Form})
	if errors.Is(err, report.ErrLayout) { // the previous period had no such form
		before, err = nil, nil
	}
	if err != nil {
		return nil, err
	}
	year, err := report.PreviousYear(book, now)
	if err != nil {
		return nil, err
	}
	return reports.DraftLetter(now, before, year), nil
}

func (s *Pages) letterPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b letterBody
	err := s.View(r.Context(), func(book *register.View) error {
		now, err := s.letterOf(book, r.URL.Query())
		if err != nil {
			return err
		}
		draft, err := draftOf(book, now)
		if err != nil {
			return err
		}
		m := report.Months{From: now.From, To: now.To}
		b.Ky, b.Period, b.Back = m.String(), reports.PeriodName(v.Localizer, m), pagekit.ReportURL(m, "")
		edited := s.editedSections(m)
		b.CanSave, b.Saved, b.Edited = s.Documents != nil, r.URL.Query().Has("xong"), len(edited) > 0
		b.Damaged = s.AdminPages.IsDamaged(inventory.PapersDir + "/" + letterName(m))
		for _, section := range draft {
			line := letterSection{Section: section, Base: textDigest(section.Text)}
			if e, ok := edited[section.Name]; ok {
				if line.Text = e.Text; e.Base != line.Base && section.Text != "" {
					line.Outdated = strings.Split(section.Text, "\n")
				}
			}
			line.Rows, line.Shown = max(2, 1+strings.Count(line.Text, "\n")), textDigest(line.Text)
			for _, f := range section.Figures {
				line.Opens = append(line.Opens, localui.Link{Href: b.Back + "&so=" + url.QueryEscape(f.Code) + "#nguoi", Label: f.Label + ": " + v.Num(f.N)})
			}
			b.Sections = append(b.Sections, line)
		}
		return nil
	})
	if err != nil {
		return s.noForm(w, v, v.Text("letter.title"), err)
	}
	return s.Show(w, v, http.StatusOK, "letter", v.Text("letter.title"), b)
}

// letterPDF saves the edited letter and serves it as a PDF, unless the user chose only to save
// or discard.
func (s *Pages) letterPDF(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var out bytes.Buffer
	var m report.Months
	var draft []reports.Section
	saveOnly := s.Documents != nil && (r.PostForm.Get("viec") == "luu" || r.PostForm.Get("viec") == "bo")
	err := s.View(r.Context(), func(book *register.View) error {
		now, err := s.letterOf(book, r.PostForm)
		if err != nil {
			return err
		}
		m = report.Months{From: now.From, To: now.To}
		if draft, err = draftOf(book, now); err != nil || saveOnly {
			return err
		}
		p, err := printoutOf(book, now, PDFOptions{Place: s.Place, HeadCode: s.HeadCode})
		if err != nil {
			return err
		}
		letter := dsx.Letter{Document: *p}
		for _, section := range draft { // use the submitted text
			letter.Sections = append(letter.Sections, dsx.Section{Part: section.Part, Title: section.Title, Text: r.PostForm.Get(section.Name)})
		}
		return letter.Write(&out)
	})
	if err != nil {
		return s.noForm(w, v, v.Text("letter.title"), err)
	}
	if s.Documents != nil {
		if err := s.saveLetter(m, draft, r.PostForm); err != nil {
			return err
		}
	}
	if saveOnly {
		return localui.Redirect(w, r, pagekit.LetterURL(m)+"&xong=1")
	}
	if err := s.LogAccess(r.Context(), v, access.KindExport, 0); err != nil {
		return err
	}
	localui.ServePDF(w, "cong-van-"+m.String()+".pdf", out.Bytes())
	return nil
}
