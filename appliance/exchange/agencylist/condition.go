package agencylist

import (
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

type query struct {
	v   *register.View
	day population.Date

	births map[population.ID][]Birth // by mother; used if v is nil
}

type condition struct {
	needs i18n.Text // the field needed to evaluate it
	holds func(query, *population.Person) population.TriState
}

var (
	male   = ofSex(population.Male)
	female = ofSex(population.Female)

	citizen = condition{i18n.Text{}, func(_ query, p *population.Person) population.TriState { return truth(p.Ethnicity != foreigner) }}

	// usualResident applies to every list, as it does to the reports.
	usualResident = condition{lackStay, func(_ query, p *population.Person) population.TriState {
		if p.Residence == population.ResTemporary {
			return population.Maybe
		}
		return truth(!p.IsVisitor())
	}}
)

// foreigner is the ethnicity code of foreign nationals.
const foreigner = 55

func ofSex(s population.Sex) condition {
	return condition{lackSex, func(_ query, p *population.Person) population.TriState {
		if p.Sex == population.SexUnknown {
			return population.Maybe
		}
		return truth(p.Sex == s)
	}}
}

// turns selects persons who reach one of the ages in the year of the query date.
func turns(ages ...int) condition {
	return condition{lackYear, func(at query, p *population.Person) population.TriState {
		if p.Born.IsZero() {
			return population.Maybe
		}
		return truth(slices.Contains(ages, turning(at, p)))
	}}
}

// turning returns the age that p reaches in the year of the query date.
func turning(at query, p *population.Person) int { return int(at.day.Year) - int(p.Born.Year) }

func aged(years int) condition {
	return condition{lackBorn, func(at query, p *population.Person) population.TriState { return reached(p.Born, at.day, years) }}
}

func under(years int) condition {
	return condition{lackBorn, func(at query, p *population.Person) population.TriState {
		return min(reached(p.Born, at.day, 0), -reached(p.Born, at.day, years))
	}}
}

func reached(born, day population.Date, years int) population.TriState {
	switch least, most := born.AgeOn(day); {
	case least >= years:
		return population.Yes
	case most < years:
		return population.No
	}
	return population.Maybe
}

func truth(ok bool) population.TriState {
	if ok {
		return population.Yes
	}
	return population.No
}

// Names of the values that the register may lack for a person.
var (
	lackSex    = i18n.Text{Vi: "giới tính", En: "sex"}
	lackYear   = i18n.Text{Vi: "năm sinh", En: "year of birth"}
	lackBorn   = i18n.Text{Vi: "ngày sinh", En: "date of birth"}
	lackBirths = i18n.Text{Vi: "ngày sinh của mẹ hoặc con", En: "date of birth of mother or child"}
	lackNumber = i18n.Text{Vi: "số định danh", En: "personal number"}
	lackStay   = i18n.Text{Vi: "thời gian tạm trú", En: "length of temporary stay"}
	lackFather = i18n.Text{Vi: "cha", En: "father"}
	lackMother = i18n.Text{Vi: "mẹ", En: "mother"}
)
