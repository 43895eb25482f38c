package register

import "tramxa/appliance/population"

// Written returns entry seq as originally written, ignoring amendments and annulments. It
// returns nil if the record is missing or quarantined.
func (v *View) Written(seq uint64) population.Entry {
	e, err := v.book.written(seq)
	v.setErr(err)
	return e
}

// Undone reports whether an operation is currently undone, that is, undone and not redone. In
// contrast, population.Operation.Undone stays true after a redo.
func (v *View) Undone(op uint64) bool {
	for _, o := range v.Operations() {
		b, ok := v.Written(o.ID).(population.OperationBegun)
		if ok && b.Undoes == op && o.ID > op && !v.Undone(o.ID) {
			return true
		}
	}
	return false
}
