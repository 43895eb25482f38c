package askpages

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
	"tramxa/localui/querypages"
	"tramxa/localui/stationpages/pagekit"
)

// The parameters of a list, besides the question and the cell.
const (
	columnsParam = "cot"
	sortParam    = "xep"
	formatParam  = "kieu"
	purposeParam = "muc-dich"
)

var listParams = slices.Concat(querypages.CellParams, []string{columnsParam, sortParam, localui.PageParam, "lang"})

// A listing is the list behind a cell, with the columns that the user chose.
type listing struct {
	localui.List
	question  query.Question
	table     *query.Table
	cell      string         // the cell in words; "" for the total
	fields    []*query.Field // of the columns
	choices   []localui.OptionView
	undecided bool          // the list is of the undecided rows
	maybe     int           // the number of rows whose person may or may not be of the age
	shown     []shownRow    // the rows that have been read
	hamlets   []query.Value // that the user may choose from
}

// A shownRow describes a row of a listing.
type shownRow struct {
	person population.ID
	hamlet query.Value
	maybe  bool // see listing.maybe
}

// listing builds the list that params select and passes it to read. It logs a with the rows that read has read.
func (s *Pages) listing(ctx context.Context, v *localui.Visit, params url.Values, a Access, read func(*listing) error) (*listing, error) {
	q, err := querypages.ParseQuestion(params, listParams...)
	if err != nil {
		return nil, err
	}
	rights := rightsOf(v)
	chosen := params[columnsParam]
	if chosen == nil {
		chosen = defaultColumns(q)
	}
	l := &listing{question: q}
	from := &registerColumns{Localizer: v.Localizer}
	var columns []column
	var codes []string
	for i, c := range from.all(q.Subject) {
		on := i == 0 || slices.Contains(chosen, c.code) // the first column is not optional
		if c.field != nil && !rights.AllowsField(c.field) && !on || c.code == dueColumn && !q.Health() {
			continue
		}
		if i > 0 {
			l.choices = append(l.choices, localui.OptionView{Value: c.code, Label: c.label, On: on})
		}
		if !on {
			continue
		}
		if c.field != nil {
			at := len(codes)
			c.cell = func(it query.Item) localui.Cell { return localui.Cell{Text: it.Values[at].Label.In(v.Lang)} }
			l.fields = append(l.fields, c.field)
			codes = append(codes, c.code)
		} else {
			a.Details = append(a.Details, c.code)
		}
		columns = append(columns, c)
	}
	a.Question, a.List, a.Columns = q, true, l.fields
	return l, s.asker(v).Ask(ctx, &a, func(book *register.View, src query.Source) (err error) {
		from.book = book
		from.mask = !a.Download && l.health()
		if l.table, err = query.Run(ctx, src, q); err != nil {
			return err
		}
		if _, from.month, err = q.Months(s.Today()); err != nil {
			return err
		}
		cell := querypages.ParseCell(params)
		// A list goes to the hamlets, where a collaborator can ask for a missing date of birth.
		cell.MaybeOfAge = q.OnDay()
		items, err := query.Select(ctx, src, q, cell, append(codes, "hamlet")...)
		if err != nil {
			return err
		}
		places, err := query.Places(ctx, src, q)
		if err != nil {
			return err
		}
		l.hamlets = places["hamlet"]
		l.cell = describeCell(v.Localizer, l.table, cell)
		l.undecided = cell.Undecided
		if !l.undecided {
			l.maybe = items.Undecided()
		}
		if l.maybe > 0 {
			columns = append(columns, remarkColumn(v.Localizer))
		}
		l.fill(columns, items)
		for i, c := range columns {
			if c.by != 0 {
				l.Columns[i].Order = s.PersonOrder(book, c.by, l.Count, func(i int) population.ID { return items.At(i).Person })
			}
		}
		err = read(l)
		for _, row := range l.shown {
			a.Persons = append(a.Persons, row.person)
		}
		return err
	})
}

func (l *listing) health() bool { return revealsHealth(l.question, l.fields) }

// fill sets the rows and columns of l.
func (l *listing) fill(columns []column, items *query.Selection) {
	l.Count = items.Len()
	for _, c := range columns {
		// A label that is not a locale key is shown as it is.
		l.Columns = append(l.Columns, localui.Column{Label: c.label, Class: c.class, Name: c.code, Order: func(i int) string {
			if c.order != nil {
				return c.order(items.At(i))
			}
			if c.field != nil && c.field.Kind == query.Time {
				return items.At(i).Values[slices.Index(l.fields, c.field)].Key
			}
			return localui.SortKey(c.cell(items.At(i)).Text)
		}})
	}
	l.Row = func(i int) (cells []localui.Cell) {
		item := items.At(i)
		l.shown = append(l.shown, shownRow{item.Person, item.Values[len(l.fields)], item.Undecided && !l.undecided})
		for _, c := range columns {
			cells = append(cells, c.cell(item))
		}
		return cells
	}
}

// describeCell returns the groups and values that select a cell, such as "Giới tính: Nữ".
func describeCell(w localui.Localizer, t *query.Table, cell query.Cell) string {
	var parts []string
	add := func(g query.Group, v query.Value) {
		parts = append(parts, query.FieldOf(t.Question.Subject, g.Field()).Label.In(w.Lang)+": "+v.Label.In(w.Lang))
	}
	if cell.Undecided {
		return w.Text("asklist.undecided")
	}
	for i, key := range cell.Row[:min(len(cell.Row), len(t.Question.Rows))] {
		if at := slices.IndexFunc(t.Rows, func(r query.Row) bool { return r.Values[i].Key == key }); at >= 0 {
			add(t.Question.Rows[i], t.Rows[at].Values[i])
		}
	}
	if at := slices.IndexFunc(t.Columns, func(c query.Heading) bool { return c.Key == cell.Column }); at >= 0 {
		add(t.Question.Column, t.Columns[at].Value)
	}
	return strings.Join(parts, " · ")
}

func (l *listing) title(w localui.Localizer) string {
	if l.Count == 0 && l.caveat(w) != "" {
		return w.Text("asklist.untitled")
	}
	return w.Text("asklist.title", "amount", l.amount(w, l.Count, l.maybe))
}

// amount returns a number of rows in words. maybe of them are of persons whose age is uncertain.
func (l *listing) amount(w localui.Localizer, rows, maybe int) string {
	sure := l.question.Amount(rows - maybe).In(w.Lang)
	if maybe == 0 {
		return sure
	}
	return w.Text("asklist.and_maybe", "amount", sure, "maybe", l.question.Amount(maybe).In(w.Lang))
}

// notes returns what a reader must know about who is on the list.
func (l *listing) notes(w localui.Localizer, today population.Date) (notes []string) {
	if l.question.Subject == query.Events {
		notes = append(notes, w.Text("asklist.late"))
	}
	for _, note := range l.question.AgeNotes(today) {
		notes = append(notes, note.In(w.Lang))
	}
	return notes
}

// A scopeForm changes the hamlet of a list, and the day of its ages.
type scopeForm struct {
	Hidden  []localui.HiddenField
	Day     string               // "" if the question has no age on a day
	Hamlets []localui.OptionView // nil if there is no choice
}

// scopeForm returns the form for a list with the given parameters, or nil if it would be empty.
func (l *listing) scopeForm(w localui.Localizer, params url.Values, today population.Date) *scopeForm {
	f, hidden := new(scopeForm), maps.Clone(params)
	if l.question.OnDay() {
		f.Day = l.question.AgeDay(today).Vi()
		hidden.Del("when")
	}
	chosen := l.question.Filter("hamlet")
	known := len(chosen) == 1 && slices.ContainsFunc(l.hamlets, func(h query.Value) bool { return h.Key == chosen[0] })
	if len(l.hamlets) > 1 && querypages.ParseCell(params).Row == nil && (chosen == nil || known) {
		for _, h := range l.hamlets {
			f.Hamlets = append(f.Hamlets, localui.OptionView{Value: h.Key, Label: h.Label.In(w.Lang), On: slices.Contains(chosen, h.Key)})
		}
		hidden.Del("hamlet")
	}
	if f.Day == "" && f.Hamlets == nil {
		return nil
	}
	f.Hidden = querypages.HiddenFields(hidden)
	return f
}

// caveat returns the answer to the question if the length of the list alone would mislead, or else "".
func (l *listing) caveat(w localui.Localizer) string {
	if l.undecided || l.table.Undecided == l.maybe && (l.table.Total > 0 || l.maybe > 0) {
		return ""
	}
	return l.table.Answer.In(w.Lang)
}

// listBody is the data of the template "ask-list".
type listBody struct {
	Back, Title, Question, Cell string
	Caveat                      string
	Undecided                   localui.Link
	List                        *localui.ListView
	Health                      bool
	Scope                       *scopeForm
	Notes                       []string
	Hidden                      []localui.HiddenField // of the form that chooses columns
	Columns                     []localui.OptionView
	Download                    *localui.Download // nil if the user may not download the list
	Round                       string            // URL that opens a round on the list, or ""
}

// listPage lists what a question, or one cell of its table, has counted.
func (s *Pages) listPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	params := r.URL.Query()
	var b listBody
	kept := maps.Clone(params)
	for _, name := range []string{sortParam, localui.PageParam, "lang"} {
		kept.Del(name)
	}
	l, err := s.listing(r.Context(), v, params, Access{}, func(l *listing) error {
		b.List = l.View(v.Localizer, querypages.ListPath, kept, params, "")
		wholeQuestion := l.cell == "" && !l.undecided
		if wholeQuestion && pagekit.MayWrite(v.User) && s.CanRecord(population.KindRoundChanged) {
			q := l.question
			if q.OnDay() { // a roll must not change as its persons grow older
				q.When = query.When(q.AgeDay(s.Today()).String())
			}
			b.Round = pagekit.RoundsPath + "/moi?ai=" + url.QueryEscape(q.Encode())
		}
		return nil
	})
	if err != nil {
		return s.showError(w, v, err)
	}
	b.Scope, b.Notes = l.scopeForm(v.Localizer, kept, s.Today()), l.notes(v.Localizer, s.Today())
	kept.Del(columnsParam)
	b.Back = querypages.Path + "?" + l.question.Encode()
	b.Title = l.title(v.Localizer)
	b.Question, b.Cell = l.table.Sentence.In(v.Lang), l.cell
	b.Caveat = l.caveat(v.Localizer)
	if b.Caveat != "" && l.table.Undecided > 0 {
		b.Undecided = querypages.UndecidedLink(v.Localizer, l.table)
	}
	b.Health = l.health()
	b.Hidden = querypages.HiddenFields(kept)
	b.Columns = l.choices
	b.Download = s.listDownload(v, l, params)
	return s.Show(w, v, http.StatusOK, "ask-list", b.Title, b)
}

func (s *Pages) showError(w http.ResponseWriter, v *localui.Visit, err error) error {
	if errors.Is(err, ErrHealth) || errors.Is(err, ErrHealthPurpose) || errors.Is(err, ErrViewOnly) {
		return querypages.Refuse(s.Site, w, v)
	}
	wrong, err := querypages.Explain(v.Localizer, err)
	if err != nil {
		return err
	}
	title := v.Text("asklist.wrong")
	return s.Show(w, v, http.StatusUnprocessableEntity, "problem", title, localui.ErrorPageData{Title: title, Hint: wrong})
}
