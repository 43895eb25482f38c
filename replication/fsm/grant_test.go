package fsm_test

import (
	"testing"

	"tramxa/replication/fsm"
)

func TestMintNumbersAreGrantedOnce(t *testing.T) {
	m := open(t, t.TempDir())
	m.register(grown(t, 7, 0)) // mint number 17
	m.register(grown(t, 8, 0))
	a, b, none := [16]byte{1}, [16]byte{2}, [16]byte{}
	for _, c := range []struct {
		what string
		give fsm.GrantMint
		want fsm.Outcome
	}{
		{"a copy", fsm.GrantMint{Station: 7, Epoch: 1, Mint: 100, Copy: a}, fsm.Done},
		{"the same again, with another number", fsm.GrantMint{Station: 7, Epoch: 1, Mint: 101, Copy: a}, fsm.Done},
		{"another copy, the same number", fsm.GrantMint{Station: 7, Epoch: 1, Mint: 100, Copy: b}, fsm.Refused},
		{"a number given by hand", fsm.GrantMint{Station: 7, Epoch: 1, Mint: 18, Copy: b}, fsm.Refused},
		{"a number that copies take by themselves", fsm.GrantMint{Station: 7, Epoch: 1, Mint: fsm.MaxMint + 1, Copy: b}, fsm.Refused},
		{"no number", fsm.GrantMint{Station: 7, Epoch: 1, Copy: b}, fsm.Refused},
		{"an epoch never granted", fsm.GrantMint{Station: 7, Epoch: 2, Mint: 102, Copy: b}, fsm.Unregistered},
		{"a station that nobody knows", fsm.GrantMint{Station: 9, Epoch: 1, Mint: 102, Copy: b}, fsm.Unregistered},
		{"a new station", fsm.GrantMint{Station: 9, Epoch: 1, Mint: 19, Copy: none}, fsm.Done},
		{"a new station with a number that is taken", fsm.GrantMint{Station: 10, Epoch: 1, Mint: 19, Copy: none}, fsm.Refused},
		{"a station that is there", fsm.GrantMint{Station: 8, Epoch: 1, Mint: 20, Copy: none}, fsm.Refused},
	} {
		c.give.At = 9
		if v := m.do(c.give); v.Outcome != c.want {
			t.Errorf("%s: %+v", c.what, v)
		}
	}
	var got, missing uint32
	err := m.View(func(v *fsm.View) (err error) {
		if got, err = v.MintOf(7, a); err == nil {
			missing, err = v.MintOf(7, b)
		}
		return err
	})
	if err != nil || got != 100 || missing != 0 {
		t.Errorf("copies have %d and %d, %v", got, missing, err)
	}
	if v := m.do(registerCommand(grown(t, 9, 0))); v.Outcome != fsm.Done { // under the number kept for it
		t.Errorf("the station whose numbers were granted: %+v", v)
	}

	for i := range fsm.MaxCopies {
		want := fsm.Done
		if i == fsm.MaxCopies-1 { // with the first one it is one too many
			want = fsm.Refused
		}
		if v := m.do(fsm.GrantMint{At: 9, Station: 7, Epoch: 1, Mint: uint32(1000 + i), Copy: [16]byte{9, byte(i), 1}}); v.Outcome != want {
			t.Fatalf("copy %d: %+v", i, v)
		}
	}
	m.do(fsm.FenceStation{At: 9, Station: 8, Epoch: 1})
	if v := m.do(fsm.GrantMint{At: 9, Station: 8, Epoch: 1, Mint: 5000, Copy: b}); v.Outcome != fsm.Fenced {
		t.Errorf("a fenced station: %+v", v)
	}
}
