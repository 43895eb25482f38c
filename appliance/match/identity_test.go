package match_test

import (
	"testing"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
)

func TestAgree(t *testing.T) {
	born, year := population.Date{Year: 1996, Month: 3, Day: 4}, population.Date{Year: 1996}
	facts := func(name string, born population.Date, number string) population.Facts {
		return population.Facts{Name: name, Sex: population.Female, Born: born, Number: number}
	}
	mai := facts("Lê Thị Mai", born, "064196000011")
	for _, c := range []struct {
		other population.Facts
		want  bool
	}{
		{facts("Le Thi Mai", year, ""), true},
		{facts("Lê Thị Mai", born, "230123456"), true},
		{facts("Lê Ngọc Mai", born, mai.Number), true},
		{facts("Lê Thị Mai", population.Date{Year: 1969}, mai.Number), true},
		{facts("Lê Thị Mai", born, "075196000099"), false},
		{facts("Lê Thị Mai", population.Date{Year: 1996, Month: 4}, ""), false},
		{facts("Lê Thị Mai", population.Date{}, ""), false},
		{facts("Lê Thị Đào", born, ""), false},
		{facts("Võ Thị Nga", year, mai.Number), false},
		{population.Facts{Name: mai.Name, Sex: population.Male, Born: born}, false},
	} {
		if match.IsSamePerson(mai, c.other) != c.want || match.IsSamePerson(c.other, mai) != c.want {
			t.Errorf("%+v: want %t", c.other, c.want)
		}
	}
}
