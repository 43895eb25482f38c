package stationpages

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
)

// collaboratorsAt lists the collaborators and their areas.
const collaboratorsAt = "/cong-tac-vien"

// collaboratorName returns the name of an area's collaborator on a day, or "".
func collaboratorName(book *register.View, area population.ID, on population.Date) string {
	return book.Territory().Area(area, on).Collaborator.Name
}

// areaNameOn names an area with the number and hamlet that it had on a day.
func areaNameOn(w localui.Words, book *register.View, area population.ID, on population.Date) string {
	a := book.Territory().Area(area, on)
	return w.AreaName(&population.Area{Number: a.Number, Hamlet: a.HamletName})
}

type collaboratorsBody struct {
	People   []collaboratorLine
	Vacant   []string // open areas without a collaborator
	History  []historyLine
	Done     bool
	Error    string
	Wait     string // why nothing can be changed here yet
	CanWrite bool
	IsHead   bool
}

type collaboratorLine struct {
	territory.Collaborator
	Areas, Login string
}

func (s *station) collaboratorsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.collaboratorsShow(w, r, v, http.StatusOK, collaboratorsBody{Done: r.URL.Query().Has("xong")})
}

func (s *station) collaboratorsShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b collaboratorsBody) error {
	b.CanWrite, b.IsHead = mayWrite(v.User), v.User.Role == population.RoleHead
	if !s.writes(population.KindAreasAssigned) {
		b.CanWrite, b.Wait = false, s.levelWait(v.Words)
	}
	err := s.view(r.Context(), func(book *register.View) error {
		m := book.Territory()
		areas := make(map[uint32][]string)
		for _, a := range book.Areas() {
			if c := m.Area(a.ID, territory.Now).Collaborator; !a.Closed {
				areas[c.Number] = append(areas[c.Number], v.AreaName(a))
			}
			history := m.Assignments(a.ID)
			for i, now := range history[min(1, len(history)):] {
				nobody := v.Text("collaborators.nobody")
				text := v.Text("collaborators.change", "area", v.AreaName(a), "old", cmp.Or(history[i].Collaborator.Name, nobody), "new", cmp.Or(now.Collaborator.Name, nobody))
				b.History = append(b.History, historyLine{now.From, text, now.Seq})
			}
		}
		slices.SortStableFunc(b.History, func(x, y historyLine) int { return y.Date.Days() - x.Date.Days() })
		b.Vacant = areas[0]
		for _, c := range m.Collaborators() {
			l := collaboratorLine{Collaborator: c, Areas: strings.Join(areas[c.Number], ", ")}
			if u := book.User(c.User); u != nil {
				l.Login = u.Login
			}
			b.People = append(b.People, l)
		}
		slices.SortStableFunc(b.People, func(x, y collaboratorLine) int { return strings.Compare(orderOfName(x.Name), orderOfName(y.Name)) })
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
}

// answers maps the values of a yes/no/unknown field.
var answers = map[string]population.Tri{"co": population.Yes, "khong": population.No}

func answerOptions(w localui.Words, on population.Tri) []localui.OptionView {
	return []localui.OptionView{
		{Label: w.Text("collaborators.unknown"), On: on == population.Maybe},
		{Value: "co", Label: w.Text("collaborators.yes"), On: on == population.Yes},
		{Value: "khong", Label: w.Text("collaborators.no"), On: on == population.No},
	}
}

// collaboratorAsked returns the collaborator that the path names; for "moi", the zero one.
func collaboratorAsked(r *http.Request, m *territory.Map) (territory.Collaborator, error) {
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

func (s *station) collaboratorPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	return s.collaboratorShow(w, r, v, f)
}

func (s *station) collaboratorShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, f *changeForm) error {
	if err := s.requireLevel(population.KindCollaboratorDefined); err != nil {
		return err
	}
	b := collaboratorBody{Form: f, Path: r.URL.Path}
	err := s.view(r.Context(), func(book *register.View) error {
		m := book.Territory()
		c, err := collaboratorAsked(r, m)
		if err != nil {
			return err
		}
		b.Title, b.Name, b.Joined = cmp.Or(c.Name, v.Text("collaborators.new")), c.Name, c.Joined.Vi()
		ticked := m.AreasOf(c.Number)
		if b.Held = ticked; r.Method == http.MethodPost {
			b.Held = f.ids("held")
			b.Name, b.Joined, ticked = f.Values.Get("name"), f.Values.Get("joined"), f.ids("areas")
			c.HealthWorker, c.FamilyWorker = answers[f.Values.Get("health")], answers[f.Values.Get("family")]
		}
		b.Health, b.Family = answerOptions(v.Words, c.HealthWorker), answerOptions(v.Words, c.FamilyWorker)
		b.Areas = areaOptions(v.Words, book, c.Number, ticked)
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, f.status(), "collaborator", b.Title, b)
}

// areaOptions lists the areas that collaborator or user n can be given. An area that
// somebody else has carries her name, because ticking it takes it from her.
func areaOptions(w localui.Words, book *register.View, n uint32, ticked []population.ID) []localui.OptionView {
	m := book.Territory()
	var out []localui.OptionView
	for _, a := range m.Areas(territory.Now) {
		o := localui.OptionView{Value: a.ID.String(), Label: areaNameOn(w, book, a.ID, territory.Now), On: slices.Contains(ticked, a.ID)}
		if c := a.Collaborator; c.Number != 0 && c.Number != m.Collaborator(n, territory.Now).Number {
			o.Label = w.Text("collaborators.held", "area", o.Label, "name", c.Name)
		}
		if !a.Closed || o.On {
			out = append(out, o)
		}
	}
	return out
}

func (s *station) collaboratorPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	err = s.submit(r, v, f, func(book *register.View) ([]population.Entry, error) {
		m := book.Territory()
		old, err := collaboratorAsked(r, m)
		if err != nil {
			return nil, err
		}
		day, c := f.day(v.Words, s.today()), old
		c.Number = cmp.Or(c.Number, m.NextCollaborator())
		c.HealthWorker, c.FamilyWorker = answers[f.Values.Get("health")], answers[f.Values.Get("family")]
		if c.Name, err = population.CleanName(f.Values.Get("name")); err != nil || c.Name == "" {
			f.Error = v.Text("collaborators.bad_name")
		}
		if c.Joined = (population.Date{}); strings.TrimSpace(f.Values.Get("joined")) != "" {
			if c.Joined, err = population.ParseViDate(strings.TrimSpace(f.Values.Get("joined"))); err != nil {
				f.Error = v.Text("collaborators.bad_joined")
			}
		}
		var entries []population.Entry
		if c != old {
			entries = append(entries, c.Entry(day))
		}
		held, shown, ticked := m.AreasOf(c.Number), f.ids("held"), f.ids("areas")
		gained, lost := without(ticked, slices.Concat(held, shown)), without(without(shown, ticked), without(shown, held))
		if len(entries)+len(gained)+len(lost) == 0 && day != s.today() { // only the date is new: she began earlier
			gained = slices.DeleteFunc(held, func(id population.ID) bool {
				return m.Area(id, day).Collaborator.Number == c.Number && m.Assignments(id)[0].From.After(day) != population.Yes
			})
		}
		if len(gained) > 0 {
			entries = append(entries, population.AreasAssigned{Collaborator: c.Number, Areas: gained, Date: day})
		}
		if len(lost) > 0 {
			entries = append(entries, population.AreasAssigned{Areas: lost, Date: day})
		}
		return entries, nil
	})
	if err != nil {
		return err
	}
	if f.failed() {
		return s.collaboratorShow(w, r, v, f)
	}
	http.Redirect(w, r, collaboratorsAt+"?xong=1", http.StatusSeeOther)
	return nil
}

func without(ids, drop []population.ID) []population.ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id population.ID) bool { return slices.Contains(drop, id) })
}

// collaboratorValue is how the area form names a collaborator: by her user number if she has one.
func collaboratorValue(c territory.Collaborator) string {
	return strconv.FormatUint(uint64(cmp.Or(c.User, c.Number)), 10)
}

// collaboratorOptions lists whom the area form offers.
func collaboratorOptions(v forms.Book, chosen string) (out []localui.OptionView) {
	book, ok := v.(*register.View)
	if !ok {
		return nil
	}
	for _, c := range book.Territory().Collaborators() {
		if value := collaboratorValue(c); value == chosen || !c.Left {
			out = append(out, localui.OptionView{Value: value, Label: c.Name, On: value == chosen})
		}
	}
	return out
}

// areaEntries returns the entries for a submitted area form. AreaDefined can name only a
// user, and assigns only if it differs from the area's previous one; another entry covers
// the other cases.
func (s *station) areaEntries(m *territory.Map, e population.AreaDefined) []population.Entry {
	chosen := m.Collaborator(e.Collaborator, territory.Now)
	if chosen.Number == 0 && e.Collaborator != 0 {
		return []population.Entry{e} // the rules refuse it
	}
	e.Collaborator = chosen.User
	assign := population.AreasAssigned{Collaborator: chosen.Number, Areas: []population.ID{cmp.Or(e.ID, registrar.NewID(1))}, Date: cmp.Or(e.Date, s.today())}
	before := m.Area(e.ID, territory.Now).Collaborator
	switch after := m.With(s.today(), e).Area(e.ID, territory.Now).Collaborator; {
	case after.Number == chosen.Number:
		return []population.Entry{e}
	case s.writes(population.KindAreasAssigned):
		return []population.Entry{e, assign}
	}
	previous := e
	previous.Collaborator = before.User
	return []population.Entry{previous, e}
}

// userEntries returns the entries that leave a user with exactly the areas in e. An entry
// about a user assigns only what differs from her previous one, so if her areas have changed
// elsewhere since, a first entry brings her list up to date.
func (s *station) userEntries(book *register.View, e population.UserChanged) []population.Entry {
	m, u := book.Territory(), book.User(e.Number)
	held := m.AreasOf(e.Number)
	var entries []population.Entry
	if u != nil && u.Role == population.RoleCollaborator && len(without(held, u.Areas))+len(without(u.Areas, held)) > 0 {
		entries = append(entries, population.UserChanged{Number: u.Number, Name: u.Name, Role: u.Role, Areas: held, Disabled: u.Disabled})
	}
	entries = append(entries, e)
	after := m.With(s.today(), entries...)
	passedOn := slices.DeleteFunc(without(held, e.Areas), func(id population.ID) bool { return after.Area(id, territory.Now).Collaborator.Number == 0 })
	if len(passedOn) > 0 && s.writes(population.KindAreasAssigned) { // to a user whose old entry lists it too
		entries = append(entries, population.AreasAssigned{Areas: passedOn, Date: s.today()})
	}
	return entries
}
