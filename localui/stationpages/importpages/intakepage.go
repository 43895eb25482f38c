package importpages

import (
	"cmp"
	"errors"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/localui"
)

func (s *Pages) intakeRoutes(at string, in *intake) {
	s.Handle("POST "+at+"/tep", access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		name, err := receiveFile(r, in, v.User.Number)
		if errors.Is(err, cryptfile.ErrTooLarge) {
			return localui.ErrTooLarge
		}
		if name == "" && err == nil {
			return localui.Redirect(w, r, at+"?thieu=1")
		}
		if err != nil && !errors.Is(err, errBusy) { // the page shows the running task
			return err
		}
		return localui.Redirect(w, r, at)
	})
	s.handleForm(at, "/cot", in, in.correctPost)
	s.handleForm(at, "/bo", in, func(*http.Request, *localui.Visit, intakeView) (string, error) { return "", in.drop() })
}

func (in *intake) correctPost(r *http.Request, _ *localui.Visit, now intakeView) (string, error) {
	if now.Plan == nil {
		return "", nil
	}
	return "", in.correct(corrections(r.PostForm, now.Plan))
}

const (
	stampField = "ban" // the form field that holds intakeState.stamp, and after a dot the preview's fingerprint
	staleParam = "cu"  // tells the page that a form was not applied

	// formWait bounds the time that a form waits for the background task, so that a quick one shows no
	// progress page.
	formWait = 2 * time.Second
)

// errStale means that a form shows an upload, decisions or a preview that have been replaced.
var errStale = errors.New("the form is out of date")

// A changeFunc applies a form to an uploaded list. It returns the page to show next, or "" for the form's own.
type changeFunc func(r *http.Request, v *localui.Visit, now intakeView) (next string, err error)

// handleForm registers a form of the page at that changes an uploaded list. A form whose stamp is out of
// date changes nothing.
func (s *Pages) handleForm(at, action string, in *intake, change changeFunc) {
	s.Handle("POST "+at+action, access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		next, err := func() (string, error) {
			in.posts.Lock()
			defer in.posts.Unlock()
			if running, _ := in.task.State(); running && in.current().Begun {
				return "", nil // the page shows the running import
			}
			stamp, _, _ := strings.Cut(r.PostForm.Get(stampField), ".")
			if action != "/bo" && in.snapshot().Plan == nil { // the file is parsed again after a restart
				in.wait(r.Context(), 10*formWait)
			}
			now := in.current()
			if stamp != "" && stamp != now.stamp() {
				return "", errStale
			}
			return change(r, v, now)
		}()
		switch {
		case errors.Is(err, errStale), errors.Is(err, errBusy):
			next = at + "?" + staleParam + "=1"
		case err != nil:
			return err
		default:
			in.wait(r.Context(), formWait)
		}
		return localui.Redirect(w, r, cmp.Or(next, at))
	})
}

// receiveFile streams the uploaded file into the intake, so that it is never fully in memory
// nor on disk unencrypted. name is "" if the form has no file.
func receiveFile(r *http.Request, in *intake, by uint32) (name string, err error) {
	parts, err := r.MultipartReader()
	if err != nil {
		return "", nil // an intervening login dropped the file
	}
	for {
		part, err := parts.NextPart()
		if err != nil {
			return "", nil
		}
		if part.FormName() != "tep" || part.FileName() == "" {
			continue
		}
		name = path.Base(strings.ReplaceAll(part.FileName(), `\`, "/"))
		err = in.upload(name, part, by)
		if errors.Is(err, cryptfile.ErrEmpty) {
			return "", nil
		}
		return name, err
	}
}

// planView shows how a list was parsed, for the user to check and correct.
type planView struct {
	At, File  string
	Stamp     string // see intakeState.stamp; may be empty
	Lines     int
	Questions []questionView
	Columns   []columnView
	Doubtful  int // columns with unrecognized values
	Defaults  []questionView
	Unused    []string // headings of the columns that have values and are not read
	Warnings  []string
	Aside     issueList
	Suspect   int // rows and sheets among Aside that may hold persons
	Complete  bool
}

type questionView struct {
	ID, Text string
	Choices  []localui.OptionView
	Headers  []string // the possible answers
	Examples string
	Rows     int
	Values   []valueView // unrecognized values for the user to map
}

type columnView struct {
	Name, Header string
	Means        []localui.OptionView
	Read         bool
	Examples     []columnmap.Example
	Notes        []string
	Filled       int
	Unread       int
	Values       []valueView
}

// valueView is a value from the file and its possible meanings.
type valueView struct {
	Name, Written string
	Count         int
	Options       []localui.OptionView
}

// nameColumn is the ID of the question that asks which column holds the names.
const nameColumn = "name-column"

// maxValues bounds the values of one column that the user is asked to map.
const maxValues = 12

func viewOfPlan(w localui.Localizer, at, file string, p *columnmap.Plan) *planView {
	b := &planView{At: at, File: file, Lines: p.Lines, Unused: unusedOf(p), Aside: skippedRows(p), Complete: p.Complete()}
	for _, x := range p.Warnings {
		b.Warnings = append(b.Warnings, x.Text(w.Lang))
	}
	for _, a := range p.Aside {
		if a.Doubtful() {
			b.Suspect++
		}
	}
	for _, q := range slices.Concat(p.Questions, p.Defaults) {
		v := questionView{ID: q.ID, Rows: q.Rows, Text: q.Text(w.Lang), Examples: strings.Join(q.Examples, " · "), Values: valueViews(w, q.Column, q.Values)}
		if q.ID == nameColumn {
			for _, c := range p.Columns {
				v.Headers = append(v.Headers, c.Header)
			}
		}
		for _, c := range q.Choices {
			v.Choices = append(v.Choices, localui.OptionView{Value: c, Label: q.Choice(c, w.Lang), On: len(q.Choices) == 1 || c == q.Default})
		}
		if q.Default != "" {
			b.Defaults = append(b.Defaults, v)
			continue
		}
		b.Questions = append(b.Questions, v)
	}
	asked := func(c columnmap.Column) bool {
		return slices.ContainsFunc(p.Questions, func(q columnmap.Question) bool { return q.Column == c && len(q.Values) > 0 })
	}
	for _, c := range p.Columns {
		v := columnView{Name: "cot." + c.Header, Header: c.Header, Means: meanings(w, c.Means), Read: c.Used(),
			Examples: c.Examples, Filled: c.Filled, Unread: c.Unread}
		for _, n := range c.Reading {
			v.Notes = append(v.Notes, n.Text(w.Lang))
		}
		if !asked(c.Means) {
			v.Values = valueViews(w, c.Means, c.Values)
		}
		if c.Unread > 0 {
			b.Doubtful++
		}
		b.Columns = append(b.Columns, v)
	}
	return b
}

func meanings(w localui.Localizer, now columnmap.Column) []localui.OptionView {
	now = cmp.Or(now, columnmap.ColSkip)
	var out []localui.OptionView
	for _, c := range append([]columnmap.Column{columnmap.ColSkip}, columnmap.Columns()...) {
		out = append(out, localui.OptionView{Value: string(c), Label: c.Label(w.Lang), On: c == now})
	}
	return out
}

func unusedOf(p *columnmap.Plan) (headings []string) {
	for _, c := range p.UnusedColumns() {
		headings = append(headings, c.Header)
	}
	return headings
}

// skippedRows lists the rows that were not read as persons, the doubtful ones first.
func skippedRows(p *columnmap.Plan) (list issueList) {
	places := p.Locator()
	for _, doubtful := range []bool{true, false} {
		for _, a := range p.Aside {
			if a.Doubtful() != doubtful {
				continue
			}
			l := issueLine{Written: a.Text, Why: storedText{Vi: a.Reason.Text("vi"), En: a.Reason.Text("en")}}
			if l.Sheet, l.Line = places.Locate(a.At); l.Line == 0 {
				l.Rows = a.Rows
			}
			list.add(l)
		}
	}
	return list
}

func valueViews(w localui.Localizer, c columnmap.Column, values []columnmap.CodedValue) []valueView {
	var options []localui.OptionView
	if c == columnmap.ColSex {
		options = []localui.OptionView{{Value: "Nam", Label: w.Text("sex.male")}, {Value: "Nữ", Label: w.Text("sex.female")}}
	}
	for _, it := range codelist.Items(c.List(), population.Date{}) {
		options = append(options, localui.OptionView{Value: it.Vi, Label: codelist.Label(c.List(), it.Code, w.Lang)})
	}
	if options == nil {
		return nil
	}
	var out []valueView
	for _, v := range values[:min(len(values), maxValues)] {
		out = append(out, valueView{Name: "tu." + string(c) + "." + v.Written, Written: v.Written, Count: v.Count, Options: options})
	}
	return out
}

// corrections returns the column and value mappings in a submitted form that differ from the detected ones.
func corrections(form map[string][]string, p *columnmap.Plan) columnmap.Mapping {
	var m columnmap.Mapping
	for name, values := range form {
		kind, rest, _ := strings.Cut(name, ".")
		said := strings.TrimSpace(cmp.Or(values...))
		if said == "" {
			continue
		}
		switch kind {
		case "cot":
			for _, c := range p.Columns {
				if c.Header == rest && string(c.Means) != said && !(c.Means == "" && said == string(columnmap.ColSkip)) {
					_ = m.SetColumn(rest, columnmap.Column(said)) // an unknown column is ignored
				}
			}
		case "tu":
			if c, written, ok := strings.Cut(rest, "."); ok {
				m.SetValue(columnmap.Column(c), written, said)
			}
		case "hoi":
			if rest == nameColumn {
				_ = m.SetColumn(said, columnmap.ColName) // the answer is a column heading
				continue
			}
			if columnmap.ValidAnswer(rest, said) && rest != columnmap.AskDate {
				m.SetAnswer(rest, said)
			}
		}
	}
	return m
}

// isFileError reports whether err describes a problem with the file's content. Such errors are
// shown to the user and not logged.
func isFileError(err error) bool {
	var said interface{ Text(lang string) string }
	return errors.As(err, &said)
}

func fileProblem(w localui.Localizer, err error) string {
	var said interface{ Text(lang string) string }
	switch {
	case err == nil:
		return ""
	case errors.As(err, &said):
		return said.Text(w.Lang)
	case errors.Is(err, cryptfile.ErrNotFound), errors.Is(err, cryptfile.ErrDamaged):
		return w.Text("intake.gone")
	}
	message, _ := w.NotSaved(err, "intake.broken")
	return message
}
