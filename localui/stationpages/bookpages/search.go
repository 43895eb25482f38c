package bookpages

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/pagesearch"
	"tramxa/localui/stationpages/pagekit"
)

const hitsPerPage = 50

type searchBody struct {
	Text   string
	Hits   []localui.PersonLine
	Events map[string]*pagekit.EventMenu // by the ID of a hit
	Pages  []pagesearch.Match
	Named  bool           // the query is the name of a page
	Asked  bool           // the query is a request, so nobody expects a person of that name
	Homes  []localui.Link // households whose number matches the query
	Whole  bool           // a full page, whose first link gets the focus
	Form   string         // form for which a subject is being chosen, or ""
	About  forms.SubjectKind
	Pager  localui.Pager
	From   int
	Active bool
	All    string // URL that also finds persons who have left the book
	Save   *localui.Download
}

// search lists the persons, households and pages that match the query, or redirects to the only match.
func (s *Pages) search(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	body := searchBody{Text: strings.TrimSpace(q.Get("q")), Form: q.Get("viec"), Active: q.Get("tat-ca") == ""}
	title := v.Text("search.title")
	if f := s.Forms[body.Form]; f != nil {
		body.About, title = f.About, v.Text("search.choose", "form", v.Text(f.Label))
	} else {
		body.Form = ""
	}
	page, _ := strconv.Atoi(q.Get("trang"))
	page = min(max(page, 0), 100)
	part := q.Get("phan") != "" // a fragment for search-as-you-type
	body.Whole = !part
	hits, more, err := s.SearchPersons(r, v, body.Text, page*hitsPerPage, hitsPerPage, body.Active)
	if err != nil {
		return err
	}
	if page == 0 {
		to, err := s.directMatch(r, v, &body, len(hits) > 1)
		if err != nil {
			return err
		}
		if err := s.addPages(r, v, &body, len(hits) > 0 || len(body.Homes) > 0); err != nil {
			return err
		}
		if to != "" && !part && !body.Named {
			return localui.Redirect(w, r, to)
		}
	}
	body.Hits, body.From = hits, page*hitsPerPage
	if len(hits) > 0 && !part {
		hits[0].First = len(body.Homes) == 0 && !body.Named
	}
	if err := s.addEvents(r, v, &body); err != nil {
		return err
	}
	to := func(page int, all bool) string {
		q := url.Values{"q": {body.Text}}
		if page > 0 {
			q.Set("trang", strconv.Itoa(page))
		}
		if body.Form != "" {
			q.Set("viec", body.Form)
		}
		if all {
			q.Set("tat-ca", "1")
		}
		return "/tim?" + q.Encode()
	}
	if page > 0 {
		body.Pager.Prev = to(page-1, !body.Active)
	}
	if more {
		body.Pager.Next = to(page+1, !body.Active)
	}
	if body.Active {
		body.All = to(0, true)
	}
	if len(hits) > 0 && body.Form == "" {
		body.Save = s.DownloadButton(v.Localizer, "tim", url.Values{"q": {body.Text}, "tat-ca": {q.Get("tat-ca")}})
	}
	p := s.Page(v, title, body)
	p.Query = body.Text
	if part {
		return s.WritePart(w, http.StatusOK, "search", "hits", v.Lang, p)
	}
	return s.Write(w, http.StatusOK, "search", p)
}

// addPages adds the pages that match the query. If persons or households were found too, it adds only
// exact matches: "bao cao" is both a report and Cao Văn Bảo, but Lê Văn Sinh is not the birth form.
func (s *Pages) addPages(r *http.Request, v *localui.Visit, b *searchBody, found bool) error {
	if b.Form != "" || !strings.ContainsFunc(b.Text, unicode.IsLetter) || utf8.RuneCountInString(b.Text) > pagekit.MaxSearchText {
		return nil
	}
	matches, err := s.FindPages(r.Context(), v, b.Text)
	for _, m := range matches {
		if m.Exact || !found {
			b.Pages, b.Named = append(b.Pages, m), b.Named || m.Exact
			b.Asked = b.Asked || m.Exact || m.Request
		}
	}
	return err
}

// addEvents adds the menu of each hit.
func (s *Pages) addEvents(r *http.Request, v *localui.Visit, b *searchBody) error {
	if b.Form != "" || len(b.Hits) == 0 || !pagekit.MayWrite(v.User) {
		return nil
	}
	b.Events = make(map[string]*pagekit.EventMenu)
	return s.View(r.Context(), func(book *register.View) error {
		menuOf := s.EventMenus(v, book)
		for _, hit := range b.Hits {
			id, err := population.ParseID(hit.ID)
			if err != nil {
				return err
			}
			b.Events[hit.ID] = menuOf(book.Person(id))
		}
		return nil
	})
}

// directMatch returns the URL of the only household or person that matches the query, counting
// persons who have left the book. It returns "" if there is no unique match, and adds matching
// households to body. several says that more than one person is known to match.
func (s *Pages) directMatch(r *http.Request, v *localui.Visit, body *searchBody, several bool) (to string, err error) {
	if body.Text == "" || utf8.RuneCountInString(body.Text) > pagekit.MaxSearchText {
		return "", nil
	}
	home, person := "/ho/", "/nguoi/"
	if body.Form != "" {
		home, person = "/ghi/"+body.Form+"?ho=", "/ghi/"+body.Form+"?nguoi="
	}
	if body.About != forms.AboutPerson {
		err := s.View(r.Context(), func(book *register.View) error {
			ids, err := s.numbered(book, body.Text)
			for _, id := range ids {
				if h := book.Household(id); h != nil && h.Exists() && !h.Closed {
					l := v.HouseholdLine(book, h)
					if old := formerLabel(book, h); old != "" {
						l.Area += " · " + v.Text("review.old", "n", old)
					}
					title := v.Text("household.title", "n", localui.HouseholdLabel(book, h))
					label := strings.Join([]string{title, l.Head, l.Area}, " · ")
					body.Homes = append(body.Homes, localui.Link{Href: home + l.ID, Label: label})
				}
			}
			return err
		})
		if err != nil {
			return "", err
		}
		if len(body.Homes) == 1 {
			return body.Homes[0].Href, nil
		}
	}
	if f := s.Forms[body.Form]; f != nil && f.Kind.Group() == population.Health {
		if id, err := s.onlyCandidate(r, body.Text, f); id != 0 || err != nil {
			return person + id.String(), err
		}
	}
	if several {
		return "", nil
	}
	hits, more, err := s.SearchPersons(r, v, body.Text, 0, 2, false)
	if len(hits) != 1 || more {
		return "", err
	}
	if body.Form != "" && hits[0].Home == "" { // the only match has no household
		return "", err
	}
	return person + hits[0].ID, err
}

// onlyCandidate returns the only person who matches text (a household number, as on a slip, or
// a name) and to whom the health form applies. It returns 0 if there is none or several.
func (s *Pages) onlyCandidate(r *http.Request, text string, f *forms.Form) (found population.ID, err error) {
	today := s.Status().Today
	err = s.View(r.Context(), func(book *register.View) error {
		area, n, ok := register.ParseHouseholdQuery(text)
		if ok && area != 0 && (len(book.HouseholdsNamed(area, n)) > 1 || len(book.HouseholdsMovedFrom(area, n)) > 0) {
			return nil // the user must choose the household
		}
		hits, more, err := book.Search(register.Query{Text: text, Active: true, Limit: hitsPerPage})
		if err != nil || more {
			return err
		}
		var fit []*population.Person
		for _, h := range hits {
			if f.AppliesTo(h.Person, today) {
				fit = append(fit, h.Person)
			}
		}
		if len(fit) > 1 { // prefer the wife to an adult daughter
			fit = slices.DeleteFunc(fit, func(p *population.Person) bool { return p.Marital != population.Married })
		}
		if len(fit) == 1 {
			found = fit[0].ID
		}
		return nil
	})
	return found, err
}

// numbered returns the households whose number is text or, if there are none, those that had
// that number before the last renumbering.
func (s *Pages) numbered(book *register.View, text string) ([]population.ID, error) {
	ids, err := book.HouseholdsByNumber(text)
	ids = slices.DeleteFunc(ids, func(id population.ID) bool { h := book.Household(id); return h == nil || h.Closed })
	number, n, ok := register.ParseHouseholdQuery(text)
	if err != nil || len(ids) > 0 || !ok {
		return ids, err
	}
	area := book.AreaByNumber(number)
	if number != 0 && area == 0 {
		return nil, nil
	}
	return s.oldNumbers.Find(book, area, n)
}
