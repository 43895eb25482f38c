package station

import (
	"context"
	"strings"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// reopenSlip lets a slip be approved again that an operation of a branch had written. Else
// it would stand as approved with no row in the book, and taking it back would undo
// whatever has that operation's number now.
func (n *Node) reopenSlip(ctx context.Context, op uint64, begun population.OperationBegun, by uint32) error {
	there := false // the lost machine approved it at the same place, or somebody has since
	err := n.View(ctx, func(v *register.View) error {
		o := v.Operation(op)
		there = o != nil && o.What == begun.What && o.Source == begun.Source
		return v.Err()
	})
	if err != nil || there {
		return err
	}
	slips, err := n.slips()
	if err != nil {
		return err
	}
	keys, err := slips.List()
	for _, k := range keys {
		if writesSlip(begun, k) {
			return slips.Reopen(k, by, op)
		}
	}
	return err
}

// writesSlip reports whether an operation is that of a slip.
func writesSlip(begun population.OperationBegun, k slip.Key) bool {
	return strings.HasSuffix(begun.Source, " "+k.Month.String()+" "+k.Area.String())
}
