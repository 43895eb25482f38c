package population

import "testing"

func TestIDTypedWithTelex(t *testing.T) {
	for _, typed := range []string{"12-3456-Ư", "12-3456-ư"} {
		if got, err := ParseID(typed); got != NewID(12, 3456) {
			t.Errorf("%s: got %v, %v, want 12-3456-W", typed, got, err)
		}
	}
}
