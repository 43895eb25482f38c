package setuppages

import (
	"context"
	"errors"
	"net/http"
	"time"

	"tramxa/localui"
	"tramxa/localui/netview"
	"tramxa/replication/netcheck"
)

// setupStep is one step of the wizard. post stores the input in the state, or records field
// errors and stores nothing.
type setupStep struct {
	slug string
	name string // locale key of the step's name
	done func(s *setup, ctx context.Context) bool
	view func(s *setup, v *setupVisit) (any, error)
	post func(s *setup, v *setupVisit) error
}

func setupSteps() []setupStep {
	return []setupStep{
		{"ngon-ngu", "setup.step.language", func(s *setup, _ context.Context) bool { return s.state.Language != "" }, viewLanguage, postLanguage},
		{"don-vi", "setup.step.unit", func(s *setup, _ context.Context) bool { return s.state.Unit != "" }, viewUnit, postUnit},
		{"dong-ho", "setup.step.clock", clockDone, viewClock, postClock},
		{"may", "setup.step.machine", func(s *setup, _ context.Context) bool { return s.state.Machine }, viewMachine, postMachine},
		{"noi-tinh", "setup.step.hub", func(s *setup, _ context.Context) bool { return s.state.Station != 0 }, viewHub, postHub},
		{"truong-tram", "setup.step.head", func(s *setup, _ context.Context) bool { return s.state.Login != "" && s.password != "" }, viewHead, postHead},
		{"phieu", "setup.step.sheet", sheetDone, viewSheet, postSheet},
		{"du-lieu", "setup.step.data", func(s *setup, _ context.Context) bool { return s.done }, viewData, postData},
		{"xong", "setup.step.done", func(*setup, context.Context) bool { return false }, viewDone, nil},
	}
}

// openStep returns the URL slug of the first setup step that is not done.
func (s *setup) openStep(ctx context.Context) string {
	slug, _ := s.open(ctx)
	return slug
}

func (s *setup) open(ctx context.Context) (string, int) {
	steps := setupSteps()
	for i, st := range steps {
		if s.done && st.post != nil {
			continue
		}
		if !st.done(s, ctx) {
			return st.slug, i
		}
	}
	return steps[len(steps)-1].slug, len(steps) - 1
}

// find returns the requested step. It redirects to the current step instead if the requested
// one is later, or if the setup is done.
func (s *setup) find(v *setupVisit) (step setupStep, index int, ok bool) {
	slug, open := s.open(v.r.Context())
	for i, st := range setupSteps() {
		if st.slug != v.r.PathValue("buoc") {
			continue
		}
		if i > open || s.done && i < open {
			v.redirect(slug)
			return st, i, false
		}
		return st, i, true
	}
	return setupStep{}, 0, true
}

func (s *setup) stepPage(v *setupVisit) error {
	st, i, ok := s.find(v)
	if !ok {
		return nil
	}
	if st.slug == "" {
		return localui.ErrNotFound
	}
	return s.showStep(v, st, i)
}

func (s *setup) showStep(v *setupVisit, st setupStep, i int) error {
	data, err := st.view(s, v)
	if err != nil {
		return err
	}
	if s.district != "" || s.restored { // the station's steps were skipped
		return s.show(v, "setup-done", v.Text(st.name), setupBody{Data: data, Finished: true})
	}
	return s.show(v, "setup-"+pageOf[st.slug], v.Text(st.name), setupBody{At: i + 1, Data: data, Finished: s.done})
}

// pageOf names the template of a step.
var pageOf = map[string]string{"ngon-ngu": "language", "don-vi": "unit", "dong-ho": "clock", "may": "machine", "noi-tinh": "hub",
	"truong-tram": "head", "phieu": "sheet", "du-lieu": "data", "xong": "done"}

// stepPost handles a step's form. It redirects to the next step, or shows the form again with
// its errors.
func (s *setup) stepPost(v *setupVisit) error {
	st, i, ok := s.find(v)
	if !ok {
		return nil
	}
	if st.post == nil {
		return localui.ErrNotFound
	}
	err := st.post(s, v)
	switch {
	case errors.Is(err, errShown):
		return nil
	case err != nil:
		return err
	case len(v.faults) > 0:
		return s.showStep(v, st, i)
	}
	if err := s.save(); err != nil {
		return err
	}
	v.redirect(setupSteps()[i+1].slug)
	return nil
}

var errShown = errors.New("response already written")

// setupBody is the data of every setup page. Data is specific to the page.
type setupBody struct {
	Steps      []stepView
	At, Of     int // step number from 1; 0 for pages outside the steps
	Back       string
	Finished   bool
	Invites    bool   // there is a page for an invitation
	Stolen     bool   // the restore registers new keys
	NoSheet    bool   // it needs no old sheet
	Returns    bool   // there is a page to restore from the hub
	Districts  bool   // there is a page for a district server
	PC         bool   // there is a page for the PC
	Tethered   bool   // the route leads through a phone or USB modem
	OnTool     bool   // see Options.OnTool
	BadSeed    string // see Options.SeedProblem
	Faults     map[string]string
	FirstFault string
	Network    *netview.Result              // may be nil
	Proxy      func() netcheck.ProxySetting // may be nil
	Data       any
}

type stepView struct {
	Number             int
	Slug, Name         string
	Here, Before, Open bool // Open: the user can go back to it
}

// fill adds the progress bar of setup steps, and the link to the previous step.
func (b *setupBody) fill(v *setupVisit) {
	steps := setupSteps()
	b.Of = len(steps)
	for i, st := range steps {
		b.Steps = append(b.Steps, stepView{Number: i + 1, Slug: st.slug, Name: v.Text(st.name), Here: i+1 == b.At, Before: i+1 < b.At, Open: i+1 < b.At && !b.Finished})
	}
	if b.At > 1 && !b.Finished {
		b.Back = "/cai-dat/" + steps[b.At-2].slug
	}
}

func (b setupBody) Fault(field string) string { return b.Faults[field] }

// Auto reports whether a field gets the initial focus: the first invalid field if there is one, and
// otherwise the field for which the template passes true.
func (b setupBody) Auto(field string, meant bool) bool {
	if len(b.Faults) > 0 {
		return field == b.FirstFault
	}
	return meant
}

// FileFocus returns the option of the template function "upload" that focuses the input if it is the first invalid field.
func (b setupBody) FileFocus(field string) string {
	if b.Auto(field, false) {
		return "focus"
	}
	return ""
}

func viewLanguage(s *setup, v *setupVisit) (any, error) {
	var out []localui.OptionView
	for _, lang := range localui.Languages {
		out = append(out, localui.OptionView{Value: lang, Label: s.Locales[lang].Text("setup.language.own"), On: lang == v.Lang})
	}
	return languageView{out, s.o.Version, s.o.Backups != nil || s.o.Restore == nil}, nil
}

type languageView struct {
	Languages []localui.OptionView
	Version   string
	CanBack   bool
}

func postLanguage(s *setup, v *setupVisit) error {
	lang := localui.SupportedLanguage(v.sent("language"))
	if lang == "" {
		v.fieldError("language", "setup.language.pick")
		return nil
	}
	s.state.Language = lang
	http.SetCookie(v.w, &http.Cookie{Name: localui.LangCookie, Value: lang, Path: "/", MaxAge: int((365 * 24 * time.Hour).Seconds()), HttpOnly: true, SameSite: http.SameSiteStrictMode})
	return nil
}
