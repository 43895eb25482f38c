package rates

import (
	"math"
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
		if got := AgainstGoal(named(c.code), Figure{Figure: c.f}, c.goal, c.comparisons); got != c.want {
			t.Errorf("%s, %d of %v against %v in %d comparisons: got %d, want %d", c.code, c.f.Count, c.f.Of, c.goal, c.comparisons, got, c.want)
		}
	}
}

func TestAgainstOthers(t *testing.T) {
	// Fisher's tea tasting: all four cups right has a chance of 1 in 70.
	cups := []Figure{{Figure: indicator.Share(4, 4)}, {Figure: indicator.Share(0, 4)}}
	// 5 of 20 events in half of the person-years have a chance of 0.0207.
	events := []Figure{{Figure: indicator.Rate(15, 500, 1000)}, {Figure: indicator.Rate(5, 500, 1000)}}
	for code, figures := range map[string][]Figure{"newborn_screening": cups, "birth_rate": events} {
		for comparisons, want := range map[int][]Side{1: {Above, Below}, 2: {Unclear, Unclear}} {
			if got := AgainstOthers(named(code), figures, comparisons); !slices.Equal(got, want) {
				t.Errorf("%s in %d comparisons: got %v, want %v", code, comparisons, got, want)
			}
		}
	}
}

// A form has 100 births, and 55 or 40 screenings of each kind. At most 55 in 100 trials of 0.7 have a chance of 0.001.
// If the screenings are independent of the births, the goal makes them 70 in 170 of all events: at most 55 in 155
// have a chance of 0.09, and at most 40 in 140 of 0.001.
func TestPrenatalScreeningsAreNoPartOfTheBirths(t *testing.T) {
	figure := func(code string, screened int) Figure {
		part := paper(t, "A", "2026", totals{"births": 100,
			"persons(health_checked, what 1, tested 1-4, once)": screened, "persons(health_checked, what 2, tested 5-9)": screened})
		return territory(forms{"2026": {part}}, nil).Of(named(code), "", months("2026"))
	}
	for _, c := range []struct {
		code     string
		screened int
		want     Side
	}{{"newborn_screening", 55, Below}, {"prenatal_screening", 55, Unclear}, {"prenatal_screening", 40, Below}} {
		if got := AgainstGoal(named(c.code), figure(c.code, c.screened), 70, 1); got != c.want {
			t.Errorf("%s, %d screened: got %d, want %d", c.code, c.screened, got, c.want)
		}
	}
	// 55 × exp(±1.96 × √(1/55 + 1/100)) is 39.6 to 76.4.
	if f := figure("prenatal_screening", 55); math.Abs(f.Low-39.6) > .2 || math.Abs(f.High-76.4) > .2 {
		t.Errorf("got the interval %.1f to %.1f, want 39.6 to 76.4", f.Low, f.High)
	}
}
