package stationpages

import (
	"net/http"
	"net/url"
	"path"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
)

// listPage is a page that is one list, and the file with the same rows. Its words are
// keys of the locale files.
type listPage struct {
	At    string // address; the file is posted for at /tai-ve/ and its last part
	Up    localui.Link
	Title string
	About string
	Empty string // said when the list has no row
	Sheet string // title in the file
	File  string // how the file is called, before the day
	Log   string // how the access log calls the file
	List  func(book *register.View, w localui.Words) (*list, error)
}

// listBody is what the template "list-page" shows.
type listBody struct {
	Up                  localui.Link
	Title, About, Empty string
	List                *listView
	Save                *downloadView
}

// handleList serves a list page to the roles. That somebody looked at it is kept in the
// access log.
func (s *station) handleList(p listPage, roles []population.Role) {
	file := path.Base(p.At)
	s.Handle("GET "+p.At, roles, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		q := r.URL.Query()
		b := listBody{Up: localui.Link{Href: p.Up.Href, Label: v.Text(p.Up.Label)}, Title: v.Text(p.Title), About: v.Text(p.About), Empty: v.Text(p.Empty)}
		err := s.view(r.Context(), func(book *register.View) error {
			l, err := p.List(book, v.Words)
			if err != nil || l.Count == 0 {
				return err
			}
			b.List = l.view(v.Words, p.At, nil, q, "")
			b.Save = s.downloadView(v.Words, file, l.asked(q))
			return nil
		})
		if err != nil {
			return err
		}
		if err := s.looked(r.Context(), v, LookList, 0); err != nil {
			return err
		}
		return s.Show(w, v, http.StatusOK, "list", b.Title, b)
	})
	s.Handle("POST /tai-ve/"+file, roles, s.download(p.Log, p.Sheet, func(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
		err := s.view(r.Context(), func(book *register.View) error {
			l, err := p.List(book, v.Words)
			if err != nil {
				return err
			}
			return l.write(v.Words, r.PostForm, out)
		})
		return p.File + "-" + s.today().String(), err
	}))
}

// personList is a list of persons with the columns that they have on every page.
func personList(w localui.Words, book *register.View, today population.Date, ids []population.ID) *list {
	order := func(of func(p *population.Person) string) func(i int) string {
		return func(i int) string {
			if p := book.Person(ids[i]); p != nil {
				return of(p)
			}
			return ""
		}
	}
	l := &list{Count: len(ids), People: true, Columns: personColumns(), Row: func(i int) []listCell {
		if p := book.Person(ids[i]); p != nil {
			return personCells(w, w.InHousehold(book, p, today))
		}
		return goneCells(w, book, ids[i])
	}}
	l.sortBy("f.name", "ten", order(func(p *population.Person) string { return orderOfName(p.Name) }))
	l.sortBy("f.born", "sinh", order(func(p *population.Person) string { return p.Born.String() }))
	l.sortBy("f.household_number", "ho", order(func(p *population.Person) string { return orderOfText(homeName(book, p)) }))
	return l
}

// sortBy lets a column sort the list.
func (l *list) sortBy(label, name string, order func(i int) string) {
	for i := range l.Columns {
		if c := &l.Columns[i]; c.Label == label {
			c.Name, c.Order = name, order
		}
	}
}

func personColumns() []listColumn {
	return []listColumn{{Label: "f.name", Class: "lead"}, {Label: "f.born", Class: "mono"}, {Label: "col.age", Class: "num"}, {Label: "f.sex"},
		{Label: "f.household_number", Class: "mono"}, {Label: "f.number", Class: "mono"}, {Label: "col.state"}}
}

func personCells(w localui.Words, p localui.PersonLine) []listCell {
	state := listCell{Text: p.State, Tag: true}
	if p.State == "" {
		state = listCell{Text: w.Text("state.here")}
	}
	return []listCell{{Text: p.Name, Href: p.Href}, {Text: p.Born}, {Text: p.Age, Suffix: " " + w.Text("age.suffix")}, {Text: p.Sex},
		{Text: localui.First(p.Home, "–"), Href: p.HomeHref}, {Text: localui.First(p.Number, "–")}, state}
}

// goneCells tells of somebody whose entry was annulled: a report can still count the
// correction. It is nil when the book never had the person.
func goneCells(w localui.Words, book *register.View, id population.ID) []listCell {
	history, err := book.History(population.Ref{Type: population.TypePerson, ID: id})
	if err != nil {
		return nil
	}
	for _, past := range history {
		if name := nameIn(past.Entry, id); name != "" {
			cells := make([]listCell, len(personColumns()))
			cells[0].Text = name
			cells[len(cells)-1] = listCell{Text: w.Text("entry.annulled", "n", past.AnnulledBy), Tag: true}
			return cells
		}
	}
	return nil
}

// foundPeople is what a search found, in the order in which it fits.
func foundPeople(w localui.Words, lines []localui.PersonLine) *listView {
	l := list{Count: len(lines), People: true, Columns: personColumns(), Row: func(i int) []listCell { return personCells(w, lines[i]) }}
	l.Focus = len(lines) > 0 && lines[0].First
	return l.view(w, "/tim", nil, url.Values{}, "")
}

// homeName names the household that somebody lives in; "" when she is not in the book.
func homeName(book *register.View, p *population.Person) string {
	if h := book.Household(p.Household()); h != nil && p.Active() {
		return localui.HomeName(book, h)
	}
	return ""
}

// areaName names the area that somebody lives in, or lived in last.
func areaName(book *register.View, w localui.Words, p *population.Person) string {
	if a := book.Area(areaOf(book, p)); a != nil {
		return w.AreaName(a)
	}
	return ""
}
