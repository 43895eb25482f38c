package pagetest

import (
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/synthetic/appliancetest"
	"tramxa/localui/stationpages"
)

// RecordConfirmed records entries and confirms every soft finding.
func (w *Station) RecordConfirmed(es ...population.Entry) registrar.Result {
	w.T.Helper()
	return w.MustConfirm(2, "đã hỏi", es...)
}

// AddFamily opens household 12 of area 1 and returns the IDs of the household, husband, wife
// and daughter.
func (w *Station) AddFamily() []population.ID {
	w.T.Helper()
	return w.MustRecord(2, population.HouseholdOpened{
		Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: 12}, Date: Day(2027, 1, 1), Address: "Xóm trên",
		Members: []population.Member{
			appliancetest.Member("Nguyễn Văn An", population.RelHead, population.Male, Day(1980, 5, 2), population.Married),
			appliancetest.Member("Trần Thị Bình", population.RelSpouse, population.Female, Day(1984, 6, 3), population.Married),
			appliancetest.Member("Nguyễn Thị Chi", population.RelChild, population.Female, Day(2012, 7, 4), population.NeverMarried),
		},
	}).IDs
}

// AddVillage opens households 7, 9 and 12 in area 1. It returns the IDs by person name and by "hộ N".
func (w *Station) AddVillage() map[string]population.ID {
	w.T.Helper()
	ids := make(map[string]population.ID)
	p := func(name string, relation population.Code, sex population.Sex, year int, marital population.Code) population.Member {
		return appliancetest.Member(name, relation, sex, Day(year, 5, 6), marital)
	}
	man, woman := population.Male, population.Female
	for number, people := range map[uint32][]population.Member{
		7:  {p("Lê Văn Tám", 1, man, 1960, 2), p("Hoàng Thị Lý", 2, woman, 1962, 2), p("Lê Văn Phúc", 3, man, 1993, 1), p("Lê Văn Hùng", 3, man, 1998, 1)},
		9:  {p("Phạm Văn Bảy", 1, man, 1965, 2), p("Đỗ Thị Hoa", 2, woman, 1968, 2), p("Phạm Văn Sơn", 3, man, 1995, 1), p("Phạm Thị Mai", 3, woman, 2000, 1)},
		12: {p("Nguyễn Văn An", 1, man, 1980, 2), p("Trần Thị Bình", 2, woman, 1984, 2), p("Nguyễn Thị Chi", 3, woman, 2012, 1)},
	} {
		got := w.MustRecord(2, w.household(number, people...)).IDs
		for i, m := range people {
			ids[m.Name] = got[i+1]
		}
		ids["hộ "+population.HouseholdNumber{Number: number}.String()] = got[0]
	}
	return ids
}

// AddTwoHouseholds opens households 12 and 13, and records a birth and a departure in household 12.
func (w *Station) AddTwoHouseholds() (home, other population.ID) {
	ids := w.AddFamily()
	home, mother := ids[0], ids[2]
	son := w.MustRecord(2, population.Birth{Household: home, Order: 2, Place: 1, Child: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Trai", Sex: population.Male, Born: Day(2027, 2, 3), Ethnicity: 1, Mother: mother}}}).IDs[0]
	w.MustRecord(2, population.InformationChanged{Person: son, Changed: []population.Field{population.FieldName}, To: population.Facts{Name: "Nguyễn Blơ̆"}, Date: Day(2027, 2, 9)})
	w.MustRecord(2, population.InformationChanged{Person: mother, Changed: []population.Field{population.FieldInsurance}, To: population.Facts{Insurance: "DN4646412345678"}, Date: Day(2027, 2, 1)})
	other = w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: 13}, Date: Day(2027, 1, 1),
		Members: []population.Member{{Relation: population.RelHead, Facts: population.Facts{Name: "Siu Čhĕp", Sex: population.Female, Born: population.Date{Year: 1960}}}}}).IDs[0]
	w.ClockOffset.Store(int64(240 * time.Hour)) // the 30th
	w.MustRecord(2, population.Departure{Persons: []population.ID{ids[3]}, Household: home, To: "xã Ia Ly", Date: Day(2027, 3, 21)})
	return home, other
}

// OpenHousehold opens a household of area 1 and returns its id and those of its members.
func (w *Station) OpenHousehold(number uint32, members ...population.Member) []population.ID {
	w.T.Helper()
	return w.RecordConfirmed(w.household(number, members...)).IDs
}

// AddSiblings opens household 1 with a head and four children, and returns the IDs as
// OpenHousehold does.
func (w *Station) AddSiblings() []population.ID {
	return w.OpenHousehold(1, Resident("Lê Văn An", population.RelHead, population.Male, 1970), Resident("Lê Thị Bé", population.RelChild, population.Female, 1995),
		Resident("Lê Thị Cúc", population.RelChild, population.Female, 1997), Resident("Lê Thị Đào", population.RelChild, population.Female, 1999),
		Resident("Lê Văn Em", population.RelChild, population.Male, 2001))
}

// Resident returns a never-married household member born in the given year.
func Resident(name string, relation population.Code, sex population.Sex, year int) population.Member {
	return appliancetest.Member(name, relation, sex, Day(year, 1, 15), population.NeverMarried)
}

// Member returns a household member with the given name, relation, sex and birth date.
func Member(name string, rel population.Code, sex population.Sex, born population.Date) population.Member {
	return appliancetest.Member(name, rel, sex, born, 0)
}

// household returns the entry that opens a household in area 1 on 1 January 2027.
func (w *Station) household(number uint32, members ...population.Member) population.HouseholdOpened {
	return population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: number}, Date: Day(2027, 1, 1), Members: members}
}

// AreaID returns the id of the area with the given number.
func (w *Station) AreaID(number uint32) (id population.ID) {
	w.T.Helper()
	w.View(func(v *register.View) { id = v.AreaByNumber(number) })
	return id
}

// CountPersons returns the number of persons in the book.
func (w *Station) CountPersons() (n int) {
	w.View(func(v *register.View) {
		_ = v.Persons(func(p *population.Person) bool {
			if p.Active() {
				n++
			}
			return true
		})
	})
	return n
}

// Members returns the ids of a household's members.
func (w *Station) Members(id population.ID) (ids []population.ID) {
	w.View(func(v *register.View) { ids = v.Members(id) })
	return ids
}

// NewOpenedOn returns a station at the newest data level with one household registered on date. The ids
// are those of the household, a husband, his wife and his mother.
func NewOpenedOn(t *testing.T, date population.Date, options ...func(*Station, *stationpages.Options)) (*Station, []population.ID) {
	t.Helper()
	w := New(t, options...).WithUsers()
	return w, w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: 1}, Date: date,
		Members: []population.Member{
			appliancetest.Member("Nguyễn Văn An", population.RelHead, population.Male, Day(1990, 5, 2), population.Married),
			appliancetest.Member("Trần Thị Bình", population.RelSpouse, population.Female, Day(1994, 5, 2), population.Married),
			appliancetest.Member("Lê Thị Cúc", population.RelParent, population.Female, Day(1950, 5, 2), population.Widowed),
		}}).IDs
}
