package paperpages

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"

	"tramxa/appliance/lib/bounded"
	"tramxa/localui"
	"tramxa/localui/formguard"
	"tramxa/replication/province/paperentry"
)

// uploads keeps the files of the latest previews in memory. After a loss, the user chooses the files again.
type uploads struct {
	mu   sync.Mutex
	list []upload // oldest first
}

type upload struct {
	id, login string
	files     []paperentry.File
	size      int64
	answers   url.Values // those of an earlier preview whose files were lost
	shown     url.Values // the answers in the latest preview
}

// The limits of all uploads together.
const (
	maxUploads     = 16
	maxUploadBytes = 2 * paperentry.MaxBytes
)

const maxAnswerBytes = 1 << 20

func (s *uploads) add(u upload) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = append(s.list, u)
	var size int64
	for i, kept := range slices.Backward(s.list) {
		if size += kept.size; size > maxUploadBytes || len(s.list)-i > maxUploads {
			s.list = slices.Delete(s.list, 0, i+1)
			return
		}
	}
}

func (s *uploads) find(id, login string) (upload, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.list {
		if u.id == id && u.login == login {
			return u, true
		}
	}
	return upload{}, false
}

// setShown keeps the answers of an upload's preview, for reopen.
func (s *uploads) setShown(u upload, form url.Values) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, kept := range s.list {
		if kept.id == u.id && kept.login == u.login {
			s.list[i].shown = form
		}
	}
}

func (u *upload) read(r *http.Request) error {
	parts, err := r.MultipartReader()
	if err != nil {
		return nil // an intervening login dropped the files
	}
	for {
		part, err := parts.NextPart()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return localui.BodyError(err)
		case part.FormName() == "tra-loi":
			text, err := bounded.ReadAll(part, maxAnswerBytes, localui.ErrTooLarge)
			if err != nil {
				return localui.BodyError(err)
			}
			u.answers, _ = url.ParseQuery(string(text)) // the preview asks again for a damaged answer
			continue
		case part.FileName() == "":
			continue
		case len(u.files) == paperentry.MaxReports:
			return paperentry.ErrTooMany
		}
		data, err := bounded.ReadAll(part, paperentry.MaxBytes-u.size, localui.ErrTooLarge)
		if err != nil {
			return localui.BodyError(err)
		}
		u.files = append(u.files, paperentry.File{Name: localui.CleanLine(part.FileName()), Data: data})
		u.size += int64(len(data))
	}
}

// digest identifies the files and their order, to which the names of a preview's fields refer.
func (u *upload) digest() string {
	h := sha256.New()
	for _, f := range u.files {
		fmt.Fprintf(h, "%q %d ", f.Name, len(f.Data))
		h.Write(f.Data)
	}
	return fmt.Sprintf("%.16x", h.Sum(nil))
}

func (p *Pages) upload(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	u := upload{login: v.User.Login}
	if err := u.read(r); err != nil {
		return p.refuse(w, r, v, http.StatusUnprocessableEntity, err)
	}
	if u.files == nil {
		return p.showList(w, r, v, http.StatusUnprocessableEntity, v.Text("onpaper.choose_again"))
	}
	u.id = u.digest()
	p.uploads.add(u)
	form := u.answers
	if form == nil {
		form = url.Values{"ky": {r.URL.Query().Get("ky")}}
	} else if form.Get("lan-tai") != u.id { // the answers would go to other reports
		form = url.Values{"lan-tai": form["lan-tai"], "ky": form["ky"]}
	}
	return p.importFiles(w, r, v, u, form, true)
}

// reopen shows the latest preview of an upload again, after the browser's Back. It saves nothing.
func (p *Pages) reopen(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	u, ok := p.uploads.find(r.Form.Get("lan-tai"), v.User.Login)
	if !ok {
		return p.showList(w, r, v, http.StatusOK, v.Text("onpaper.choose_again"))
	}
	return p.importFiles(w, r, v, u, u.shown, true)
}

func (p *Pages) saveUpload(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	form := r.PostForm
	u, ok := p.uploads.find(form.Get("lan-tai"), v.User.Login)
	if !ok {
		status := http.StatusGone
		if formguard.Of(r).Owner() != "" { // after a refusal, formguard would offer to send the form again, which cannot help
			status = http.StatusOK
		}
		b := struct{ Answers, Period string }{form.Encode(), form.Get("ky")}
		return p.Site.Show(w, v, status, "paper-again", v.Text("onpaper.title"), b)
	}
	return p.importFiles(w, r, v, u, form, form.Has("xem") || form.Has(gridButton))
}
