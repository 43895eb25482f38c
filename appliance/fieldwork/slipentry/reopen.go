//go:build !js

package slipentry

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"tramxa/appliance/clock"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// Reopen lets a slip that operation op approved on a branch be approved again. env is the envelope of the
// record that began op. Otherwise the slip would count as approved without its rows in the register, and
// withdrawing it would undo another operation with the same number.
func (d Approver) Reopen(ctx context.Context, op uint64, begun population.OperationBegun, env journal.Envelope) error {
	keys, err := d.Slips.List()
	i := slices.IndexFunc(keys, func(k slip.Key) bool { return writesSlip(begun, k) })
	if err != nil || i < 0 {
		return err
	}
	now, err := d.Slips.Get(keys[i])
	if err != nil {
		return err
	}
	// Both histories may have approved the slip under the same number. Its time says which approval the slip records.
	inRegister := false
	err = d.View(ctx, func(v *register.View) error {
		if o := v.Operation(op); o != nil && o.What == begun.What && o.Source == begun.Source {
			other, _ := v.Meta(op)
			inRegister = fromApproval(now, other.Envelope) <= fromApproval(now, env)
		}
		return v.Err()
	})
	if err != nil || inRegister {
		return err
	}
	return d.Slips.Reopen(keys[i], env.Actor, op)
}

// fromApproval returns how far a record's time is from the nearest start of an approval since the slip was last undone.
func fromApproval(now slip.Slip, env journal.Envelope) time.Duration {
	least := time.Duration(math.MaxInt64)
	for _, st := range slices.Backward(now.Steps) {
		if st.State == slip.Undone {
			break
		}
		if st.State == slip.Approving {
			least = min(least, st.At.Sub(clock.RecordTime(env.At, env.Offset)).Abs())
		}
	}
	return least
}

// writesSlip reports whether an operation records the slip k.
func writesSlip(begun population.OperationBegun, k slip.Key) bool {
	return strings.HasSuffix(begun.Source, " "+k.Month.String()+" "+k.Area.String())
}
