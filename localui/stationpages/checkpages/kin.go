package checkpages

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/appliance/population/kin"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/formguard"
	"tramxa/localui/stationpages/pagekit"
)

const kinPerPage = 20

// minSpouseAge is below the legal age because the book also records underage marriages.
const minSpouseAge = 13

var kinFields = map[string]population.Field{"me": population.FieldMother, "vo-chong": population.FieldSpouse, "hon-nhan": population.FieldMarital}

type kinBody struct {
	Cards   []kinCard
	Total   int
	Person  string // set if the page is about one person
	Page    int
	Pager   localui.Pager
	Saved   string // URL of the last saved answer
	Refused string
}

// kinCard is a question about a person's mother, spouse or marriage, with a button for each answer.
type kinCard struct {
	Person   localui.Link
	Home     localui.Link
	ID, Key  string
	Field    string
	Question string
	Answers  []localui.OptionView // On marks the current link
}

// KinTodos returns the home page's to-do line for uncertain family links.
func (s *Pages) KinTodos(v *localui.Visit, book *register.View) ([]pagekit.Todo, error) {
	n, err := s.CountWork(book, func(l *worklist.Lists) int { return l.CountQuestions(s.Today()) })
	return pagekit.CountTodo(v.Localizer, "kin.todo", n, pagekit.KinPath), err
}

// kinPage shows a page of the open questions about mothers, spouses and marriages, or those about one person.
func (s *Pages) kinPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	b := kinBody{Person: q.Get("nguoi"), Refused: q.Get("loi")}
	if seq, err := strconv.ParseUint(q.Get("ghi"), 10, 64); err == nil {
		b.Saved = "/da-luu/" + strconv.FormatUint(seq, 10)
	}
	err := s.View(r.Context(), func(book *register.View) error {
		var open []kin.Question
		if b.Person == "" {
			lists, err := s.Worklists.Lists(book)
			if err != nil {
				return err
			}
			page, _ := strconv.Atoi(q.Get(localui.PageParam))
			b.Total = lists.CountQuestions(s.Today())
			b.Pager = v.Pager(b.Total, kinPerPage, page, func(n int) string { return pagekit.KinPath + "?" + localui.PageParam + "=" + strconv.Itoa(n) })
			b.Page = b.Pager.From / kinPerPage
			open = lists.Questions(s.Today(), book.Areas(), b.Pager.From, kinPerPage)
		} else if id, err := population.ParseID(b.Person); err != nil || book.Person(id) == nil {
			return localui.ErrNotFound
		} else {
			open = linksOf(book, book.Person(id))
			b.Total = len(open)
		}
		for _, question := range open {
			if book.Person(question.Person) != nil && (question.End.Spouse == 0 || book.Person(question.End.Spouse) != nil) { // the lists may be newer than book
				b.Cards = append(b.Cards, kinCardOf(v.Localizer, book, question, s.Today()))
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for i := range b.Cards {
		if b.Cards[i].Key, err = s.NewFormKey(v); err != nil {
			return err
		}
	}
	if len(b.Cards) > 0 {
		if err := s.LogAccess(r.Context(), v, access.List("kin"), 0); err != nil {
			return err
		}
	}
	title := "kin.title"
	if b.Person != "" {
		title = "kin.of_person"
	}
	return s.Show(w, v, http.StatusOK, "kin", v.Text(title), b)
}

// linksOf returns all of a person's family links as questions, including the certain ones.
func linksOf(book *register.View, p *population.Person) []kin.Question {
	with := book.WithKin(p)
	list := []kin.Question{{Link: kin.Link{Person: p.ID, Field: population.FieldMother, Other: with.Mother}}}
	if p.Marital == population.Married || p.Marital == 0 {
		list = append(list, kin.Question{Link: kin.Link{Person: p.ID, Field: population.FieldSpouse, Other: with.Spouse}})
	}
	if end, ok := kin.FindMarriageEnd(book, p); ok {
		list = append(list, kin.Question{Link: kin.Link{Person: p.ID, Field: population.FieldMarital}, End: end})
	}
	return list
}

// kinCardOf returns the wording of the question q and its possible answers.
func kinCardOf(w localui.Localizer, book *register.View, q kin.Question, today population.Date) kinCard {
	p := book.Person(q.Person)
	home := p.Stays[len(p.Stays)-1].Household
	c := kinCard{
		ID: p.ID.String(), Person: localui.Link{Href: "/nguoi/" + p.ID.String(), Label: w.ShortPerson(p)},
		Home: localui.Link{Href: "/ho/" + home.String(), Label: w.Text("household.title", "n", pagekit.HouseholdName(book, p))},
	}
	for name, field := range kinFields {
		if field == q.Field {
			c.Field = name
		}
	}
	if q.Field == population.FieldMarital {
		c.Question = endText(w, book, q.End)
		c.Answers = []localui.OptionView{{Value: "ghi", Label: w.Text("kin.record", "status", w.Code("marital", q.End.Status))}}
		return c
	}
	c.Question = w.Text(map[population.Field]string{population.FieldMother: "kin.who_mother", population.FieldSpouse: "kin.who_spouse"}[q.Field])
	var offered []population.ID
	for _, id := range slices.Concat([]population.ID{q.Other}, q.Candidates, kin.Candidates(book, p, q.Field)) {
		if other := book.Person(id); other != nil && !slices.Contains(offered, id) {
			if q.Field == population.FieldSpouse && id != q.Other && int(today.Year)-int(other.Born.Year) < minSpouseAge {
				continue
			}
			offered = append(offered, id)
			c.Answers = append(c.Answers, localui.OptionView{Value: id.String(), Label: w.ShortPerson(other), On: id == q.Other})
		}
	}
	c.Answers = append(c.Answers, localui.OptionView{Value: "khong", Label: w.Text("kin.nobody")})
	return c
}

// endText describes the end of a marriage that the book still shows as current.
func endText(w localui.Localizer, book *register.View, end kin.MarriageEnd) string {
	key := "kin.spouse_died"
	if end.Status == population.Divorced {
		key = "kin.spouse_divorced"
	}
	return w.Text(key, "name", book.Person(end.Spouse).Name, "date", w.Date(end.Date))
}

// kinPost records the answer to a question of kinPage, and redirects back with the result.
func (s *Pages) kinPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f := r.PostForm
	cmd, ans, err := s.kinCommand(r.Context(), f)
	if err == nil && !ans.Repeat {
		if asked, err := s.AskAboutChanges(w, r, v, v.Text("form.save"), pagekit.TryCommands(cmd.Entries)); asked || err != nil {
			return err
		}
		ans, err = s.Registrar.Record(r.Context(), v.User.Number, cmd)
	}
	q := url.Values{}
	switch {
	case errors.Is(err, registrar.ErrForbidden):
		return localui.ErrForbidden
	case errors.Is(err, errKinSettled):
		formguard.Of(r).Refuse()
		q.Set("loi", v.Text("kin.settled"))
	case err != nil:
		return err
	case ans.Status != registrar.StatusRecorded:
		formguard.Of(r).Refuse()
		q.Set("loi", pagekit.FindingsText(ans.Findings, v.Lang))
	default:
		q.Set("ghi", strconv.FormatUint(ans.Seqs[0], 10))
	}
	for _, name := range []string{localui.PageParam, "nguoi"} {
		if value := f.Get(name); value != "" && value != "0" {
			q.Set(name, value)
		}
	}
	return localui.Redirect(w, r, pagekit.KinPath+"?"+q.Encode())
}

var errKinSettled = errors.New("question is already answered")

// kinCommand returns the command for a form's answer about a person's mother, spouse or marriage or, if that is
// recorded already, its result.
func (s *Pages) kinCommand(ctx context.Context, f url.Values) (cmd registrar.Command, done registrar.Result, err error) {
	key, err := registrar.ParseKey(f.Get("key"))
	id, idErr := population.ParseID(f.Get("ai"))
	field, known := kinFields[f.Get("hoi")]
	other, otherErr := population.ParseID(f.Get("la"))
	needsOther := field != population.FieldMarital && f.Get("la") != "khong" // the answer is a person
	if err != nil || idErr != nil || !known || needsOther && otherErr != nil {
		return cmd, done, localui.ErrBadInput
	}
	if seq, err := s.SeqForKey(ctx, key); err != nil || seq != 0 { // the button was pressed twice
		return cmd, registrar.Result{Status: registrar.StatusRecorded, Seqs: []uint64{seq}, Repeat: true}, err
	}
	var entries []population.Entry
	err = s.View(ctx, func(book *register.View) error {
		p := book.Person(id)
		if p == nil || other != 0 && book.Person(other) == nil {
			return localui.ErrNotFound
		}
		entries = kin.ResolveQuestion(book, p, field, other, s.Today())
		return nil
	})
	if err != nil {
		return cmd, done, err
	}
	if len(entries) == 0 {
		return cmd, done, errKinSettled
	}
	return registrar.Command{Key: key, Entries: entries, ConfirmAll: "đã xác nhận quan hệ"}, done, nil
}
