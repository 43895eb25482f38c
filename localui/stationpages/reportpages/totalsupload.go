package reportpages

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// A totalsUpload holds the files of earlier reports while the user answers questions about them.
type totalsUpload struct {
	id, login string
	period    report.Months // for the files that name none; may be zero
	files     []formtotals.File
	size      int64
}

// readTotalsUpload reads the upload form. It returns nil if the form has no file.
func readTotalsUpload(r *http.Request, login string) (*totalsUpload, error) {
	parts, err := r.MultipartReader()
	if err != nil {
		return nil, nil // an intervening login dropped the files
	}
	u := &totalsUpload{id: rand.Text(), login: login}
	for {
		part, err := parts.NextPart()
		switch {
		case errors.Is(err, io.EOF) && u.files == nil:
			return nil, nil
		case errors.Is(err, io.EOF):
			return u, nil
		case err != nil:
			return nil, localui.BodyError(err)
		case part.FormName() == "ky":
			text, _ := io.ReadAll(io.LimitReader(part, 32)) // NextPart reports a broken upload
			u.period, _ = report.ParseMonths(string(text))  // if zero, the file must name the period
		case part.FormName() == "tep":
			if len(u.files) == maxFileReports {
				return nil, errTooManyReports
			}
			data, err := bounded.ReadAll(part, tablereader.MaxFile-u.size, localui.ErrTooLarge)
			if err != nil {
				return nil, localui.BodyError(err)
			}
			u.files = append(u.files, formtotals.File{Name: fmt.Sprintf("%.200s", localui.CleanLine(part.FileName())), Data: data})
			u.size += int64(len(data))
		}
	}
}

// totalsUploads keeps the latest uploads in memory. After a loss, the filled table can still be saved.
type totalsUploads struct {
	mu   sync.Mutex
	list []*totalsUpload // newest first
}

const maxTotalsUploads = 8

func (s *totalsUploads) add(u *totalsUpload) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = slices.Insert(s.list, 0, u)
	var size int64
	for i, kept := range s.list {
		size += kept.size
		if size > tablereader.MaxFile || i == maxTotalsUploads {
			s.list = slices.Delete(s.list, i, len(s.list))
			return
		}
	}
}

// find returns nil if the user has no such upload.
func (s *totalsUploads) find(id, login string) *totalsUpload {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.list {
		if u.id == id && u.login == login {
			return u
		}
	}
	return nil
}

func (s *totalsUploads) remove(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = slices.DeleteFunc(s.list, func(u *totalsUpload) bool { return u.id == id })
}
