package factstore

import "testing"

// TestReservationKeepsPace checks that a growing ward always has free heap with the settings for 2 GB.
// A ward of 150,000 persons with a round has 24 MiB of facts, and needs about 132 MiB in all.
func TestReservationKeepsPace(t *testing.T) {
	const ward, mib = 24, 1 << 20
	if got := reservation(5 * mib); got != 0 {
		t.Errorf("an ordinary commune: got %d bytes, want 0", got)
	}
	for size := int64(ward); size <= 48; size++ {
		if got, want := 128+reservation(size*mib)/mib, 132+size-ward; got <= want {
			t.Errorf("%d MiB of facts: got a limit of %d MiB, want more than %d", size, got, want)
		}
	}
	if got := reservation(1 << 30); got != maxReserved {
		t.Errorf("huge facts: got %d bytes, want %d", got, maxReserved)
	}
}
