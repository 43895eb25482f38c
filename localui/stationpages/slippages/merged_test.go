package slippages_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages/pagetest"
)

// A mergedBook is a station whose area 3 was merged into area 1 in March, which made household 3-12 number 1-13.
type mergedBook struct {
	*pagetest.Station
	officer       *pagetest.Browser
	closed        population.ID
	closing       uint64
	stayed, moved []population.ID // the household and its members
}

func addArea(w *pagetest.Station, number uint32) population.ID {
	return w.RecordConfirmed(population.AreaDefined{Number: number, Unit: 23764, Hamlet: "Thôn 1", Date: pagetest.Day(2027, 1, 1)}).IDs[0]
}

// addTwelve opens household 12 in an area.
func addTwelve(w *pagetest.Station, area population.ID, family string) []population.ID {
	return w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: 12},
		Date: pagetest.Day(2027, 1, 1), Members: []population.Member{
			pagetest.Resident(family+" Văn An", population.RelHead, population.Male, 1950),
			pagetest.Resident(family+" Thị Bé", population.RelChild, population.Female, 1980),
		}}).IDs
}

func newMergedBook(t *testing.T) *mergedBook {
	w := pagetest.New(t, pagetest.WithPhones).WithUsers().Finalize()
	m := &mergedBook{Station: w, officer: w.Login("nam"), closed: addArea(w, 3)}
	w.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu H'Blin", Role: population.RoleCollaborator, Areas: []population.ID{m.closed}})
	m.stayed, m.moved = addTwelve(w, w.AreaID(1), "Lê"), addTwelve(w, m.closed, "Võ")
	m.officer.Get("/tim?q=3-99") // builds the index, which must then follow the merger
	m.officer.Post("/dia-ban/"+m.closed.String()+"/chuyen", url.Values{"to": {w.AreaID(1).String()}, "all": {"1"}, "date": {"02/03/2027"}}).MustContain("Đã chuyển 1 hộ")
	m.closing = w.LastSeq()
	return m
}

func TestSlipAfterAMerger(t *testing.T) {
	for _, c := range []struct {
		name, month  string
		area         uint32
		number       string
		reused, asks bool
		want         string
	}{
		{"closed area", "2027-02", 3, "12", false, false, "Võ"},
		{"old number", "2027-03", 1, "3-12", false, false, "Võ"},
		{"new number", "2027-03", 1, "13", false, false, "Võ"},
		{"own area", "2027-03", 1, "1-12", false, false, "Lê"},
		{"either paper book", "2027-03", 1, "12", false, true, "Võ"},
		{"reused, on its slip", "2027-03", 3, "12", true, true, "Hồ"},
		{"reused, on the other slip", "2027-03", 1, "3-12", true, true, "Võ"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMergedBook(t)
			all := slices.Concat(m.stayed, m.moved)
			if c.reused {
				all = append(all, addTwelve(m.Station, addArea(m.Station, 3), "Hồ")...)
			}
			at := "/phieu-thu-tin/" + c.month + "/" + m.AreaID(c.area).String()
			page := m.officer.Post(at, pagetest.SlipRow("3", "a", "ho", c.number, "nguoi", "2", "date", "7")).Is(200)
			if got := strings.Contains(page.Body, "của hộ nào?"); got != c.asks {
				t.Fatalf("got a question: %t, want %t", got, c.asks)
			}
			if c.asks {
				press(m.officer, page, c.want+" Văn An")
			}
			m.officer.ApproveSlip(at)
			if got := dead(m.Station, all...); !slices.Equal(got, []string{c.want + " Thị Bé"}) {
				t.Errorf("got the deaths of %q, want that of %s Thị Bé", got, c.want)
			}
		})
	}
}

func TestClosedAreaDoesNotNameItsSuccessorsHouseholds(t *testing.T) {
	m, n := newMergedBook(t), population.HouseholdNumber{Number: 20}
	m.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: addArea(m.Station, 3), Number: n, Date: pagetest.Day(2027, 1, 1),
		Members: []population.Member{pagetest.Resident("Hồ Văn An", population.RelHead, population.Male, 1950)}})
	m.View(func(v *register.View) {
		if got := v.HouseholdsNamedIn(m.closed, n); len(got) != 0 {
			t.Errorf("got households %v for a number that the closed area never had, want none", got)
		}
	})
}

func TestReusedAreaNumber(t *testing.T) {
	m := newMergedBook(t)
	wantListed := func(want population.ID) {
		t.Helper()
		m.View(func(v *register.View) {
			if got := v.ListedHousehold(3, population.HouseholdNumber{Number: 12}); got != want {
				t.Errorf("got household %v for a list's 3-12, want %v", got, want)
			}
		})
	}
	count(t, m.Login("blin").Get("/tim?q=3-12").Is(200), "Võ Văn An", 0)
	if got, want := m.officer.Get("/tim?q=3-12").MustContain("số cũ 3-12").Path, "/ho/"+m.moved[0].String(); got != want {
		t.Errorf("got %s for the old number, want %s", got, want)
	}
	wantListed(m.moved[0])

	area := addArea(m.Station, 3)
	wantListed(0)
	newer := addTwelve(m.Station, area, "Hồ")
	wantListed(0)
	m.officer.Get("/tim?q=3-12").MustContain("Võ Văn An", "Hồ Văn An", "số cũ 3-12")

	m.MustRecord(1, population.UserCreated{Login: "djan", Name: "Ksor Djan", Role: population.RoleCollaborator, Areas: []population.ID{area}})
	count(t, m.Login("djan").Get("/tim?q=3-12").MustContain("Hồ Văn An"), "Võ Văn An", 0)
	count(t, m.Login("blin").Get("/tim?q=3-12"), "Văn An", 0)
	m.officer.Post(phonesPath, url.Values{"viec": {"moi"}, "nguoi": {"5"}}).Is(422)

	_, form := pagetest.OpenForm(m.officer, "/ghi/chuyen-trong-xa?nguoi="+m.stayed[2].String(),
		map[string]string{"into": "3-12", "date": "11/03/2027", "persons": m.stayed[2].String(), "persons.rel." + m.stayed[2].String(): "8"})
	m.officer.Post("/ghi/chuyen-trong-xa", form).Is(422).MustContain("Hộ nào?", "3-12 Hồ Văn An", "1-13 Võ Văn An")
	form.Set("into", "3-12 ho van an")
	m.officer.Post("/ghi/chuyen-trong-xa", form).Is(200)
	if got := m.Members(newer[0]); !slices.Contains(got, m.stayed[2]) {
		t.Errorf("got members %v, want %v among them", got, m.stayed[2])
	}

	undo := population.Annulment{First: m.closing, Last: m.closing, Common: population.Common{Note: "ghi nhầm"}}
	r, err := m.App.Registrar().Record(t.Context(), 1, registrar.Command{Entries: []population.Entry{undo}, ConfirmAll: "test"})
	if err != nil || len(r.Findings) == 0 || r.Findings[0].Rule != "E01" {
		t.Errorf("got %+v, %v for reopening the old area 3, want E01", r.Findings, err)
	}
}

func TestOldNumberOfAnOpenArea(t *testing.T) {
	for _, change := range []string{"split", "move"} {
		t.Run(change, func(t *testing.T) {
			w := pagetest.New(t, pagetest.WithPhones).WithUsers().Finalize()
			officer, from, twelve := w.Login("nam"), addArea(w, 3), population.HouseholdNumber{Number: 12}
			stayed, moved := addTwelve(w, w.AreaID(1), "Lê"), addTwelve(w, from, "Võ")
			to := w.AreaID(1)
			if change == "split" {
				to = addArea(w, 4)
			}
			wantNamed := func(area population.ID, want ...population.ID) {
				t.Helper()
				w.View(func(v *register.View) {
					if got := v.HouseholdsNamedIn(area, twelve); !slices.Equal(got, want) {
						t.Errorf("got households %v for number 12 in area %v, want %v", got, area, want)
					}
				})
			}
			officer.Post("/dia-ban/"+from.String()+"/chuyen", url.Values{"to": {to.String()}, "numbers": {"12"}, "date": {"02/02/2027"}}).MustContain("Đã chuyển 1 hộ")
			wantNamed(from) // the number may mean a new family
			wantNamed(w.AreaID(1), stayed[0])

			old := officer.Post("/phieu-thu-tin/2027-03/"+from.String(), pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "1", "date", "7"))
			count(t, old.Is(200), "Võ Văn An", 0)

			at := "/phieu-thu-tin/2027-03/" + to.String()
			page := officer.Post(at, pagetest.SlipRow("3", "b", "ho", "3-12", "nguoi", "2", "date", "7"))
			press(officer, page.MustContain("của hộ nào?"), "Võ Văn An")
			officer.ApproveSlip(at)
			if got := dead(w, slices.Concat(stayed, moved)...); !slices.Equal(got, []string{"Võ Thị Bé"}) {
				t.Errorf("got the deaths of %q, want that of Võ Thị Bé", got)
			}

			newer := addTwelve(w, from, "Hồ")
			wantNamed(from, newer[0])
			officer.Get("/tim?q=3-12").MustContain("Võ Văn An", "Hồ Văn An", "số cũ 3-12")
			w.MustRecord(1, population.UserCreated{Login: "djan", Name: "Ksor Djan", Role: population.RoleCollaborator, Areas: []population.ID{from}})
			count(t, w.Login("djan").Get("/tim?q=3-12").MustContain("Hồ Văn An"), "Võ Văn An", 0)

			// A renumbered area has a new paper book.
			for _, n := range []population.HouseholdNumber{{Number: 20}, twelve} {
				w.RecordConfirmed(population.HouseholdChanged{Household: newer[0], Number: n, Date: pagetest.Day(2027, 3, 10)})
			}
			count(t, officer.Get("/tim?q=3-12").MustContain("Hồ Văn An"), "Võ Văn An", 0)
		})
	}
}
