package facts_test

import (
	"bytes"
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
		"missing event": func(f *facts.Facts) { f.Events[0] = f.Events[0][1:] },
		"order":         func(f *facts.Facts) { slices.Reverse(f.Events[0][:2]) },
		"last person": func(f *facts.Facts) {
			slices.MaxFunc(slices.Collect(f.Events.All()), func(a, b *facts.Event) int { return int(a.Person) - int(b.Person) }).Education++
		},
	} {
		f := *good
		f.Events = facts.EventsOf(slices.Concat(f.Events...))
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

// TestSaveSharesOldChecks has several blocks in a month, and more events than Read takes at a time.
func TestSaveSharesOldChecks(t *testing.T) {
	t.Parallel()
	b, per := newBook(t), muddletest.Start
	var homes, checks []population.Entry
	member := func(serial uint32) population.Member {
		return population.Member{ID: population.NewID(mint, serial), Facts: population.Facts{Name: "An"}}
	}
	for i := range uint32(4200) {
		m := member(2*i + 2)
		homes = append(homes, population.HouseholdOpened{ID: population.NewID(mint, 2*i+1), Date: per.First(), Period: per, Members: []population.Member{m}})
		checks = append(checks, population.HealthChecked{Person: m.ID, What: facts.CheckElderly, Date: (per + 1).First(), Period: per + 1})
	}
	for part := range slices.Chunk(append(homes, checks...), 500) {
		b.write(part...)
	}
	file := encode(must(facts.Derive(b.view())))
	before, _, err := facts.Read(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	cache, child := new(facts.Cache), member(9000)
	cache.Set(before)
	child.Born = (per + 2).First()
	b.write(population.Birth{Household: population.NewID(mint, 1), Child: child, Weight: 3100, Period: per + 2})
	must(cache.Facts(b.view()))
	b.write(population.Annulment{First: 4300, Last: 4300})
	after := must(cache.Facts(b.view()))
	if !after.Equal(must(facts.Derive(b.view()))) {
		t.Fatal("got other facts than those derived, want equal ones")
	}
	var shared []bool
	for i, block := range after.During(per+1, per+1) {
		shared = append(shared, &block[0] == &before.During(per+1, per+1)[i][0])
	}
	if want := []bool{false, true, true}; !slices.Equal(shared, want) {
		t.Errorf("got the shared blocks %v, want %v", shared, want)
	}
}
