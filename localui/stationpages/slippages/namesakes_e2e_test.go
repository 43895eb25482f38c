//go:build e2e

package slippages_test

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/localui/stationpages/pagetest"
)

// largeCommune is a lowland commune of the median size, whose names are drawn by their published frequencies.
type largeCommune struct {
	*pagetest.Station
	model *synthetic.Commune
}

func newLargeCommune(t *testing.T, start population.Date) largeCommune {
	c := largeCommune{
		Station: pagetest.New(t, pagetest.WithPhones).Finalize(),
		model:   synthetic.New(synthetic.Options{Seed: 98, Persons: 27000, Flavour: synthetic.ThaiBinh, Mint: 12, Unit: 23764, Start: start}),
	}
	entries := c.model.SetupEntries()
	for _, h := range c.model.Households {
		entries = append(entries, h)
	}
	c.WriteUnchecked(0, entries...)
	return c
}

// A namesakeStory is an event in the household of host. It brings in a stranger who has the name of the resident namesake.
type namesakeStory struct {
	host, namesake synthetic.Resident
}

// namesakeStories reports such events in one area, by the officer's browser and by its collaborator's phone.
type namesakeStories struct {
	largeCommune
	b     *pagetest.Browser
	phone *phonetest.Phone
	area  population.ID
	hosts []synthetic.Resident // unmarried young women of the area, in different households
	far   []synthetic.Resident // young adults of other areas
	rows  int
}

func newNamesakeStories(t *testing.T) *namesakeStories {
	s := &namesakeStories{largeCommune: newLargeCommune(t, pagetest.Day(2027, 1, 1))}
	s.area = s.model.Areas[0].ID
	areaOf := make(map[population.ID]population.ID)
	for _, h := range s.model.Households {
		areaOf[h.ID] = h.Area
	}

	for r := range s.model.Residents() {
		if age := 2027 - int(r.Facts.Born.Year); age < 21 || age > 40 || r.Facts.Marital != population.NeverMarried {
			continue
		}
		if areaOf[r.Household] != s.area {
			s.far = append(s.far, r)
		} else if r.Facts.Sex == population.Female {
			s.hosts = append(s.hosts, r)
		}
	}
	rand.New(rand.NewPCG(98, 1)).Shuffle(len(s.far), func(i, j int) { s.far[i], s.far[j] = s.far[j], s.far[i] })

	s.b = s.Login(s.model.Users[0].Login)
	invitation := s.b.Post("/dien-thoai", url.Values{"viec": {"moi"}, "nguoi": {fmt.Sprint(s.model.Areas[0].Collaborator)}}).Is(200)
	link, err := phonemsg.ParseLink(linkIn.FindString(invitation.Body))
	if err != nil {
		t.Fatal(err)
	}
	s.phone, err = phonetest.New(link)
	if err != nil {
		t.Fatal(err)
	}
	s.b.PostPhoneMessage(s.phone.Hello("Samsung A05"))
	return s
}

func (s *namesakeStories) slip() string { return "/phieu-thu-tin/2027-02/" + s.area.String() }

// draw returns a story whose namesake has the given sex, and has been in no other story.
func (s *namesakeStories) draw(n int, sex population.Sex) namesakeStory {
	i := slices.IndexFunc(s.far, func(r synthetic.Resident) bool { return r.Facts.Sex == sex })
	story := namesakeStory{s.hosts[n%len(s.hosts)], s.far[i]}
	s.far = slices.Delete(s.far, i, i+1)
	return story
}

func (s *namesakeStories) onPaper(table int, cells url.Values) {
	s.rows++
	row := pagetest.SlipRow(fmt.Sprint(table), fmt.Sprint("r", s.rows))
	for name, value := range cells {
		row[name] = value
	}
	s.b.Post(s.slip(), row).Is(200)
}

func (s *namesakeStories) onPhone(table int, cells url.Values) {
	s.rows++
	sheet := s.phone.Slip(s.area, population.MonthPeriod(2027, 2))
	s.phone.Put(sheet, fmt.Sprint("r", s.rows), table, cells)
	s.b.PostPhoneMessage(s.phone.Send(sheet))
}

// links describes whom the register ties to a person, and where she lives.
func (s *namesakeStories) links(id population.ID) (text string) {
	s.View(func(v *register.View) {
		p := v.Person(id)
		entries := len(v.LiveEntries(population.Ref{Type: population.TypePerson, ID: id}))
		text = fmt.Sprintf("household %v, marital status %d, spouse %v, children %v, %d entries", p.Household(), p.Marital, p.Spouse, v.Children(id), entries)
	})
	return text
}

func (s *namesakeStories) count(kind population.Kind) int { return len(liveEntries(s.Station, kind)) }

func cellsOf(pairs ...string) url.Values {
	cells := make(url.Values)
	for pair := range slices.Chunk(pairs, 2) {
		cells.Set(pair[0], pair[1])
	}
	return cells
}

// The lists and certificates have the same test in their packages.
func TestStrangersAreNotTakenForNamesakes(t *testing.T) {
	const perWay, chooseFromList = 20, "trong danh sách"
	wedding := func(s namesakeStory, more ...string) url.Values {
		return cellsOf(append(more, "ho", s.host.Household.String(), "nguoi", s.host.ID.String(), "what", "ket-hon", "value", s.namesake.Facts.Name, "date", "12")...)
	}
	// Babies differ in name and day, so that no report passes for the repeat of another.
	baby := func(n int, more ...string) url.Values {
		name := "Lê " + strings.Fields("An Bảo Cát Dũng Đức Giang Hà Khang Linh Minh Nam Oanh Phúc Quân Sơn Tâm Uy Vinh Xuân Yên")[n]
		return cellsOf(append(more, "child.name", name, "child.sex", "male", "child.born", fmt.Sprintf("%02d/02/2027", n+1))...)
	}
	// A newcomer shares the year of birth too.
	newcomer := func(s namesakeStory, more ...string) url.Values {
		born := s.namesake.Facts.Born
		born.Month, born.Day = born.Month%12+1, born.Day%28+1
		return cellsOf(append(more, "member.name", s.namesake.Facts.Name, "member.sex", "female", "member.born", born.Vi(), "member.relation", "8",
			"date", "12/02/2027", "from", "Nghệ An")...)
	}

	for _, way := range []struct {
		name   string
		kind   population.Kind
		asks   bool // the event waits for an answer
		report func(w *namesakeStories, n int, s namesakeStory)
	}{
		{"groom on a paper slip", population.KindMarriage, true, func(w *namesakeStories, _ int, s namesakeStory) { w.onPaper(6, wedding(s)) }},
		{"groom from a phone of 0.7.0", population.KindMarriage, true, func(w *namesakeStories, _ int, s namesakeStory) { w.onPhone(6, wedding(s)) }},
		{"groom whom the phone marks", population.KindMarriage, false, func(w *namesakeStories, _ int, s namesakeStory) {
			w.onPhone(6, wedding(s, "spouse_elsewhere", "1"))
		}},
		{"groom's name on the form", population.KindMarriage, true, func(w *namesakeStories, _ int, s namesakeStory) {
			w.SubmitForm(w.b, "/ghi/ket-hon?nguoi="+s.host.ID.String(), cellsOf("other_name", s.namesake.Facts.Name, "date", "12/02/2027")).Is(422)
		}},
		{"groom in the form's search box", population.KindMarriage, true, func(w *namesakeStories, _ int, s namesakeStory) {
			w.SubmitForm(w.b, "/ghi/ket-hon?nguoi="+s.host.ID.String(), cellsOf("b~", s.namesake.Facts.Name, "date", "12/02/2027")).Is(422).MustContain(chooseFromList)
		}},
		{"groom in a command", population.KindMarriage, false, func(w *namesakeStories, _ int, s namesakeStory) {
			w.RecordConfirmed(population.Marriage{A: s.host.ID, OtherName: s.namesake.Facts.Name, Date: pagetest.Day(2027, 2, 12)})
		}},
		{"mother on a paper slip", population.KindBirth, false, func(w *namesakeStories, n int, s namesakeStory) {
			w.onPaper(1, baby(n, "ho", s.host.Household.String(), "nguoi", s.namesake.Facts.Name))
		}},
		{"mother from a phone", population.KindBirth, false, func(w *namesakeStories, n int, s namesakeStory) {
			w.onPhone(1, baby(n, "ho", s.host.Household.String(), "nguoi", s.namesake.Facts.Name))
		}},
		{"mother's name on the form", population.KindBirth, false, func(w *namesakeStories, n int, s namesakeStory) {
			cells := baby(n, "child.mother", "", "child.father", "", "order", "", "child.relation", "8", "mother_name", s.namesake.Facts.Name)
			w.SubmitForm(w.b, "/ghi/sinh?ho="+s.host.Household.String(), cells).Is(200)
		}},
		{"mother in the form's search box", population.KindBirth, true, func(w *namesakeStories, n int, s namesakeStory) {
			cells := baby(n, "child.father", "", "order", "", "child.relation", "8", "child.mother~", s.namesake.Facts.Name)
			w.SubmitForm(w.b, "/ghi/sinh?ho="+s.host.Household.String(), cells).Is(422).MustContain(chooseFromList)
		}},
		{"arrival on a paper slip", population.KindArrival, false, func(w *namesakeStories, _ int, s namesakeStory) {
			w.onPaper(4, newcomer(s, "ho", s.host.Household.String()))
		}},
		{"arrival from a phone", population.KindArrival, false, func(w *namesakeStories, _ int, s namesakeStory) {
			w.onPhone(4, newcomer(s, "ho", s.host.Household.String()))
		}},
		{"arrival on the form", population.KindArrival, false, func(w *namesakeStories, _ int, s namesakeStory) {
			w.SubmitForm(w.b, "/ghi/chuyen-den?ho="+s.host.Household.String(), newcomer(s)).Is(200)
		}},
	} {
		t.Run(way.name, func(t *testing.T) {
			w := newNamesakeStories(t)
			sex, stories := population.Female, perWay
			if way.kind == population.KindMarriage {
				sex, stories = population.Male, min(perWay, len(w.hosts))
			}

			before := make(map[population.ID]string)
			for n := range stories {
				s := w.draw(n, sex)
				before[s.namesake.ID] = w.links(s.namesake.ID)
				way.report(w, n, s)
			}
			if w.rows > 0 {
				w.b.ApproveSlip(w.slip())
			}

			for id, want := range before {
				if got := w.links(id); got != want {
					t.Errorf("the namesake %v: got %s, want %s", id, got, want)
				}
			}
			want := stories
			if way.asks {
				want = 0
			}
			if got := w.count(way.kind); got != want || stories < 5 {
				t.Errorf("got %d of %d events recorded without an answer, want %d of at least 5", got, stories, want)
			}
		})
	}
}

// TestQuestionsAboutAYearsWeddings gives each spouse only by name, although a slip can also give a household and line.
// With -v it prints how many rows ask who is meant.
func TestQuestionsAboutAYearsWeddings(t *testing.T) {
	c := newLargeCommune(t, pagetest.Day(2026, 1, 1))
	var weddings, inside, asked int
	check := func(v *register.View, m population.Marriage) {
		name := m.OtherName
		if m.B != 0 {
			name = v.Person(m.B).Name
			inside++
		}
		home := v.Household(v.Person(m.A).Household())
		row := slip.Row{Table: 6, Values: cellsOf("ho", home.ID.String(), "nguoi", m.A.String(), "what", "ket-hon", "value", name, "date", m.Date.Vi())}
		parsed := slipentry.Book{V: v, Today: m.Date}.Parse(slip.Key{Area: home.Area, Month: population.PeriodOf(m.Date)}, row)

		weddings++
		if len(parsed.Faults) > 0 {
			asked++
			if choices := parsed.Faults[0].Choices; len(choices) == 0 || m.B != 0 && !slices.Contains(choices, m.B) {
				t.Errorf("%s: got the faults %+v, want a question that offers %v", name, parsed.Faults, m.B)
			}
		} else if got := parsed.Entries[0].(population.Marriage).B; got != m.B {
			t.Errorf("%s: got the spouse %v without a question, want %v", name, got, m.B)
		}
	}

	var pending []population.Entry
	for month := population.MonthPeriod(2026, 1); month <= population.MonthPeriod(2026, 12); month++ {
		for _, e := range c.model.GenerateMonth(month) {
			if m, ok := e.Entry.(population.Marriage); ok {
				if len(pending) > 0 {
					c.WriteUnchecked(0, pending...)
				}
				pending = nil
				c.View(func(v *register.View) { check(v, m) })
			}
			pending = append(pending, e.Entry)
		}
	}

	t.Logf("%d weddings, %d of two residents: %d questions", weddings, inside, asked)
	if weddings < 100 {
		t.Errorf("got %d weddings, want at least 100 in a year of 27,000 persons", weddings)
	}
}
