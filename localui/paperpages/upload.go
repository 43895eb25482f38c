package paperpages

import (
	"errors"
	"net/http"
	"net/url"

	"tramxa/localui"
	"tramxa/localui/formguard"
	"tramxa/replication/province/paperentry"
)

// maxAnswerBytes limits the answers that come with the files; see firstAnswers.
const maxAnswerBytes = 1 << 20

// upload shows the preview of the chosen files.
func (p *Pages) upload(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	u, err := localui.ReadUploadForm(r)
	if err != nil {
		return p.refuse(w, r, v, http.StatusUnprocessableEntity, err)
	}
	if len(u.Fields.Get("tra-loi")) > maxAnswerBytes {
		return localui.ErrTooLarge
	}
	if len(u.Files) > paperentry.MaxReports {
		return p.refuse(w, r, v, http.StatusUnprocessableEntity, paperentry.ErrTooMany)
	}
	if u.Files == nil {
		return p.showList(w, r, v, http.StatusUnprocessableEntity, v.Text("onpaper.choose_again"))
	}

	return p.importFiles(w, r, v, u, firstAnswers(r, u), true)
}

// firstAnswers returns the answers with which the preview of u begins. If an earlier preview has lost its files, the
// user sends them again together with her answers; see saveUpload.
func firstAnswers(r *http.Request, u localui.UploadForm) url.Values {
	if !u.Fields.Has("tra-loi") {
		return url.Values{"ky": {r.URL.Query().Get("ky")}}
	}

	answers, _ := url.ParseQuery(u.Fields.Get("tra-loi")) // the preview asks again for a damaged answer
	if answers.Get("lan-tai") != u.Digest {               // the answers would go to other reports
		return url.Values{"lan-tai": answers["lan-tai"], "ky": answers["ky"]}
	}
	return answers
}

// reopen shows the latest preview of an upload again, after the browser's Back. It saves nothing.
func (p *Pages) reopen(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	u, err := p.uploads.Find(v, r.Form.Get("lan-tai"))
	if errors.Is(err, localui.ErrUploadGone) {
		return p.showList(w, r, v, http.StatusOK, v.Text("onpaper.choose_again"))
	}
	if err != nil {
		return err
	}

	return p.importFiles(w, r, v, u, u.Fields, true)
}

// saveUpload takes the answers to a preview.
func (p *Pages) saveUpload(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	form := r.PostForm
	u, err := p.uploads.Find(v, form.Get("lan-tai"))
	if errors.Is(err, localui.ErrUploadGone) {
		return p.askForFilesAgain(w, r, v)
	}
	if err != nil {
		return err
	}

	return p.importFiles(w, r, v, u, form, form.Has("xem") || form.Has(gridButton))
}

// askForFilesAgain shows an upload form that carries the posted answers.
func (p *Pages) askForFilesAgain(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	status := http.StatusGone
	if formguard.Of(r).Owner() != "" { // after a refusal, formguard would offer to send the form again, which cannot help
		status = http.StatusOK
	}

	b := struct{ Answers, Period string }{r.PostForm.Encode(), r.PostForm.Get("ky")}
	return p.Site.Show(w, v, status, "paper-again", v.Text("onpaper.title"), b)
}
