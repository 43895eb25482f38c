package rowsum_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"tramxa/appliance/lib/rowsum"
)

func row(i int) (key, val []byte) {
	return fmt.Appendf(nil, "key %d", i), fmt.Appendf(nil, "value %d", i%7)
}

func TestSumIsOrderIndependent(t *testing.T) {
	const n = 1000
	var want, got rowsum.Sum
	for i := range n {
		want.Add(row(i))
	}
	for _, i := range rand.Perm(2 * n) {
		got.Add(row(i))
	}
	for _, i := range rand.Perm(n) {
		got.Remove(row(n + i))
	}
	if got != want || want.Rows != n {
		t.Fatalf("%+v, want %+v", got, want)
	}
}

func TestSumDetectsDifferentRows(t *testing.T) {
	var want rowsum.Sum
	want.Add([]byte("ab"), []byte("c"))
	for name, rows := range map[string][][2]string{
		"missing": {}, "changed": {{"ab", "d"}}, "twice": {{"ab", "c"}, {"ab", "c"}}, "cut elsewhere": {{"a", "bc"}}, "no value": {{"abc", ""}},
	} {
		var got rowsum.Sum
		for _, r := range rows {
			got.Add([]byte(r[0]), []byte(r[1]))
		}
		if got == want {
			t.Errorf("%s: the same sum", name)
		}
	}
}

func TestRowParseRoundTrip(t *testing.T) {
	var want rowsum.Sum
	want.Add(row(1))
	got, at, err := rowsum.Parse(want.Encode(42))
	if got != want || at != 42 || err != nil {
		t.Fatalf("%+v at %d, %v", got, at, err)
	}
	for _, bad := range [][]byte{nil, make([]byte, 23), make([]byte, 25)} {
		if _, _, err := rowsum.Parse(bad); !errors.Is(err, rowsum.ErrRow) {
			t.Errorf("%d bytes: %v", len(bad), err)
		}
	}
}
