package reportpages

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/printout/dsx"
	"tramxa/localui/stationpages/pagekit"
)

// PDFOptions holds the parts of a printed report other than its numbers.
type PDFOptions struct {
	Place    string                           // as stationpages.Options.Place
	HeadCode func(seq uint64) (string, error) // returns the journal's head code; if nil, none is printed
	Author   string                           // author of the report; "" leaves a blank
}

// WriteReport writes a report as a PDF. A signed report shows its signers and date; a report
// whose months are not closed is marked as a draft.
func WriteReport(w io.Writer, book *register.View, rep *report.Report, o PDFOptions) error {
	p, err := printoutOf(book, rep, o)
	if err != nil {
		return err
	}
	return p.Write(w)
}

// printoutOf returns the printable form of a report, with details from the book and the
// circular in force.
func printoutOf(book *register.View, rep *report.Report, o PDFOptions) (*dsx.Document, error) {
	out := circular.ReportSettingsOf(book, rep.To)
	p := &dsx.Document{Report: rep, Author: o.Author, Head: headName(book), Draft: !book.PeriodClosed(rep.To), To: out.Receivers}
	p.Title = signerTitle(book, book.NewestSeq())
	if s := rep.Signed; s != nil {
		p.Title = signerTitle(book, s.Record)
		p.Date, p.Issue, p.Author, p.Head, p.Draft = s.Date, s.Issue, s.Name(signerMaker), s.Name(signerHead), false
	}
	p.Parent, p.Office, p.Town = pagekit.Letterhead(out, o.Place)
	if o.HeadCode != nil {
		code, err := o.HeadCode(uint64(rep.AsOf))
		if err != nil {
			return nil, err
		}
		p.Footer = "Mã sổ " + code
	}
	return p, nil
}

func headName(book *register.View) string {
	heads := slices.DeleteFunc(book.Users(), func(u *population.User) bool { return u.Disabled || u.Role != population.RoleHead })
	if len(heads) != 1 {
		return ""
	}
	return heads[0].Name
}

// ExportReport returns a report as a file in the format csv, xlsx or pdf, and logs the access. If cover
// is true, the file also states the place and how complete its data is.
func ExportReport(ctx context.Context, st access.Station, by access.Caller, o report.Options, format string, cover bool) (rep *report.Report, file []byte, err error) {
	var out bytes.Buffer
	err = st.Read(ctx, by, access.WholeBook, func(book *register.View) (err error) {
		if rep, err = report.Read(book, o); err != nil {
			return err
		}
		if cover {
			rep.Cover = report.CoverOf(book, rep, st.Place, st.Today)
		}
		switch format {
		case "csv":
			return rep.WriteCSV(&out)
		case "xlsx":
			return rep.WriteXLSX(&out)
		}
		return WriteReport(&out, book, rep, PDFOptions{Place: st.Place, HeadCode: st.HeadCode, Author: by.Name})
	})
	if err == nil {
		err = st.Log(ctx, by.Number, access.KindExport, o.Scope.Area)
	}
	if err != nil {
		return nil, nil, err
	}
	return rep, out.Bytes(), nil
}

func (s *Pages) reportPDF(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	o, err := s.ReportOptions(r.URL.Query())
	if err != nil || o.Scope.Area != 0 || o.Layout == report.Overview {
		return localui.ErrNotFound
	}
	m := report.Months{From: o.From, To: o.To}
	_, file, err := ExportReport(r.Context(), s.Actions(v), v.Caller(), o, "pdf", !o.Scope.Whole())
	if err != nil {
		return s.noForm(w, v, v.PeriodName(m), err)
	}
	localui.ServePDF(w, "bao-cao-"+m.String()+".pdf", file)
	return nil
}
