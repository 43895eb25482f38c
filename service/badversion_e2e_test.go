//go:build e2e

package service

import (
	"testing"
	"time"
)

// TestAnyTwoBadStartsRollBackInThreeMinutes covers versions that fail differently on their two starts.
func TestAnyTwoBadStartsRollBackInThreeMinutes(t *testing.T) {
	p := newTrialPC(t)
	var worst time.Duration
	var how [2]life
	for _, first := range badLives() {
		for _, second := range badLives() {
			if took := p.try(t, first, second); took > worst {
				worst, how = took, [2]life{first, second}
			}
		}
	}
	t.Logf("the worst of %d² ways: %v, by %+v", len(badLives()), worst, how)
	if worst > promised {
		t.Errorf("%v, promised are %v", worst, promised)
	}
}

// badLives returns a grid of failure behaviors.
func badLives() []life {
	var all []life
	for _, ready := range []time.Duration{0, soon, 29*time.Second + soon, 59*time.Second + soon} {
		all = append(all, life{ready: ready, end: hang})
		for _, after := range []time.Duration{soon, 15 * time.Second, 30 * time.Second, 40 * time.Second, 44 * time.Second} {
			all = append(all, life{ready: ready, crashAt: ready + after, end: crash})
		}
	}
	return all
}
