package bookpages

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/codelist"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/reporting/screening"
	"tramxa/localui"
	"tramxa/localui/printout/a0"
	"tramxa/localui/stationpages/pagekit"
)

// A0Options selects the sheets of the A0 book (the printed household register) to write. The
// zero Scope is the whole commune.
type A0Options struct {
	Scope     report.Scope
	Household population.ID   // only this household
	Since     population.Date // only households changed since this date
	Blank     int             // write this many blank sheets instead
	Covers    bool            // start each area with its cover and street list
	NoHealth  bool            // leave methods, pregnancies and screenings blank

	Today    population.Date                  // required
	Place    string                           // as stationpages.Options.Place
	HeadCode func(seq uint64) (string, error) // returns the journal's head code; if nil, none is printed
	Progress func(done, total int)            // counts households; may be nil
}

// ErrNoSheets is returned when no household matches the options.
var ErrNoSheets = errors.New("no household matches the options")

// MaxBlank is the maximum number of blank sheets in one printout.
const MaxBlank = 1000

// An A0Printer writes the sheets that PrintA0 has allowed, and returns their number. progress may be nil.
type A0Printer func(ctx context.Context, w io.Writer, progress func(done, total int)) (sheets int, err error)

// PrintA0 checks that by may print the selected sheets and logs the access. Writing them can take
// minutes, so it is a second step. A single household and blank sheets need no purpose. Health data are
// not printed for other offices or for superiors, and get a log entry of their own. After an error the caller must
// discard the sheets.
func PrintA0(ctx context.Context, st access.Station, by access.Caller, o A0Options, purpose string) (A0Printer, error) {
	err := by.Require(access.Write)
	switch {
	case err != nil, o.Blank > 0:
	case o.Household != 0:
		err = st.Log(ctx, by.Number, access.KindPrint, o.Household)
	default:
		err = st.LogExport(ctx, by, "a0", purpose)
		o.NoHealth = o.NoHealth || !slices.Contains([]string{access.PurposeWork, "check", "move"}, purpose)
	}
	if err != nil {
		return nil, err
	}
	o.Blank, o.Today, o.Place, o.HeadCode = min(o.Blank, MaxBlank), st.Today, st.Place, st.HeadCode
	return func(ctx context.Context, w io.Writer, progress func(done, total int)) (sheets int, err error) {
		o.Progress = progress
		var health bool
		err = st.Read(ctx, by, access.Write, func(book *register.View) (err error) {
			sheets, health, err = WriteA0(ctx, w, book, o)
			return err
		})
		if err == nil && health {
			err = st.Log(ctx, by.Number, access.KindHealth, o.Household)
		}
		return sheets, err
	}, nil
}

// WriteA0 writes the selected sheets as a PDF, and returns their number and whether they have health
// data. Personal numbers are not masked, so the caller must record the access in the access log.
func WriteA0(ctx context.Context, w io.Writer, book *register.View, o A0Options) (sheets int, health bool, err error) {
	all, err := localui.LoadLocales()
	if err != nil {
		return 0, false, err
	}
	s := a0Source{A0Options: o, Localizer: localui.Localizer{Locale: all["vi"], Lang: "vi"}, book: book, first: a0.FirstYear(int(o.Today.Year))}
	s.timelines = timeline.NewReader(book.Whole())
	sheets, err = s.write(ctx, w)
	return sheets, s.health, cmp.Or(err, s.timelines.Err())
}

// write writes the blank sheets and then the households' sheets to w, with a cover for each area if s.Covers is set.
func (s *a0Source) write(ctx context.Context, w io.Writer) (sheets int, err error) {
	book, o := s.book, s.A0Options
	if s.known, err = changesSince(book, o.Since); err != nil {
		return 0, err
	}
	if o.NoHealth {
		maps.DeleteFunc(s.known.refs, func(r population.Ref, _ bool) bool { return r.Type == population.TypeHealth })
	}
	homes := s.homes()
	if err := book.Err(); err != nil {
		return 0, err
	}
	if len(homes) == 0 && o.Blank == 0 {
		return 0, ErrNoSheets
	}
	foot, err := s.foot()
	if err != nil {
		return 0, err
	}
	out := a0.New(w, a0.Options{Year: int(o.Today.Year), Footer: foot, Since: o.Since.Vi()})
	for range o.Blank {
		if err := out.Add(a0.Household{Place: s.blankPlace()}); err != nil {
			return out.Sheets(), err
		}
	}
	for i, h := range homes {
		if err := errors.Join(ctx.Err(), book.Err()); err != nil {
			return out.Sheets(), err
		}
		if o.Progress != nil {
			o.Progress(i, len(homes))
		}
		if o.Covers && (i == 0 || homes[i-1].Area != h.Area) {
			end := i + slices.IndexFunc(homes[i:], func(n *population.Household) bool { return n.Area != h.Area })
			if end < i {
				end = len(homes)
			}
			if err := out.Cover(s.cover(homes[i:end])); err != nil {
				return out.Sheets(), err
			}
		}
		if err := out.Add(s.household(h)); err != nil {
			return out.Sheets(), err
		}
	}
	return out.Sheets(), errors.Join(book.Err(), out.Close())
}

type a0Source struct {
	A0Options
	localui.Localizer
	book   *register.View
	known  changeSet
	first  int              // first year of the paper book
	area   *population.Area // the area looked up last
	sheets map[uint32]uint8 // highest sheet of each household number in area

	timelines *timeline.Reader
	health    bool // a sheet has health data
}

func (s *a0Source) foot() (string, error) {
	foot := "In ngày " + s.Today.Vi()
	if s.HeadCode == nil {
		return foot, nil
	}
	code, err := s.HeadCode(uint64(s.book.Applied()))
	return foot + " · Mã sổ " + code, err
}

// homes returns the selected households in book order.
func (s *a0Source) homes() (out []*population.Household) {
	switch {
	case s.Blank > 0:
		return nil
	case s.Household != 0:
		if h := s.book.Household(s.Household); h != nil && h.Exists() {
			out = append(out, h)
		}
		return out
	case s.Since.IsZero():
		for _, a := range s.Scope.Areas(s.book, territory.Now) {
			out = append(out, s.book.HouseholdsOf(a.ID)...)
		}
		return out
	}
	number := make(map[population.ID]uint32) // numbers of the selected areas
	for _, a := range s.Scope.Areas(s.book, territory.Now) {
		number[a.ID] = a.Number
	}
	for id := range s.known.homes(s.book) {
		if h := s.book.Household(id); h != nil && h.Exists() {
			if _, wanted := number[h.Area]; wanted {
				out = append(out, h)
			}
		}
	}
	smallsort.Func(out, func(a, b *population.Household) int {
		return cmp.Or(cmp.Compare(number[a.Area], number[b.Area]), cmp.Compare(a.Number.Number, b.Number.Number),
			cmp.Compare(a.Number.Sheet, b.Number.Sheet), cmp.Compare(a.ID, b.ID))
	})
	return out
}

func (s *a0Source) commune() string { return cmp.Or(localui.UnitName(s.Place), s.Place) }

func (s *a0Source) blankPlace() a0.Place {
	if s.Scope.Area != 0 {
		return s.place(s.Scope.Area)
	}
	return a0.Place{Commune: s.commune(), Hamlet: s.Scope.Resolve(s.book, territory.Now).Hamlet}
}

// place returns the sheet heading for an area and loads s.sheets for it.
func (s *a0Source) place(area population.ID) a0.Place {
	if s.area == nil || s.area.ID != area {
		s.area, s.sheets = s.book.Area(area), make(map[uint32]uint8)
		for _, h := range s.book.HouseholdsOf(area) {
			s.sheets[h.Number.Number] = max(s.sheets[h.Number.Number], h.Number.Sheet)
		}
	}
	p := a0.Place{Commune: s.commune()}
	if s.area == nil {
		return p
	}
	p.Hamlet = s.area.Hamlet
	if s.area.Number != 0 {
		p.Area = strconv.FormatUint(uint64(s.area.Number), 10)
	}
	if s.area.PaperNumber != 0 {
		p.Area += " (cũ " + strconv.FormatUint(uint64(s.area.PaperNumber), 10) + ")"
	}
	p.Collaborator = pagekit.CollaboratorName(s.book, area, territory.Now)
	return p
}

func (s *a0Source) household(h *population.Household) a0.Household {
	out := a0.Household{Place: s.place(h.Area), Number: h.Number, Address: h.Address, Closed: h.Closed, OldNumber: oldNumber(s.book, h)}
	out.LastUsedSheet = s.sheets[h.Number.Number]
	lines, people := s.lines(h.ID)
	out.People = lines
	for _, p := range people {
		if p.Household() == h.ID && s.inPartTwo(p) {
			out.Wives = append(out.Wives, s.wife(p))
		}
	}
	for _, l := range s.changes(h.ID, people) {
		if b, ok := l.Entry.(population.Birth); ok {
			out.Births = append(out.Births, s.birth(l.Seq, b))
		} else {
			out.Changes = append(out.Changes, s.change(l))
		}
	}
	return out
}

// lines returns the member rows to print for a household, and their persons. It omits annulled members
// and those who left before the first year that the printed book covers. The last row is always
// printed, so that the collaborator continues with the right line number.
func (s *a0Source) lines(id population.ID) (lines []a0.Person, people []*population.Person) {
	begin := population.PeriodOf(population.Date{Year: uint16(s.first), Month: 1})
	all := s.book.SheetLines(id)
	for i, who := range all {
		line := a0.Person{Left: true}
		if p := s.book.Person(who); p != nil && (p.Household() == id || LastStay(p, id).ToPer >= begin) {
			line, people = s.person(p, id), append(people, p)
		} else if i < len(all)-1 {
			continue
		}
		line.Line = i + 1
		lines = append(lines, line)
	}
	return lines, people
}

func (s *a0Source) person(p *population.Person, home population.ID) a0.Person {
	line := a0.Person{Number: subjectNumber(p, true), Name: p.Name, Sex: s.Sex(p.Sex), Born: p.Born.Vi(),
		Ethnicity: s.Code("ethnicity", p.Ethnicity), Education: s.Code("education", p.Education), Marital: s.Code("marital", p.Marital),
		Residence: s.Code("residence", s.book.ResidenceOf(p)), Left: p.Household() != home, New: s.known.of(population.TypePerson, p.ID)}
	if p.Stays[len(p.Stays)-1].Household == home {
		line.Relation = s.Code("relation", p.Relation)
	}
	return line
}

// inPartTwo reports whether p is listed in part II (contraception): a married woman who may be
// 15 to 49 years old.
func (s *a0Source) inPartTwo(p *population.Person) bool {
	least, most := p.Born.AgeOn(s.Today)
	ofAge := !p.Born.IsZero() && most >= 15 && least < 50
	return p.Sex == population.Female && p.Marital == population.Married && ofAge
}

// wife returns p's section of part II, with the same grid as the health page.
func (s *a0Source) wife(p *population.Person) a0.Wife {
	w := a0.Wife{Name: p.Name, Born: population.Date{Year: p.Born.Year}.Vi()}
	if s.NoHealth {
		return w
	}
	if m := s.timelines.StatusOn(p, s.Today).Method; m != nil {
		w.Since = population.Date{Year: m.From.Year, Month: m.From.Month}.Vi()
	}
	for y, year := range (grid{s.timelines, p, s.timelines.Timeline(p), s.Today}).years(s.first) {
		for m, cell := range year.Months {
			w.Methods[y][m] = cell.Code
			s.health = s.health || cell.Code != ""
		}
	}
	return w
}

// changes returns the entries for a household sheet's list of changes (part III), in journal order.
func (s *a0Source) changes(id population.ID, people []*population.Person) []population.LiveEntry {
	list := s.book.LiveEntries(population.Ref{Type: population.TypeHousehold, ID: id})
	for _, p := range people {
		for _, l := range s.book.LiveEntries(population.Ref{Type: population.TypePerson, ID: p.ID}) {
			if pagekit.HouseholdOf(l.Entry) == 0 && livedHere(p, id, l.Seq) {
				list = append(list, l)
			}
		}
	}
	begin := population.PeriodOf(population.Date{Year: uint16(s.first), Month: 1})
	list = slices.DeleteFunc(list, func(l population.LiveEntry) bool {
		k := l.Entry.Kind()
		initial := k == population.KindHouseholdOpened || k == population.KindPersonRegistered
		if initial || l.Entry.Counted() < begin {
			return true
		}
		return review.IsReviewEntry(s.book, l) || pagekit.MarksDistinct(s.book, l.Seq, l.Entry)
	})
	smallsort.Func(list, func(a, b population.LiveEntry) int { return cmp.Compare(a.Seq, b.Seq) })
	return slices.CompactFunc(list, func(a, b population.LiveEntry) bool { return a.Seq == b.Seq })
}

func (s *a0Source) birth(seq uint64, e population.Birth) a0.Birth {
	b := a0.Birth{Name: e.Child.Name, Born: e.Child.Born.Vi(), Place: codelist.Label(codelist.BirthPlace, e.Place, "vi"), New: s.known.seqs[seq]}
	if p := s.book.Person(e.Child.ID); p != nil && p.Name != "" { // the child may have been named later
		b.Name, b.Born = p.Name, p.Born.Vi()
	}
	if day := screening.NewbornDate(s.timelines, timeline.CanonicalID(s.book, e.Child.ID)); !s.NoHealth && !day.IsZero() {
		b.Screened = day.Vi()
		b.New = b.New || s.known.of(population.TypeHealth, e.Child.ID)
		s.health = true
	}
	if e.Order != 0 {
		b.Order = strconv.Itoa(int(e.Order))
	}
	return b
}

func (s *a0Source) change(l population.LiveEntry) a0.Change {
	var names []string
	for _, id := range population.Subjects(l.Entry) {
		if p := s.book.Person(id); p != nil {
			names = append(names, p.Name)
		}
	}
	what := pagekit.KindName(s.Localizer, l.Entry)
	if len(names) > 0 {
		what += ": " + strings.Join(names, ", ")
	}
	if more := pagekit.EntryDetails(s.Localizer, s.book, l.Entry); more != "" {
		what += " · " + more
	}
	if kept := s.keptBy(l.Entry); kept != nil {
		if h := s.book.Household(kept.LastStay().Household); h != nil {
			what += " · " + s.Text("household.short", "n", localui.HouseholdLabel(s.book, h))
		}
	}
	return a0.Change{Date: l.Entry.When().Vi(), What: what, New: s.known.seqs[l.Seq]}
}

// keptBy returns the person whom e keeps if it merges duplicates, and otherwise nil.
func (s *a0Source) keptBy(e population.Entry) *population.Person {
	var id population.ID
	switch e := e.(type) {
	case population.SamePerson:
		id = e.Canonical
	case population.ScopeCorrection:
		id = e.Canonical
	}
	if id == 0 {
		return nil
	}
	if p := s.book.Person(id); p != nil && len(p.Stays) > 0 {
		return p
	}
	return nil
}
