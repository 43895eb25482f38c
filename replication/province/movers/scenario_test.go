package movers

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"tramxa/appliance/exchange/notice"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	pt "tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/identity"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

// scenario is three small communes without unmatched moves, and their stations' lists.
type scenario struct {
	*provincetest.Fixture
	t      *testing.T
	l      *Matcher
	serial uint32
	lists  [4]*unmatched.List
	read   [4]uint64
	size   int // of the last letter, sealed
}

func newScenario(t *testing.T) *scenario {
	w := provincetest.New(t, pt.ProvinceOptions{Communes: 3, Persons: 60, Months: 1, Signed: -1, Clean: true})
	s := &scenario{Fixture: w, t: t, l: New(w.Hub, w.Now), serial: 9000}
	for i := range s.lists {
		s.lists[i] = unmatched.Open(t.TempDir(), []byte("key"))
	}
	return s
}

func woman(name, number string) population.Facts {
	return population.Facts{Name: name, Sex: population.Female, Born: population.Date{Year: 1995, Month: 3, Day: 17}, Number: number, Marital: population.Married}
}

func home(at journal.Station) population.ID { return population.NewID(population.Mint(at), 2) }

// enter registers a person, as an arrival if from is set.
func (s *scenario) enter(at journal.Station, f population.Facts, from string) population.ID {
	s.serial++
	m := population.Member{ID: population.NewID(population.Mint(at), s.serial), Relation: population.RelOther, Facts: f}
	if from == "" {
		s.Write(at, population.PersonRegistered{Household: home(at), Member: m, Date: s.First.First(), Period: s.Last + 1})
	} else {
		s.Write(at, population.Arrival{Household: home(at), Member: m, From: from, Date: s.Today, Period: s.Last + 1})
	}
	return m.ID
}

func (s *scenario) leave(at journal.Station, id population.ID, to string) {
	s.Write(at, population.Departure{Household: home(at), Persons: []population.ID{id}, To: to, Date: s.Today, Period: s.Last + 1})
}

func (s *scenario) takeBack(at journal.Station) {
	seq, _ := s.Stations[at-1].Head(journal.LaneRegister)
	s.Write(at, population.Annulment{First: uint64(seq), Last: uint64(seq)})
}

// expect runs a pass and checks the numbers of cases and messages.
func (s *scenario) expect(waiting, doubts, letters int) *Result {
	s.t.Helper()
	r := checkAgainstFullPass(s.t, s.Fixture, s.l)
	if sent := must(s.l.NotifyStations(s.t.Context())); len(r.Waiting) != waiting || len(r.Doubts) != doubts || sent != letters || r.Balance.Total != r.Balance.ByEvents {
		s.t.Fatalf("%d letters; waiting %+v; doubts %+v; %+v", sent, r.Waiting, r.Doubts, r.Balance)
	}
	return r
}

// items reads a station's mailbox into its list.
func (s *scenario) items(at journal.Station) []unmatched.Item {
	err := s.Hub.View(func(v *fsm.View) (err error) {
		for _, l := range must(v.Messages(fsm.StationBox(at), s.read[at], 1<<20)) {
			plain := must(identity.Unseal(s.Stations[at-1].Key, l.Ciphertext))
			if _, old := notice.Parse(plain); old == nil {
				s.t.Error("an older program would show the letter as a notice")
			}
			s.read[at], s.size, err = l.Number, len(l.Ciphertext), errors.Join(err, s.lists[at].Apply(plain))
		}
		return err
	})
	items, _ := s.lists[at].Items()
	return must(items, err)
}

func (s *scenario) only(at journal.Station, kind unmatched.Kind) unmatched.Item {
	s.t.Helper()
	items := s.items(at)
	if len(items) != 1 || items[0].Kind != kind {
		s.t.Fatalf("station %d has %+v, want one that is %s", at, items, kind)
	}
	return items[0]
}

func TestUnmatchedDeparture(t *testing.T) {
	s := newScenario(t)
	facts, since := woman("Lò Thị Mận", "064195000111"), population.Date{Year: 2026, Month: 6, Day: 20}
	id := s.enter(1, facts, "")
	s.Write(1, population.PregnancyEnded{Person: id, Date: s.First.First(), Outcome: 2, Period: s.Last + 1},
		population.ContraceptionStarted{Person: id, Date: since, Method: 5, How: 1, Place: 2, Period: s.Last + 1})
	total := s.expect(0, 0, 0).Balance.Total
	s.leave(1, id, "Phường Bến Trăng, Cà Mau")
	if r := s.expect(0, 0, 0); r.Balance.Total != total-1 {
		t.Errorf("she left the province: %+v", r.Balance)
	}
	s.takeBack(1)
	s.leave(1, id, "phuong ben trang")
	if r := s.expect(1, 0, 2); r.Balance.Total != total {
		t.Errorf("she is on her way: %+v", r.Balance)
	}
	coming := s.only(2, unmatched.Coming)
	t.Logf("the letter with one hand-over has %d bytes", s.size)
	want := unmatched.Person{ID: id, Relation: population.RelHead, Name: facts.Name, Sex: facts.Sex, Born: facts.Born, Number: facts.Number, Marital: facts.Marital, Method: 5, Since: since}
	if !reflect.DeepEqual(coming.Theirs, []unmatched.Person{want}) || len(s.items(3)) > 0 {
		t.Errorf("handed over: %+v; the third commune has %+v", coming.Theirs, s.items(3))
	}

	s.enter(1, woman("Vi Thị Xoan", ""), "")
	s.l = New(s.Hub, s.Now) // as after a restart, or on another leader
	index := s.Hub.Status().Applied
	s.expect(1, 0, 0)
	if s.Hub.Status().Applied != index {
		t.Error("a pass without news wrote to the hub")
	}

	s.Write(2, coming.Answer(unmatched.Denied, s.Today))
	s.expect(1, 0, 2)
	if len(s.items(2)) > 0 {
		t.Error("the commune to which she did not come keeps her data")
	}
	left := s.only(1, unmatched.Left)
	s.Write(1, left.Answer(unmatched.Unknown, s.Today))
	s.expect(0, 0, 1)
	if left.Said != unmatched.Denied || len(s.items(1))+len(s.items(2)) > 0 {
		t.Errorf("the old commune heard %d; left over: %v %v", left.Said, s.items(1), s.items(2))
	}
	s.takeBack(1)
	s.takeBack(2)
	s.expect(1, 0, 2)
	s.enter(2, woman("Lò Thị Đào", ""), "Suối Mơ") // her twin is somebody else
	if r := s.expect(2, 0, 1); r.Balance.Untraced != 1 || r.Balance.Total != total+2 {
		t.Errorf("the twin stands in one book and counts once: %+v", r.Balance)
	}
	s.enter(3, facts, "không rõ")
	if r := s.expect(1, 0, 0); r.Moved[0].By != ByNumber || r.Moved[0].To.Commune != "99003" {
		t.Errorf("she went to another commune than she said: %+v", r.Moved)
	}
	// Both mailboxes have had their share of unread letters.
	s.SetDay(s.Today.AddDays(1))
	s.Hello(1)
	s.expect(1, 0, 1)
	s.only(1, unmatched.Claimed)
}

func TestAnsweringSuspectedDuplicate(t *testing.T) {
	s := newScenario(t)
	s.enter(1, woman("Lò Thị Mận", "064195000111"), "")
	second := s.enter(2, woman("Lò Thị Mân", ""), "")
	r := s.expect(0, 1, 2)
	doubt := s.only(2, unmatched.Doubt)
	if p := doubt.Theirs[0]; p.Number != "111" || p.ID != 0 || len(doubt.Reasons) < 2 {
		t.Errorf("the doubt says %+v", doubt)
	}
	var recorded string
	if named, err := s.l.LookUpPersons(r.Doubts, func(ids string) error { recorded = ids; return errors.New("no trail") }); err == nil || named != nil || !strings.Contains(recorded, second.String()) {
		t.Errorf("without a record of %q it names %v", recorded, named)
	}
	s.Write(2, doubt.Answer(unmatched.Denied, s.Today))
	s.expect(0, 0, 2)
	s.takeBack(2)
	s.Write(1, doubt.Answer(unmatched.LivesHere, s.Today))
	s.expect(0, 1, 2)
	if s.only(2, unmatched.Doubt).Said != unmatched.LivesHere {
		t.Error("the second commune does not hear the answer of the first")
	}

	if err := s.Hub.UnbindInstall(t.Context(), 2, 1); err != nil { // its disk is lost, and the list with it
		t.Fatal(err)
	}
	s.lists[2] = unmatched.Open(t.TempDir(), []byte("key"))
	s.expect(0, 1, 1)
	s.only(2, unmatched.Doubt)

	s.leave(2, second, "Suối Mơ") // where she has been counted all along
	if after := s.expect(0, 0, 2); after.Balance.Total != r.Balance.Total-1 {
		t.Errorf("before %+v, after %+v", r.Balance, after.Balance)
	}
}

func TestUnmatchedArrival(t *testing.T) {
	s := newScenario(t)
	id := s.enter(1, woman("Lò Thị Mận", ""), "")
	total := s.expect(0, 0, 0).Balance.Total
	s.enter(2, woman("Lò Mận", ""), "xã Suối Mơ")
	if r := s.expect(1, 0, 2); r.Balance.Total != total || s.only(1, unmatched.Claimed).Ours[0] != id || s.only(2, unmatched.Came).Entry == 0 {
		t.Errorf("%+v", r.Balance)
	}
	s.Today = s.Today.AddDays(500)
	s.leave(1, id, "Bến Trăng")
	if r := s.expect(0, 0, 2); r.Balance.Total != total || r.Moved[0].By != BySimilarity {
		t.Errorf("%+v, %+v", r.Balance, r.Moved)
	}
}

func TestMoverIsNotTakenForAResidentOfHerNameAndYear(t *testing.T) {
	for _, born := range []population.Date{{Year: 1980}, {Year: 1980, Month: 1, Day: 1}} {
		s := newScenario(t)
		facts := woman("Khuất Thị Xoan", "")
		facts.Born = born
		s.enter(2, facts, "")
		s.leave(1, s.enter(1, facts, ""), "phuong ben trang")

		s.expect(1, 0, 2)
		if coming := s.only(2, unmatched.Coming); len(coming.Theirs) != 1 {
			t.Errorf("born %s: got %+v, want the mover handed over", born, coming)
		}
	}
}

func TestAllStationsOfAMergedCommuneAreAsked(t *testing.T) {
	s := newScenario(t)
	must(borders.Apply(t.Context(), s.Hub, staff.AtConsole, borders.Request{Kind: borders.Merge, Day: "2026-07-01", From: []string{"99002", "99003"}, To: "99002"}))
	s.leave(1, s.enter(1, woman("Lò Thị Mận", ""), ""), "xã Đồi Sim")
	s.expect(1, 0, 3)
	s.Write(2, s.only(2, unmatched.Coming).Answer(unmatched.Denied, s.Today))
	s.expect(1, 0, 0)
	s.Write(3, s.only(3, unmatched.Coming).Answer(unmatched.Denied, s.Today))
	if r := s.expect(1, 0, 3); r.Waiting[0].To != (Side{Commune: "99002", Said: unmatched.Denied}) {
		t.Errorf("%+v", r.Waiting)
	}
	s.enter(2, woman("Vi Xoan", ""), "xã Đồi Sim") // the writer is not asked
	s.expect(2, 0, 2)
	s.Write(3, s.only(3, unmatched.Claimed).Answer(unmatched.Denied, s.Today))
	s.expect(1, 0, 2)
}

// TestOneIDOfTwoPersons has two communes take in women from two provinces who have the same id.
func TestOneIDOfTwoPersons(t *testing.T) {
	s := newScenario(t)
	for i, f := range []population.Facts{woman("Lò Thị Mận", "064195000111"), woman("Võ Thị Nga", "075195004567")} {
		at := journal.Station(i + 1)
		s.Write(at, population.Arrival{Household: home(at), Member: population.Member{ID: population.NewID(77, 3), Relation: population.RelOther, Facts: f},
			From: "tỉnh khác", Date: s.Today, Period: s.Last + 1})
	}
	s.expect(0, 0, 0)
}
