package phonemsg_test

import (
	"crypto/ed25519"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
)

func TestAHugeAreaArrivesInParts(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	station, err := phonemsg.NewStation(ed25519.NewKeyFromSeed(make([]byte, 32)))
	check(err)
	i, err := station.Invite(phonemsg.Token{}, false, nil, "")
	check(err)
	p, err := phonetest.New(i)
	check(err)
	keys, err := p.Public()
	check(err)

	long := strings.Repeat("ễ", 400_000)
	areas := []phonemsg.Area{{Name: long, Entries: make([]byte, 600<<10)}, {Name: `"<`}}
	_, err = rand.NewChaCha8([32]byte{}).Read(areas[0].Entries)
	check(err)
	slips := []phonemsg.SlipStatus{{Note: long}}
	messages, err := phonemsg.ToPhone{Kind: phonemsg.KindBook, Book: &phonemsg.Book{Areas: areas}, Slips: slips}.Split()
	check(err)
	for n, m := range messages {
		sealed, err := station.Seal(keys, uint64(n+1), m, true)
		check(err)
		check(p.Read(sealed))
	}
	if p.Book == nil || !reflect.DeepEqual(p.Book.Areas, areas) || !reflect.DeepEqual(p.Statuses, slips) {
		t.Error("got other areas or statuses, want those that were sent")
	}
}

func TestFormatOfParts(t *testing.T) {
	messages, err := phonemsg.ToPhone{Book: &phonemsg.Book{Areas: []phonemsg.Area{{Number: 1, Name: "A"}}}}.Split()
	if err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal([]any{messages[0].Kind, messages[0].Part, messages[1].Kind, messages[1].Index})
	const want = `["part",{"no":1,"of":1,"sum":"8ee287ad8eb9801de9832030","text":"{\"id\":\"\",\"number\":1,\"name\":\"A\",\"households\":null}"},` +
		`"index",{"areas":[["8ee287ad8eb9801de9832030"]]}]`
	if err != nil || string(got) != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}
