package territorypages

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/users"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type collaboratorsBody struct {
	People   []collaboratorLine
	Vacant   []string // open areas without a collaborator
	History  []historyLine
	Done     bool
	Error    string
	Wait     string // why the data level does not allow changes
	CanWrite bool
	IsHead   bool
}

type collaboratorLine struct {
	territory.Collaborator
	Areas, Login string
}

func (s *Pages) collaboratorsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.collaboratorsShow(w, r, v, http.StatusOK, collaboratorsBody{Done: r.URL.Query().Has("xong")})
}

// collaboratorsShow lists the collaborators with their areas, the vacant areas and the past changes of assignment.
func (s *Pages) collaboratorsShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b collaboratorsBody) error {
	b.CanWrite = pagekit.MayWrite(v.User)
	b.IsHead = v.User.Role == population.RoleHead
	if !s.CanRecord(population.KindAreasAssigned) {
		b.CanWrite = false
		b.Wait = s.DataLevelMessage(v.Localizer)
	}
	err := s.View(r.Context(), func(book *register.View) error {
		m := book.Territory()
		areas := make(map[uint32][]string) // by collaborator; 0 if vacant
		for _, a := range book.Areas() {
			c := m.Area(a.ID, territory.Now).Collaborator
			if !a.Closed {
				areas[c.Number] = append(areas[c.Number], v.AreaName(a))
			}
			history := m.Assignments(a.ID)
			for i := 1; i < len(history); i++ {
				prev, next := history[i-1], history[i]
				nobody := v.Text("collaborators.nobody")
				text := v.Text("collaborators.change", "area", v.AreaName(a),
					"old", cmp.Or(prev.Collaborator.Name, nobody), "new", cmp.Or(next.Collaborator.Name, nobody))
				b.History = append(b.History, historyLine{next.From, text, next.Seq})
			}
		}
		smallsort.StableFunc(b.History, func(x, y historyLine) int { return y.Date.Days() - x.Date.Days() })
		b.Vacant = areas[0]
		for _, c := range m.Collaborators() {
			l := collaboratorLine{Collaborator: c, Areas: strings.Join(areas[c.Number], ", ")}
			if u := book.User(c.User); u != nil {
				l.Login = u.Login
			}
			b.People = append(b.People, l)
		}
		smallsort.StableFunc(b.People, func(x, y collaboratorLine) int {
			return strings.Compare(localui.NameSortKey(x.Name), localui.NameSortKey(y.Name))
		})
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "collaborators", v.Text("collaborators.title"), b)
}

type collaboratorBody struct {
	Form           *changeForm
	Title          string
	Path           string
	Name, Joined   string
	Health, Family []localui.OptionView
	Areas          []localui.OptionView
	Held           []population.ID // when the form was opened; only ticks that differ from these are saved
	Rename         *RenameQuestion
}

var answers = map[string]population.TriState{"co": population.Yes, "khong": population.No}

func answerOptions(w localui.Localizer, on population.TriState) []localui.OptionView {
	return []localui.OptionView{
		{Label: w.Text("collaborators.unknown"), On: on == population.Maybe},
		{Value: "co", Label: w.Text("collaborators.yes"), On: on == population.Yes},
		{Value: "khong", Label: w.Text("collaborators.no"), On: on == population.No},
	}
}

// requestedCollaborator returns the collaborator named in the URL path, or the zero value for a new one.
func requestedCollaborator(r *http.Request, m *territory.Map) (territory.Collaborator, error) {
	if r.PathValue("so") == "moi" {
		return territory.Collaborator{}, nil
	}
	for _, c := range m.Collaborators() {
		if strconv.Itoa(int(c.Number)) == r.PathValue("so") {
			return c, nil
		}
	}
	return territory.Collaborator{}, localui.ErrNotFound
}

func (s *Pages) collaboratorPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	return s.collaboratorShow(w, r, v, f)
}

// collaboratorShow renders the form that adds or edits a collaborator. After a POST it shows the user's input.
func (s *Pages) collaboratorShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, f *changeForm) error {
	if err := s.RequireDataLevel(population.KindCollaboratorDefined); err != nil {
		return err
	}
	b := collaboratorBody{Form: f, Path: r.URL.Path}
	err := s.View(r.Context(), func(book *register.View) error {
		m := book.Territory()
		c, err := requestedCollaborator(r, m)
		if err != nil {
			return err
		}
		b.Title = cmp.Or(c.Name, v.Text("collaborators.new"))
		b.Name, b.Joined = c.Name, c.Joined.Vi()
		ticked := m.AreasOf(c.Number)
		b.Held = ticked
		if r.Method == http.MethodPost {
			b.Held = f.ids("held")
			b.Name, b.Joined = f.Values.Get("name"), f.Values.Get("joined")
			ticked = f.ids("areas")
			c.HealthWorker, c.FamilyWorker = answers[f.Values.Get("health")], answers[f.Values.Get("family")]
		}
		if f.asksWho || RenameAnswer(f.Values) != "" { // the answer outlasts another error or question
			b.Rename = NewRenameQuestion(v.Localizer, m, c, f.Values)
		}
		b.Health, b.Family = answerOptions(v.Localizer, c.HealthWorker), answerOptions(v.Localizer, c.FamilyWorker)
		b.Areas = AreaOptions(v.Localizer, book, c.Number, ticked)
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, f.status(), "collaborator", b.Title, b)
}

// AreaOptions lists the areas that can be assigned to collaborator or user n. An area held by
// another collaborator is labeled with her name, because selecting it reassigns it.
func AreaOptions(w localui.Localizer, book *register.View, n uint32, ticked []population.ID) []localui.OptionView {
	m := book.Territory()
	var out []localui.OptionView
	for _, a := range m.Areas(territory.Now) {
		o := localui.OptionView{Value: a.ID.String(), Label: pagekit.AreaNameOn(w, book, a.ID, territory.Now), On: slices.Contains(ticked, a.ID)}
		if c := a.Collaborator; c.Number != 0 && c.Number != m.Collaborator(n, territory.Now).Number {
			o.Label = w.Text("collaborators.held", "area", o.Label, "name", c.Name)
		}
		if !a.Closed || o.On {
			out = append(out, o)
		}
	}
	return out
}

// collaboratorPost records a collaborator's details, and the areas that she gains or loses.
func (s *Pages) collaboratorPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}

	err = s.submit(r, v, f, func(book *register.View) ([]population.Entry, error) {
		m := book.Territory()
		old, err := requestedCollaborator(r, m)
		if err != nil {
			return nil, err
		}

		edit := f.collaboratorEdit(v.Localizer, old.Number, s.Today())
		if f.failed() {
			return nil, nil
		}

		entries, err := edit.Entries(m, s.Today())
		if err != nil {
			f.asksWho = true
			f.Error, err = EditRefusal(v.Localizer, err)
		}
		return entries, err
	})
	if err != nil {
		return err
	}

	if f.failed() {
		return s.collaboratorShow(w, r, v, f)
	}
	return localui.Redirect(w, r, pagekit.CollaboratorsPath+"?xong=1")
}

// collaboratorEdit parses the form of collaborator n. If a value is invalid, it sets f.Error.
func (f *changeForm) collaboratorEdit(w localui.Localizer, n uint32, today population.Date) users.CollaboratorEdit {
	edit := users.CollaboratorEdit{
		Number:       n,
		HealthWorker: answers[f.Values.Get("health")],
		FamilyWorker: answers[f.Values.Get("family")],
		Areas:        f.ids("areas"),
		Shown:        f.ids("held"),
		From:         f.day(w, today),
		Answer:       RenameAnswer(f.Values),
	}

	var err error
	if edit.Name, err = population.CleanName(f.Values.Get("name")); err != nil || edit.Name == "" {
		f.Error = w.Text("collaborators.bad_name")
	}
	if joined := strings.TrimSpace(f.Values.Get("joined")); joined != "" {
		if edit.Joined, err = population.ParseViDate(joined); err != nil {
			f.Error = w.Text("collaborators.bad_joined")
		}
	}
	return edit
}
