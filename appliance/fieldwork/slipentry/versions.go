//go:build !js

package slipentry

import (
	"slices"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// An approved row cannot change. If it is annulled and then corrected on a phone, the correction goes into a
// later slip under the same Ref. At most one of these versions may be in the register.

// CorrectionMonths is the most months between the slip of an annulled row and that of its correction.
const CorrectionMonths = 3

// nearbySlips returns the readable slips other than k that may hold a version of one of the rows.
// The caller must hold no slip's lock.
func (d Approver) nearbySlips(k slip.Key, rows []slip.Row) (list []slip.Slip) {
	if !slices.ContainsFunc(rows, func(r slip.Row) bool { return ChangeNumber(r) != 0 }) {
		return nil
	}
	for month := k.Month - CorrectionMonths; month <= min(k.Month+CorrectionMonths, population.PeriodOf(d.Today())); month++ {
		if month == k.Month {
			continue
		}
		if s, err := d.Slips.Get(slip.Key{Area: k.Area, Month: month}); err == nil {
			list = append(list, s)
		}
	}
	return list
}

// seqsOfRow returns the records that the operation op wrote for a row.
func seqsOfRow(v *register.View, op uint64, r slip.Row) []uint64 {
	key := registrar.OperationKey(journal.Seq(op), uint64(r.No))
	seqs, _ := v.LookupKey(key.Device, key.Seq)
	return seqs
}

// hasLiveVersion reports whether an approval of one of the slips, other than the operation except, has a
// live entry for a version of r.
func hasLiveVersion(v *register.View, slips []slip.Slip, r slip.Row, except uint64) bool {
	isLive := func(seq uint64) bool { _, live := v.Entry(seq); return live }
	for _, s := range slips {
		if version, _ := s.Row(r.Ref); ChangeNumber(version) != 0 {
			for _, op := range v.OperationsFrom(Operation, s.Source()) {
				if op.ID != except && slices.ContainsFunc(seqsOfRow(v, op.ID, version), isLive) {
					return true
				}
			}
		}
	}
	return false
}

// parseUnique is like Parse, but refuses a row if one of the nearby slips has recorded a version of it.
func (b Book) parseUnique(v *register.View, k slip.Key, r slip.Row, nearby []slip.Slip) *ParsedRow {
	row := b.Parse(k, r)
	if hasLiveVersion(v, nearby, r, 0) {
		row.Entries, row.Recorded, row.Faults = nil, false, []Fault{{Key: "slip.other_version"}}
	}
	return row
}

// IsReplaced reports whether the entry seq is an annulled entry of a phone's row of which another version is in
// the register, or an annulment of such an entry. Restoring the entry would count the row twice.
func (d Approver) IsReplaced(v *register.View, seq uint64) bool {
	e, live := v.Entry(seq)
	if a, ok := e.(population.Annulment); ok {
		for target := a.First; target <= a.Last && target < seq; target++ {
			if d.IsReplaced(v, target) {
				return true
			}
		}
		return false
	}
	meta, ok := v.Meta(seq)
	if live || !ok || meta.Envelope.Op == 0 {
		return false
	}
	op := uint64(meta.Envelope.Op)
	begun, _ := v.OriginalEntry(op).(population.OperationBegun)
	k, ok := slip.ParseSource(begun.Source)
	if !ok {
		return false
	}
	own, _ := d.Slips.Get(k) // a damaged slip has no rows
	i := slices.IndexFunc(own.Rows, func(r slip.Row) bool { return slices.Contains(seqsOfRow(v, op, r), seq) })
	return i >= 0 && hasLiveVersion(v, append(d.nearbySlips(k, own.Rows[i:i+1]), own), own.Rows[i], op)
}
