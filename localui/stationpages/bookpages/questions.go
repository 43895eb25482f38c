package bookpages

import (
	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/visits"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages/pagekit"
)

// personQuestions returns what the station has yet to find out about p, apart from health. A line has no link if the
// user may not open the page that settles it.
func (s *Pages) personQuestions(v *localui.Visit, book *register.View, p *population.Person) []pagekit.Todo {
	lines := append(s.duplicateQuestions(v, book, p), s.MoveTodos(v, book, p.ID)...)
	if p.Active() && p.Facts.Number == "" {
		line := pagekit.Todo{Text: v.Text("person.no_number")}
		if pagekit.MayWrite(v.User) {
			line.Href = changeURL(p)
		}
		lines = append(lines, line)
	}
	return lines
}

// duplicateQuestions returns a line for each likely duplicate of p. It returns nil while the work lists are computed.
func (s *Pages) duplicateQuestions(v *localui.Visit, book *register.View, p *population.Person) (lines []pagekit.Todo) {
	lists, _ := s.Worklists.Peek(book) // the view reports its own errors
	if lists == nil {
		return nil
	}
	href := ""
	if v.Caller().May(access.WholeBook) {
		href = "/nguoi-trung?nguoi=" + p.ID.String()
	}
	for _, id := range lists.DuplicatesOf(p.ID) {
		if book.Hides(id) {
			lines = append(lines, pagekit.Todo{Text: v.Text("person.double", "who", v.Text("entry.elsewhere"))})
		} else if other := book.Person(id); other != nil { // the lists may be newer than book
			who := v.ShortPerson(other)
			if home := v.PersonLineWithHousehold(book, other, s.Today()).Home; home != "" {
				who += " · " + v.Text("household.title", "n", home)
			}
			lines = append(lines, pagekit.Todo{Text: v.Text("person.double", "who", who), Href: href})
		}
	}
	return lines
}

// healthQuestions returns what a collaborator should ask p about health this month. The caller must log the access.
func healthQuestions(w localui.Localizer, book *register.View, p *population.Person, month population.Period) (lines []string) {
	if !p.Active() {
		return nil
	}
	for _, q := range visits.HealthQuestions(book.Whole(), p, month) {
		repeatsStatus := q.Topic == visits.Expected && !q.Urgent
		if text := phonesync.QuestionText(w, month, q); text != "" && !repeatsStatus {
			lines = append(lines, text)
		}
	}
	return lines
}
