//go:build e2e

package listcheck_test

import (
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/exchange/eventlist"
	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/exchange/rowmatch"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/exchange/vitalcert"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/listcheck"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/appliance/synthetic/appliancetest"
)

// A resident is a person of a largeCommune, with what other offices write about her home.
type resident struct {
	population.Facts
	id, household population.ID
	relation      population.Code
	address, head string
}

func (r resident) year() string { return fmt.Sprint(r.Born.Year) }

// A largeCommune has 27,000 persons of the Red River delta, where names repeat most.
type largeCommune struct {
	*station
	residents []resident // shuffled; draw removes them
	bearers   map[string]int
}

func newLargeCommune(t *testing.T) *largeCommune {
	source := synthetic.New(synthetic.Options{Seed: 1, Persons: 27000, Flavour: synthetic.ThaiBinh})
	c := &largeCommune{station: newStation(t, register.MaxLevel()), bearers: make(map[string]int)}
	c.Station = appliancetest.New(t, appliancetest.Options{Mint: 1, Level: register.MaxLevel(), Now: func() time.Time { return time.Date(2026, 12, 20, 2, 0, 0, 0, time.UTC) }})
	c.Clerk.View, c.Registrar = c.App.View, c.App.Registrar()

	entries := source.SetupEntries()
	for _, h := range source.Households {
		entries = append(entries, h)
	}
	c.WriteUnchecked(0, entries...)

	c.Station.View(func(v *register.View) {
		for r := range source.Residents() {
			h := v.Household(r.Household)
			address := v.Area(h.Area).Hamlet + ", xã Ia Grai"
			c.residents = append(c.residents, resident{r.Facts, r.ID, r.Household, r.Relation, address, v.Person(h.Head).Name})
			c.bearers[r.Facts.Name]++
		}
	})
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(c.residents), func(i, j int) { c.residents[i], c.residents[j] = c.residents[j], c.residents[i] })
	return c
}

// draw returns n residents who fit, and whom it has not returned before.
func (c *largeCommune) draw(n int, fits func(resident) bool) (drawn []resident) {
	c.T.Helper()
	c.residents = slices.DeleteFunc(c.residents, func(r resident) bool {
		if len(drawn) == n || !fits(r) {
			return false
		}
		drawn = append(drawn, r)
		return true
	})
	if len(drawn) < n {
		c.T.Fatalf("got %d residents to draw from, want %d", len(drawn), n)
	}
	return drawn
}

// drawNamesakes is like draw, but half of the residents are the only bearers of their names.
func (c *largeCommune) drawNamesakes(n int, fits func(resident) bool) []resident {
	only := c.draw(n/2, func(r resident) bool { return fits(r) && c.bearers[r.Name] == 1 })
	return append(only, c.draw(n/2, fits)...)
}

func isAnyone(resident) bool { return true }
func isHead(r resident) bool { return r.relation == population.RelHead }

func isWife(r resident) bool {
	return r.Sex == population.Female && r.Marital == population.Married && r.Born.Year > 1985 && r.Born.Year < 2005
}

func isSingle(sex population.Sex) func(resident) bool {
	return func(r resident) bool {
		return r.Sex == sex && r.Marital != population.Married && r.Born.Year > 1990 && r.Born.Year < 2005
	}
}

// The headings of the offices' lists.
const (
	justiceWeddings  = "Kết hôn\nHọ tên vợ;Ngày sinh vợ;Nơi cư trú vợ;Họ tên chồng;Ngày sinh chồng;Nơi cư trú chồng;Ngày kết hôn\n"
	healthBirths     = "Danh sách ca sinh\nHọ tên mẹ;Ngày sinh mẹ;Nơi cư trú mẹ;Họ tên cha;Họ tên con;Giới tính con;Ngày sinh con\n"
	justiceDeaths    = "Khai tử\nHọ tên;Ngày sinh;Nơi cư trú;Ngày chết\n"
	policeDepartures = "Chuyển đi\nHọ tên;Ngày sinh;Nơi cư trú;Ngày đi;Nơi đến\n"
	policeArrivals   = "Chuyển đến\nHọ tên;Ngày sinh;Nơi cư trú;Họ tên chủ hộ;Quan hệ;Giới tính;Ngày đến\n"
	eventDay         = "15/11/2026"
)

func row(cells ...string) string { return strings.Join(cells, ";") + "\n" }

func sexWord(s population.Sex) string {
	return map[population.Sex]string{population.Male: "Nam", population.Female: "Nữ"}[s]
}

// TestOutsidersWithResidentsNames reports persons from outside who bear a resident's name, by each way that can carry
// them. Rounds' tables and clinics' files are in rowmatch's TestOutsidersAreNotTakenForResidents, and the hub's side of
// a move in movers' TestMoverIsNotTakenForAResidentOfHerNameAndYear.
func TestOutsidersWithResidentsNames(t *testing.T) {
	c := newLargeCommune(t)
	c.logOrdinaryQuestions()
	c.checkLists()
	c.checkCertificates()
	c.checkMoves()
}

// perWay is the number of outsiders who are reported in each way.
const perWay = 20

// checkLists accepts the clear rows of lists, and looks at the forms of the others.
func (c *largeCommune) checkLists() {
	var file strings.Builder
	var namesakes []resident // by row
	var asked []bool         // by row: the form may be the resident's, if the list asks whether she is the right person

	// The list says nothing else about the outsider, or she shares the resident's year, or her hamlet.
	add := func(heading string, fits func(resident) bool, mayPropose bool, cells func(r resident, born, address string) string) {
		file.WriteString(heading)
		for i, r := range c.drawNamesakes(3*perWay, fits) {
			details := [][2]string{{"", ""}, {r.year(), ""}, {"", r.address}}[i%3]
			file.WriteString(cells(r, details[0], details[1]))
			namesakes, asked = append(namesakes, r), append(asked, mayPropose)
		}
	}
	add(justiceWeddings, isSingle(population.Male), false, func(r resident, born, address string) string {
		bride := c.draw(1, func(r resident) bool { return isSingle(population.Female)(r) && r.Born.Exact() })[0]
		return row(bride.Name, bride.Born.Vi(), bride.address, r.Name, born, address, eventDay)
	})
	add(healthBirths, isWife, true, func(r resident, born, address string) string {
		return row(r.Name, born, address, "", "Trai", "Nam", eventDay)
	})
	add(justiceDeaths, isAnyone, true, func(r resident, born, address string) string { return row(r.Name, born, address, eventDay) })
	add(healthBirths, isSingle(population.Male), false, func(r resident, _, _ string) string {
		return row("", "", "", r.Name, "Khuất Duy Xoan", "Nam", eventDay)
	})
	add(policeDepartures, isAnyone, true, func(r resident, born, address string) string { return row(r.Name, born, address, eventDay, "Huế") })
	add(policeArrivals, isAnyone, false, func(r resident, _, _ string) string {
		return row(r.Name, r.year(), r.address, "", "Cháu", sexWord(r.Sex), eventDay)
	})

	// A family moves into the hamlet of its head's namesake.
	for i, r := range c.drawNamesakes(perWay, isHead) {
		file.WriteString(row(r.Name, "20/11/1915", r.address, r.Name, "Chủ hộ", sexWord(r.Sex), eventDay))
		file.WriteString(row("Khuất Duy Xoan", fmt.Sprint("20/11/", 1950+i), r.address, r.Name, "Con", "Nam", eventDay))
		namesakes, asked = append(namesakes, r, r), append(asked, false, false)
	}

	c.said.SetAnswer("columns", "yes")
	review, err := c.Review(c.T.Context(), c.request(file.String()))
	if err != nil {
		c.T.Fatal(err)
	}
	if len(review.Items) != len(namesakes) {
		c.T.Fatalf("got %d rows, want %d", len(review.Items), len(namesakes))
	}
	for i, r := range namesakes {
		it := &review.Items[i]
		settled := it.Group == eventlist.Agrees || it.Group == eventlist.Ignored && it.Who == r.id
		question := asked[i] && !it.Clear() && (it.Reason == eventlist.Unsure || it.Namesake)
		if settled || isAbout(review.Forms[i], r) && !question {
			c.T.Errorf("line %d: got %s %s with the form %v, want nothing about the resident %s", it.Line, it.Group, it.Reason, review.Forms[i].Values, r.Name)
		}
	}

	c.expectUntouched(namesakes, func() {
		if _, _, err := c.Accept(c.T.Context(), c.request(file.String()), nil); err != nil {
			c.T.Fatal(err)
		}
	})
}

// isAbout reports whether a filled form names a resident or her household.
func isAbout(f listcheck.Form, r resident) bool {
	for _, values := range f.Values {
		if slices.Contains(values, r.id.String()) || slices.Contains(values, r.household.String()) {
			return true
		}
	}
	return false
}

// expectUntouched checks that act records nothing about the residents.
func (c *largeCommune) expectUntouched(residents []resident, act func()) {
	c.T.Helper()
	countEntries := func() (counts []int) {
		c.Station.View(func(v *register.View) {
			for _, r := range residents {
				counts = append(counts, len(v.LiveEntries(population.Ref{Type: population.TypePerson, ID: r.id})))
			}
		})
		return counts
	}

	before := countEntries()
	act()
	for i, n := range countEntries() {
		if n != before[i] {
			c.T.Errorf("got %d entries about the resident %s, want %d", n, residents[i].Name, before[i])
		}
	}
}

// checkCertificates looks for the mothers of birth certificates.
func (c *largeCommune) checkCertificates() {
	c.Station.View(func(v *register.View) {
		for _, r := range c.drawNamesakes(perWay, isWife) {
			for _, commune := range []string{"", "xã ia grai", "xã ia hrung"} {
				mother := vitalcert.Person{Name: r.Name, Born: population.Date{Year: r.Born.Year}, Commune: commune}
				if _, sure := mother.Find(v, rowmatch.CommuneOf(v, c.Clerk.Station)); sure {
					c.T.Errorf("got the mother %+v taken for a resident, want a question", mother)
				}
			}
		}
	})
}

// checkMoves accepts persons who have a resident's name and year of birth, from the hub's notices and from moving slips.
func (c *largeCommune) checkMoves() {
	moved := day(2026, 11, 15)
	namesakes := c.drawNamesakes(2*perWay, isHead)
	c.expectUntouched(namesakes, func() {
		for i, r := range namesakes {
			mover := appliancetest.Member(r.Name, population.RelHead, r.Sex, population.Date{Year: r.Born.Year}, r.Marital)
			mover.ID = population.NewID(2, uint32(i+1))
			paper := handover.Slip{ID: population.NewID(2, uint32(1000+i)), Unit: 23767, Place: "Xã Ia Hrung", Date: moved,
				Kind: population.KindFamily, Members: []population.Member{mover}}

			var entries []population.Entry
			c.Station.View(func(v *register.View) {
				area := v.Household(r.household).Area
				if i%2 == 0 {
					entries = c.acceptNotice(v, paper, area)
				} else {
					entries = c.takeSlip(v, paper, area)
				}
			})
			c.MustConfirm(2, "người khác", entries...)
		}
	})
}

// acceptNotice returns the entries that accept the hub's notice of the move on a slip.
func (c *largeCommune) acceptNotice(v *register.View, paper handover.Slip, area population.ID) []population.Entry {
	notice := unmatched.Item{Number: uint64(paper.ID), Kind: unmatched.Coming, Unit: paper.Unit, Place: paper.Place, Date: paper.Date,
		Theirs: unmatched.PersonsFromSlip(paper)}
	notice, open := notice.Remaining(v)
	if !open {
		c.T.Fatalf("got the notice about %s settled by a resident, want it open", paper.Members[0].Name)
	}

	relations := map[population.ID]population.Code{paper.Members[0].ID: population.RelHead}
	return notice.Accept(v, unmatched.AcceptOptions{Area: area, Date: paper.Date, Relations: relations})
}

// takeSlip returns the entries of the form that a moving slip fills.
func (c *largeCommune) takeSlip(v *register.View, paper handover.Slip, area population.ID) []population.Entry {
	signed, err := paper.Sign(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		c.T.Fatal(err)
	}

	values := url.Values{forms.SlipField: {handover.EncodeDigits(signed)}}
	forms.FillFromSlip(paper, values.Set)
	values.Set("area", area.String())
	values.Set("number", fmt.Sprint(paper.ID.Serial()))
	values.Set("date", paper.Date.Vi())

	form := forms.BySlug()["ho-den"]
	subject, err := forms.LoadSubject(v, form, values, today)
	if err != nil {
		c.T.Fatal(err)
	}
	entries, parser := forms.Parse(form, subject, values, 0)
	if entries == nil {
		c.T.Fatalf("got the form refused: %+v", parser)
	}
	return entries
}

// logOrdinaryQuestions logs how many rows about true residents ask who is meant, in the lists of an ordinary month.
func (c *largeCommune) logOrdinaryQuestions() {
	const months = 4
	for _, style := range []struct {
		name string
		born func(population.Date) string
		most int // questions in 100 rows
	}{
		{"date of birth and hamlet", population.Date.Vi, 6},
		{"year of birth and hamlet", func(d population.Date) string { return fmt.Sprint(d.Year) }, 6},
		{"hamlet alone", func(population.Date) string { return "" }, 100},
	} {
		file := justiceWeddings
		for _, groom := range c.draw(4*months, isSingle(population.Male)) {
			bride := c.draw(1, isSingle(population.Female))[0]
			file += row(bride.Name, style.born(bride.Born), bride.address, groom.Name, style.born(groom.Born), groom.address, eventDay)
		}
		file += healthBirths
		for _, r := range c.draw(28*months, isWife) {
			file += row(r.Name, style.born(r.Born), r.address, "", "Trai", "Nam", eventDay)
		}
		file += justiceDeaths
		for _, r := range c.draw(14*months, isAnyone) {
			file += row(r.Name, style.born(r.Born), r.address, eventDay)
		}
		file += policeDepartures
		for _, r := range c.draw(30*months, isAnyone) {
			file += row(r.Name, style.born(r.Born), r.address, eventDay, "Huế")
		}
		file += policeArrivals
		for i, r := range c.draw(20*months, isHead) { // a relative joins a resident's household
			file += row("Khuất Duy Xoan", fmt.Sprint("20/11/", 1930+i), r.address, r.head, "Cháu", "Nam", eventDay)
		}

		c.said.SetAnswer("columns", "yes")
		questions, rows := c.countQuestions(c.request(file).List)
		c.T.Logf("%s: %.1f of a month's %d rows ask who is meant", style.name, float64(questions)/months, rows/months)
		if 100*questions > style.most*rows {
			c.T.Errorf("%s: got %d questions in %d rows, want at most %d%%", style.name, questions, rows, style.most)
		}
	}
}

// countQuestions returns the number of a list's rows that are not clear, and of all its rows.
func (c *largeCommune) countQuestions(list *eventlist.List) (questions, rows int) {
	c.Station.View(func(v *register.View) {
		compared, err := eventlist.Compare(c.T.Context(), v, list, eventlist.Options{Today: today, Span: list.Months(), Commune: c.Place})
		if err != nil {
			c.T.Fatal(err)
		}
		for i := range compared.Items {
			if !compared.Items[i].Clear() {
				questions++
			}
		}
	})
	return questions, len(list.Rows)
}
