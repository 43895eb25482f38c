package territorypages

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/stafflist"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/sheetgrid"
	"tramxa/localui/stationpages/pagekit"
)

// staffListBody is the preview, and then the result, of importing a list of collaborators.
type staffListBody struct {
	Form                 *changeForm
	List                 string // the parsed file, packed, for the next request
	Used, Unused         string
	Warnings             []string
	Rows                 []staffRow // the accepted ones
	Left                 []localui.Refusal
	Namesakes            []namesakeQuestion
	Doubtful             bool // one of the Rows replaces a collaborator
	Preview              localui.Preview
	Changes              bool
	AskOrder, MonthFirst bool // of day and month in the dates
	Done                 bool
	Phones               bool // the user can invite phones

	File     string          // the digest of the stored file
	Grid     *sheetgrid.View // nil if the file is not stored
	GridOpen bool
	Problem  string // why there is only the Grid
	unseen   bool   // the posted form may have previewed another reading
}

type staffRow struct {
	stafflist.Outcome
	Places string
	Result string
}

// namesakeQuestion asks whether a row means its [stafflist.Namesake].
type namesakeQuestion struct {
	Field, Text, Answer string
}

func namesakeField(row int) string { return "trung-ten." + strconv.Itoa(row) }

var staffReasons = map[stafflist.Reason]string{
	stafflist.NotData:      "stafflist.not_data",
	stafflist.Hidden:       "stafflist.hidden",
	stafflist.NoName:       "stafflist.no_name",
	stafflist.NoPlace:      "stafflist.no_place",
	stafflist.UnknownPlace: "stafflist.unknown_place",
	stafflist.OtherHamlet:  "stafflist.other_hamlet",
	stafflist.WhichArea:    "stafflist.which_area",
	stafflist.AreaTaken:    "stafflist.area_taken",
	stafflist.BadDate:      "stafflist.bad_date",
	stafflist.BadAnswer:    "stafflist.bad_answer",
	stafflist.WhichPerson:  "stafflist.which_person",
	stafflist.Unanswered:   "stafflist.unanswered",
}

// staffListPost previews an uploaded list of collaborators, and records it once the user confirms.
func (s *Pages) staffListPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if err := s.RequireDataLevel(population.KindAreasAssigned); err != nil {
		return err
	}
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	b := staffListBody{Form: f, List: f.Values.Get("list"), Phones: s.MayOpen(v, pagekit.PhonesPath)}
	problem, err := s.readStaffFile(r, v, &b)
	switch {
	case err != nil:
		return err
	case problem != "" && b.Grid == nil:
		return s.collaboratorsShow(w, r, v, http.StatusUnprocessableEntity, collaboratorsBody{Error: problem})
	case problem != "":
		b.Problem = problem
		return s.Show(w, v, http.StatusUnprocessableEntity, "staffgrid", v.Text("stafflist.title"), b)
	}
	list := new(stafflist.List)
	if text, err := pagekit.DecodeHiddenFile(b.List); err != nil || json.Unmarshal(text, list) != nil || len(list.Rows) > stafflist.MaxRows {
		return localui.ErrBadInput
	}
	if b.AskOrder = list.AskOrder; b.AskOrder {
		list.Dates.MonthFirst = f.Values.Get("thu-tu") == "thang"
		b.MonthFirst = list.Dates.MonthFirst
	}
	b.Used, b.Unused = strings.Join(list.Used, "; "), strings.Join(list.Unused, "; ")

	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	var plan *stafflist.Plan
	err = s.View(r.Context(), func(book *register.View) error {
		plan = b.plan(v.Localizer, book, list, s.Today())
		return nil
	})
	if err != nil {
		return err
	}
	if f.Values.Has("ghi") && !b.unseen && !f.failed() {
		// The preview has already shown the soft findings: past dates and closed months.
		for batch := range slices.Chunk(plan.Entries, registrar.MaxEntries) {
			cmd := f.command(batch...)
			cmd.ConfirmAll = "theo danh sách cộng tác viên"
			a, err := s.Registrar.Record(r.Context(), v.User.Number, cmd)
			if err := f.note(v, a, err); err != nil {
				return err
			}
			if f.failed() {
				break
			}
		}
		b.Done = !f.failed()
	}
	b.Preview = b.preview(v.Localizer)
	return s.Show(w, v, f.status(), "stafflist", v.Text("stafflist.title"), b)
}

func (b *staffListBody) preview(w localui.Localizer) localui.Preview {
	p := localui.Preview{Rows: b, Refused: b.Left}
	if b.Done {
		return p
	}
	p.Accepted = w.Text("stafflist.preview", "n", w.Num(len(b.Rows)), "left", w.Num(len(b.Left)))
	p.Back = pagekit.CollaboratorsPath
	if b.Changes || len(b.Namesakes) > 0 { // an answer may add changes
		p.Verb, p.Name, p.Value = w.Text("stafflist.save"), "ghi", "1"
	}
	return p
}

// plan compares the uploaded list of collaborators with the book and fills in the preview's rows.
func (b *staffListBody) plan(w localui.Localizer, book *register.View, list *stafflist.List, today population.Date) *stafflist.Plan {
	m, f := book.Territory(), b.Form
	if !f.Values.Has("date") {
		f.Date = proposedDay(book, list, today).Vi()
	}

	o := stafflist.Options{Today: today, From: f.day(w, today), Same: make(map[int]bool)}
	if o.From.After(today) == population.Yes {
		f.Error = w.Text("territory.bad_date")
	}
	if f.failed() {
		o.From = today
	}
	for i := range list.Rows {
		if answer, ok := answers[f.Values.Get(namesakeField(i))]; ok {
			o.Same[i] = answer == population.Yes
		}
	}

	plan := stafflist.NewPlan(list, m, o)
	b.Changes = len(plan.Entries) > 0
	for i, out := range plan.Rows {
		if out.Namesake != nil {
			field := namesakeField(i)
			b.Namesakes = append(b.Namesakes, namesakeQuestion{field, namesakeText(w, book, out), f.Values.Get(field)})
		}
		if out.Reason != "" {
			why := w.Text(staffReasons[out.Reason], "text", out.Detail)
			b.Left = append(b.Left, localui.Refusal{Where: sheetgrid.RowPlace(w, out.Sheet, out.Line), What: out.Name, Why: why})
			continue
		}

		b.Doubtful = b.Doubtful || !out.Known && len(out.Replaces) > 0
		b.Rows = append(b.Rows, staffRow{out, placesOf(w, book, out), resultOf(w, out)})
	}
	return plan
}

// proposedDay returns the first day of the rows that have no date. A commune's first list is backdated to the book's opening, to
// cover the first reports. A list that replaces somebody is not, because her successor would get her past pay.
func proposedDay(book *register.View, list *stafflist.List, today population.Date) population.Date {
	m, opened := book.Territory(), book.Opening().Date
	areas := m.Areas(territory.Now)
	assigned := slices.DeleteFunc(slices.Clone(areas), func(a territory.Area) bool { return len(m.Assignments(a.ID)) == 0 })
	isFirstList := 2*len(assigned) < len(areas)
	if !isFirstList || !opened.Exact() || opened.Before(today) != population.Yes {
		return today
	}

	plan := stafflist.NewPlan(list, m, stafflist.Options{Today: today, From: today})
	if slices.ContainsFunc(plan.Rows, func(out stafflist.Outcome) bool { return len(out.Replaces) > 0 }) {
		return today
	}
	return opened
}

func namesakeText(w localui.Localizer, book *register.View, out stafflist.Outcome) string {
	row := w.Text("stafflist.namesake", "line", out.Line, "name", out.Name, "places", placesOf(w, book, out))
	if out.Namesake.Line != 0 {
		return w.Text("stafflist.same_as_row", "row", row, "line", out.Namesake.Line)
	}
	return w.Text("stafflist.same_as_known", "row", row, "name", pagekit.CollaboratorLabel(w, book.Territory(), out.Namesake.Collaborator))
}

func placesOf(w localui.Localizer, book *register.View, out stafflist.Outcome) string {
	var places []string
	for _, id := range out.Areas {
		places = append(places, w.AreaName(book.Area(id)))
	}
	return strings.Join(places, ", ")
}

// resultOf says what the import does with an accepted row.
func resultOf(w localui.Localizer, out stafflist.Outcome) string {
	switch {
	case out.Past:
		return w.Text("stafflist.past")
	case out.Known:
		return w.Text("stafflist.known")
	case len(out.Replaces) > 0:
		return w.Text("stafflist.replaces", "name", strings.Join(out.Replaces, ", "))
	case out.New:
		return w.Text("stafflist.added")
	}
	return w.Text("stafflist.assigned")
}
