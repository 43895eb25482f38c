package verifycache

import (
	"bytes"
	"strings"
	"testing"
)

func TestResultNeedsSameContentAndInputs(t *testing.T) {
	k, _ := ReadKey(strings.NewReader("content"), []byte("key"))
	Put(k, Result{55: 1})
	stored := Marshal()
	clear(results) // as a restart does
	if err := Load(bytes.NewReader(stored)); err != nil {
		t.Fatal(err)
	}
	if got, _ := Get(k); got != (Result{55: 1}) {
		t.Errorf("got %x, want the stored result", got)
	}
	for in, want := range map[[2]string]bool{{"content", "key"}: true, {"contenu", "key"}: false, {"content\x00", "key"}: false, {"content", "other"}: false} {
		k, err := ReadKey(strings.NewReader(in[0]), []byte(in[1]))
		if _, got := Get(k); got != want || err != nil {
			t.Errorf("%q: got %t, %v, want %t", in, got, err, want)
		}
	}
}
