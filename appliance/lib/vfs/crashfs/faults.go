package crashfs

import "slices"

// An Op is a kind of call that modifies the disk, such as a write, sync or rename.
type Op uint8

// The modifying calls, at which faults can be injected.
const (
	OpCreate Op = iota // OpenFile of a new file
	OpWrite
	OpSync
	OpTruncate
	OpAllocate
	OpRename
	OpRemove
	OpSyncDir
)

// faults holds the scheduled faults. FS.mu guards it.
type faults struct {
	calls int // counted so far
	cutAt int // number of the call at which the power fails; 0 for none
	off   bool

	failIn int // matching calls until one fails; 0 none
	failOf []Op
	err    error
}

// hit counts a modifying call and returns the error injected for it, if any. skip means that the call
// has no effect. If the power fails during a call, Crash decides its effect.
func (f *faults) hit(op Op) (skip bool, err error) {
	if f.off {
		return true, ErrPower
	}
	f.calls++
	if f.calls == f.cutAt {
		f.off = true
		return false, ErrPower
	}
	if f.failIn > 0 && (len(f.failOf) == 0 || slices.Contains(f.failOf, op)) {
		if f.failIn--; f.failIn == 0 {
			return true, f.err
		}
	}
	return false, nil
}

// FailAt makes the n-th modifying call from now (1 is the next) return err, once. If ops are given,
// only those calls count. An n of 0 cancels the fault.
func (f *FS) FailAt(n int, err error, ops ...Op) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fault.failIn, f.fault.err, f.fault.failOf = n, err, ops
}

// CutPowerAt schedules a power failure during the n-th write, sync, rename or other modifying call from
// now. That call and all later ones return ErrPower until Crash is called.
func (f *FS) CutPowerAt(n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fault.cutAt = f.fault.calls + n
}

// ModifyingCalls returns the number of writes, syncs, renames and other modifying calls so far.
func (f *FS) ModifyingCalls() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.fault.calls
}

// shortened returns how many bytes of a failing n-byte write are written: all on a power
// failure, where Crash decides what survives, and otherwise a random number.
func (f *FS) shortened(n int) int {
	if f.fault.off {
		return n
	}
	return f.rng.IntN(n + 1)
}
