package movers

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/replication/province/borders"
)

// deathRow is a row of the table inbox. Its number is frozen, because answers in journals refer to it.
func deathRow() string {
	sum := sha256.Sum256([]byte("tramxa nation v1 death 4294967303 4294967303 1 1 52 1"))
	return fmt.Sprintf(`{"kind":"death","from":{"commune":"00004","province":1,"place":"Phường Ba Đình, Hà Nội"},"to":{"commune":"23764","station":1,"person":%q},`+
		`"date":"2026-05-02","by":"number","reasons":["name_same","born_same","number_same"],`+
		`"at_from":{"name":"Võ Thị Mất","sex":2,"born":"1950-03-17","number":"457"},"number":%d,"seq":9}`,
		population.NewID(1, 7), binary.BigEndian.Uint64(sum[:])&(1<<53-1))
}

func TestInboxFormat(t *testing.T) {
	c := Country{Books: map[journal.Station]*CountryBook{1: {Province: 1, Station: 1}, 2: {Province: 52, Station: 1}},
		Communes: map[string]*CountryCommune{"00004": {Province: 1, Place: "Phường Ba Đình, Hà Nội"}, "23764": {Province: 52, Place: "Xã Ia Grai, Gia Lai"}}}
	id := population.NewID(1, 7)
	p := unmatched.Person{ID: id, Name: "Võ Thị Mất", Sex: population.Female, Born: population.Date{Year: 1950, Month: 3, Day: 17}, Number: "064150123457", Marital: population.Married}
	dead, alive := PersonRef{1, id}, PersonRef{2, id}
	found, _ := c.Settle(map[PersonRef]*Record{
		dead:  {Person: p, Commune: "00004", Stays: []population.Stay{{Out: population.CauseDeath}}, Events: []Event{{Kind: Death, Seq: 9, Date: population.Date{Year: 2026, Month: 5, Day: 2}}}},
		alive: {Person: p, Commune: "23764", Resident: true},
	}, [][2]PersonRef{{alive, dead}})
	if len(found) != 1 || found[0].For(79) != nil {
		t.Fatalf("found %+v", found)
	}
	if got := string(must(json.Marshal(found[0].For(52)))); got != deathRow() {
		t.Errorf("got  %s\nwant %s", got, deathRow())
	}
}

// A batch has a mover within a province only because she resembles a person of another.
func TestMoverWithoutHerOtherRecordIsNoDuplicate(t *testing.T) {
	opened := population.Date{Year: 2026, Month: 1, Day: 1}
	c := Country{Books: map[journal.Station]*CountryBook{1: {Province: 52, Station: 1, Opened: opened}, 2: {Province: 52, Station: 2, Opened: opened}},
		Communes: map[string]*CountryCommune{"23764": {Code: "23764", Province: 52, Books: []journal.Station{1}}, "23767": {Code: "23767", Province: 52, Books: []journal.Station{2}}}}
	mover := &Record{Commune: "23767", Resident: true, Events: []Event{{Kind: Arrival, Seq: 9, Date: opened.AddDays(50), Unit: 23764}}}
	if found, surplus := c.Settle(map[PersonRef]*Record{{2, population.NewID(2, 7)}: mover}, nil); len(found)+len(surplus) > 0 {
		t.Errorf("got the findings %+v and the surplus %v, want none", found, surplus)
	}
}

// FuzzInbox checks that no row of the inbox makes a message that a station would drop.
func FuzzInbox(f *testing.F) {
	f.Add(deathRow())
	for _, kind := range []Kind{Departure, Arrival, Duplicate, Death, DeathTwice, Lost, Slip, "later"} {
		for _, sides := range []string{`"from":{"province":1},"to":{"station":1}`, `"to":{"province":1},"from":{"station":1}`,
			fmt.Sprintf(`"to":{"province":1},"from":{"station":1,"person":%q},"seq":3`, population.NewID(1, 7)),
			fmt.Sprintf(`"from":{"province":1},"to":{"station":1},"at_from":{"id":%q}`, population.NewID(1, 7))} {
			f.Add(fmt.Sprintf(`{"kind":%q,"number":5,%s}`, kind, sides))
		}
	}
	f.Fuzz(func(t *testing.T, row string) {
		c := inboxCache{slips: make(map[entryRef]*Finding)}
		c.add([]byte(row))
		r := Result{Map: &borders.Map{}, Abroad: c.cases}
		for _, items := range r.itemsByStation() {
			if _, err := unmatched.Parse(must(must(r.message(registers{}, items, nil)).Marshal())); err != nil {
				t.Fatal(err)
			}
		}
	})
}
