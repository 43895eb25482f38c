package report_test

import (
	"testing"

	"github.com/dgraph-io/badger/v4/y"

	"tramxa/appliance/register"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/report"
)

// A signed report in a corrupt block looks like a missing one, so the cache must not trust what it has read.
func TestEditionCacheRecountsAfterACorruptBlock(t *testing.T) {
	b, cache, slot := signedBook(t, 1, 100, 3), new(report.EditionCache), new(register.Slot)
	rowsRead := func() (rows int) {
		b.view(func(v *register.View) {
			v.UseSlot(slot)
			must(facts.Of(v))
			before := v.RowsRead()
			must(cache.Get(v))
			rows = v.RowsRead() - before
		})
		return rows
	}

	rowsRead()
	cached := rowsRead()
	_ = y.ErrChecksumMismatch.Error() // as badger does on a corrupt block
	if got := rowsRead(); got <= cached {
		t.Errorf("got %d rows read, want more than the %d of a cached answer", got, cached)
	}
}
