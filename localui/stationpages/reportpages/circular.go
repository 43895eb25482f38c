package reportpages

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/reporting/circular/adopt"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// Circulars looks at signed files of the province and adopts them. Errors are those of
// package adopt.
type Circulars interface {
	Look(ctx context.Context, file []byte) (*adopt.Change, error)
	Adopt(ctx context.Context, actor uint32, key registrar.Key, file []byte) (*adopt.Change, error)
	// Waiting are those that came from the province by themselves and are not adopted yet.
	Waiting(book *register.View) []Circulated
}

// Circulated is a signed file that the province gave out.
type Circulated struct {
	Name string // of the file
	File []byte
}

func (s *Pages) circularRoutes() {
	if s.Circulars == nil {
		return
	}
	s.Handle("GET "+pagekit.CircularPath, pagekit.RolesWrite, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return s.circularPage(w, r, v, circularBody{Done: r.URL.Query().Get("xong")})
	})
	s.Handle("POST "+pagekit.CircularPath, pagekit.RolesWrite, s.circularLook)
	s.Handle("POST "+pagekit.CircularPath+"/ap-dung", pagekit.RolesWrite, s.circularAdopt)
}

// circularBody is the page of forms and code lists that came from the province.
type circularBody struct {
	Wrong, Detail string // why the file is not taken; Detail in the words of the program
	Change        *adopt.Change
	File, Key     string // of Change, sent back when it is adopted
	Done          string // the name of what was adopted just now
	Adopted       []adoptedLine
	Waiting       []string // files of the province that lie here
	Ending        int      // persons who have a code that ends
}

type adoptedLine struct {
	Name string
	Date population.Date
}

func (s *Pages) circularPage(w http.ResponseWriter, r *http.Request, v *localui.Visit, b circularBody) error {
	err := s.View(r.Context(), func(book *register.View) error {
		for _, l := range book.Layouts() {
			if e, ok := l.Entry.(population.LayoutAdopted); ok {
				b.Adopted = append(b.Adopted, adoptedLine{e.Name, e.Date})
			}
		}
		for _, w := range s.Circulars.Waiting(book) {
			b.Waiting = append(b.Waiting, w.Name)
		}
		return nil
	})
	if err != nil {
		return err
	}
	status := http.StatusOK
	if b.Wrong != "" {
		status = http.StatusUnprocessableEntity
	}
	return s.Show(w, v, status, "circular", v.Text("circular.title"), b)
}

// circularLook shows what an uploaded file would change.
func (s *Pages) circularLook(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	file, err := pagekit.ReadUpload(r, circular.MaxFile)
	if name := r.PostForm.Get("cua-tinh"); name != "" && err == nil {
		err = s.View(r.Context(), func(book *register.View) error {
			for _, w := range s.Circulars.Waiting(book) {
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
	change, err := s.Circulars.Look(r.Context(), file)
	if err != nil {
		return s.circularWrong(w, r, v, err)
	}
	key, err := s.NewFormKey(v)
	if err != nil {
		return err
	}
	b := circularBody{Change: change, File: pagekit.PackFile(file), Key: key}
	for _, c := range change.Codes {
		b.Ending += c.Records
	}
	return s.circularPage(w, r, v, b)
}

func (s *Pages) circularAdopt(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	key, err := registrar.ParseKey(r.PostForm.Get("key"))
	file, bad := pagekit.UnpackFile(r.PostForm.Get("tep"))
	if err != nil || bad != nil {
		return localui.ErrBadInput
	}
	change, err := s.Circulars.Adopt(r.Context(), v.User.Number, key, file)
	if err != nil {
		return s.circularWrong(w, r, v, err)
	}
	http.Redirect(w, r, pagekit.CircularPath+"?"+url.Values{"xong": {change.Name}}.Encode(), http.StatusSeeOther)
	return nil
}

// CircularTodos are those of the province that nobody adopted yet.
func (s *Pages) CircularTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	if s.Circulars == nil {
		return nil, nil
	}
	n := len(s.Circulars.Waiting(book))
	if n == 0 {
		return nil, nil
	}
	return []pagekit.Todo{{Text: v.Text("circular.todo", "n", n), Href: pagekit.CircularPath}}, nil
}

// circularWrong says why a file is not taken, if that lies in the file.
func (s *Pages) circularWrong(w http.ResponseWriter, r *http.Request, v *localui.Visit, err error) error {
	for _, known := range []struct {
		err error
		key string
	}{
		{circular.ErrUnsigned, "circular.unsigned"}, {circular.ErrFormat, "circular.format"}, {report.ErrLayout, "circular.format"},
		{adopt.ErrNewer, "circular.newer"}, {adopt.ErrClosed, "circular.closed"}, {adopt.ErrAgain, "circular.again"},
	} {
		if errors.Is(err, known.err) {
			return s.circularPage(w, r, v, circularBody{Wrong: v.Text(known.key), Detail: err.Error()})
		}
	}
	return err
}
