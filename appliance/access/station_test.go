package access_test

import (
	"slices"
	"testing"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/appliancetest"
)

// A command passes the whole book to Read, which must limit it. Each of two areas has one resident, and the
// collaborator has only the first area.
func TestReadShowsOnlyTheCallersPersons(t *testing.T) {
	now := time.Date(2026, 3, 10, 9, 0, 0, 0, time.UTC)
	s := appliancetest.New(t, appliancetest.Options{Now: func() time.Time { return now }})
	s.AddUsers()

	opened := population.Date{Year: 2026, Month: 1, Day: 1}
	addArea := func(number uint32, resident string) population.ID {
		area := s.MustRecord(2, population.AreaDefined{Number: number, Unit: 23764, Hamlet: "Thôn 1", Date: opened}).IDs[0]
		head := appliancetest.Member(resident, population.RelHead, population.Male, population.Date{Year: 1980, Month: 5, Day: 6}, population.NeverMarried)
		s.MustConfirm(2, "test", population.HouseholdOpened{Type: population.KindFamily, Area: area,
			Number: population.HouseholdNumber{Number: 1}, Date: opened, Members: []population.Member{head}})
		return area
	}
	first := addArea(1, "Lê Văn An")
	addArea(2, "Hồ Đức Ba")
	s.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{first}})

	var officer, collaborator access.Caller
	s.View(func(v *register.View) {
		officer = access.As(*v.User(v.UserByLogin("nam")))
		collaborator = access.As(*v.User(v.UserByLogin("blin")))
	})

	station := access.Station{View: s.App.View}
	for _, c := range []struct {
		name string
		by   access.Caller
		want []string
	}{
		{"console", access.Console, []string{"Lê Văn An", "Hồ Đức Ba"}},
		{"officer", officer, []string{"Lê Văn An", "Hồ Đức Ba"}},
		{"collaborator", collaborator, []string{"Lê Văn An"}},
	} {
		var got []string
		err := station.Read(t.Context(), c.by, access.Read, func(v *register.View) error {
			return v.Persons(func(p *population.Person) bool {
				got = append(got, p.Name)
				return true
			})
		})
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, %v, want %q", c.name, got, err, c.want)
		}
	}
}
