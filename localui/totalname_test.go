package localui

import (
	"testing"

	"tramxa/appliance/reporting/coverage"
)

func TestTotalName(t *testing.T) {
	for _, counts := range []coverage.Counts{{Closed: 3}, {Closed: 2, NotJoined: 1}} {
		title := counts.Title("Gia Lai")
		for _, lang := range Languages {
			if got, want := (Localizer{Lang: lang}).TotalName(title.Vi), title.In(lang); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}
