package bookpages

import (
	"cmp"
	"net/http"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// HouseholdBody is the template data of a household, laid out like its sheet in the A0 book.
type HouseholdBody struct {
	localui.HouseholdLine
	AreaHref string
	Download *localui.Download
	Slip     *pagekit.Note
	Kind     string
	Opened   string
	Rows     []sheetRow
	Gone     []goneRow // part III: former members and why they left
	History  []pagekit.EntryLine
	Prev     *localui.Link
	Next     *localui.Link
	Forms    []localui.Link // frequently used forms
	Others   []localui.Link
	CanWrite bool
	Paper    bool           // for printing, with unmasked numbers
	Old      string         // see oldNumber
	Had      []localui.Link // households that had this number before the renumbering
	Review   any            // set by the review pages; nil elsewhere
	Health   *healthSummary // part II; nil if hidden from this user
}

// sheetRow is one row of a household's list of members (part I).
type sheetRow struct {
	localui.PersonLine
	No                                       int
	Insurance                                string
	Ethnicity, Education, Marital, Residence string
	ID                                       population.ID
	Events                                   *pagekit.EventMenu
}

type goneRow struct {
	localui.PersonLine
	No     int
	When   string
	How    string
	Events *pagekit.EventMenu // only for a person who can return
}

func (s *Pages) household(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showHousehold(w, r, v, access.KindHousehold)
}

// householdPaper serves the printable household page, with unmasked identity numbers.
func (s *Pages) householdPaper(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showHousehold(w, r, v, access.KindPrint)
}

func (s *Pages) showHousehold(w http.ResponseWriter, r *http.Request, v *localui.Visit, look string) error {
	id, err := population.ParseID(r.PathValue("id"))
	if err != nil {
		return localui.ErrNotFound
	}
	return s.View(r.Context(), func(book *register.View) error {
		book.CacheRows() // the sheet, the health summary and the history read the same entries
		h := book.Household(id)
		if h == nil || !h.Exists() {
			return localui.ErrNotFound
		}
		body, err := s.HouseholdData(book, v, h, look == access.KindPrint)
		if err != nil {
			return err
		}
		recorded, err := s.addStates(v.Localizer, book, body.Health)
		if err != nil {
			return err
		}
		if recorded {
			look = access.KindHealth
		}
		if err := s.LogAccess(r.Context(), v, look, id); err != nil {
			return err
		}
		if !body.Paper {
			body.Slip = s.SlipNote(v.Localizer, book, id)
		}
		title := v.Text("household.title", "n", body.Number)
		return s.Show(w, v, http.StatusOK, "household", title, body)
	})
}

// HouseholdData returns the data of the template "household". If paper is set, numbers are not masked.
func (s *Pages) HouseholdData(book *register.View, v *localui.Visit, h *population.Household, paper bool) (HouseholdBody, error) {
	today := s.Status().Today
	b := HouseholdBody{HouseholdLine: v.HouseholdLine(book, h), Opened: v.Date(h.Opened), CanWrite: pagekit.MayWrite(v.User), Paper: paper}
	b.AreaHref, b.Old = areaURL(h.Area), oldNumber(book, h)
	b.Download = &localui.Download{Print: b.Href + "/in"}
	if b.CanWrite {
		b.Download.Action, b.Download.Tap = pagekit.PrintPath+b.Href, s.InPractice
		b.Download.Files = []localui.DownloadFile{{Format: "pdf", Note: v.Text("household.sheet")}}
	}
	had, err := s.oldNumbers.Find(book, h.Area, h.Number)
	if err != nil {
		return b, err
	}
	for _, id := range had {
		b.Had = append(b.Had, localui.Link{Href: "/ho/" + id.String(), Label: v.Text("household.title", "n", book.Household(id).Number)})
	}
	b.Kind = v.Text("household.family")
	if h.Type == population.KindCollective {
		b.Kind = v.Text("household.collective")
	}
	var people []*population.Person
	lines, menuOf := book.SheetLines(h.ID), s.EventMenus(v, book)
	for i, id := range lines {
		if p := book.Person(id); p != nil && p.Household() == h.ID {
			people = append(people, p)
			row := rowOfSheet(v.Localizer, book, p, i+1, h.Head, today, paper)
			row.Events = menuOf(p)
			b.Rows = append(b.Rows, row)
		}
	}
	b.HouseholdLine.Members = len(b.Rows)
	if !paper {
		b.Health = s.healthSummaryOf(v, b.Href, people...)
	}
	for _, p := range formerMembers(book, h.ID) {
		stay := LastStay(p, h.ID)
		row := goneRow{PersonLine: v.PersonLine(p, today), No: slices.Index(lines, p.ID) + 1, When: v.Date(stay.To), How: v.Text("cause." + causeKey(stay.Out))}
		row.Number = subjectNumber(p, paper)
		if !p.Active() {
			row.Events = menuOf(p)
		}
		b.Gone = append(b.Gone, row)
	}
	if b.History, err = sheetHistory(v.Localizer, book, h.ID); err != nil {
		return b, err
	}
	b.Prev, b.Next = neighbors(book, h)
	often := []string{"sinh", "chuyen-di", "tach-ho"}
	b.Forms = []localui.Link{{Href: pagekit.AddPersonPath + "?ho=" + b.ID, Label: v.Text("add.title")}}
	for _, slug := range often {
		b.Forms = append(b.Forms, localui.Link{Href: "/ghi/" + slug + "?ho=" + b.ID, Label: v.Text(s.Forms[slug].Label)})
	}
	b.Others = s.formLinks(v, forms.AboutHousehold, b.ID, append(often, "chuyen-den", "bo-sot", "them-nguoi")...) // "add.title" leads to these three
	return b, nil
}

func rowOfSheet(w localui.Localizer, book *register.View, p *population.Person, no int, head population.ID, today population.Date, whole bool) sheetRow {
	row := sheetRow{PersonLine: w.PersonLine(p, today), No: no, ID: p.ID, Ethnicity: w.Code("ethnicity", p.Ethnicity),
		Education: w.Code("education", p.Education), Marital: w.Code("marital", p.Marital), Residence: w.Code("residence", book.ResidenceOf(p))}
	row.Head = p.ID == head
	row.Insurance = subjectNumber(p, whole)
	return row
}

// subjectNumber returns p's insurance number, or else identity number. It is masked unless whole is set.
func subjectNumber(p *population.Person, whole bool) string {
	n := cmp.Or(p.Insurance, p.Facts.Number)
	if whole {
		return n
	}
	return localui.Mask(n)
}

// formerMembers returns the persons who have left a household, in the order of the entries that
// name them.
func formerMembers(book *register.View, id population.ID) []*population.Person {
	var out []*population.Person
	seen := make(map[population.ID]bool)
	for _, l := range book.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: id}) {
		people := population.Subjects(l.Entry)
		for _, who := range people {
			if seen[who] {
				continue
			}
			seen[who] = true
			if p := book.Person(who); p != nil && p.Household() != id && LastStay(p, id) != nil {
				out = append(out, p)
			}
		}
	}
	return out
}

// sheetHistory returns part III, newest first: the entries about the household, and about its
// members while they belonged to it (deaths, marriages, divorces and changes name only
// persons).
func sheetHistory(w localui.Localizer, book *register.View, id population.ID) ([]pagekit.EntryLine, error) {
	out, err := pagekit.History(w, book, population.Ref{Type: population.TypeHousehold, ID: id}, 0)
	if err != nil {
		return nil, err
	}
	people := formerMembers(book, id)
	for _, who := range book.Members(id) {
		if p := book.Person(who); p != nil {
			people = append(people, p)
		}
	}
	for _, p := range people {
		lines, err := pagekit.History(w, book, population.Ref{Type: population.TypePerson, ID: p.ID}, 0)
		if err != nil {
			return nil, err
		}
		for _, l := range lines {
			same := func(o pagekit.EntryLine) bool { return o.Seq == l.Seq }
			if e, _ := book.Entry(l.Seq); pagekit.HouseholdOf(e) == 0 && livedHere(p, id, l.Seq) && !slices.ContainsFunc(out, same) {
				out = append(out, l)
			}
		}
	}
	smallsort.Func(out, func(a, b pagekit.EntryLine) int { return cmp.Compare(b.Seq, a.Seq) })
	return out, nil
}

// livedHere reports whether a person belonged to a household when an entry was
// written.
func livedHere(p *population.Person, household population.ID, seq uint64) bool {
	return slices.ContainsFunc(p.Stays, func(s population.Stay) bool {
		return s.Household == household && s.FromSeq <= seq && (s.Out == population.CauseNone || seq <= s.ToSeq)
	})
}

// LastStay returns the person's most recent stay in the household, or nil.
func LastStay(p *population.Person, household population.ID) *population.Stay {
	for i := len(p.Stays) - 1; i >= 0; i-- {
		if p.Stays[i].Household == household {
			return &p.Stays[i]
		}
	}
	return nil
}

func causeKey(c population.StayCause) string {
	switch c {
	case population.CauseDeath:
		return "death"
	case population.CauseDeparture:
		return "departure"
	case population.CauseMoved:
		return "moved"
	case population.CauseDuplicate, population.CauseSame:
		return "double"
	}
	return "out"
}

func neighbors(book *register.View, h *population.Household) (prev, next *localui.Link) {
	list := book.HouseholdsOf(h.Area)
	i := slices.IndexFunc(list, func(o *population.Household) bool { return o.ID == h.ID })
	at := func(o *population.Household) *localui.Link {
		return &localui.Link{Href: "/ho/" + o.ID.String(), Label: o.Number.String()}
	}
	if i > 0 {
		prev = at(list[i-1])
	}
	if i >= 0 && i+1 < len(list) {
		next = at(list[i+1])
	}
	return prev, next
}

// oldNumber returns a household's number before the last renumbering, or else its formerLabel.
func oldNumber(book *register.View, h *population.Household) string {
	if n := review.OldNumber(book, h.ID); !n.IsZero() {
		return n.String()
	}
	return formerLabel(book, h)
}

// formerLabel returns a household's area and number before it last changed areas, such as 3-12, or "".
func formerLabel(book *register.View, h *population.Household) string {
	list := book.FormerNumbers(h)
	if len(list) == 0 {
		return ""
	}
	last := list[len(list)-1]
	return localui.HouseholdLabel(book, &population.Household{Area: last.Area, Number: last.Number})
}
