//go:build e2e

package sim

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func play(t *testing.T, story Story, o Options) Story {
	played, err := Run(t.Context(), story, o)
	if err != nil {
		t.Fatalf("got %v, want no violation in\n%s", err, played)
	}
	if o.Counts.Steps[withNation][skipped] > 0 {
		t.Skip("skipped: PostgreSQL is not installed")
	}
	return played
}

func TestSeeds(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{3, 4} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			story := Generate(seed, 30)
			story.Nation = seed%2 == 0
			inChild(t, func(o Options) { play(t, story, o) })
		})
	}
}

func TestClerk(t *testing.T) {
	inChild(t, func(o Options) { play(t, GenerateClerk(1, 120), o) })
}

// mainStories guard against a lost book and a stolen one, so every change replays them.
var mainStories = []string{"verdicts.txt", "restore.txt", "leftovers.txt", "theft.txt"}

func TestStories(t *testing.T) { replayStories(t, mainStories) }

//ci:slow
func TestOtherStories(t *testing.T) {
	names, _ := fs.Glob(os.DirFS("testdata"), "*.txt") // the pattern is valid
	replayStories(t, slices.DeleteFunc(names, func(name string) bool {
		// A clerk's story signs a year, and TestClerk makes such mistakes too.
		return slices.Contains(mainStories, name) || strings.HasPrefix(name, "clerk-") && os.Getenv("TRAMXA_LONG") != "1"
	}))
}

// replayStories replays stories of known faults from testdata. Each of their steps must be done.
func replayStories(t *testing.T, names []string) {
	t.Parallel()
	if len(names) == 0 {
		t.Fatal("got no stories, want some")
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			file, err := os.Open(filepath.Join("testdata", name))
			if err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			story, err := Parse(file)
			if err != nil {
				t.Fatal(err)
			}
			inChild(t, func(o Options) {
				for _, step := range play(t, story, o).Steps {
					if step.Result == "skipped" || strings.HasPrefix(step.Result, refusal) {
						t.Errorf("got %v, want it done", step)
					}
				}
			})
		})
	}
}
