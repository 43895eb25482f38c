//go:build e2e

package report_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// The balance must hold even for contradictory entries.
func TestBalanceHoldsForRandomEntries(t *testing.T) {
	for seed := range uint64(12) {
		b := newBook(t, 7)
		b.write(randomEntries(seed, 120)...)
		b.view(func(v *register.View) {
			for _, s := range scopes(v) {
				for from := month("2024-12"); from <= month("2026-01"); from++ {
					for _, to := range []population.Period{from, from + 1, from + 5} {
						checkStock(t, v, compute(t, v, report.Options{From: from, To: to, Scope: s}))
					}
				}
			}
		})
	}
}
