//go:build e2e

package matching_test

import (
	"errors"
	"strings"
	"testing"

	"tramxa/replication/fsm"
	"tramxa/replication/nation/matching"
	"tramxa/replication/province/pgfeed"
)

func TestHubFeedsOnlyItsOwnProvince(t *testing.T) {
	c := newCountry(t)
	own, hanoi, saigon := c.hubs[1], c.hubs[0].target, c.hubs[2].target
	feed := pgfeed.Feed{Hub: own.Hub, Now: own.Now}
	_, err := feed.Sync(t.Context(), hanoi, false) // the hub's communes are in no real province yet
	must(t, err)
	var units []fsm.UnitRow
	for _, p := range own.Places {
		units = append(units, fsm.UnitRow{Code: p.Code(), Kind: p.Kind, Name: p.Name, Province: "52", From: own.Today.String()})
	}
	must(t, own.Hub.AddUnits(t.Context(), units))
	for want, to := range map[string]pgfeed.Target{
		"this hub is province 52 (Gia Lai), so it cannot feed the national database as province 01 (Hà Nội)": hanoi,
		"this hub is province 52":        saigon,
		"the URL belongs to province 79": {URL: saigon.URL, Province: 52},
	} {
		_, synced := feed.Sync(t.Context(), to, false)
		for _, err := range []error{synced, feed.Start(t.Context(), "lan", to, 60)} {
			if !errors.Is(err, pgfeed.ErrProvince) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	}
	r := c.night(own)
	if got, want := r.Population.Registered, own.Places[0].Persons+own.Places[1].Persons; got != want || r.Province("01").State != matching.Silent {
		t.Errorf("%d persons, want %d; provinces: %+v", got, want, r.Provinces)
	}
	c.ask(c.servers[0].URL("postgres"), "CREATE DATABASE plain")
	_, err = feed.Sync(t.Context(), pgfeed.Target{URL: c.servers[0].URL("plain"), Province: 1}, false) // any other database accepts any code
	must(t, err)
}
