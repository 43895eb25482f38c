package formpages

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/vitalcert"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/formguard"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/vitalforms"
)

// These encrypted files in Uploads cache the parsed certificates and health checks for a day. The uploaded
// files are not stored.
const (
	vitalFile  = "certificates-1"
	checksFile = "checks-1"
)

func (s *Pages) acceptsCertificates() bool { return s.Uploads != nil && !s.InPractice }

func (s *Pages) vitalRoutes() {
	if !s.acceptsCertificates() {
		return
	}
	s.Handle("GET "+pagekit.VitalPath, access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error { return s.vitalShow(w, r, v, nil) })
	s.Handle("POST "+localui.VitalPath, access.Write, s.vitalUpload)
	s.Handle("POST "+pagekit.VitalPath, access.Write, s.vitalConfirm)
	s.Handle("POST "+pagekit.VitalPath+"/bo", access.Write, s.vitalDrop)
}

func (s *Pages) vitalClerk(v *localui.Visit) vitalforms.Clerk {
	return vitalforms.Clerk{Localizer: v.Localizer, Station: s.Actions(v), Registrar: s.Registrar, By: v.Caller(), Roots: s.Province.SignerRoots()}
}

// storedCertificates returns the uploaded certificates. If they cannot be read, it returns nil
// and the user must upload them again.
func (s *Pages) storedCertificates(name string) (papers []vitalcert.Certificate) {
	f, err := s.Uploads.Get(name)
	if err == nil {
		defer f.Close()
		err = json.NewDecoder(f).Decode(&papers)
	}
	if err != nil && !errors.Is(err, cryptfile.ErrNotFound) {
		s.Log.Warn("localui: cannot read the uploaded certificates", "error", err)
		return nil
	}
	return papers
}

// vitalUpload adds the certificates in the uploaded files to the stored ones. An unreadable
// file does not affect the others.
func (s *Pages) vitalUpload(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if !localui.IsUpload(r) {
		return localui.ErrBadInput
	}
	papers, wrong := append(s.storedCertificates(vitalFile), s.storedCertificates(checksFile)...), []string(nil)
	uploaded := make(map[bool]bool) // by whether the kind is Check
	for part, err := range localui.UploadParts(r) {
		if err != nil {
			return err
		}
		if part.Field == formguard.StampField {
			continue
		}
		if len(wrong) > vitalcert.MaxCertificates {
			wrong = append(wrong, vitalforms.FileErrorText(v.Localizer, part.FileName+" …", vitalcert.ErrTooLarge))
			break
		}
		more, err := vitalcert.Read(part)
		if err == nil {
			papers, err = vitalcert.Merge(papers, more)
		}
		if err != nil {
			wrong = append(wrong, vitalforms.FileErrorText(v.Localizer, part.FileName, err))
			continue
		}
		for _, p := range more {
			uploaded[p.Kind == vitalcert.Check] = true
		}
	}
	papers, checks := vitalcert.Split(papers)
	for name, list := range map[string][]vitalcert.Certificate{vitalFile: papers, checksFile: checks} {
		if !uploaded[name == checksFile] { // writing the list would keep its names for another day
			continue
		}
		b, err := json.Marshal(list)
		if err != nil {
			return err
		}
		if err := s.Uploads.Put(name, bytes.NewReader(b), vitalcert.MaxFile); err != nil {
			return err
		}
	}
	if wrong != nil {
		return s.vitalShow(w, r, v, wrong)
	}
	return localui.Redirect(w, r, pagekit.VitalPath)
}

type vitalBody struct {
	Lines        []vitalLine
	Checks       *checksBody
	Wrong        []string
	Ready, Saved int
	Outlook      pagekit.Outlook // of the ready certificates

	Preview, ChecksPreview localui.Preview // their Rows are a vitalBody with only the certificates, or only the checks
}

type vitalLine struct {
	vitalforms.Proposal
	Signed string
}

func (s *Pages) vitalShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, wrong []string) error {
	b, status, written := vitalBody{Wrong: wrong}, http.StatusOK, 0
	clerk := s.vitalClerk(v)
	clerk.OwnYear = true // the preselected choice
	list, err := clerk.Review(r.Context(), s.storedCertificates(vitalFile), nil, "")
	if err == nil {
		b.Checks, err = s.reviewChecks(r, v)
	}
	if err != nil {
		return err
	}
	var months registrar.Months
	for _, a := range list {
		if a.State == vitalforms.Ready || a.Names {
			b.Ready++
			for _, p := range a.Periods {
				months.Add(p, a.December)
			}
		} else if a.Seq != 0 {
			written++
		}
		b.Lines = append(b.Lines, vitalLine{a, vitalforms.SignatureText(v.Localizer, a.Paper.Signature)})
	}
	err = s.View(r.Context(), func(book *register.View) error {
		b.Outlook = pagekit.NewOutlook(v.Localizer, book, months, nil)
		return nil
	})
	if err != nil {
		return err
	}
	s.AddChanges(r.Context(), v, &b.Outlook, func(t registrar.Trial) error { return vitalforms.Try(t, list) })
	saved, _ := strconv.Atoi(r.Form.Get("saved"))
	b.Saved = min(max(saved, 0), written) // report only entries that exist as saved
	order := []string{vitalforms.Ready, vitalforms.NeedsReview, vitalforms.Altered, vitalforms.NotResident, vitalforms.AlreadyRecorded}
	smallsort.StableFunc(b.Lines, func(x, y vitalLine) int {
		return cmp.Compare(slices.Index(order, x.State), slices.Index(order, y.State))
	})
	b.Preview.Rows = vitalBody{Lines: b.Lines, Outlook: b.Outlook}
	if b.Ready > 0 {
		b.Preview.Verb = v.Text("vital.confirm")
	}
	if b.Checks != nil {
		b.ChecksPreview = b.Checks.preview(v.Localizer)
	}
	if wrong != nil {
		status = http.StatusUnprocessableEntity
	}
	return s.Show(w, v, status, "vital", v.Text("vital.title"), b)
}

// vitalConfirm records the selected birth and death certificates that need no review, or else the health checks.
func (s *Pages) vitalConfirm(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if r.PostForm.Has("kham") {
		return s.vitalShow(w, r, v, nil)
	}
	saved, clerk := 0, s.vitalClerk(v)
	clerk.OwnYear = pagekit.OwnYear(r.PostForm)
	for _, p := range s.storedCertificates(vitalFile) {
		if !slices.Contains(r.PostForm[vitalField], p.ID()) {
			continue
		}
		a, err := clerk.Confirm(r.Context(), p, "")
		if err != nil {
			return err
		}
		if a.State == vitalforms.Recorded {
			saved++
		}
	}
	return localui.Redirect(w, r, fmt.Sprint(pagekit.VitalPath, "?saved=", saved))
}

func (s *Pages) vitalDrop(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
	if err := errors.Join(s.Uploads.Remove(vitalFile), s.Uploads.Remove(checksFile)); err != nil {
		return err
	}
	return localui.Redirect(w, r, pagekit.VitalPath)
}

// fillFromVital fills a form that was opened from a certificate.
func (s *Pages) fillFromVital(book *register.View, v *localui.Visit, q url.Values, f *forms.Form, values url.Values, proposed map[string]bool) {
	if !q.Has(vitalField) || !s.acceptsCertificates() {
		return
	}
	for _, p := range s.storedCertificates(vitalFile) {
		if p.ID() != q.Get(vitalField) {
			continue
		}
		if a := s.vitalClerk(v).Propose(book, p); a.Open() && a.Form.Slug == f.Slug && a.Person.String() == q.Get("nguoi") {
			maps.DeleteFunc(proposed, func(path string, _ bool) bool { return values.Get(path) != a.Values.Get(path) })
			maps.Copy(values, a.Values)
			values.Set(vitalField, a.ID)
		}
	}
}

// vitalField is the URL or form parameter that identifies a certificate.
const vitalField = "chung-nhan"
