package reportpages

import (
	"crypto/ed25519"
	"errors"
	"net/http"
	"net/url"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/circular/adopt"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Circulars is the source of the circular files that the province has signed.
type Circulars interface {
	Province() ed25519.PublicKey // as in adopt.Clerk
	// Pending returns the circulars that were received from the hub and are not adopted yet.
	Pending(book *register.View) []adopt.File
}

func (s *Pages) circularRoutes() {
	if s.Circulars == nil {
		return
	}
	s.Handle("GET "+pagekit.CircularPath, access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return s.circularPage(w, r, v, circularBody{Done: r.URL.Query().Get("xong")})
	})
	s.Handle("POST "+pagekit.CircularPath, access.Write, s.circularPreview)
	s.Handle("POST "+pagekit.CircularPath+"/ap-dung", access.Write, s.circularAdopt)
}

func (s *Pages) circularClerk(v *localui.Visit) adopt.Clerk {
	return adopt.Clerk{Station: s.Actions(v), Registrar: s.Registrar, Province: s.Circulars.Province(), By: v.Caller()}
}

// circularBody is the data of the page that adopts the province's forms and code lists.
type circularBody struct {
	Wrong, Detail string // why the file was rejected; Detail is the error text
	Preview       *localui.Preview
	File, Key     string // posted back to adopt the previewed file
	Done          string // name of the circular just adopted
	Adopted       []adoptedLine
	Waiting       []string // received files not yet adopted
}

// circularChange is the data of the rows of a circular's preview.
type circularChange struct {
	*adopt.Change
	Ending int // persons who have a code that is being retired
}

type adoptedLine struct {
	Name string
	Date population.Date
}

func (s *Pages) circularPage(w http.ResponseWriter, r *http.Request, v *localui.Visit, b circularBody) error {
	err := s.View(r.Context(), func(book *register.View) error {
		for _, l := range book.AdoptedCirculars() {
			if e, ok := l.Entry.(population.LayoutAdopted); ok {
				b.Adopted = append(b.Adopted, adoptedLine{e.Name, e.Date})
			}
		}
		for _, w := range s.Circulars.Pending(book) {
			b.Waiting = append(b.Waiting, w.Name)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, localui.FormStatus(b.Wrong), "circular", v.Text("circular.title"), b)
}

// circularPreview shows what an uploaded or received file would change.
func (s *Pages) circularPreview(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	_, file, err := localui.ReadUpload(r)
	if name := r.PostForm.Get("cua-tinh"); name != "" && err == nil {
		err = s.View(r.Context(), func(book *register.View) error {
			for _, w := range s.Circulars.Pending(book) {
				if w.Name == name {
					file = w.File
				}
			}
			return nil
		})
	}
	if err != nil {
		return err
	}
	if len(file) == 0 {
		return s.circularPage(w, r, v, circularBody{Wrong: v.Text("intake.none")})
	}
	change, err := s.circularClerk(v).Preview(r.Context(), file)
	if err != nil {
		return s.circularError(w, r, v, err)
	}
	key, err := s.NewFormKey(v)
	if err != nil {
		return err
	}
	rows := circularChange{Change: change}
	for _, c := range change.Codes {
		rows.Ending += c.Records
	}
	b := circularBody{File: pagekit.EncodeHiddenFile(file), Key: key}
	b.Preview = &localui.Preview{Accepted: change.Name, Rows: rows, Verb: v.Text("circular.adopt"), Back: pagekit.CircularPath}
	return s.circularPage(w, r, v, b)
}

func (s *Pages) circularAdopt(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	key, err := registrar.ParseKey(r.PostForm.Get("key"))
	file, bad := pagekit.DecodeHiddenFile(r.PostForm.Get("tep"))
	if err != nil || bad != nil {
		return localui.ErrBadInput
	}
	change, err := s.circularClerk(v).Adopt(r.Context(), key, file)
	if err != nil {
		return s.circularError(w, r, v, err)
	}
	return localui.Redirect(w, r, pagekit.CircularPath+"?"+url.Values{"xong": {change.Name}}.Encode())
}

// CircularTodos returns the home page's to-do line for circulars that are not adopted yet.
func (s *Pages) CircularTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	if s.Circulars == nil {
		return nil, nil
	}
	n := len(s.Circulars.Pending(book))
	if n == 0 {
		return nil, nil
	}
	return []pagekit.Todo{{Text: v.Text("circular.todo", "n", n), Href: pagekit.CircularPath}}, nil
}

// circularError shows why a file was rejected. It returns any other error unchanged.
func (s *Pages) circularError(w http.ResponseWriter, r *http.Request, v *localui.Visit, err error) error {
	for _, known := range []struct {
		err error
		key string
	}{
		{circular.ErrUnsigned, "circular.unsigned"}, {circular.ErrFormat, "circular.format"}, {report.ErrLayout, "circular.format"},
		{adopt.ErrUnsupported, "circular.newer"}, {adopt.ErrClosed, "circular.closed"}, {adopt.ErrAlreadyAdopted, "circular.again"},
	} {
		if errors.Is(err, known.err) {
			return s.circularPage(w, r, v, circularBody{Wrong: v.Text(known.key), Detail: err.Error()})
		}
	}
	return err
}
