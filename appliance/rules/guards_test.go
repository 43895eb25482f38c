package rules_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

var today = rules.StationDate{Day: population.Date{Year: 2026, Month: 3, Day: 20}, Trusted: true}

func never([]rules.Finding) bool { return false }

// The rules also reject entries that the codec or the registrar would normally stop.
func TestGuards(t *testing.T) {
	b := newBook(t, newDB(t))
	fs := b.write(today, population.Unknown{Of: 999, Version: 1}, never)
	if len(fs) != 1 || show(fs[0]) != "G06 hard" {
		t.Errorf("an unknown kind: %v", fs)
	}
	fs = rules.Validate(b.tx.View(), today, population.Amendment{Target: 1}).Findings()
	if len(fs) != 1 || show(fs[0]) != "A01 hard target" {
		t.Errorf("an amendment of nothing by nothing: %v", fs)
	}
}

// One annulment can affect at most 500 persons and households.
func TestAnnulmentIsBounded(t *testing.T) {
	b := newBook(t, newDB(t))
	keep := func(fs []rules.Finding) bool { return !rules.AnyHard(fs) }
	area := population.NewID(mint, 1)
	b.write(today, population.AreaDefined{ID: area, Number: 1, Unit: 23764, Hamlet: "Thôn 1"}, keep)
	serial := uint32(2)
	next := func() population.ID { serial++; return population.NewID(mint, serial) }
	for i := range uint32(3) {
		e := population.HouseholdOpened{ID: next(), Type: population.KindCollective, Area: area, Number: population.HouseholdNumber{Number: i + 1}}
		for j := range 200 {
			m := population.Member{ID: next(), Relation: population.RelOther, Facts: population.Facts{Name: "Lê Văn An", Sex: population.Male}}
			if j == 0 {
				m.Relation = population.RelHead
			}
			e.Members = append(e.Members, m)
		}
		if fs := b.write(today, e, keep); rules.AnyHard(fs) {
			t.Fatal(fs)
		}
	}
	fs := b.write(today, population.Annulment{First: 2, Last: 4}, never)
	if len(fs) != 1 || show(fs[0]) != "A08 hard" {
		t.Errorf("602 entities: %v", fs)
	}
	if fs := b.write(today, population.Annulment{First: 3, Last: 4}, never); len(fs) != 0 {
		t.Errorf("402 entities: %v", fs)
	}
}

var argument = regexp.MustCompile(`\{[a-z]+\}`)

// Every rule has both messages, with the same arguments, in lower case and without a final
// period, because they are shown next to fields.
func TestTexts(t *testing.T) {
	p := rules.RuleSetOn(today.Day)
	for _, r := range p.Rules {
		vi, en := argument.FindAllString(r.Vi, -1), argument.FindAllString(r.En, -1)
		if fmt.Sprint(vi) != fmt.Sprint(en) {
			t.Errorf("%s: arguments %v in Vietnamese, %v in English", r.ID, vi, en)
		}
		if strings.ToLower(r.En[:1]) != r.En[:1] || strings.HasSuffix(r.En, ".") || strings.HasSuffix(r.Vi, ".") {
			t.Errorf("%s: %q", r.ID, r.En)
		}
	}
	for _, k := range population.Kinds() {
		if p.Kinds[k.String()] == "" {
			t.Errorf("kind %v has no Vietnamese name", k)
		}
	}
	f := rules.Finding{Rule: "L05", Args: map[string]string{"kind": "death", "date": "2026-03-01", "seq": "17"}}
	if got := rules.FindingText(f, "vi"); !strings.Contains(got, "chết ngày 2026-03-01 (bản ghi 17)") {
		t.Errorf("got %q", got)
	}
	if got := rules.FindingText(f, "en"); !strings.Contains(got, "death of 2026-03-01 (entry 17)") {
		t.Errorf("got %q", got)
	}
	if got := rules.FindingText(rules.Finding{Rule: "Z99"}, "vi"); got != "Z99" {
		t.Errorf("got %q", got)
	}
}

// A station whose clock was reset to 1970 still has rules.
func TestPackOnAnyDay(t *testing.T) {
	for _, y := range []uint16{1970, 2026, 2080} {
		if p := rules.RuleSetOn(population.Date{Year: y, Month: 1, Day: 1}); p == nil || len(p.Rules) == 0 {
			t.Errorf("no rules in %d", y)
		}
	}
	if r, ok := rules.RuleSetOn(today.Day).Rule("B03"); !ok || r.Level != rules.LevelSoft {
		t.Errorf("got %+v", r)
	}
}
