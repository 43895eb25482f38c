package askpages

import (
	"net/http"
	"net/url"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
	"tramxa/localui/querypages"
	"tramxa/localui/stationpages/pagekit"
)

// byHamletFormat is the value of formatParam for a PDF in which each hamlet starts a page.
const byHamletFormat = "pdf-thon"

var errTooLong = i18n.NewError("Danh sách dài quá. Hãy chia theo thôn rồi tải từng thôn.", "The list is too long. Group it by hamlet and download each hamlet.")

// fileRows collects the rows of a list in a file. It implements tablewriter.Writer.
type fileRows struct{ *querypages.File }

func (f fileRows) Row(texts ...string) error {
	if f.Heads == nil {
		f.Heads = slices.Clone(texts)
		return nil
	}
	cells := make([]tablewriter.Cell, len(texts))
	for i, text := range texts {
		cells[i].Text = text
	}
	f.Rows = append(f.Rows, cells)
	return nil
}

func (fileRows) SetNumericColumns(...int) {}
func (fileRows) Close() error             { return nil }

// listDownload returns the button that downloads the list with the given parameters, or nil if the user may not.
func (s *Pages) listDownload(v *localui.Visit, l *listing, params url.Values) *localui.Download {
	d := &localui.Download{Action: querypages.ListPath + "?" + params.Encode(), Tap: s.InPractice}
	d.Files = []localui.DownloadFile{{Format: "xlsx"}, {Format: "pdf"}, {Format: "pdf", Value: byHamletFormat, Note: v.Text("asklist.by_hamlet")}}
	for _, p := range Purposes(v.Caller(), l.health()) {
		d.Purposes = append(d.Purposes, localui.OptionView{Value: p, Label: v.Text("purpose." + p)})
	}
	if d.Purposes == nil {
		return nil
	}
	return d
}

func (s *Pages) downloadList(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	params, format, purpose := r.URL.Query(), r.PostForm.Get(formatParam), r.PostForm.Get(purposeParam)
	if format != "xlsx" && format != "pdf" && format != byHamletFormat {
		return localui.ErrBadInput
	}
	today := s.Today()
	f := &querypages.File{Name: "danh-sach-" + today.String(), Labels: 1, Footer: v.Text("ask.footer", "place", s.Place, "day", today.Vi())}
	l, err := s.listing(r.Context(), v, params, Access{Download: true, Purpose: purpose}, func(l *listing) error {
		if l.Count > pagekit.MaxExport {
			return errTooLong
		}
		return l.Write(v.Localizer, params, fileRows{f})
	})
	if err != nil {
		return s.showError(w, v, err)
	}
	f.Title = l.title(v.Localizer)
	notes := []string{l.table.Sentence.In(v.Lang), l.cell, l.caveat(v.Localizer)}
	if format == byHamletFormat {
		format, f.Parts = "pdf", l.byHamlet(v.Localizer, f.Rows)
		if l.cell == "" && notes[2] != "" {
			notes[2] = v.Text("asklist.whole") + " " + notes[2]
		}
	}
	notes = append(notes, l.notes(v.Localizer, today)...)
	f.Notes = slices.DeleteFunc(append(notes, v.Text("asklist.confidential")), func(s string) bool { return s == "" })
	return f.Send(w, format)
}

// byHamlet divides rows, which are those of l.shown, among their hamlets.
func (l *listing) byHamlet(w localui.Localizer, rows [][]tablewriter.Cell) (parts []querypages.Part) {
	var hamlets []query.Value
	indexes := make(map[string][]int) // by the key of a hamlet
	for i, row := range l.shown {
		if indexes[row.hamlet.Key] == nil {
			hamlets = append(hamlets, row.hamlet)
		}
		indexes[row.hamlet.Key] = append(indexes[row.hamlet.Key], i)
	}
	for _, h := range hamlets {
		var part querypages.Part
		maybe := 0
		for _, i := range indexes[h.Key] {
			part.Rows = append(part.Rows, rows[i])
			if l.shown[i].maybe {
				maybe++
			}
		}
		part.Title = h.Label.In(w.Lang) + ": " + l.amount(w, len(part.Rows), maybe)
		parts = append(parts, part)
	}
	return parts
}
