package verifycache

import (
	"strings"
	"testing"
)

func TestResultNeedsSameContentAndInputs(t *testing.T) {
	var c Cache[int]
	c.Put(KeyOf([]byte("content"), "key"), 1)
	for in, want := range map[[2]string]bool{{"content", "key"}: true, {"contenu", "key"}: false, {"content\x00", "key"}: false, {"content", "other"}: false} {
		k, err := ReadKey(strings.NewReader(in[0]), in[1])
		if _, got := c.Get(k); got != want || err != nil {
			t.Errorf("%q: got %t, %v, want %t", in, got, err, want)
		}
	}
}
