//go:build e2e

package report_test

import (
	"math/rand/v2"
	"testing"

	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
)

// Despite later amendments and annulments, each month starts from the signed end of the
// previous month, by sex and age, and the balance holds.
func TestMonthStartsFromSignedEnd(t *testing.T) {
	corrected := 0
	for seed := range int64(6) {
		c := synthetic.New(synthetic.Options{Seed: seed, Persons: 200, Mint: mint, Errors: synthetic.TypicalErrorRates()})
		entries, first := entriesOf(c, 1)
		b := newBook(t, 7)
		b.write(entries...)
		last := b.sign(report.Options{From: first}, 1)
		for m := first + 1; m < first+5; m++ {
			for _, e := range c.GenerateMonth(m) {
				b.write(e.Entry)
			}
			b.correct(rand.New(rand.NewPCG(uint64(seed), uint64(m))))
			r := b.read(report.Options{From: m})
			if r.Line("start") != last.Line("end") {
				t.Errorf("%d: %s starts with %+v, %s was signed with %+v", seed, m, r.Line("start"), last.To, last.Line("end"))
			}
			corrected += r.Line("corrected_in").Total + r.Line("corrected_out").Total
			for i, a := range r.Ages {
				if a.Start != last.Ages[i].End {
					t.Errorf("%d: %s, ages %s start with %+v, signed %+v", seed, m, a.Label(), a.Start, last.Ages[i].End)
				}
			}
			last = b.sign(report.Options{From: m}, 1)
		}
	}
	if corrected < 50 {
		t.Errorf("only %d corrections: the test proves little", corrected)
	}
}
