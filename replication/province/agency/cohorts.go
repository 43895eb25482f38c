package agency

import (
	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/appliance/reporting/indicator"
)

// revealing reports whether the Total and the Unsure of c may equal a sum of population counts that f hides.
//
// A list counts today's residents, so it equals the ages of an earlier month only if few of them have moved or
// died since. A month is therefore ignored if its sum is at least disclosure.MinCount away from the list's count.
func revealing(f *disclosure.Filter, r *indicator.Region, c ListCount) (total, unsure bool) {
	list, _ := agencylist.Lookup(c.List)
	place, _ := r.Find(c.Commune.Code)
	now := population.PeriodOf(r.Today)
	for end := now; end >= place.First && len(place.Months) > 0; end-- {
		men, women := agesOn(list, c.Day, population.Male, end), agesOn(list, c.Day, population.Female, end)
		if men == nil && women == nil {
			continue
		}
		sex, ages, sexes := disclosure.AllSexes, men, []population.Sex{population.Male, population.Female, population.SexUnknown}
		if women == nil {
			sex, sexes = disclosure.Male, sexes[:1]
		} else if men == nil {
			sex, ages, sexes = disclosure.Female, women, sexes[1:2]
		}
		sum, stock := 0, place.Counts(end, end).End
		for _, s := range sexes {
			for _, age := range ages {
				sum += stock.Of(s, age, age)
			}
		}
		// A reader can subtract the children born since, because births are published.
		bornSince := end < now && list.Includes(sexes[0], end.Next().First(), c.Day)
		if bornSince || c.Total-disclosure.MinCount < sum && sum < c.Total+c.Unsure+disclosure.MinCount {
			total = total || f.HidesAges(end, sex, ages, place.Code)
			unsure = unsure || sex != disclosure.AllSexes && f.HidesAges(end, disclosure.UnknownSex, ages, place.Code)
		}
	}
	// Unsure includes the persons of unknown age. Those of one sex are the difference between two lists.
	for _, sex := range []int{disclosure.AllSexes, disclosure.Male, disclosure.Female, disclosure.UnknownSex} {
		unsure = unsure || f.HidesAgeGroup(now, sex, disclosure.AgeGroups-1, place.Code)
	}
	return total, unsure
}

// agesOn returns the ages at the end of a month of the persons of one sex who are on a list on day. It returns nil
// if the list divides an age, other than within the first or last of its twelve months of birth. Thus a list by year
// of birth matches each December, and a list by age matches the month ends next to day in each year.
func agesOn(list agencylist.List, day population.Date, sex population.Sex, end population.Period) (ages []int) {
	for age := range indicator.OldestAge + 1 {
		last := end - population.Period(12*age)
		young, old := list.Includes(sex, last.First(), day), list.Includes(sex, (last-11).Last(), day)
		if young != old {
			return nil
		}
		if young {
			ages = append(ages, age)
		}
	}
	return ages
}
