package reportpages

import (
	"errors"
	"fmt"
	"net/url"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// A totalsUpload is the files of earlier reports, while the user answers questions about them.
type totalsUpload struct {
	id     string
	period report.Months // for the files that name none; may be zero
	files  []formtotals.File
}

// newTotalsUpload returns the files of form. period is the one that the user chose with them, or "".
func newTotalsUpload(form localui.UploadForm, period string) *totalsUpload {
	u := &totalsUpload{id: form.Digest}
	u.period, _ = report.ParseMonths(period) // if zero, the file must name the period
	for _, f := range form.Files {
		u.files = append(u.files, formtotals.File{Name: fmt.Sprintf("%.200s", f.Name), Data: f.Data})
	}
	return u
}

// findTotalsUpload returns the upload whose preview has sent answers, or nil if there is none or it is lost.
// The period comes with the answers, because two tabs may show one file for two periods.
func (s *Pages) findTotalsUpload(v *localui.Visit, answers url.Values) (*totalsUpload, error) {
	form, err := s.totalsUploads.Find(v, answers.Get("lan-tai"))
	if errors.Is(err, localui.ErrUploadGone) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return newTotalsUpload(form, answers.Get("ky-tep")), nil
}
