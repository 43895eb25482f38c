package facts_test

import (
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/synthetic/muddletest"
)

func TestYearlyChecksEqualDerived(t *testing.T) {
	t.Parallel()
	b, m := muddled(t, 5, 12, 8)
	cache, per := new(facts.Cache), muddletest.Start+8
	for i, id := range b.view().PersonIDs() {
		date := (per - population.Period(i%7)).First()
		b.write(population.HealthChecked{Person: id, What: facts.CheckElderly + population.Code(i%2), Date: date, Period: per})
		if i%4 == 0 {
			b.write(m.Month(per, 1)...)
		}
		v := b.view()
		got, want := must(cache.Facts(v)), must(facts.Derive(v))
		if !got.Equal(want) {
			t.Fatalf("record %d: got other facts than those derived, want equal ones", v.NewestSeq())
		}
		if got, want := got.Digest(per-2), want.Digest(per-2); got != want {
			t.Fatalf("record %d: got digest %x, want %x", v.NewestSeq(), got, want)
		}
	}
	if !must(cache.Verify(t.Context(), b.view())) {
		t.Error("Verify: got a difference, want none")
	}
}

func TestAnswersKeepTheFacts(t *testing.T) {
	t.Parallel()
	b, _ := muddled(t, 1, 5, 1)
	cache := new(facts.Cache)
	before := must(cache.Facts(b.view()))
	answer := population.RoundAnswered{Round: "kham", Person: before.Persons[1], State: population.StateAnswered, Date: muddletest.Start.Last()}
	b.write(slices.Repeat([]population.Entry{answer}, 500)...)
	if after := must(cache.Facts(b.view())); &after.Events[0] != &before.Events[0] {
		t.Error("got facts that were derived again, want the same rows")
	}
}

// TestVerifyInParts has more persons than Verify compares at a time.
func TestVerifyInParts(t *testing.T) {
	t.Parallel()
	b, _ := muddled(t, 2, 700, 4)
	v, cache := b.view(), new(facts.Cache)
	good := must(facts.Derive(v))
	for name, damage := range map[string]func(*facts.Facts){
		"nothing":       func(*facts.Facts) {},
		"missing event": func(f *facts.Facts) { f.Events = f.Events[1:] },
		"order":         func(f *facts.Facts) { slices.Reverse(f.Events[:2]) },
		"last person": func(f *facts.Facts) {
			last := slices.MaxFunc(f.Events, func(a, b facts.Event) int { return int(a.Person) - int(b.Person) })
			f.Events[slices.Index(f.Events, last)].Education++
		},
	} {
		f := *good
		f.Events = slices.Clone(f.Events)
		damage(&f)
		equal := true
		for day := range len(f.Persons)/500 + 1 {
			equal = equal && must(f.SpotCheck(t.Context(), v, day))
		}
		if want := name == "nothing"; equal != want {
			t.Errorf("%s: got equal %t from a cycle of spot checks, want %t", name, equal, want)
		}
		cache.Set(&f)
		if got, want := must(cache.Verify(t.Context(), v)), name == "nothing"; got != want || !cache.Latest().Equal(good) {
			t.Errorf("%s: got equal %t, want %t and the derived facts", name, got, want)
		}
	}
}
