package reportpages

import (
	"bytes"
	"net/http"
	"net/url"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/store/inventory"
	"tramxa/localui"
	"tramxa/localui/printout/document"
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

// letterPage shows the draft of a report's cover letter, with the user's edits in place of the drafted sections.
func (s *Pages) letterPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var b letterBody
	err := s.View(r.Context(), func(book *register.View) error {
		rep, err := s.letterOf(book, r.URL.Query())
		if err != nil {
			return err
		}
		draft, err := s.draftOf(book, rep)
		if err != nil {
			return err
		}
		m := report.Months{From: rep.From, To: rep.To}
		b.Ky, b.Period = m.String(), v.PeriodName(m)
		b.Back = pagekit.ReportURL(m, "")
		edited := s.editedSections(m)
		b.CanSave = s.Documents != nil
		b.Saved = r.URL.Query().Has("xong")
		b.Edited = len(edited) > 0
		b.Damaged = s.AdminPages.IsDamaged(inventory.PapersDir + "/" + letterName(m))
		for _, section := range draft {
			line := letterSection{Section: section, Base: textDigest(section.Text)}
			if e, ok := edited[section.Name]; ok {
				line.Text = e.Text
				if e.isOutdated(section) {
					line.Outdated = strings.Split(section.Text, "\n")
				}
			}
			line.Rows = max(2, 1+strings.Count(line.Text, "\n"))
			line.Shown = textDigest(line.Text)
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

// letterPost saves the edited letter and serves it as a PDF or for Word, unless the user chose only to save
// or discard.
func (s *Pages) letterPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	form, draft, err := s.readLetter(r, r.PostForm)
	if err != nil {
		return s.noForm(w, v, v.Text("letter.title"), err)
	}
	m, action := report.Months{From: form.Report.From, To: form.Report.To}, r.PostForm.Get("viec")
	if s.Documents != nil {
		if err := s.saveLetter(m, draft, r.PostForm); err != nil {
			return err
		}
		if action == "luu" || action == "bo" {
			return localui.Redirect(w, r, pagekit.LetterURL(m)+"&xong=1")
		}
	}
	return s.serveLetter(w, r, v, form, draft, action == "word")
}

// letterDOCX serves the saved letter for Word.
func (s *Pages) letterDOCX(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	form, draft, err := s.readLetter(r, r.URL.Query())
	if err != nil {
		return s.noForm(w, v, v.Text("letter.title"), err)
	}
	return s.serveLetter(w, r, v, form, draft, true)
}

// readLetter returns the printable report that q selects, and the draft of its letter.
func (s *Pages) readLetter(r *http.Request, q url.Values) (form *dsx.Document, draft []reports.Section, err error) {
	err = s.View(r.Context(), func(book *register.View) error {
		now, err := s.letterOf(book, q)
		if err == nil {
			draft, err = s.draftOf(book, now)
		}
		if err == nil {
			form, err = printoutOf(book, now, PDFOptions{Place: s.Place, HeadCode: s.HeadCode})
		}
		return err
	})
	return form, draft, err
}

// serveLetter serves a letter with each section's submitted text, or else the saved one, or else the draft.
// Only the Word file has prompts.
func (s *Pages) serveLetter(w http.ResponseWriter, r *http.Request, v *localui.Visit, form *dsx.Document, draft []reports.Section, word bool) error {
	m := report.Months{From: form.Report.From, To: form.Report.To}
	edited := s.editedSections(m)
	for i, d := range draft {
		section := &draft[i]
		e, saved := edited[d.Name]
		if r.PostForm.Has(d.Name) {
			section.Text = normalText(r.PostForm.Get(d.Name))
		} else if saved {
			section.Text = e.Text
		}
		switch {
		case !word:
			section.Prompt = ""
		case saved && e.Text != "" && e.isOutdated(d):
			section.Prompt = "Số liệu đã thay đổi sau khi sửa đoạn này. Theo số liệu hiện nay: " + d.Text
		case section.Text != "" && section.Text != d.Text:
			section.Prompt = ""
		}
	}
	var out bytes.Buffer
	letter := reports.Letter(form, draft)
	write := letter.WritePDF
	if word {
		write = letter.WriteDOCX
	}
	if err := write(&out); err != nil {
		return err
	}
	if err := s.LogAccess(r.Context(), v, access.KindExport, 0); err != nil {
		return err
	}
	name := "cong-van-" + m.String()
	if word {
		localui.SetAttachment(w, document.DOCXType, name+".docx")
		_, _ = w.Write(out.Bytes())
	} else {
		localui.ServePDF(w, name+".pdf", out.Bytes())
	}
	return nil
}

// Download returns the buttons that make the letter's files. They post the form, so the files have its unsaved text.
func (letterBody) Download() *localui.Download {
	return &localui.Download{Button: "viec", Files: []localui.DownloadFile{{Format: "docx", Value: "word"}}}
}
