package unmatched

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"tramxa/appliance/match"
	"tramxa/appliance/population"
)

func sample() Message {
	id, day := population.NewID(7, 31), population.Date{Year: 2026, Month: 3, Day: 5}
	return Message{More: true, Pages: map[int][]Item{
		1: {{Number: 17, Kind: Coming, Unit: 99001, Place: "Xã Suối Mơ", Date: day, To: "Thôn 2, Đồi Sim", Why: 2, Slip: id + 9, Theirs: []Person{{ID: id, Name: "Lò Thị Mận",
			Sex: population.Female, Born: population.Date{Year: 1995}, Number: "064195000111", Relation: 1, Ethnicity: 3, Insurance: "6421000111", Education: 4, Marital: 2,
			Mother: id + 1, Father: id + 2, Spouse: id + 3, Method: 5, Since: day}}}},
		2: {{Number: 2, Kind: Doubt, Place: "Xã Gò Cúc", Said: LivesHere, Ours: []population.ID{id}, Theirs: []Person{{Name: "Vi Xoan", Hamlet: "Thôn 1"}}, Reasons: []match.Reason{match.BornSame}},
			{Number: 18, Kind: Left, Ours: []population.ID{id}, Entry: 40}},
	}}
}

func marshal(t testing.TB, l Message) []byte {
	b, err := l.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestVersion1IsRead(t *testing.T) {
	golden, err := os.ReadFile("testdata/letter-v1.bin")
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range [][]byte{golden, marshal(t, sample())} {
		if l, err := Parse(b); err != nil || !reflect.DeepEqual(l, sample()) {
			t.Errorf("%+v, %v", l, err)
		}
	}
}

func TestApplyReplacesPages(t *testing.T) {
	dir, whole := t.TempDir(), marshal(t, sample())
	page := func(n int, items ...Item) []byte { return marshal(t, Message{Pages: map[int][]Item{n: items}}) }
	for _, step := range []struct {
		what   string
		letter []byte
		items  int
	}{
		{"the first", whole, 3},
		{"the same again", whole, 3},
		{"a notice", []byte("\x02{}"), 3},
		{"a doubt about nobody", page(2, Item{Number: 2, Kind: Doubt}), 3},
		{"an item on another's page", page(2, sample().Pages[1]...), 3},
		{"bytes behind the end", append(page(2), 0), 3},
		{"a kind of a later program", page(2, Item{Number: 2, Kind: "later"}), 1},
		{"a cut one", whole[:len(whole)-9], 1},
	} {
		err := Open(dir, []byte("key")).Apply(step.letter)
		if items, _ := Open(dir, []byte("key")).Items(); err != nil || len(items) != step.items {
			t.Errorf("after %s: %d items, %v", step.what, len(items), err)
		}
	}
	b, err := os.ReadFile(filepath.Join(dir, folder, file))
	if items, _ := Open(dir, []byte("another")).Items(); err != nil || len(items) > 0 || bytes.Contains(b, page(1, sample().Pages[1]...)[:16]) {
		t.Errorf("the list is read without its key: %v", err)
	}
}

func FuzzMessage(f *testing.F) {
	f.Add(marshal(f, sample()))
	f.Fuzz(func(t *testing.T, b []byte) {
		l, err := Parse(b)
		if err != nil {
			return
		}
		if again, err := Parse(marshal(t, l)); err != nil || !bytes.Equal(marshal(t, again), marshal(t, l)) {
			t.Errorf("%+v is read again as %+v, %v", l, again, err)
		}
	})
}
