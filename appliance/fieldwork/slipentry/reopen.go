//go:build !js

package slipentry

import (
	"context"
	"strings"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Reopen lets a slip that operation op approved on a branch be approved again. Otherwise it would
// count as approved without any rows in the register, and withdrawing it would undo an
// unrelated operation with the same number.
func (d Approver) Reopen(ctx context.Context, op uint64, begun population.OperationBegun, by uint32) error {
	there := false // whether the register has the same approval under the same number
	err := d.View(ctx, func(v *register.View) error {
		o := v.Operation(op)
		there = o != nil && o.What == begun.What && o.Source == begun.Source
		return v.Err()
	})
	if err != nil || there {
		return err
	}
	keys, err := d.Slips.List()
	for _, k := range keys {
		if writesSlip(begun, k) {
			return d.Slips.Reopen(k, by, op)
		}
	}
	return err
}

// writesSlip reports whether an operation records the slip k.
func writesSlip(begun population.OperationBegun, k slip.Key) bool {
	return strings.HasSuffix(begun.Source, " "+k.Month.String()+" "+k.Area.String())
}
