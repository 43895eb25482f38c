package territorypages

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// changeForm is the state that the forms about hamlets, areas and collaborators share.
type changeForm struct {
	Key       string
	Values    url.Values // as submitted
	Date      string
	Error     string
	Questions []pagekit.Finding // soft findings; the form asks for a reason
	asksWho   bool              // the form shows the RenameQuestion
}

// Unasked returns the hidden fields for the reasons whose questions are not shown.
func (f *changeForm) Unasked() []localui.HiddenField {
	return pagekit.UnaskedReasons(f.Values, f.Questions)
}

// newChangeForm returns the state for a request: empty for GET, as submitted for POST.
func (s *Pages) newChangeForm(r *http.Request, v *localui.Visit) (*changeForm, error) {
	f := &changeForm{Values: r.PostForm, Date: s.Today().Vi()}
	if r.PostForm.Has("date") {
		f.Date = r.PostForm.Get("date")
	}
	var err error
	f.Key, err = s.NewFormKey(v)
	return f, err
}

func (f *changeForm) failed() bool { return f.Error != "" || len(f.Questions) > 0 || f.asksWho }

func (f *changeForm) status() int {
	if f.failed() {
		return http.StatusUnprocessableEntity
	}
	return http.StatusOK
}

// day parses the form's date. If the date is invalid, day sets f.Error.
func (f *changeForm) day(w localui.Localizer, today population.Date) population.Date {
	d := ParseDay(f.Date, today)
	if d.IsZero() {
		f.Error = w.Text("territory.bad_date")
	}
	return d
}

// ParseDay returns the day that a user has typed, or the zero Date if text is not a whole date.
func ParseDay(text string, today population.Date) population.Date {
	d, err := population.ParseViDateNear(forms.WithYear(text, today), today)
	if err != nil || !d.Exact() {
		return population.Date{}
	}
	return d
}

func (f *changeForm) ids(field string) []population.ID {
	var list []population.ID
	for _, text := range f.Values[field] {
		if id, err := population.ParseID(text); err == nil && !slices.Contains(list, id) {
			list = append(list, id)
		}
	}
	return list
}

// command returns a command with the reasons that the form gives for soft findings.
func (f *changeForm) command(entries ...population.Entry) registrar.Command {
	var cmd registrar.Command
	for _, e := range entries {
		cmd.Entries = append(cmd.Entries, population.Normalize(e))
	}
	for name := range f.Values {
		rule, ok := strings.CutPrefix(name, "reason.")
		if reason := strings.TrimSpace(f.Values.Get(name)); ok && reason != "" && len(cmd.Confirm) < registrar.MaxConfirm {
			cmd.Confirm = append(cmd.Confirm, population.Confirmation{Rule: rule, Reason: reason})
		}
	}
	return cmd
}

// note adds the findings of a rejected or unconfirmed command to the form, and translates
// registrar errors.
func (f *changeForm) note(v *localui.Visit, a registrar.Result, err error) error {
	switch {
	case errors.Is(err, registrar.ErrForbidden):
		return localui.ErrForbidden
	case errors.Is(err, registrar.ErrBadCommand):
		return errors.Join(localui.ErrBadInput, err)
	case a.Status == registrar.StatusRefused:
		f.Error = pagekit.FindingsText(slices.DeleteFunc(a.Findings, func(x rules.Finding) bool { return !x.Hard }), v.Lang)
	case a.Status == registrar.StatusAsk:
		for _, x := range a.Findings {
			if !slices.ContainsFunc(f.Questions, func(q pagekit.Finding) bool { return q.Rule == x.Rule }) {
				f.Questions = append(f.Questions, pagekit.Finding{Rule: x.Rule, Text: pagekit.FindingText(x, v.Lang), Asks: true, Reason: pagekit.TypedReason(f.Values, x.Rule)})
			}
		}
	}
	return err
}

// submit records the entries that build returns as one command under the form's idempotency key, so a
// resubmitted form is not recorded again. build sets f.Error to reject the form.
func (s *Pages) submit(r *http.Request, v *localui.Visit, f *changeForm, build func(*register.View) ([]population.Entry, error)) error {
	key, err := registrar.ParseKey(f.Values.Get("key"))
	if err != nil {
		return localui.ErrBadInput
	}
	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	var entries []population.Entry
	err = s.View(r.Context(), func(book *register.View) (err error) {
		entries, err = build(book)
		if seqs, used := book.LookupKey(key.Device, key.Seq); used {
			f.Error = v.Text("form.used", "n", seqs[len(seqs)-1])
		}
		return err
	})
	if err != nil || f.failed() {
		return err
	}
	if len(entries) == 0 {
		f.Error = v.Text("territory.unchanged")
		return nil
	}
	cmd := f.command(entries...)
	cmd.Key = key
	a, err := s.Registrar.Record(r.Context(), v.User.Number, cmd)
	return f.note(v, a, err)
}
