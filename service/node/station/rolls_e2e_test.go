//go:build e2e

package station

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store/inventory"
)

// TestStopSavesRolls stops a station before its background work has seen many answers.
func TestStopSavesRolls(t *testing.T) {
	s := newImagedStation(t)
	rounds, head := s.Rounds(), access.As(population.User{Number: 1, Role: population.RoleHead})
	d := round.Template("kham", int(rounds.Today.Year))
	d.List, d.Question = "", "subject=persons"
	_, err := rounds.Open(t.Context(), head, d)
	noError(t, err)
	var person population.ID
	noError(t, s.View(t.Context(), func(v *register.View) error {
		roll, err := s.Rolls.Of(t.Context(), v, d.ID, rounds.Today)
		if err == nil {
			person = roll.Areas[0].Subjects[0].ID
		}
		return err
	}))
	for range 60 {
		for _, state := range []round.State{round.Absent, round.Refused} {
			got, err := rounds.Record(t.Context(), head, round.Batch{Round: d.ID, Answers: []round.Answer{{Subject: person, State: state}}})
			if err != nil || got[0].Status != round.Recorded {
				t.Fatalf("got %+v, %v, want a recorded answer", got, err)
			}
		}
	}
	name := filepath.Join(s.Dir, inventory.FactsDir, inventory.RollPrefix+d.ID)
	before, err := os.ReadFile(name)
	noError(t, err)
	s.stop()
	after, err := os.ReadFile(name)
	noError(t, err)
	if bytes.Equal(after, before) {
		t.Error("got the roll's file of before the answers, want a newer one")
	}
}
