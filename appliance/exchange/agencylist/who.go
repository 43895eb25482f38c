package agencylist

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// asker is the book and the day on which it is asked.
type asker struct {
	v   *register.View
	day population.Date
}

// condition is one thing that must hold for who is on a list.
type condition struct {
	needs i18n.Text // what the book must know to answer
	holds func(asker, *population.Person) population.Tri
}

var (
	male   = ofSex(population.Male)
	female = ofSex(population.Female)

	citizen = condition{i18n.Text{}, func(_ asker, p *population.Person) population.Tri { return truth(p.Ethnicity != foreigner) }}

	// usualResident holds on every list, as it does in the reports.
	usualResident = condition{lackStay, func(_ asker, p *population.Person) population.Tri {
		if p.Residence == population.ResTemporary {
			return population.Maybe
		}
		return truth(!p.Visitor())
	}}
)

// foreigner is the code of ethnicity of who is of another nationality.
const foreigner = 55

func ofSex(s population.Sex) condition {
	return condition{lackSex, func(_ asker, p *population.Person) population.Tri {
		if p.Sex == population.SexUnknown {
			return population.Maybe
		}
		return truth(p.Sex == s)
	}}
}

// turns wants a birthday of one of the ages in the year of the day.
func turns(ages ...int) condition {
	return condition{lackYear, func(at asker, p *population.Person) population.Tri {
		if p.Born.IsZero() {
			return population.Maybe
		}
		return truth(slices.Contains(ages, turning(at, p)))
	}}
}

// turning is the age that somebody reaches in the year of the day.
func turning(at asker, p *population.Person) int { return int(at.day.Year) - int(p.Born.Year) }

// aged wants so many completed years.
func aged(years int) condition {
	return condition{lackBorn, func(at asker, p *population.Person) population.Tri { return reached(p.Born, at.day, years) }}
}

// under wants somebody who is born and has not completed so many years.
func under(years int) condition {
	return condition{lackBorn, func(at asker, p *population.Person) population.Tri {
		return min(reached(p.Born, at.day, 0), -reached(p.Born, at.day, years))
	}}
}

// reached reports whether who is born on one day has completed so many years on
// another.
func reached(born, day population.Date, years int) population.Tri {
	switch least, most := born.AgeOn(day); {
	case least >= years:
		return population.Yes
	case most < years:
		return population.No
	}
	return population.Maybe
}

func truth(ok bool) population.Tri {
	if ok {
		return population.Yes
	}
	return population.No
}
