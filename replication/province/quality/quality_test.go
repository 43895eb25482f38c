package quality

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"testing"

	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/completeness"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/link"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// newProvince returns a province of four communes on 10 July 2026. Three have had a station since May 2026.
func newProvince(t *testing.T) *provincetest.Fixture {
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 3, Persons: 150, Months: 2, Punctual: true, Clean: true})
	must(0, w.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99999", Kind: "xa", Name: "Xa Xôi", Province: synthetic.ProvinceCode, From: "2025-07-01"}}))
	return w
}

func states(o *Overview) (list []State) {
	for _, c := range o.Communes {
		list = append(list, c.State)
	}
	return list
}

func TestOrdersAndOverview(t *testing.T) {
	w := newProvince(t)
	request := Request{Round: "A", Seed: "s", Households: 10, Segments: 2, Communes: []string{w.Places[0].Code(), w.Places[1].Code(), "99999"}}
	first := must(Place(t.Context(), w.Hub, staff.AtConsole, request))
	request.Seed = "other"
	again := must(Place(t.Context(), w.Hub, staff.AtConsole, request))
	if len(first.Orders) != 2 || !slices.Equal(first.Skipped, []string{"99999"}) || !slices.Equal(first.Orders[0].Households, again.Orders[0].Households) {
		t.Fatalf("placed %+v, and then %+v", first, again)
	}

	// The fixture's hellos are those of an old program. Station 1 is then updated.
	_, err := w.Hub.Hello(t.Context(), link.Hello{ProtocolMin: 1, ProtocolMax: 1, Station: 1, Epoch: 1, Install: [16]byte{1},
		PeerKey: w.Stations[0].Registration().PublicKey, Capabilities: []string{link.CapSamples}})
	must(0, err)
	must(0, replicateSupport(t.Context(), w.Hub))
	if d := must(support.Read(w.Hub, "00000002")); !d.Found() || d.Value {
		t.Errorf("the other nodes know %+v about station 2", d)
	}
	o := must(Read(t.Context(), w.Hub, ""))
	if want := []State{Ordered, OldProgram, NotOrdered, NotJoined}; !slices.Equal(states(o), want) || o.Total.Sample != nil || o.Total.Joined != 3 {
		t.Errorf("states %v, want %v; total %+v", states(o), want, o.Total)
	}

	// Station 3 has started an order that the hub has lost in a restore.
	lost := &sample.Order{Round: "LOST", Commune: w.Places[2].Code(), Day: w.Today, Due: w.Today.AddDays(-1), Cutoff: w.Today}
	var head population.ID
	must(0, w.Hub.Register(3, func(v *register.View) error {
		err := lost.Draw(v, 2, 2, func(*population.Household) bool { return true })
		head = v.Household(lost.Households[0]).Head
		return err
	}))
	data := must(json.Marshal(lost))
	digest, op := sha256.Sum256(data), lost.AsOf+1
	w.Write(3, population.OperationBegun{What: "sample", Source: lost.ID()})
	kept := population.DocumentKept{Period: w.Last, Of: op, What: 3, Name: "sample-order.json", Digest: digest[:], Data: data, Date: w.Today}
	kind, version, body, err := population.EncodeBody(population.Mint(w.Stations[2].Origin.Mint), kept)
	must(0, err)
	w.Stations[2].Append(journal.LaneRegister, journal.Envelope{At: w.Now().Unix(), Kind: uint16(kind), Version: version, Actor: 1, Op: journal.Seq(op)}, body)
	before := *o.Communes[2].Completeness
	w.Write(3, population.Death{Person: head, Date: w.Last.First(), Period: w.Last.Next()}) // June is closed
	c := must(Read(t.Context(), w.Hub, "")).Communes[2]
	if c.Round == nil || c.Round.ID != "LOST" || !c.Overdue {
		t.Errorf("the order that only the register has: %+v", c)
	}
	if want := (completeness.Share{Count: before.Late.Count + 1, Of: before.Late.Of + 1}); c.Completeness.Late != want {
		t.Errorf("late events are %+v, want %+v", c.Completeness.Late, want)
	}
}

func TestProgramme(t *testing.T) {
	w := newProvince(t)
	ctx, office := t.Context(), agency.Service{Hub: w.Hub, Now: w.Now}
	use := func(name, what string) {
		token := must(office.Issue(ctx, "lan", agency.NewTokenID(), agency.Grant{Agency: name, Purpose: "Kế hoạch"}))
		must(0, office.RecordAccess(ctx, token.Token, staff.Entry{What: what}, 0))
	}
	use("Sở Giáo dục", "token.counts")
	use("SỞ GIÁO DỤC", "token.counts")
	use("Sở Nội vụ", "token.refused")
	var user uint32
	collaborators := 0
	for s := range journal.Station(3) {
		must(0, w.Hub.Register(s+1, func(v *register.View) error {
			for _, u := range v.Users() {
				if u.Role == population.RoleCollaborator {
					collaborators, user = collaborators+1, u.Number
				}
			}
			return nil
		}))
	}
	w.Write(3, population.PhonePaired{Number: 1, User: user, Keys: []byte{1}, Date: w.Today}, population.PhonePaired{Number: 2, User: user, Keys: []byte{2}, Date: w.Today})
	w.SetDay(population.Date{Year: 2027, Month: 3, Day: 1})
	w.Write(3, population.PhoneClosed{Number: 1, Date: w.Today.AddDays(200)}, population.PhoneClosed{Number: 2, Date: w.Today.AddDays(200)})

	unknown := [2]int{-1, -1}
	for year, want := range map[int][3][2]int{
		2025: {unknown, unknown, unknown}, // before the hub
		2026: {{3, 4}, {1, collaborators}, {1, 2}},
		2027: {{0, 4}, unknown, {0, 0}}, // every station is silent, and the tokens have expired
	} {
		p := must(ReadProgramme(ctx, w.Hub, year))
		for i, s := range []Share{p.Online, p.Phones, p.Agencies} {
			got := unknown
			if s.Count != nil {
				got = [2]int{*s.Count, *s.Of}
			}
			if got != want[i] {
				t.Errorf("%d: figure %d is %v, want %v", year, i+1, got, want[i])
			}
		}
	}
	if _, err := ReadProgramme(ctx, w.Hub, 2028); err == nil {
		t.Error("a future year has a report")
	}
}

func TestCompletenessByCommune(t *testing.T) {
	w := newProvince(t)
	compare := func(file byte, month population.Period, both, onlyList uint32) {
		digest := sha256.Sum256([]byte{file})
		w.Write(2, population.ListCompared{Source: population.SourcePolice, Event: population.ListBirths, Date: w.Today,
			From: month.First(), To: month.Last(), Digest: digest[:], Both: both, OnlyList: onlyList})
	}
	compare(1, w.Last-1, 0, 2)
	compare(2, w.Last, 5, 5)
	compare(3, w.Last, 18, 2) // a corrected list
	compare(3, w.Last, 20, 0) // the same file, after the missed births were added
	o := must(Read(t.Context(), w.Hub, ""))
	for i, c := range o.Communes {
		if want := map[bool]int{true: 1}[i == 1]; len(c.Lists) != want {
			t.Fatalf("commune %d: got %+v, want %d registers with comparisons", i, c.Lists, want)
		}
	}
	l := o.Communes[1].Lists[0]
	if c := l.Comparisons; !l.Whole || len(c) != 2 || c[0].Estimate == nil || c[0].Estimate.Value != 0.9 || c[1].Estimate != nil {
		t.Errorf("got %+v, want 0.9 for the last month and unknown for the month before", l)
	}
}
