package servers

import (
	"testing"

	"tramxa/appliance/lib/check"
)

func TestVolumeCheck(t *testing.T) {
	for volume, want := range map[string]check.Result{"encrypted": check.Good, "clear": check.Bad, "unknown": check.Unknown} {
		if got, ok := (Machine{Volume: volume}).checks(eight).Find("volume"); !ok || got.Result != want {
			t.Errorf("%s: got %v (listed: %t), want %v", volume, got.Result, ok, want)
		}
	}
	if got, ok := (Machine{}).checks(eight).Find("volume"); ok {
		t.Errorf("a node that has not checked its disk: got %+v, want no check", got)
	}
}
