package main

import (
	"errors"
	"testing"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/service/node/station"
	"tramxa/service/node/updater"
	"tramxa/service/update"
)

func TestUpdatesRunAtNight(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		at    string // Vietnamese time
		after time.Duration
		night bool
	}{
		{"12:00", 0, false}, {"21:59", 0, false}, {"22:00", 0, true}, {"23:30", 0, true}, {"04:59", 0, true}, {"05:00", 0, false},
		{"22:30", time.Hour, false}, {"23:00", time.Hour, true}, {"01:30", 4 * time.Hour, false}, {"02:00", 4 * time.Hour, true},
		{"02:59", 100 * time.Hour, false}, {"03:00", 100 * time.Hour, true}, {"06:00", 7 * time.Hour, false},
	} {
		at, err := time.Parse("15:04 -07", c.at+" +07")
		if err != nil {
			t.Fatal(err)
		}
		if got := updater.InUpdateWindow(at, c.after); got != c.night {
			t.Errorf("%s, after %s: night %v", c.at, c.after, got)
		}
	}
}

// TestApplyDuringAutomaticUpdateCheck checks that a download requested during the automatic
// check starts after it, and that a file is rejected while another update step runs.
func TestApplyDuringAutomaticUpdateCheck(t *testing.T) {
	t.Parallel()
	n, _, _ := waitingStation(t)
	slots, err := update.Open(update.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	u := station.NewUpdater(n, slots)
	u.Stage, u.Offer = "checking", &updater.AvailableRelease{}
	if err := u.Apply(t.Context()); err != nil || len(u.Requested) != 1 {
		t.Errorf("from the province: %v, %d wanted", err, len(u.Requested))
	}
	u.Stage, u.Requested = "fetching", make(chan struct{}, 1)
	if err := u.Apply(t.Context()); err != nil || len(u.Requested) != 0 {
		t.Errorf("pressed while it is fetched: %v, and %d more times", err, len(u.Requested))
	}
	u.Offer.File = "/stick/2.tramup"
	var refused *i18n.Error
	if err := u.Apply(t.Context()); !errors.As(err, &refused) {
		t.Errorf("from a file: %v", err)
	}
	u.Stage, u.Offer = "", nil
	if err := u.Apply(t.Context()); !errors.As(err, &refused) {
		t.Errorf("nothing is offered: %v", err)
	}
}
