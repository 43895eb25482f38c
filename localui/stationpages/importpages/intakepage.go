package importpages

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/lib/i18n"
	"tramxa/localui"
	"tramxa/localui/formguard"
)

func (s *Pages) intakeRoutes(in *intake) {
	at := in.path
	s.Handle("POST "+at+"/tep", access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		name, err := receiveFile(r, in, v.User.Number)
		if errors.Is(err, cryptfile.ErrTooLarge) {
			return localui.ErrTooLarge
		}
		if name == "" && err == nil {
			formguard.Of(r).Refuse()
			return localui.Redirect(w, r, at+"?"+noFileParam+"=1")
		}
		if errors.Is(err, errBusy) { // the page shows the running task
			formguard.Of(r).Refuse()
		} else if err != nil {
			return err
		}
		return localui.Redirect(w, r, at)
	})
	correct := func(r *http.Request, v *localui.Visit, now intakeView) (string, error) {
		return s.correctPost(in, r, v, now)
	}
	s.handleForm(in, "/cot", correct, correct)
	s.handleForm(in, "/bo", func(*http.Request, *localui.Visit, intakeView) (string, error) { return "", in.drop() }, nil)
}

// correctPost applies the form that says how to read the list of in.
func (s *Pages) correctPost(in *intake, r *http.Request, v *localui.Visit, upload intakeView) (next string, err error) {
	read := in.readingOf(upload)
	if read == nil {
		return "", nil
	}
	form := r.PostForm
	kind := form.Get(kindField)
	otherKind := kind != "" && kind != read.kind && read.answers == nil
	if otherKind || form.Has(gridField) {
		form.Del("dong-y") // she has yet to see the new reading
	}
	said := read.corrections(form)
	grid, err := in.point(v.Localizer, upload, read, form, &said)
	if err != nil {
		return "", err
	}
	switch {
	case otherKind:
		upload.Mapping = upload.Mapping.With(said)
		offersOtherMeanings := read.sheet != nil && read.events != isEventKind(kind)
		hasDay := said.Fills()[columnmap.ColEventDate] != "" // so she need not point at a column of days
		upload.Grid = grid || offersOtherMeanings && !hasDay
		return s.setKind(in, upload, kind, v.User.Number)
	case in.imports() && (form.Has(rowsField) || form.Has(acceptSureField) || form.Has(undoSureField)):
		return in.path + "?" + focusParam + "=", s.answerRows(upload, said, form)
	case form.Has("dong-y") && !form.Has("doc-lai"):
		next = in.path + "?" + confirmedParam + "=1"
	}
	return next, in.reread(func(k *intakeState) {
		k.Mapping = k.Mapping.With(said)
		k.Grid = grid
	})
}

const (
	stampField     = "ban"       // the form field that holds intakeState.stamp, and after a dot the preview's fingerprint
	rowsField      = "tung-dong" // the button of the form about single rows
	occupiedParam  = "do-dang"   // tells the page of errOccupied
	staleParam     = "cu"        // tells the page that a form was not applied
	keptParam      = "giu"       // tells the page that only the answers of a form were applied
	confirmedParam = "da-gui"    // tells the page that the user has tried to continue
	noFileParam    = "thieu"     // tells the page that the form had no file
	recordedParam  = "da-ghi"    // the number of events that were just recorded
	tabParam       = "xem"       // the selected tab

	// formWait bounds the time that a form waits for the background task, so that a quick one shows no
	// progress page.
	formWait = 2 * time.Second
)

// A changeFunc applies a form to an uploaded list. It returns the page to show next, or "" for the form's own.
type changeFunc func(r *http.Request, v *localui.Visit, now intakeView) (next string, err error)

// handleForm registers a form that changes an uploaded list. If the form is out of date, its answers
// go to ifStale instead, which must not write to the book. With a nil ifStale such a form changes nothing.
func (s *Pages) handleForm(in *intake, action string, change, ifStale changeFunc) {
	at := in.path
	s.Handle("POST "+at+action, access.Write, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		next, err := func() (string, error) {
			in.posts.Lock()
			defer in.posts.Unlock()
			if running, _ := in.task.State(); running && in.current().Begun {
				return "", nil // the page shows the running import
			}
			stamp, _, _ := strings.Cut(r.PostForm.Get(stampField), ".")
			now := in.current()
			if action != "/bo" { // a file need not be parsed to be dropped
				now = in.settled(r.Context())
			}
			if stamp == "" || stamp == now.stamp() {
				if next, err := change(r, v, now); !errors.Is(err, errStale) {
					return next, err
				}
			}
			next, err := keepAnswers(r, v, now, ifStale)
			page, query, _ := strings.Cut(cmp.Or(next, at), "?")
			return page + "?" + keptParam + "=1&" + query, err
		}()
		switch {
		case errors.Is(err, errBadDate):
			formguard.Of(r).Refuse()
			next = badDateURL
		case errors.Is(err, errOccupied):
			formguard.Of(r).Refuse()
			next = at + "?" + occupiedParam + "=1"
		case errors.Is(err, errStale), errors.Is(err, errBusy):
			formguard.Of(r).Refuse()
			next = at + in.current().staleQuery(r)
		case err != nil:
			return err
		default:
			ctx, cancel := context.WithTimeout(r.Context(), formWait)
			defer cancel()
			in.wait(ctx)
		}
		return localui.Redirect(w, r, cmp.Or(next, at))
	})
}

// receiveFile streams the uploaded file into the intake, so that it is never fully in memory
// nor on disk unencrypted. name is "" if the form has no file.
func receiveFile(r *http.Request, in *intake, by uint32) (name string, err error) {
	for part, err := range localui.UploadParts(r) {
		if err != nil {
			break // the page asks for the file again
		}
		if part.Field != "tep" || part.FileName == "" {
			continue
		}

		err = in.upload(part, intakeState{File: part.FileName, By: by, Round: r.URL.Query().Get("dot")})
		if errors.Is(err, cryptfile.ErrEmpty) {
			return "", nil
		}
		return part.FileName, err
	}
	return "", nil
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

// isFileError reports whether err describes a problem with the file's content. Such errors are
// shown to the user and not logged.
func isFileError(err error) bool {
	var said interface{ Text(lang string) string }
	return errors.As(err, &said) || errors.As(err, new(*i18n.Error))
}

func fileProblem(w localui.Localizer, err error) string {
	var said interface{ Text(lang string) string }
	var translated *i18n.Error
	switch {
	case err == nil:
		return ""
	case errors.As(err, &said):
		return said.Text(w.Lang)
	case errors.As(err, &translated):
		return translated.In(w.Lang)
	case errors.Is(err, cryptfile.ErrNotFound), errors.Is(err, cryptfile.ErrDamaged):
		return w.Text("intake.gone")
	}
	message, _ := w.NotSaved(err, "intake.broken")
	return message
}
