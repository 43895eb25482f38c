//go:build e2e

package report_test

import (
	"math/rand/v2"
	"testing"

	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

func (b *book) reissue(due []report.DueEdition) {
	for _, d := range due {
		e := report.Sign(d.Now)
		e.Issue, e.Date = uint8(d.Signed.Signed.Issue+1), d.Signed.Signed.Date
		b.write(e)
	}
}

func TestReissueLeavesNothingDue(t *testing.T) {
	for seed := range int64(3) {
		b, rnd := signedBook(t, seed, 200, 13), rand.New(rand.NewPCG(uint64(seed), 1))
		if due := b.due(); len(due) > 0 {
			t.Errorf("seed %d, ordinary months: got\n%swant nothing due", seed, describe(due))
		}
		b.correct(rnd)
		due := b.due()
		if len(due) == 0 {
			t.Fatalf("seed %d: got nothing due after corrections, want some editions", seed)
		}
		cut := rnd.IntN(len(due))
		b.reissue(due[:cut])
		if got, want := describe(b.due()), describe(due[cut:]); got != want {
			t.Errorf("seed %d, after %d editions: got\n%swant\n%s", seed, cut, got, want)
		}
		b.reissue(due[cut:])
		b.view(func(v *register.View) {
			if got := describe(must(report.DueEditions(v))); got != "" {
				t.Errorf("seed %d: got\n%swant nothing due", seed, got)
			}
			latest := report.LatestEditions(v)
			for m, k := range latest {
				if before := latest[m.Step(-1)]; before != nil {
					if got, want := must(report.FromSigned(v, k)).Line("start"), must(report.FromSigned(v, before)).Line("end"); got != want {
						t.Errorf("seed %d, start of %s: got %v, want %v", seed, m, got, want)
					}
				}
			}
		})
	}
}
