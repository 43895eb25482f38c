package report

import (
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// SignedStatus reports whether a signed report ends within m, and whether the register has since
// changed in a way that can alter its figures. Only the whole commune is signed, so the report of a
// hamlet, area or collaborator always reflects the current register.
func SignedStatus(v *register.View, m Months) (signed, changed bool) {
	for p := m.From; p <= m.To; p++ {
		for _, issue := range v.Month(p).Reports {
			k := SignedReport(v, issue.Form, Months{issue.From, issue.To})
			if k == nil || k.Seq != issue.Seq { // replaced by a later issue
				continue
			}
			signed = true
			// A recount reads the whole register, so do not recount each month of a year.
			if corrected(v, k) || (isLegacy(k) || m == Months{k.From, k.To}) && recountDiffers(v, k) {
				return true, true
			}
		}
	}
	return signed, false
}

// corrected reports whether an entry that counts in or before the months of report k changed after k
// was signed. It returns true on error.
func corrected(v *register.View, k *population.StoredReport) bool {
	seqs, err := ChangesSinceSigning(v, k)
	return err != nil || slices.ContainsFunc(seqs, func(seq uint64) bool { return v.OriginalEntry(seq).Counted() <= k.To })
}

// recountDiffers reports whether recomputing the signed report k changes its numbers. It returns true on error.
func recountDiffers(v *register.View, k *population.StoredReport) bool {
	signed, err := FromSigned(v, k)
	if err != nil {
		return true
	}
	now, err := Recount(v, signed)
	return err != nil || len(Differences(signed, now)) > 0 || !slices.Equal(signed.Balance, now.Balance)
}
