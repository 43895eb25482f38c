package rates

import (
	"slices"
	"testing"

	"tramxa/appliance/reporting/indicator"
)

func TestAgainstGoal(t *testing.T) {
	for _, c := range []struct {
		code        string
		f           indicator.Figure
		goal        float64
		comparisons int
		want        Side
	}{
		// At most 5 heads in 20 tosses have a chance of 0.0207, at most 4 of 0.0059, and at most 6 of 0.0577.
		{"newborn_screening", indicator.Share(5, 20), 50, 1, Below},
		{"newborn_screening", indicator.Share(6, 20), 50, 1, Unclear},
		{"newborn_screening", indicator.Share(5, 20), 50, 2, Unclear},
		{"newborn_screening", indicator.Share(16, 20), 50, 4, Above},
		{"newborn_screening", indicator.Share(16, 20), 50, 5, Unclear},
		{"newborn_screening", indicator.Share(20, 20), 100, 1, Unclear},
		{"newborn_screening", indicator.Share(19, 20), 100, 1, Below},
		{"sex_ratio_at_birth", indicator.Figure{Known: true, Count: 15, Of: 5}, 100, 1, Above},
		// A Poisson count with a mean of 10 is at most 3 with a chance of 0.0103, and at most 4 with 0.0293.
		{"birth_rate", indicator.Rate(3, 1000, 1000), 10, 1, Below},
		{"birth_rate", indicator.Rate(4, 1000, 1000), 10, 1, Unclear},
	} {
		if got := AgainstGoal(named(c.code), c.f, c.goal, c.comparisons); got != c.want {
			t.Errorf("%s, %d of %v against %v in %d comparisons: got %d, want %d", c.code, c.f.Count, c.f.Of, c.goal, c.comparisons, got, c.want)
		}
	}
}

func TestAgainstOthers(t *testing.T) {
	// Fisher's tea tasting: all four cups right has a chance of 1 in 70.
	cups := []indicator.Figure{indicator.Share(4, 4), indicator.Share(0, 4)}
	// 5 of 20 events in half of the person-years have a chance of 0.0207.
	events := []indicator.Figure{indicator.Rate(15, 500, 1000), indicator.Rate(5, 500, 1000)}
	for code, figures := range map[string][]indicator.Figure{"newborn_screening": cups, "birth_rate": events} {
		for comparisons, want := range map[int][]Side{1: {Above, Below}, 2: {Unclear, Unclear}} {
			if got := AgainstOthers(named(code), figures, comparisons); !slices.Equal(got, want) {
				t.Errorf("%s in %d comparisons: got %v, want %v", code, comparisons, got, want)
			}
		}
	}
}
