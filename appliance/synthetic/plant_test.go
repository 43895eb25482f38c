package synthetic_test

import (
	"math"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
)

// Planted errors are listed, occur at about the requested rates, and match their descriptions.
func TestPlantedErrorsAreThere(t *testing.T) {
	const persons = 8000
	rates := synthetic.TypicalErrorRates()
	c := synthetic.New(synthetic.Options{Seed: 101, Persons: persons, Errors: rates})
	lines := make(map[population.ID]population.Member)
	homes := make(map[population.ID]population.HouseholdOpened)
	for _, h := range c.Households {
		homes[h.ID] = h
		for _, m := range h.Members {
			lines[m.ID] = m
		}
	}
	n := make(map[synthetic.Fault]int)
	for _, p := range c.Planted {
		n[p.Fault]++
		m, o := lines[p.Person], lines[p.Other]
		ok := true
		switch p.Fault {
		case synthetic.FaultDuplicate:
			ok = p.Person != p.Other && m.ID != 0 && o.ID != 0 && population.PlainNameKey(m.Name) == population.PlainNameKey(o.Name) && m.Born == o.Born &&
				(m.Number == "" || m.Number != o.Number) && (m.Insurance == "" || m.Insurance != o.Insurance)
		case synthetic.FaultMissed:
			ok = p.Person == 0 && p.Truth.Name != "" && len(homes[p.Household].Members) > 0
		case synthetic.FaultOutOfScope:
			ok = m.ID != 0 && m.Relation == population.RelChild
		case synthetic.FaultDuplicateHousehold:
			ok = len(homes[p.Household].Members) == len(homes[p.OtherHousehold].Members) && p.Household != p.OtherHousehold
		case synthetic.FaultTransposed:
			ok = m.Born.Day == p.Truth.Born.Month && m.Born.Month == p.Truth.Born.Day && m.Born != p.Truth.Born && m.Born.Valid()
		case synthetic.FaultToneVariant:
			ok = population.StrictNameKey(m.Name) != population.StrictNameKey(p.Truth.Name) && population.PlainNameKey(m.Name) == population.PlainNameKey(p.Truth.Name)
		case synthetic.FaultToneStyle:
			ok = m.Name != p.Truth.Name && population.StrictNameKey(m.Name) == population.StrictNameKey(p.Truth.Name)
		case synthetic.FaultSpouseSwapped:
			ok = m.Spouse == p.Other && o.Spouse == p.Person
		}
		if !ok {
			t.Errorf("planted %s of %v is not what it says: %+v", p.Fault, p.Person, m.Facts)
		}
	}
	for _, w := range []struct {
		fault synthetic.Fault
		want  float64
	}{
		{synthetic.FaultDuplicate, rates.Duplicate * persons}, {synthetic.FaultMissed, rates.Missed * persons},
		{synthetic.FaultOutOfScope, rates.OutOfScope * persons}, {synthetic.FaultTransposed, rates.Transposed * persons},
		{synthetic.FaultToneVariant, rates.ToneVariant * persons}, {synthetic.FaultSpouseSwapped, rates.SpouseSwapped * persons},
		{synthetic.FaultDuplicateHousehold, rates.DuplicateHousehold * persons / 4},
	} {
		if got := float64(n[w.fault]); math.Abs(got-w.want) > 3+w.want*0.25 {
			t.Errorf("%s planted %.0f times, want about %.0f", w.fault, got, w.want)
		}
	}
	if n[synthetic.FaultToneStyle] == 0 {
		t.Error("no name in the other tone style")
	}
}

func TestNoErrorsByDefault(t *testing.T) {
	c := synthetic.New(synthetic.Options{Seed: 102, Persons: 5000})
	if len(c.Planted) != 0 {
		t.Errorf("%d errors planted", len(c.Planted))
	}
	type key struct {
		name string
		born population.Date
		sex  population.Sex
	}
	seen := make(map[key]bool)
	for _, h := range c.Households {
		for _, m := range h.Members {
			k := key{population.PlainNameKey(m.Name), m.Born, m.Sex}
			if seen[k] {
				t.Errorf("two persons of one name, birth and sex in a clean book")
			}
			seen[k] = true
		}
	}
}

// Later reviews find each planted error once.
func TestReviewsFindPlantedErrors(t *testing.T) {
	c, _, events := replay(t, synthetic.Options{Seed: 103, Persons: 4000, Errors: synthetic.TypicalErrorRates()}, 24)
	planted := make(map[population.ID]synthetic.Fault)
	missed := 0
	for _, p := range c.Planted {
		planted[p.Person] = p.Fault
		if p.Fault == synthetic.FaultMissed {
			missed++
		}
	}
	found := make(map[population.ScopeErrorKind]int)
	for _, e := range events {
		s, ok := e.Entry.(population.ScopeCorrection)
		if !ok {
			continue
		}
		found[s.Scope]++
		want := map[population.ScopeErrorKind]synthetic.Fault{population.ScopeDuplicate: synthetic.FaultDuplicate, population.ScopeOut: synthetic.FaultOutOfScope}[s.Scope]
		if s.Scope != population.ScopeMissed && planted[s.Person] != want {
			t.Errorf("a review takes off %v, planted as %q", s.Person, planted[s.Person])
		}
	}
	for _, s := range []population.ScopeErrorKind{population.ScopeMissed, population.ScopeDuplicate, population.ScopeOut} {
		if found[s] == 0 {
			t.Errorf("no finding of scope %d in two years", s)
		}
	}
	if found[population.ScopeMissed] > missed {
		t.Errorf("%d found missing, %d planted", found[population.ScopeMissed], missed)
	}
}
