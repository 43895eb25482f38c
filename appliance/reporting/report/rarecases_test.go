package report_test

import "tramxa/appliance/population"

// rareCases returns entries, by month, for cases that a commune of 2,000 persons seldom has.
// They use a collective household, so no kinship is inferred.
func rareCases(area population.ID) map[population.Period][]population.Entry {
	const (
		home = 900_000 + iota
		father
		mother // has an implant, and two boys when the girl has died
		boyOne
		boyTwo
		girlWhoDies
		loses // loses a child and is pregnant again
		late  // one of her tests becomes known late
		bride
		groom
		tells // has two children who live elsewhere
		old
		again // written as a child of hers by mistake
		weds  // of whom only the column is changed
		born
	)
	who := func(serial uint32, sex population.Sex, born string, marital population.Code) population.Member {
		m := member(serial, population.RelOther, "Siu Blik", sex, born)
		m.Marital = marital
		return m
	}
	child := func(serial uint32, sex population.Sex, born string) population.Member {
		m := who(serial, sex, born, population.NeverMarried)
		m.Mother = id(mother)
		return m
	}
	baby := child(born, population.Male, "2026-12-20")
	baby.Mother = id(bride)
	twice := child(again, population.Male, "2010-01-01")
	twice.Mother = id(loses)
	man, woman, single, married := population.Male, population.Female, population.NeverMarried, population.Married
	list := []population.Entry{
		population.HouseholdOpened{
			ID: id(home), Type: population.KindCollective, Area: area, Number: population.HouseholdNumber{Number: 999}, Date: day("2025-12-01"), Period: month("2025-12"),
			Members: []population.Member{
				who(father, man, "1975-01-01", married), who(mother, woman, "1985-03-02", married),
				child(boyOne, man, "2010-01-01"), child(boyTwo, man, "2012-01-01"), child(girlWhoDies, woman, "2015-01-01"),
				who(loses, woman, "1996-01-01", married), who(late, woman, "1994-01-01", married),
				who(bride, woman, "2009-05-05", single), who(groom, man, "1990-01-01", single),
				who(tells, woman, "1980-01-01", married), who(old, man, "1950", married), twice, who(weds, woman, "1998-01-01", single),
			},
		},
		population.ContraceptionStarted{Person: id(mother), Date: day("2023"), Method: 7, How: 3, Period: month("2025-12")},
		population.ContraceptionStarted{Person: id(mother), Date: day("2026-02-03"), Method: 7, How: 2, Period: month("2026-02")},
		population.Death{Person: id(girlWhoDies), Date: day("2026-06-01"), Period: month("2026-06")},
		population.ContraceptionStopped{Person: id(mother), Date: day("2026-08-03"), Method: 7, Period: month("2026-08")},

		population.PregnancyNoticed{Person: id(loses), Date: day("2026-01-05"), Period: month("2026-01")},
		prenatal(loses, "2026-02-10", "2026-02", true, 1, 2, 3, 4),
		population.PregnancyEnded{Person: id(loses), Date: day("2026-03-01"), Outcome: 1, Period: month("2026-03")},
		population.PregnancyNoticed{Person: id(loses), Date: day("2026-06-01"), Period: month("2026-06")},
		prenatal(loses, "2026-07-10", "2026-07", false, 1, 2),
		prenatal(loses, "2026-08-20", "2026-08", false, 3, 4),

		population.PregnancyNoticed{Person: id(late), Date: day("2026-01-05"), Period: month("2026-01")},
		prenatal(late, "2026-03-20", "2026-03", false, 1, 2, 3),
		prenatal(late, "2026-02-15", "2026-04", false, 1, 2, 3),

		population.HealthChecked{Person: id(bride), Date: day("2026-03-30"), What: 3, Period: month("2026-03")},
		population.HealthChecked{Person: id(groom), Date: day("2026-03-30"), What: 3, FollowUp: true, Period: month("2026-03")},
		population.Marriage{A: id(bride), B: id(groom), Kin: true, Counselled: true, Date: day("2026-04-10"), Period: month("2026-04")},

		population.Birth{Household: id(home), Child: baby, Order: 1, Period: month("2026-12")},
		population.ContraceptionStarted{Person: id(late), Date: day("2026-12-01"), Method: 2, How: 1, Period: month("2026-12")},

		population.ContraceptionStarted{Person: id(tells), Date: day("2026-02-01"), Method: 5, How: 1, Children: 2, Period: month("2026-02")},
		population.ContraceptionStopped{Person: id(tells), Date: day("2026-05-01"), Method: 5, Period: month("2026-05")},
		population.ContraceptionStarted{Person: id(tells), Date: day("2027-01-10"), Method: 5, How: 1, Children: 3, Period: month("2027-01")},

		population.HealthChecked{Person: id(old), Date: day("2026-05-10"), What: 4, Period: month("2026-05")},
		population.HealthChecked{Person: id(old), Date: day("2026-10-10"), What: 4, Period: month("2026-10")},

		population.InformationChanged{
			Person: id(weds), Changed: []population.Field{population.FieldMarital}, To: population.Facts{Marital: married}, Date: day("2026-10-10"), Period: month("2026-10"),
		},
		population.ScopeCorrection{Scope: population.ScopeDuplicate, Person: id(again), Canonical: id(boyOne), Date: day("2027-01-10"), Period: month("2027-01")},
	}
	months := make(map[population.Period][]population.Entry)
	for _, e := range list {
		months[e.Counted()] = append(months[e.Counted()], e)
	}
	return months
}

// prenatal is a test of a pregnant woman for some diseases.
func prenatal(serial uint32, on, counted string, followUp bool, diseases ...population.Code) population.Entry {
	e := population.HealthChecked{Person: id(serial), Date: day(on), What: 1, FollowUp: followUp, Period: month(counted)}
	for _, d := range diseases {
		e.Results = append(e.Results, population.ScreeningResult{Disease: d, Found: population.FoundNormal})
	}
	return e
}
