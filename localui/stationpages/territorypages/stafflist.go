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
	Doubtful             bool // one of the Rows replaces a collaborator or has a namesake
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
	Index    int
	Places   string
	Result   string
	Separate bool
}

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
	if b.Changes {
		p.Verb, p.Name, p.Value = w.Text("stafflist.save"), "ghi", "1"
	}
	return p
}

// plan compares the uploaded list of collaborators with the book and fills in the preview's rows.
func (b *staffListBody) plan(w localui.Localizer, book *register.View, list *stafflist.List, today population.Date) *stafflist.Plan {
	m, f := book.Territory(), b.Form
	areas := m.Areas(territory.Now)
	assigned := slices.DeleteFunc(slices.Clone(areas), func(a territory.Area) bool { return len(m.Assignments(a.ID)) == 0 })
	first := 2*len(assigned) < len(areas)
	if opened := book.Opening().Date; !f.Values.Has("date") && first && opened.Exact() && opened.Before(today) == population.Yes {
		f.Date = opened.Vi() // most areas were never assigned, so backdate the list to cover the first reports
	}
	o := stafflist.Options{Today: today, From: f.day(w, today)}
	if o.From.After(today) == population.Yes {
		f.Error = w.Text("territory.bad_date")
	}
	if f.failed() {
		o.From = today
	}
	for _, text := range f.Values["rieng"] {
		if i, err := strconv.Atoi(text); err == nil {
			o.Separate = append(o.Separate, i)
		}
	}
	plan := stafflist.NewPlan(list, m, o)
	b.Changes = len(plan.Entries) > 0
	for i, out := range plan.Rows {
		row := staffRow{Outcome: out, Index: i, Separate: slices.Contains(o.Separate, i)}
		if out.Reason != "" {
			why := w.Text(staffReasons[out.Reason], "text", out.Detail)
			b.Left = append(b.Left, localui.Refusal{Where: sheetgrid.RowPlace(w, out.Sheet, out.Line), What: out.Name, Why: why})
			continue
		}
		var places, replaced []string
		for _, id := range out.Areas {
			places = append(places, w.AreaName(book.Area(id)))
			if name := pagekit.CollaboratorName(book, id, territory.Now); name != "" && population.SpellingKey(name) != population.SpellingKey(out.Name) && !slices.Contains(replaced, name) {
				replaced = append(replaced, name)
			}
		}
		switch row.Places = strings.Join(places, ", "); {
		case out.Past:
			row.Result = w.Text("stafflist.past")
		case out.Known:
			row.Result = w.Text("stafflist.known")
		case len(replaced) > 0:
			row.Result = w.Text("stafflist.replaces", "name", strings.Join(replaced, ", "))
		case out.New:
			row.Result = w.Text("stafflist.added")
		default:
			row.Result = w.Text("stafflist.assigned")
		}
		b.Doubtful = b.Doubtful || !out.Known && (len(replaced) > 0 || out.Namesake != 0)
		b.Rows = append(b.Rows, row)
	}
	return plan
}
