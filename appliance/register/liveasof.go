package register

import "tramxa/appliance/population"

// LiveAsOf is like Live but uses only the records up to sequence number known, or all if known is 0.
func (v *View) LiveAsOf(ref population.Ref, known uint64) []population.LiveEntry {
	live, err := v.asOf(ref, population.Date{}, known)
	v.setErr(err)
	return live
}
