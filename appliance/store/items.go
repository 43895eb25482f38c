package store

import (
	"context"
	"encoding/hex"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store/inventory"
)

// CheckItems verifies the files that the station stores outside the journal, and checks that
// those the journal refers to exist.
func (s *Store) CheckItems(ctx context.Context) (inventory.Problems, error) {
	if err := s.expectItems(ctx); err != nil {
		return nil, err
	}
	return s.inventory.Check(ctx)
}

// The years in which expectItems looks for signed reports.
const firstReportYear, lastReportYear = 2010, 2070

// minSessionDevice is the lowest envelope device number that is taken to be a login session's. Sessions
// start at a random 28-bit number; scripts use none or small ones. Only a session's upload stores a
// signed PDF; 'station record' can write a digest for which no file ever existed.
const minSessionDevice = 256

// expectItems registers with the inventory the signed PDFs and approved slips that the register
// refers to.
func (s *Store) expectItems(ctx context.Context) error {
	var names []string
	err := s.View(ctx, func(v *register.View) error {
		for p := population.MonthPeriod(firstReportYear, 1); p.Year() <= lastReportYear; p++ {
			for _, d := range v.Month(p).Documents {
				past, err := v.HistoryEntry(d.Seq)
				if err != nil {
					return err
				}
				if len(d.Data) == 0 && past.Meta.Envelope.Device >= minSessionDevice {
					names = append(names, inventory.PapersDir+"/"+hex.EncodeToString(d.Digest))
				}
			}
		}
		for _, op := range v.Operations() {
			if name, ok := inventory.OperationSource(op.What, op.Source); ok && op.Taken > 0 {
				names = append(names, name)
			}
		}
		return v.Err()
	})
	if err == nil {
		s.inventory.MarkSaved(names...)
	}
	return err
}
