package reportpages

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

const agencyPath = localui.ImportPath + "/co-quan"

// agencyBody is the data of the page of lists that other agencies request.
type agencyBody struct {
	Date  string // the user's input
	Wrong bool   // Date is invalid
	Lists []agencyLine
}

// agencyLine is a list and its number of persons on the chosen date.
type agencyLine struct {
	Name             string // the anchor of its row
	Title, Form, Law string
	Blank            string // columns that the agency fills in
	Notes            []string
	Persons, Unsure  int
	Doubts           string            // URL of the uncertain persons
	Download         *localui.Download // nil if the list is empty
}

// agencyPage shows the lists for other agencies on a day or, if the query names a list, the persons who may belong on it.
func (s *Pages) agencyPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	day := s.Today()
	b := agencyBody{Date: r.URL.Query().Get("ngay")}
	if b.Date != "" {
		typed, err := population.ParseViDate(forms.WithYear(b.Date, day))
		if err != nil || !typed.Exact() {
			b.Wrong = true
			return s.Show(w, v, http.StatusUnprocessableEntity, "sector", v.Text("sector.title"), b)
		}
		day = typed
	}
	b.Date = day.Vi()
	var doubts *pagekit.ListBody
	err := s.View(r.Context(), func(book *register.View) error {
		lists := agencylist.Lists()
		found, err := s.selectPersons(book, day, lists)
		if err != nil {
			return err
		}
		for i, l := range lists {
			b.Lists = append(b.Lists, s.agencyLine(book, v.Localizer, l, day, found[i]))
			if len(found[i].Unsure) > 0 && l.Name == r.URL.Query().Get("chua-ro") {
				if err := s.LogAccess(r.Context(), v, access.List(l.Name), 0); err != nil {
					return err
				}
				doubts = s.agencyUncertain(book, v.Localizer, l, day, found[i].Unsure, r.URL.Query())
			}
		}
		return book.Err()
	})
	if err != nil {
		return err
	}
	if doubts != nil {
		return s.Show(w, v, http.StatusOK, "list", doubts.Title, doubts)
	}
	return s.Show(w, v, http.StatusOK, "sector", v.Text("sector.title"), b)
}

// selectPersons returns the persons of each list, from the facts and the work lists.
func (s *Pages) selectPersons(book *register.View, day population.Date, lists []agencylist.List) ([]agencylist.Selection, error) {
	f, err := facts.Of(book)
	if err != nil {
		return nil, err
	}
	work, err := s.Worklists.Lists(book)
	if err != nil {
		return nil, err
	}
	return agencylist.Select(book, f.Members(), work.Births(), day, lists...), nil
}

func (s *Pages) agencyLine(book *register.View, w localui.Localizer, l agencylist.List, day population.Date, f agencylist.Selection) agencyLine {
	of := url.Values{"ds": {l.Name}, "ngay": {day.String()}}
	line := agencyLine{Name: l.Name, Title: i18n.Text{Vi: l.Vi, En: l.En}.In(w.Lang), Form: l.Form, Law: l.Law, Blank: strings.Join(l.BlankHeadings(), " · "),
		Persons: len(f.Persons), Unsure: len(f.Unsure), Doubts: agencyPath + "?" + url.Values{"ngay": {day.Vi()}, "chua-ro": {l.Name}}.Encode()}
	for _, note := range l.Notes(book) {
		line.Notes = append(line.Notes, note.In(w.Lang))
	}
	if line.Persons > 0 {
		line.Download = s.DownloadButton(w, "co-quan", of)
		for i, p := range line.Download.Purposes {
			line.Download.Purposes[i].On = p.Value == "office"
		}
	}
	return line
}

// agencyUncertain returns the page of persons who may belong on a list but whose data is incomplete.
func (s *Pages) agencyUncertain(book *register.View, w localui.Localizer, l agencylist.List, day population.Date, unsure []agencylist.Undecided, q url.Values) *pagekit.ListBody {
	id := func(i int) population.ID { return unsure[i].Person }
	person := func(i int) *population.Person { return cmp.Or(book.Person(id(i)), new(population.Person)) }
	missing := func(i int) string { return unsure[i].Missing.In(w.Lang) }
	doubts := &localui.List{Count: len(unsure), Columns: []localui.Column{
		{Label: "f.name", Class: "lead", Name: "ten", Order: s.PersonOrder(book, pagekit.ByName, len(unsure), id)},
		{Label: "f.born", Class: "mono"},
		{Label: "f.household_number", Class: "mono", Name: "ho", Order: s.PersonOrder(book, pagekit.ByHousehold, len(unsure), id)},
		{Label: "sector.missing"},
	}, Row: func(i int) []localui.Cell {
		p := w.PersonLineWithHousehold(book, person(i), s.Today())
		return []localui.Cell{{Text: p.Name, Href: p.Href}, {Text: p.Born}, {Text: p.Home, Href: p.HomeHref}, {Text: missing(i)}}
	}, Filters: []localui.Filter{
		{Name: "diaban", Label: "f.area", Of: func(i int) string { return pagekit.AreaName(book, w, person(i)) }},
		{Name: "thieu", Label: "sector.missing", Of: missing},
	}}
	at := url.Values{"ngay": {day.Vi()}}
	up := localui.Link{Href: agencyPath + "?" + at.Encode(), Label: w.Text("sector.title")}
	at.Set("chua-ro", l.Name)
	return &pagekit.ListBody{Up: up, Title: w.Text("sector.unsure_of", "list", i18n.Text{Vi: l.Vi, En: l.En}.In(w.Lang)), About: w.Text("sector.unsure_about"),
		List: doubts.View(w, agencyPath, at, q, "")}
}

func (s *Pages) agencyFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	l, ok := agencylist.Lookup(r.PostForm.Get("ds"))
	day, err := population.ParseDate(r.PostForm.Get("ngay"))
	if !ok || err != nil {
		return localui.ErrBadInput
	}
	return pagekit.SendTable(w, r, l.Vi, func(purpose string, out tablewriter.Writer) (string, error) {
		err := l.Export(r.Context(), s.Actions(v), v.Caller(), day, purpose, out, nil)
		if errors.Is(err, agencylist.ErrDay) {
			err = localui.ErrBadInput
		}
		return strings.ReplaceAll(population.PlainNameKey(l.Vi), " ", "-") + "-" + day.String(), err
	})
}
