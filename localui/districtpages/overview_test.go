package districtpages

import (
	"testing"
	"time"

	"tramxa/localui"
)

func TestPillWaitsForUnconfirmedSummaries(t *testing.T) {
	s := Status{Stations: []Station{{}, {}}}
	s.LastSync = time.Unix(1, 0)
	for unconfirmed, want := range map[bool]string{false: "good", true: "wait"} {
		s.Stations[0].Unconfirmed = unconfirmed
		if got := pill(localui.Localizer{}, s).Class; got != want {
			t.Errorf("unconfirmed is %t: got %q, want %q", unconfirmed, got, want)
		}
	}
}
