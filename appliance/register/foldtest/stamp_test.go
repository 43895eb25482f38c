package foldtest

import (
	"errors"
	"testing"

	"github.com/dgraph-io/badger/v4/y"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// meetBadBlock does what badger does on a corrupt block: it formats the error, and discards it. The whole process
// sees that, so the caller must not be a parallel test.
func meetBadBlock() { _ = y.ErrChecksumMismatch.Error() }

func TestStampSaysWhatACacheMustDo(t *testing.T) {
	s, rows := newTestJournal(t), new(register.Slot)
	stampOf := func(rows *register.Slot) (stamp register.Stamp) {
		s.view(func(v *register.View) {
			v.UseSlot(rows)
			stamp = v.Stamp()
		})
		return stamp
	}

	s.enter(population.AreaDefined{ID: id(1), Number: 1, Unit: 23764, Hamlet: "Thôn 1"})
	beforeSave := stampOf(rows)
	s.enter(population.AreaDefined{ID: id(2), Number: 2, Unit: 23764, Hamlet: "Thôn 2"})
	afterSave, again, repaired := stampOf(rows), stampOf(rows), stampOf(new(register.Slot))

	raised := afterSave
	raised.Level++

	var inTx register.Stamp
	s.update(func(tx *register.Tx) { inTx = tx.View().Stamp() })

	if err := afterSave.CheckBlocks(); err != nil {
		t.Errorf("before a corrupt block: got %v, want no error", err)
	}
	meetBadBlock()
	damaged := stampOf(rows)
	if err := afterSave.CheckBlocks(); !errors.Is(err, register.ErrBadBlock) {
		t.Errorf("after a corrupt block: got %v, want %v", err, register.ErrBadBlock)
	}

	names := map[register.Validity]string{register.Same: "same", register.Follow: "follow", register.Rebuild: "rebuild"}
	for _, c := range []struct {
		name     string
		was, now register.Stamp
		want     register.Validity
	}{
		{"another view", afterSave, again, register.Same},
		{"a save", beforeSave, afterSave, register.Follow},
		{"an empty cache", register.Stamp{}, afterSave, register.Rebuild},
		{"an older view", afterSave, beforeSave, register.Rebuild},
		{"repaired rows", afterSave, repaired, register.Rebuild},
		{"a higher level", afterSave, raised, register.Rebuild},
		{"a corrupt block", afterSave, damaged, register.Rebuild},
		{"a view after the corrupt block", damaged, stampOf(rows), register.Same},
		{"a transaction", afterSave, inTx, register.Rebuild},
		{"a result from a transaction", inTx, inTx, register.Rebuild},
	} {
		if got := c.now.Since(c.was); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, names[got], names[c.want])
		}
	}
}
