package spoke

import (
	"crypto/sha256"
	"testing"
	"testing/synctest"

	"tramxa/replication/link"
)

func TestCircularsAreFetchedOnce(t *testing.T) {
	node := newNode(t)
	synctest.Test(t, func(t *testing.T) {
		w, r, _ := updatesWorld(t, node, noise(100))
		defer w.end()
		u := w.updates(t)
		var have []link.Hash
		if file, err := u.Circular(t.Context(), have); file != nil || err != nil {
			t.Fatalf("%q, %v from a hub that has none", file, err)
		}
		for _, want := range []string{"one", "two"} {
			r.AddCircular([]byte(want))
			file, err := u.Circular(t.Context(), have)
			if string(file) != want || err != nil {
				t.Fatalf("%q, %v; want %q", file, err, want)
			}
			have = append(have, sha256.Sum256(file))
		}
		if file, err := u.Circular(t.Context(), have); file != nil || err != nil {
			t.Errorf("sent again: %q, %v", file, err)
		}
	})
}
