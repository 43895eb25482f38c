package journal

import "fmt"

// Damage is an error that describes journal bytes that fail verification in a way that a power
// cut cannot explain. The file is left unchanged, and the lost records can be restored from the
// hub or a backup. It matches ErrDamaged.
type Damage struct {
	Segment string // file name in the journal's directory; for a missing segment, the file after the gap
	From    Seq    // first sequence lost; 0 when no record is lost
	To      Seq    // last sequence lost, as far as is known; never below From
	Open    bool   // the damage reaches the journal's end, so records after To may be lost too
	Offset  int64  // of the first byte that does not verify
	Length  int64  // bytes up to the next valid frame or the end of the file; 0 for a missing segment
	Cause   string // short description of the failed check
}

// Error describes the location of the damage. It never includes record contents.
func (d *Damage) Error() string {
	if d.From == 0 {
		return fmt.Sprintf("%v: %s at byte %d of %s; no record is lost", ErrDamaged, d.Cause, d.Offset, d.Segment)
	}
	return fmt.Sprintf("%v: records %d to %d, %s at byte %d of %s; keep the file, restore the range from the hub or a backup",
		ErrDamaged, d.From, d.To, d.Cause, d.Offset, d.Segment)
}

func (d *Damage) Unwrap() error { return ErrDamaged }
