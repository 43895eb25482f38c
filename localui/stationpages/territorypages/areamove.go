package territorypages

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// newArea is the form value that moves households to a newly created area.
const newArea = "moi"

// areaMoveBody is the data of the page that splits and merges areas by moving households.
type areaMoveBody struct {
	Form       *changeForm
	ID, Name   string
	Targets    []localui.OptionView
	Number     string // of a new area
	Hamlet     string
	Hamlets    []string
	Households []localui.OptionView
	Done       *areaMove
}

// areaMove is a planned move of households from one area to another.
type areaMove struct {
	Target     population.ID // registrar.PlaceholderID(1) until a new area is recorded
	TargetName string
	Renumbered []renumbering
	Moves      []population.HouseholdChanged
	open       []population.Entry // defines the new area
	close      []population.Entry // closes the emptied area
}

type renumbering struct{ Head, Old, New string }

func requestedArea(r *http.Request, book *register.View) (*population.Area, error) {
	if id, err := population.ParseID(r.PathValue("id")); err == nil && book.Area(id) != nil {
		return book.Area(id), nil
	}
	return nil, localui.ErrNotFound
}

func (s *Pages) areaMovePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	return s.areaMoveShow(w, r, v, f, nil)
}

func (s *Pages) areaMoveShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, f *changeForm, done *areaMove) error {
	if err := s.LogAccess(r.Context(), v, access.List("area"), 0); err != nil {
		return err
	}
	b := areaMoveBody{Form: f, Done: done, Number: f.Values.Get("number"), Hamlet: f.Values.Get("hamlet")}
	err := s.View(r.Context(), func(book *register.View) error {
		from, err := requestedArea(r, book)
		if err != nil {
			return err
		}
		b.ID, b.Name = from.ID.String(), v.AreaName(from)
		next := uint32(1)
		for _, a := range book.Areas() {
			next = max(next, a.Number+1)
			if !a.Closed && a.ID != from.ID {
				b.Targets = append(b.Targets, localui.OptionView{Value: a.ID.String(), Label: v.AreaName(a), On: f.Values.Get("to") == a.ID.String()})
			}
		}
		if !f.Values.Has("number") {
			b.Number, b.Hamlet = strconv.Itoa(int(next)), from.Hamlet
		}
		for _, h := range book.Territory().Hamlets(territory.Now) {
			b.Hamlets = append(b.Hamlets, h.Name(territory.Now))
		}
		ticked := f.ids("households")
		for _, h := range book.HouseholdsOf(from.ID) {
			label := h.Number.String() + " · " + cmp.Or(v.HouseholdLine(book, h).Head, "–")
			b.Households = append(b.Households, localui.OptionView{Value: h.ID.String(), Label: label, On: slices.Contains(ticked, h.ID)})
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, f.status(), "areamove", v.Text("areamove.title"), b)
}

func (s *Pages) areaMovePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	s.territoryMu.Lock()
	defer s.territoryMu.Unlock()
	var move *areaMove
	err = s.View(r.Context(), func(book *register.View) error {
		from, err := requestedArea(r, book)
		if err == nil {
			move = planAreaMove(v.Localizer, f, book, from, f.day(v.Localizer, s.Today()))
		}
		return err
	})
	if err == nil && !f.failed() {
		err = s.recordAreaMove(r, v, f, move)
	}
	if err != nil {
		return err
	}
	if f.failed() {
		move = nil
	}
	return s.areaMoveShow(w, r, v, f, move)
}

// planAreaMove parses the form, or sets f.Error. A household keeps its number if that is free
// in the target area; otherwise it gets the next free one.
func planAreaMove(w localui.Localizer, f *changeForm, book *register.View, from *population.Area, day population.Date) *areaMove {
	all := book.HouseholdsOf(from.ID)
	homes := chosenHouseholds(w, f, all)
	move := &areaMove{Target: registrar.PlaceholderID(1)}
	if id, err := population.ParseID(f.Values.Get("to")); err == nil && id != from.ID && book.Area(id) != nil {
		move.Target, move.TargetName = id, w.AreaName(book.Area(id))
	} else if n, err := strconv.ParseUint(forms.PlainDigits(f.Values.Get("number")), 10, 32); err == nil && f.Values.Get("to") == newArea {
		e := population.AreaDefined{Number: uint32(n), Unit: from.Unit, Hamlet: f.Values.Get("hamlet"), Date: day}
		move.open, move.TargetName = []population.Entry{e}, w.AreaName(&population.Area{Number: e.Number, Hamlet: e.Hamlet})
		if from.Former != "" {
			move.open = append(move.open, population.AreaOriginSet{Area: move.Target, Former: from.Former})
		}
	} else {
		f.Error = w.Text("areamove.no_target")
	}
	var highest uint32
	for _, h := range slices.Concat(book.HouseholdsOf(move.Target), homes) {
		highest = max(highest, h.Number.Number)
	}
	for _, h := range homes {
		e := population.HouseholdChanged{Household: h.ID, Area: move.Target, Date: day}
		if book.HouseholdAt(move.Target, h.Number) != 0 {
			highest++
			e.Number = population.HouseholdNumber{Number: highest}
			move.Renumbered = append(move.Renumbered, renumbering{w.HouseholdLine(book, h).Head, h.Number.String(), e.Number.String()})
		}
		move.Moves = append(move.Moves, e)
	}
	if f.Values.Has("all") && !from.Closed {
		move.close = []population.Entry{population.AreaDefined{ID: from.ID, Number: from.Number, Unit: from.Unit, Hamlet: from.Hamlet, Closed: true, Date: day}}
	}
	return move
}

// chosenHouseholds returns the households that are ticked or whose numbers are typed ("1-20, 35").
func chosenHouseholds(w localui.Localizer, f *changeForm, all []*population.Household) []*population.Household {
	if f.Values.Has("all") && len(all) > 0 {
		return all
	}
	chosen := f.ids("households")
	for _, item := range strings.FieldsFunc(f.Values.Get("numbers"), func(r rune) bool { return r == ',' || r == ';' }) {
		if item = strings.TrimSpace(item); item == "" {
			continue
		}
		from, to, span := strings.Cut(strings.ReplaceAll(item, "–", "-"), "-")
		if !span {
			to = from
		}
		first, err1 := strconv.ParseUint(strings.TrimSpace(from), 10, 32)
		last, err2 := strconv.ParseUint(strings.TrimSpace(to), 10, 32)
		n := len(chosen)
		for _, h := range all {
			if number := uint64(h.Number.Number); err1 == nil && err2 == nil && first <= number && number <= last {
				chosen = append(chosen, h.ID)
			}
		}
		if len(chosen) == n {
			f.Error = w.Text("areamove.bad_numbers", "text", item)
		}
	}
	homes := slices.DeleteFunc(slices.Clone(all), func(h *population.Household) bool { return !slices.Contains(chosen, h.ID) })
	if len(homes) == 0 && !f.failed() {
		f.Error = w.Text("areamove.no_households")
	}
	return homes
}

// recordAreaMove checks all commands, then records them. If it is interrupted, the
// households not yet moved are still listed on the page, to be moved again.
func (s *Pages) recordAreaMove(r *http.Request, v *localui.Visit, f *changeForm, move *areaMove) error {
	command := func(moves []population.HouseholdChanged) registrar.Command {
		entries := slices.Clone(move.open)
		for _, e := range moves {
			e.Area = move.Target
			entries = append(entries, e)
		}
		return f.command(entries...)
	}
	batches := slices.Collect(slices.Chunk(move.Moves, registrar.MaxEntries-max(1, len(move.open))))
	for _, batch := range batches {
		a, err := s.Registrar.DryRun(r.Context(), v.User.Number, command(batch))
		if err := f.note(v, a, err); err != nil || f.Error != "" {
			return err
		}
	}
	if f.failed() {
		return nil
	}
	for _, batch := range batches {
		a, err := s.Registrar.Record(r.Context(), v.User.Number, command(batch))
		if err := f.note(v, a, err); err != nil || f.failed() {
			return err
		}
		if move.open != nil {
			move.Target, move.open = a.IDs[0], nil
		}
	}
	if move.close == nil {
		return nil
	}
	a, err := s.Registrar.Record(r.Context(), v.User.Number, f.command(move.close...))
	if err == nil && a.Status != registrar.StatusRecorded {
		f.Error = v.Text("areamove.not_closed", "text", pagekit.FindingsText(a.Findings, v.Lang))
	}
	return err
}
