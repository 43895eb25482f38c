package match_test

import (
	"slices"
	"testing"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
)

func born(s string) population.Date {
	d, err := population.ParseDate(s)
	if err != nil {
		panic(err)
	}
	return d
}

// TestMatchesVariants checks common ways in which one person is written twice.
func TestMatchesVariants(t *testing.T) {
	man, woman := population.Male, population.Female
	mother := match.Kin{Name: "Rơ Châm H'Lan"}
	for name, p := range map[string][2]match.Person{
		"in two households": {
			{Name: "Đinh Văn Lực", Sex: man, Born: born("1962-03-15"), Household: 1},
			{Name: "Đinh Văn Lực", Sex: man, Born: born("1962-03-15"), Household: 2}},
		"the year alone, in one household": {
			{Name: "Đinh Văn Lực", Sex: man, Born: born("1945"), Household: 1},
			{Name: "Đinh Văn Lực", Sex: man, Born: born("1945"), Household: 1}},
		"day and month exchanged, a tone missing": {
			{Name: "Nguyễn Thị Diễm Thúy", Sex: woman, Born: born("1988-04-09"), Household: 1},
			{Name: "Nguyễn Thị Diễm Thuy", Sex: woman, Born: born("1988-09-04"), Household: 2}},
		"a digit of the number wrong": {
			{Name: "Siu Choai", Sex: man, Born: born("1971"), Number: "064071767111", Household: 1},
			{Name: "Siu Choi", Sex: man, Born: born("1971-10-07"), Number: "064071761111", Household: 2}},
		"the first zero of the number lost": {
			{Name: "Lê Văn Hùng", Sex: man, Number: "064071767111"},
			{Name: "Lê Hùng", Sex: man, Number: "64071767111"}},
		"highland prefixes": {
			{Name: "Rơ Châm H'Bích", Sex: woman, Born: born("1990-02-11"), Household: 1},
			{Name: "R'Châm Bích", Sex: woman, Born: born("1990-02-11"), Household: 2}},
		"a newborn without a name, then named": {
			{Name: "Gái", Sex: woman, Born: born("2025-12-01"), Mother: mother, Household: 1},
			{Name: "Rơ Châm H'Nu", Sex: woman, Born: born("2025-12-01"), Mother: mother, Household: 1}},
		"a newborn without a name, twice": {
			{Name: "Gái", Sex: woman, Born: born("2025-12-01"), Mother: mother, Household: 1},
			{Name: "Gái", Sex: woman, Born: born("2025-12-01"), Mother: mother, Household: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			p[0].Ref, p[1].Ref = 1, 2
			pairs := match.NewIndex(p[:]).Pairs()
			if len(pairs) != 1 || pairs[0].A != 0 || pairs[0].B != 1 || len(pairs[0].Reasons) == 0 {
				t.Errorf("not found: %+v", pairs)
			}
		})
	}
}

// TestRejectsSimilarPersons checks different persons whose records have much in common.
func TestRejectsSimilarPersons(t *testing.T) {
	man, woman := population.Male, population.Female
	mother, father := match.Kin{Name: "Trần Thị Bình"}, match.Kin{Name: "Nguyễn Văn An"}
	for name, p := range map[string][2]match.Person{
		"twins": {
			{Name: "Nguyễn Thị Hồng Hoa", Sex: woman, Born: born("2015-05-02"), Mother: mother, Father: father, Household: 1, Number: "064315000017"},
			{Name: "Nguyễn Thị Hồng Huệ", Sex: woman, Born: born("2015-05-02"), Mother: mother, Father: father, Household: 1, Number: "064315000018"}},
		"father and son of one name": {
			{Name: "Siu Blum", Sex: man, Born: born("1971"), Household: 1},
			{Name: "Siu Blum", Sex: man, Born: born("1995"), Household: 1}},
		"one name and year": {
			{Name: "Nguyễn Văn Hùng", Sex: man, Born: born("1980-03-01"), Household: 1, Number: "064080123456"},
			{Name: "Nguyễn Văn Hùng", Sex: man, Born: born("1980-10-22"), Household: 2, Number: "064080654321"}},
		"brother and sister": {
			{Name: "Nguyễn Minh Anh", Sex: man, Born: born("2010-03-01"), Mother: mother, Father: father, Household: 1},
			{Name: "Nguyễn Minh Ánh", Sex: woman, Born: born("2012-03-01"), Mother: mother, Father: father, Household: 1}},
		"husband and wife": {
			{Ref: 1, Name: "Trần Thanh", Sex: man, Born: born("1980"), Household: 1, Spouse: match.Kin{Ref: 2}},
			{Ref: 2, Name: "Trần Thanh", Born: born("1980"), Household: 1, Spouse: match.Kin{Ref: 1}}},
	} {
		t.Run(name, func(t *testing.T) {
			p[0].Ref, p[1].Ref = 1, 2
			if pairs := match.NewIndex(p[:]).Pairs(); len(pairs) != 0 {
				t.Errorf("taken for one person: %+v", pairs)
			}
		})
	}
}

// A list of births has the mother's name and the child's current name.
func TestSearchAllMatchesUnnamedBaby(t *testing.T) {
	book := []match.Person{
		{Ref: 4, Name: "Trần Thị Bình", Sex: population.Female, Born: born("1990-01-20"), Household: 1},
		{Ref: 5, Name: "Trai", Sex: population.Male, Born: born("2025-11-30"), Mother: match.Kin{Ref: 4}, Household: 1},
	}
	list := []match.Person{
		{Ref: 1, Name: "Lê Thị Nở", Sex: population.Female, Born: born("2025-11-30"), Mother: match.Kin{Name: "Phạm Thị Mận"}},
		{Ref: 2, Name: "Nguyễn Gia Bảo", Sex: population.Male, Born: born("2025-11-30"), Mother: match.Kin{Name: "Trần Thị Bình"}},
	}
	pairs := match.NewIndex(book).SearchAll(list)
	if len(pairs) != 1 || pairs[0].A != 1 || pairs[0].B != 1 {
		t.Fatalf("pairs: %+v", pairs)
	}
	if !slices.Contains(pairs[0].Reasons, match.MotherSame) || !slices.Contains(pairs[0].Reasons, match.Unnamed) {
		t.Errorf("reasons: %v", pairs[0].Reasons)
	}
}

// Compare reports differing fields, missing fields and missing persons, and matches a person to
// only one row.
func TestCompareReportsDifferences(t *testing.T) {
	man := population.Male
	book := []match.Person{
		{Ref: 1, Name: "Nguyễn Văn Tài", Sex: man, Born: born("1981-05-02"), Number: "064081000001"},
		{Ref: 2, Name: "Đinh Văn Lực", Sex: man, Born: born("1945")},
	}
	list := []match.Person{
		{Name: "Nguyễn Văn Tài", Sex: man, Born: born("1981-02-05"), Number: "064081000001"},
		{Name: "Nguyễn Văn Tài", Sex: man, Born: born("1981-05-02"), Number: "064081999999"},
		{Name: "Đinh Văn Lực", Sex: man, Born: born("1945-07-12"), Number: "064045000002"},
	}
	lines := match.NewIndex(book).MatchRows(list)
	if lines[0].Person != 0 || !slices.Equal(lines[0].Differs, []population.Field{population.FieldBorn}) {
		t.Errorf("day and month exchanged: %+v", lines[0])
	}
	if lines[1].Person != -1 {
		t.Errorf("one person taken for two lines: %+v", lines[1])
	}
	if lines[2].Person != 1 || !slices.Equal(lines[2].Missing, []population.Field{population.FieldBorn, population.FieldNumber}) {
		t.Errorf("the year alone, no number: %+v", lines[2])
	}
}
