//go:build e2e

package synthetic_test

import (
	"fmt"
	"os"
	"testing"

	"tramxa/appliance/synthetic"
)

// TestCommunePassesRulesLong is like TestCommunePassesRules for many seeds and ten years. It
// takes minutes.
//
//ci:campaigns
func TestCommunePassesRulesLong(t *testing.T) {
	if os.Getenv("TRAMXA_LONG") == "" {
		t.Skip("a campaign over many seeds; set TRAMXA_LONG=1 to run it")
	}
	for seed := range int64(12) {
		for name, f := range flavours() {
			for _, e := range []synthetic.ErrorRates{{}, synthetic.TypicalErrorRates()} {
				t.Run(fmt.Sprintf("%s %d %v", name, seed, e != synthetic.ErrorRates{}), func(t *testing.T) { // a subtest, so that its register is closed when it ends
					t.Parallel()
					newClerk(t).keep(synthetic.Options{Seed: seed, Persons: 3000, Flavour: f, Errors: e}, 120)
				})
			}
		}
	}
}
