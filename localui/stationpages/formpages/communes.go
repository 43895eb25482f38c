package formpages

import (
	"bytes"
	"errors"
	"net/http"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/lib/tablereader"
	"tramxa/localui"
)

// communesBody is the data of the page that imports the national list of communes.
type communesBody struct {
	communes.Size
	Local   bool // a part of the list was imported here
	Taken   int  // rows of the file just imported
	Problem string
	Notes   []string
}

func (s *Pages) communesRoutes() {
	if s.Communes == nil {
		return
	}
	s.Handle("GET "+localui.CommunesPath, access.Write, func(w http.ResponseWriter, _ *http.Request, v *localui.Visit) error {
		return s.showCommunes(w, v, communesBody{})
	})
	s.Handle("POST "+localui.CommunesPath, access.Write, s.importCommunes)
	s.Handle("POST "+localui.CommunesPath+"/bo", access.Write, func(w http.ResponseWriter, r *http.Request, _ *localui.Visit) error {
		if err := s.Communes.SetLocal(nil); err != nil {
			return err
		}
		return localui.Redirect(w, r, localui.CommunesPath)
	})
}

func (s *Pages) showCommunes(w http.ResponseWriter, v *localui.Visit, b communesBody) error {
	merged, local := s.Communes.Lists()
	b.Size, b.Local = merged.Size(), local != nil
	status := http.StatusOK
	if b.Problem != "" {
		status = http.StatusUnprocessableEntity
	}
	return s.Show(w, v, status, "communes", v.Text("communes.title"), b)
}

func (s *Pages) importCommunes(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, data, err := localui.ReadUpload(r)
	if err != nil {
		return err
	}
	f, err := communes.Read(bytes.NewReader(data))
	b := communesBody{Notes: f.Review.Notes(v.Lang)}
	if unread, ok := errors.AsType[*tablereader.Error](err); ok {
		b.Problem = unread.Text(v.Lang)
	} else if n := len(f.Invalid); n > 0 {
		b.Problem = v.Text("communes.invalid", "n", v.Num(n))
		for _, line := range f.Invalid[:min(n, 10)] {
			b.Notes = append(b.Notes, v.Text("communes.line", "n", line.Line, "why", line.Err.Error()))
		}
	} else if err != nil || f.List.Empty() {
		b.Problem = v.Text("communes.not_list")
	} else {
		_, local := s.Communes.Lists()
		if err := s.Communes.SetLocal(local.With(f.List)); err != nil {
			return err
		}
		b.Taken = f.Valid
	}
	return s.showCommunes(w, v, b)
}
