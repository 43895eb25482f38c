package derived

import (
	"slices"
	"testing"
	"time"

	"tramxa/appliance/journal"
)

func TestPacerPausesOnlyForLoads(t *testing.T) {
	const hour = 3600
	for _, tt := range []struct {
		name         string
		rate         journal.Seq // records per second
		load, behind int         // the last second of each
		want         []int       // the seconds at which a pause ends
	}{
		{"idle", 0, 0, 0, nil},
		{"busy day", 100, hour, 0, nil},
		{"slow follower on a busy day", 100, hour, hour, nil},
		{"first sync", 3000, 30, 0, []int{35}},
		{"replay", 3000, 600, 600, []int{605}},
		{"replay that ends with a refold", 3000, 100, 200, []int{205}},
		{"endless load", 3000, hour, 0, []int{61, 188, 435, 922, 1889, 2856}},
		{"endless replay", 3000, hour, hour, []int{961, 1928, 2895}},
	} {
		var p Pacer
		var got []int
		var wasPaused bool
		for second := range hour {
			records := 1_000_000 + tt.rate*journal.Seq(min(second, tt.load))
			paused := p.observe(time.Unix(int64(second), 0), records, second <= tt.behind)
			if wasPaused && !paused {
				got = append(got, second)
			}
			wasPaused = paused
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got pauses that end at %v, want %v", tt.name, got, tt.want)
		}
	}
}
