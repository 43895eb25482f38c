package match_test

import (
	"fmt"
	"slices"
	"testing"

	"tramxa/appliance/lib/testsize"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
)

// usualBook returns the recipe of a commune with Kinh and highland areas.
func usualBook(persons int) recipe {
	return recipe{persons: persons, highland: 0.4, numbered: 0.85, rough: 0.2, secondSlip: 0.1}
}

// The weights were tuned on these books, so the test guards against regressions.
// It is not a measurement on unseen data.
func TestTuningBooks(t *testing.T) {
	hard := recipe{persons: 3000, highland: 0.8, numbered: 0.4, rough: 0.4, secondSlip: 0.2, keepRole: true}
	few := recipe{persons: 3000, highland: 0.3, numbered: 0.6, rough: 0.6, secondSlip: 0.1, fewNames: true, keepRole: true}
	for seed, test := range []struct {
		recipe
		want float64
	}{{usualBook(testsize.Pick(6000, 27000)), 0.95}, {hard, 0.93}, {few, 0.9}} {
		b := newBook(test.recipe, uint64(seed))
		recall, precision, classes := b.measure(match.NewIndex(b.people).Pairs())
		if recall < test.want || precision < test.want {
			t.Errorf("%+v: recall %.3f, precision %.3f, want %.2f; found and planted: %v", test.recipe, recall, precision, test.want, classes)
		}
	}
}

func TestNameForms(t *testing.T) {
	for _, names := range [][2]string{
		{"Nguyễn Thị Hương", "Nguyeenx Thij Huwowng"},
		{"Nguyễn Thị Hương", "Nguye64n Thi5 Hu7o7ng"},
		{"Nguyễn Thị Hương", "Ng. T. Hương"},
		{"Nguyễn Thị Hương", "Nguyễn ThịHương"},
		{"Đinh Thị Hòa", "DDinh Thị Hoaf"},
		{"Ksor H'Thu", "K'Sor H Thu"},
		{"Ksor H'Thu", "H'Thu Ksor"},
		{"Rah Lan H'Nu", "Rơlan Nu"},
		{"Rơ Châm H'Nu", "Row Chaam H'Nu"},
		{"H'Triết Mlô", "H'Triết Mô"},
		{"Lê Bảo An", "Bé"},
		{"Lê Bảo An", "Lê Thị Gái"},
		{"Lê Bảo An", "Lê (chưa đặt tên)"},
		{"Lê Bảo An", "Con chị Lan"},
		{"Lê Bảo An", "Trẻ sơ sinh"},
	} {
		var people []match.Person
		for i, name := range names {
			people = append(people, match.Person{Ref: uint64(i + 1), Name: name, Sex: population.Female, Born: born("2025-03-14"), Household: 1})
		}
		if pairs := match.NewIndex(people).Pairs(); len(pairs) != 1 || slices.Contains(pairs[0].Reasons, match.NameDiffers) {
			t.Errorf("%q and %q: pairs = %+v, want one", names[0], names[1], pairs)
		}
	}
}

// Two valid personal numbers keep namesakes born on one day out of the found pairs.
func TestLessSurePair(t *testing.T) {
	x := match.NewIndex([]match.Person{
		{Ref: 1, Name: "Đinh Văn Lực", Sex: population.Male, Born: born("1962-03-15"), Number: "064062123456", Household: 1},
		{Ref: 2, Name: "Đinh Văn Lực", Sex: population.Male, Born: born("1962-03-15"), Number: "064062908172", Household: 2},
	})
	if found, all := x.Pairs(), x.AllPairs(); len(found) != 0 || len(all) != 1 {
		t.Errorf("Pairs = %+v, AllPairs = %+v; want none and one", found, all)
	}
}

func BenchmarkPairs(b *testing.B) {
	for _, persons := range []int{27000, 150000} {
		b.Run(fmt.Sprint(persons), func(b *testing.B) {
			people := newBook(usualBook(persons), 1).people
			b.ReportAllocs()
			for b.Loop() {
				match.NewIndex(people).Pairs()
			}
		})
	}
}
