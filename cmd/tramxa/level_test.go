package main

import (
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/service/update"
)

// TestALevelIsWhatIsWritten: of an update on trial the version before must be
// able to read what was typed meanwhile. That rests on the level, so the level must
// name all that the journal holds for good. A version that raises one of these
// numbers makes a new level; how is said in package service/update. What is written is
// up to the level in force, which TestEntriesOfALevelWaitForIt of package store shows.
func TestALevelIsWhatIsWritten(t *testing.T) {
	type written struct{ entries, fold, kinds int }
	levels := map[int]written{
		1: {entries: 1, fold: 1, kinds: 25},
		2: {entries: 1, fold: 2, kinds: 42},
		3: {entries: 1, fold: 3, kinds: 42}, // mailboxes at the hub; nothing new in a journal
		4: {entries: 1, fold: 4, kinds: 42}, // the desk at the hub; nothing new in a journal
	}
	// The kinds of the next level that stand in the source before it is read. They may
	// still change; no program writes, folds or shows them. The release that reads them
	// leaves this empty.
	prepared := []string(nil)
	f := update.ThisFormats
	kinds, next := 0, []string(nil)
	for _, k := range population.Kinds() {
		switch k.Level() {
		case f.Reads[1] + 1:
			next = append(next, k.String())
		default:
			kinds++
		}
	}
	if !slices.Equal(next, prepared) {
		t.Errorf("this source reads levels up to %d and prepares %v, want %v", f.Reads[1], next, prepared)
	}
	if got := (written{population.Version, register.FoldVersion, kinds}); levels[f.Reads[1]] != got {
		t.Errorf("this source knows %+v and says that it reads levels up to %d, which are %+v: see 'go doc ./service/update'", got, f.Reads[1], levels[f.Reads[1]])
	}
	if f.Writes > f.Reads[1] {
		t.Errorf("level %d is written and not read", f.Writes)
	}
}
