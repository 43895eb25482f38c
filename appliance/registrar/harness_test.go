package registrar_test

import (
	"testing"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/store"
	"tramxa/appliance/synthetic/appliancetest"
)

const mint = population.Mint(12)

var start = time.Date(2026, 3, 20, 2, 0, 0, 0, time.UTC)

// station is a test station with its registrar and store. Setting now moves its clock.
type station struct {
	*appliancetest.Station
	*registrar.Registrar
	store *store.Store
	now   time.Time
}

func newStation(t testing.TB) *station {
	t.Helper()
	return openStation(t, appliancetest.Create(t, appliancetest.Options{Mint: mint, Now: func() time.Time { return start }, Built: start}))
}

func openStation(t testing.TB, o appliance.Options) *station {
	t.Helper()
	s := &station{now: start}
	o.Now = func() time.Time { return s.now }
	s.Station = appliancetest.Open(t, o)
	s.Registrar, s.store = s.App.Registrar(), s.App.Store()
	return s
}

// withOfficer makes user 1 the head of the station, user 2 an officer and area 1.
func (s *station) withOfficer() *station {
	s.T.Helper()
	s.AddUsers()
	s.AddArea()
	return s
}

func (s *station) person(id population.ID) (p *population.Person) {
	s.View(func(v *register.View) { p = v.Person(id) })
	return p
}

func day(y, m, d int) population.Date {
	return population.Date{Year: uint16(y), Month: uint8(m), Day: uint8(d)}
}

// family is a couple with a child: ids household, husband, wife, child.
func family(area population.ID, number uint32) population.HouseholdOpened {
	person := func(name string, rel population.Code, sex population.Sex, born population.Date) population.Member {
		return population.Member{Relation: rel, Facts: population.Facts{Name: name, Sex: sex, Born: born}}
	}
	return population.HouseholdOpened{
		Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: number}, Date: day(2026, 1, 1),
		Members: []population.Member{
			person("Nguyễn Văn An", population.RelHead, population.Male, day(1980, 5, 1+int(number)%28)),
			person("Trần Thị Bình", population.RelSpouse, population.Female, day(1984, 6, 1+int(number)%28)),
			person("Nguyễn Thị Chi", population.RelChild, population.Female, day(2012, 7, 1+int(number)%28)),
		},
	}
}

// stationAt returns a station with users and area 1 that writes the given data level.
func stationAt(t testing.TB, level uint8) *station {
	t.Helper()
	o := appliancetest.Options{Mint: mint, Now: func() time.Time { return start }, Built: start, Level: level}
	return openStation(t, appliancetest.Create(t, o)).withOfficer()
}
