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

func newTotalsUpload(form localui.UploadForm) *totalsUpload {
	u := &totalsUpload{id: form.Digest, period: chosenPeriod(form)}
	for _, f := range form.Files {
		u.files = append(u.files, formtotals.File{Name: fmt.Sprintf("%.200s", f.Name), Data: f.Data})
	}
	return u
}

// chosenPeriod returns the period that the user chose with the files. If it is zero, each file must name its own.
func chosenPeriod(form localui.UploadForm) report.Months {
	period, _ := report.ParseMonths(form.Fields.Get("ky"))
	return period
}

// findTotalsUpload returns the upload whose preview has sent answers, or nil if there is none or it is lost.
func (s *Pages) findTotalsUpload(v *localui.Visit, answers url.Values) (*totalsUpload, error) {
	form, err := s.totalsUploads.Find(v, answers.Get("lan-tai"))
	if errors.Is(err, localui.ErrUploadGone) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return newTotalsUpload(form), nil
}
