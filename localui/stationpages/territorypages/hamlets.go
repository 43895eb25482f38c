package territorypages

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

type hamletsBody struct {
	Hamlets  []hamletLine
	History  []historyLine
	Done     bool
	CanWrite bool
}

type hamletLine struct {
	ID         territory.HamletID
	Name       string
	Areas      []localui.Link
	Households int
}

type historyLine struct {
	Date population.Date
	Text string
	Seq  uint64
}

var hamletChangeTexts = map[territory.ChangeKind]string{
	territory.Renamed: "hamlets.renamed",
	territory.Merged:  "hamlets.merged",
	territory.Split:   "hamlets.was_split",
	territory.Moved:   "hamlets.moved",
}

func (s *Pages) hamletsPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := hamletsBody{Done: r.URL.Query().Has("xong"), CanWrite: pagekit.MayWrite(v.User)}
	err := s.View(r.Context(), func(book *register.View) error {
		m, count := book.Territory(), s.HouseholdCounter(book)
		for _, h := range m.Hamlets(territory.Now) {
			l := hamletLine{ID: h.ID, Name: h.Name(territory.Now)}
			for _, id := range m.AreasIn(h, territory.Now) {
				l.Areas = append(l.Areas, localui.Link{Href: "/dia-ban?mo=" + id.String() + "#ho", Label: strconv.Itoa(int(m.Area(id, territory.Now).Number))})
				l.Households += count(id)
			}
			b.Hamlets = append(b.Hamlets, l)
		}
		for _, c := range m.History() {
			b.History = append(b.History, historyLine{c.Date, v.Text(hamletChangeTexts[c.Kind], "old", c.Old, "new", c.New, "n", c.Area), c.Seq})
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "hamlets", v.Text("hamlets.title"), b)
}

// The changes that the page of a hamlet offers, as its "viec" parameter names them.
const (
	hamletRename = "doi-ten"
	hamletMerge  = "nhap"
	hamletSplit  = "tach"
)

type hamletBody struct {
	Form    *changeForm
	ID      territory.HamletID
	Name    string
	Change  string
	NewName string
	Others  []localui.OptionView // hamlets
	Areas   []localui.OptionView
}

func requestedHamlet(r *http.Request, m *territory.Map) (*territory.Hamlet, error) {
	list := m.Hamlets(territory.Now)
	if i := slices.IndexFunc(list, func(h *territory.Hamlet) bool { return HamletKey(h) == r.PathValue("id") }); i >= 0 {
		return list[i], nil
	}
	return nil, localui.ErrNotFound
}

// HamletKey returns h's id in decimal.
func HamletKey(h *territory.Hamlet) string { return strconv.FormatUint(uint64(h.ID), 10) }

func (s *Pages) hamletPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	return s.hamletShow(w, r, v, f)
}

func (s *Pages) hamletShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, f *changeForm) error {
	if err := s.RequireDataLevel(population.KindHamletDefined); err != nil {
		return err
	}
	b := hamletBody{Form: f, Change: r.Form.Get("viec"), NewName: f.Values.Get("name")}
	if b.Change != hamletMerge && b.Change != hamletSplit {
		b.Change = hamletRename
	}
	err := s.View(r.Context(), func(book *register.View) error {
		m := book.Territory()
		h, err := requestedHamlet(r, m)
		if err != nil {
			return err
		}
		b.ID, b.Name = h.ID, h.Name(territory.Now)
		if !f.Values.Has("name") && b.Change != hamletSplit {
			b.NewName = b.Name
		}
		for _, other := range m.Hamlets(territory.Now) {
			if other != h {
				b.Others = append(b.Others, localui.OptionView{Value: HamletKey(other), Label: other.Name(territory.Now), On: slices.Contains(f.Values["hamlets"], HamletKey(other))})
			}
		}
		count := s.HouseholdCounter(book)
		for _, id := range m.AreasIn(h, territory.Now) {
			label := v.Text("area.name", "n", m.Area(id, territory.Now).Number) + " (" + v.Text("areas.count", "n", v.Num(count(id))) + ")"
			b.Areas = append(b.Areas, localui.OptionView{Value: id.String(), Label: label, On: slices.Contains(f.ids("areas"), id)})
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, f.status(), "hamlet", b.Name, b)
}

func (s *Pages) hamletPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	f, err := s.newChangeForm(r, v)
	if err != nil {
		return err
	}
	err = s.submit(r, v, f, func(book *register.View) ([]population.Entry, error) {
		h, err := requestedHamlet(r, book.Territory())
		if err != nil {
			return nil, err
		}
		return hamletChange(v.Localizer, f, book.Territory(), h, r.Form.Get("viec"), f.day(v.Localizer, s.Today())), nil
	})
	if err != nil {
		return err
	}
	if f.failed() {
		return s.hamletShow(w, r, v, f)
	}
	return localui.Redirect(w, r, pagekit.HamletsPath+"?xong=1")
}

// hamletChange returns the entry for a rename, merger or split of h, or sets f.Error.
func hamletChange(w localui.Localizer, f *changeForm, m *territory.Map, h *territory.Hamlet, change string, day population.Date) []population.Entry {
	if f.failed() {
		return nil
	}
	e := population.HamletDefined{Name: strings.Join(strings.Fields(f.Values.Get("name")), " "), Areas: m.AreasIn(h, day), Date: day}
	var namesake *territory.Hamlet // the hamlet that has the name now
	for _, other := range m.Hamlets(territory.Now) {
		if population.StrictNameKey(other.Name(territory.Now)) == population.StrictNameKey(e.Name) {
			namesake = other
		}
	}
	parts := []*territory.Hamlet{h}
	switch change {
	case hamletMerge:
		for _, other := range m.Hamlets(territory.Now) {
			if other != h && slices.Contains(f.Values["hamlets"], HamletKey(other)) {
				parts, e.Areas = append(parts, other), append(e.Areas, m.AreasIn(other, day)...)
			}
		}
		if len(parts) == 1 {
			f.Error = w.Text("hamlets.choose_hamlets")
		}
	case hamletSplit:
		own := m.AreasIn(h, territory.Now)
		e.Areas = slices.DeleteFunc(f.ids("areas"), func(id population.ID) bool { return !slices.Contains(own, id) })
		if len(e.Areas) == 0 || len(e.Areas) == len(own) {
			f.Error = w.Text("hamlets.choose_areas")
		}
		if namesake == h {
			f.Error = w.Text("hamlets.other_name")
		}
		parts = m.Hamlets(territory.Now)
	default:
		if e.Name == h.Name(territory.Now) {
			return nil
		}
	}
	switch {
	case e.Name == "":
		f.Error = w.Text("hamlets.no_name")
	case slices.ContainsFunc(parts, func(p *territory.Hamlet) bool { return change != hamletSplit && len(m.AreasIn(p, day)) == 0 }):
		f.Error = w.Text("hamlets.too_early")
	case namesake != nil && !slices.Contains(parts, namesake):
		f.Error = w.Text("hamlets.name_taken", "name", namesake.Name(territory.Now))
	case namesake != nil && (change == hamletMerge || change == hamletSplit):
		e.Name = namesake.Name(territory.Now)
	}
	return []population.Entry{e}
}
