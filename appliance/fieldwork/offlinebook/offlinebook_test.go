package offlinebook_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/offlinebook"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

var _ forms.Book = (*offlinebook.Book)(nil)

const mint = population.Mint(7)

var today = population.Date{Year: 2026, Month: 12, Day: 20}

func id(n uint32) population.ID { return population.NewID(mint, n) }

// cut records entries in a register and extracts area 1.
func cut(t *testing.T, health bool, entries ...population.Entry) []byte {
	t.Helper()
	defer register.SetLevelsForTest(2, func(k population.Kind) uint8 { return uint8(k.Level()) })()
	db, err := badger.OpenManaged(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	txn := db.NewTransactionAt(1, true)
	t.Cleanup(txn.Discard)
	tx := register.Begin(txn, 1)
	for i, e := range entries {
		kind, version, body, err := population.EncodeBody(mint, e)
		if err != nil {
			t.Fatal(err)
		}
		env := journal.Envelope{Kind: uint16(kind), Version: version}
		if out, err := tx.Apply(mint, journal.Record{Seq: journal.Seq(i + 1), Head: env.Append(nil), Body: body}); err != nil || out.Quarantined {
			t.Fatal(out, err)
		}
	}
	b, err := offlinebook.Extract(tx.View(), offlinebook.Options{IDs: []population.ID{id(1)}, Health: health, Today: today})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func day(y, m, d int) population.Date {
	return population.Date{Year: uint16(y), Month: uint8(m), Day: uint8(d)}
}

// commune has household 10 in the collaborator's area with An, Binh, who moved in from
// household 30 of another area, and Cuc, who left; and Zung, who lives in household 30.
func commune() []population.Entry {
	member := func(n uint32, name string, rel population.Code, sex population.Sex) population.Member {
		return population.Member{ID: id(n), Relation: rel, Facts: population.Facts{Name: name, Sex: sex, Born: day(1990, 1, int(n)), Number: "0520900000" + id(n).String()[2:4], Insurance: "GD4795216830123", Marital: population.Married}}
	}
	note := population.Common{Note: "GHICHU"}
	return []population.Entry{
		population.AreaDefined{ID: id(1), Number: 1, Hamlet: "Thôn 1", Unit: 23764, Date: day(2025, 1, 1)},
		population.AreaDefined{ID: id(2), Number: 2, Hamlet: "Thôn 2", Unit: 23764, Date: day(2025, 1, 1)},
		population.HouseholdOpened{Common: note, ID: id(10), Type: population.KindFamily, Area: id(1), Number: population.HouseholdNumber{Number: 1}, Address: "DIACHI", Date: day(2025, 1, 1),
			Members: []population.Member{member(11, "Nguyễn An", 1, population.Male), member(13, "Nguyễn Cúc", 3, population.Female)}},
		population.HouseholdOpened{ID: id(30), Type: population.KindFamily, Area: id(2), Number: population.HouseholdNumber{Number: 1}, Address: "DIACHI", Date: day(2025, 1, 1),
			Members: []population.Member{member(31, "Trần Zung", 1, population.Male), member(12, "Trần Bình", 3, population.Female)}},
		population.Departure{Household: id(10), Persons: []population.ID{id(13)}, To: "NOIDEN", Date: day(2025, 3, 1)},
		population.MoveInside{From: id(30), Into: id(10), Persons: []population.MemberRelation{{Person: id(12), Relation: 2}}, Date: day(2026, 3, 1)},
		population.PregnancyNoticed{Person: id(12), Date: day(2026, 2, 1), Due: day(2026, 9, 1), Order: 1},
		population.PregnancyEnded{Person: id(12), Date: day(2026, 5, 1), Outcome: 2, Order: 1},
		population.ContraceptionStarted{Person: id(12), Date: day(2026, 6, 1), Method: 1, How: 1},
	}
}

// TestExtractOmitsOtherAreas checks that the phone has the station's data for its own area and
// nothing about other persons.
func TestExtractOmitsOtherAreas(t *testing.T) {
	b := cut(t, true, commune()...)
	book, err := offlinebook.Decode(b)
	if err != nil {
		t.Fatal(err)
	}
	home := book.Members(id(10))
	if len(home) != 2 || book.Person(home[1]).Name != "Trần Bình" || book.Person(home[1]).Relation != 2 || book.HouseholdAt(id(1), population.HouseholdNumber{Number: 1}) != id(10) {
		t.Errorf("the household is %v", home)
	}
	for _, gone := range []uint32{13, 31} { // left long ago, and lives elsewhere
		if book.Person(id(gone)) != nil {
			t.Errorf("%d is in her book", gone)
		}
	}
	for _, p := range home {
		if one := book.Person(p); one.Number != "" || one.Insurance != "" {
			t.Error("a number is in her book")
		}
	}
	for _, secret := range []string{"GHICHU", "DIACHI", "NOIDEN", "Zung", "Cúc", "Cuc"} {
		if bytes.Contains(b, []byte(secret)) {
			t.Errorf("%s is in her book", secret)
		}
	}
	health := book.LiveEntries(population.Ref{Type: population.TypeHealth, ID: id(12)})
	if len(health) != 3 || health[1].Entry.(population.PregnancyEnded).Outcome != 0 {
		t.Errorf("of her health there is %v", health)
	}
	plain, err := offlinebook.Decode(cut(t, false, commune()...))
	if err != nil || len(plain.LiveEntries(population.Ref{Type: population.TypeHealth, ID: id(12)})) != 0 {
		t.Errorf("who keeps no tables about health has them; %v", err)
	}
}

func TestCheckLeavesBookUnchanged(t *testing.T) {
	book, err := offlinebook.Decode(cut(t, true, commune()...))
	if err != nil {
		t.Fatal(err)
	}
	open := population.HouseholdOpened{Type: population.KindFamily, Area: id(1), Number: population.HouseholdNumber{Number: 1}, Date: day(2026, 12, 1)}
	in := population.Arrival{Household: population.PlaceholderID(1), Date: day(2026, 12, 1), Member: population.Member{Relation: 1, Facts: population.Facts{Name: "Lê Mới", Sex: 1, Born: day(1999, 1, 1)}}}
	for range 2 {
		fs := book.Check(today, []population.Entry{open, in})
		if len(fs) != 1 || fs[0].Rule != "H07" || !strings.HasPrefix(fs[0].Field, "entries[0]") {
			t.Errorf("of a number that is taken is said %+v", fs)
		}
	}
	if len(book.HouseholdsOf(id(1))) != 1 || book.NewestSeq() != 9 {
		t.Error("something was kept")
	}
	// A clock that is behind cannot say what is in the future.
	in.Household, in.Date = id(10), today
	in.Member.Relation = 8
	if fs := book.Check(day(2020, 1, 1), []population.Entry{in}); len(fs) != 0 {
		t.Errorf("a phone whose clock is behind is told %+v", fs)
	}
}

func TestDecodeRejectsInvalidInput(t *testing.T) {
	good := cut(t, true, commune()...)
	if _, err := offlinebook.Decode(append([]byte{2}, good[1:]...)); !errors.Is(err, offlinebook.ErrNewer) {
		t.Error(err)
	}
	for _, bad := range [][]byte{nil, {0}, {1}, {1, 7, 0}, append(bytes.Clone(good), 1)} {
		if _, err := offlinebook.Decode(bad); err == nil {
			t.Errorf("%x is a book", bad)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte{1, 7, 7, 234, 12, 20})
	f.Add([]byte{1, 7, 7, 234, 12, 20, 1, 3, 1, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		book, err := offlinebook.Decode(b)
		if err != nil {
			return
		}
		for _, a := range book.Areas() {
			for _, h := range book.HouseholdsOf(a.ID) {
				book.Members(h.ID)
			}
		}
		book.Check(today, []population.Entry{population.Death{Person: 7<<32 | 1, Date: today}})
	})
}
