package store

import (
	"testing"

	"tramxa/appliance/journal"
)

// TestImportWritesFewCheckpoints checks that the checkpoint interval grows with the register,
// as a checkpoint's cost does.
func TestImportWritesFewCheckpoints(t *testing.T) {
	const households, rows = 70_000, 61 // a ward of 270,000 persons
	for _, every := range []int{0, 10_000, 20_000} {
		o, err := Options{Dir: "d", KeyFile: "k", CheckpointEvery: every}.defaults()
		if err != nil {
			t.Fatal(err)
		}
		s := &Store{o: o}
		made := 0
		for seq := range journal.Seq(households) {
			s.stats.applied, s.stats.size = seq+1, rows*uint64(seq+1)
			if s.checkpointDue() {
				s.stats.checkpoint = seq + 1
				made++
			}
		}
		if made < 1 || made > 3 {
			t.Errorf("every %d: %d checkpoints", every, made)
		}
	}
}
