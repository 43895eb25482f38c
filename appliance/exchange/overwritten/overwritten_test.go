package overwritten_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/overwritten"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/synthetic/appliancetest"
)

// facts parses "name|birth date|number".
func facts(t *testing.T, s string) population.Facts {
	t.Helper()
	f := strings.Split(s, "|")
	born, err := population.ParseDate(f[1])
	if err != nil {
		t.Fatal(err)
	}
	return population.Facts{Name: f[0], Sex: population.Female, Born: born, Number: f[2]}
}

type book struct {
	*appliancetest.Station
	overwritten.Repairer
	home, girl population.ID
	logged     int
}

var opening = population.Date{Year: 2026, Month: 1, Day: 1}

// damaged returns a book with a couple and their daughter, whose record an import then changed to
// each of the rows. The entries are those that release 4f50703 writes: the fields that differ.
func damaged(t *testing.T, daughter string, rows ...string) *book {
	t.Helper()
	now := time.Date(2026, 12, 1, 2, 0, 0, 0, time.UTC)
	b := &book{Station: appliancetest.New(t, appliancetest.Options{Mint: 12, Now: func() time.Time { return now }, Built: now, Level: 5})}
	b.AddUsers()
	r := b.App.Registrar()
	b.Repairer = overwritten.Repairer{Registrar: r, By: access.As(population.User{Number: 2, Role: population.RoleOfficer}),
		Station: access.Station{View: b.App.View, Log: func(context.Context, uint32, string, population.ID) error { b.logged++; return nil }}}
	ids := b.MustConfirm(2, "nhập", population.HouseholdOpened{Type: population.KindFamily, Area: b.AddArea(), Number: population.HouseholdNumber{Number: 1}, Date: opening,
		Members: []population.Member{
			appliancetest.Member("Lê Văn An", population.RelHead, population.Male, population.Date{Year: 1985, Month: 3, Day: 2}, population.Married),
			appliancetest.Member("Võ Thị Bình", population.RelSpouse, population.Female, population.Date{Year: 1988, Month: 3, Day: 2}, population.Married),
			{Relation: population.RelChild, Facts: facts(t, daughter)},
		}}).IDs
	b.home, b.girl = ids[0], ids[3]
	op, err := r.BeginOperation(t.Context(), 2, population.OperationBegun{What: "import", Source: "b.csv"})
	if err != nil {
		t.Fatal(err)
	}
	was := facts(t, daughter)
	for _, row := range rows {
		e := population.InformationChanged{Person: b.girl, To: facts(t, row), Date: population.Date{Year: 2026, Month: 6, Day: 1}}
		if e.To.Name != was.Name {
			e.Changed, was.Name = append(e.Changed, population.FieldName), e.To.Name
		}
		if e.To.Born != was.Born && !e.To.Born.IsZero() {
			e.Changed, was.Born = append(e.Changed, population.FieldBorn), e.To.Born
		}
		if e.To.Number != was.Number && e.To.Number != "" {
			e.Changed, was.Number = append(e.Changed, population.FieldNumber), e.To.Number
		}
		if a := b.Submit(2, registrar.Command{Op: op, ConfirmAll: "nhập", Entries: []population.Entry{population.Normalize(e)}}); a.Status != registrar.StatusRecorded {
			t.Fatalf("row %s: got %+v, want it recorded", row, a.Findings)
		}
	}
	return b
}

// children returns the household's children in the format of facts.
func (b *book) children() (list []string) {
	b.Station.View(func(v *register.View) {
		for _, id := range v.Members(b.home)[2:] {
			p := v.Person(id)
			list = append(list, fmt.Sprintf("%s|%s|%s", p.Name, p.Born, p.Number))
		}
	})
	return list
}

func (b *book) wantCases(n int) []overwritten.Case {
	b.T.Helper()
	list, err := b.List(b.T.Context())
	if err != nil || len(list) != n {
		b.T.Fatalf("List: got %+v, %v, want %d cases", list, err, n)
	}
	return list
}

func (b *book) recorded(a registrar.Result, err error) uint64 {
	b.T.Helper()
	if err != nil || a.Status != registrar.StatusRecorded {
		b.T.Fatalf("got %+v, %v, want a recorded command", a, err)
	}
	return a.Seqs[0]
}

const (
	thuy   = "Lê Thị Thúy|2012-05-05|064312000111"
	sister = "Lê Thị Thùy|2020-04-15|064320000333"
)

func TestSeparate(t *testing.T) {
	for _, c := range []struct {
		name string
		rows []string // the registered person first
		want []string // default: rows
	}{
		{"sister", []string{thuy, sister}, nil},
		{"no numbers", []string{"Lê Thị Thúy|2012|", "Lê Thị Thùy|2020|"}, nil},
		{"only the elder has a number", []string{thuy, "Lê Thị Thùy|2020-04-15|"}, nil},
		{"only the younger has a number", []string{"Lê Thị Thúy|2012-05-05|", sister}, nil},
		{"twins", []string{thuy, "Lê Thị Thùy|2012-05-05|064312000112"}, nil},
		{"namesakes", []string{"Lê Thị Thúy|2012-05-05|", "Lê Thị Thúy|2020-04-15|"}, nil},
		{"three sisters", []string{thuy, sister, "Lê Thị Thủy|2022-01-09|"}, nil},
		{"overwritten back", []string{thuy, sister, thuy}, []string{thuy, sister}},
		{"the list twice", []string{thuy, sister, thuy, sister}, []string{thuy, sister}},
		{"corrected afterwards", []string{thuy, sister, "Lê Thị Thùy|2020-04-16|"}, []string{thuy, "Lê Thị Thùy|2020-04-16|064320000333"}},
		{"no birth date", []string{thuy, "Lê Thị Thùy||064320000333"}, []string{thuy, "Lê Thị Thùy|2020|064320000333"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := damaged(t, c.rows[0], c.rows[1:]...)
			before := b.children()
			if c.want == nil {
				c.want = c.rows
			}
			if got := b.wantCases(1)[0]; got.File != "b.csv" || b.logged != 1 {
				t.Errorf("got the file %q and %d log entries, want b.csv and 1", got.File, b.logged)
			}
			for range 2 {
				seq := b.recorded(b.Separate(t.Context(), b.girl))
				if got := b.children(); !slices.Equal(got, c.want) {
					t.Errorf("separated: got %q, want %q", got, c.want)
				}
				if _, err := b.Separate(t.Context(), b.girl); !errors.Is(err, overwritten.ErrNoCase) {
					t.Errorf("second Separate: got %v, want ErrNoCase", err)
				}
				b.recorded(b.Registrar.AnnulAct(t.Context(), 2, registrar.Key{}, seq, "nhầm"))
				if got := b.children(); !slices.Equal(got, before) {
					t.Errorf("annulled: got %q, want %q", got, before)
				}
			}
		})
	}
}

func TestCorrectionsAreNotListed(t *testing.T) {
	for _, rows := range [][2]string{
		{thuy, "Lê Thị Thùy|2012-05-05|064312000111"},
		{thuy, "Lê Thị Thúy|2012-05-15|064312000111"},
		{thuy, "Lê Thị Thúy|2012-05-05|064312000117"},
		{thuy, "Lê Thị Thúy|2013-05-05|064313000111"},
		{"Lê Thị Thùy|2021-03-04|064312000111", thuy},
		{"Le Thi Thuy|2012-05-15|", thuy},
		{"Lê Thị Thùy|2012|", thuy},
		{"Lê Thị Thúy|2010-01-01|", thuy},
		{"Lê Thị Thùy|2012-05-05|230123456", thuy},
	} {
		t.Run(rows[0]+" to "+rows[1], func(t *testing.T) { damaged(t, rows[0], rows[1]).wantCases(0) })
	}
}

func TestSisterBornSinceTheOpeningIsABirth(t *testing.T) {
	b := damaged(t, thuy, sister)
	if _, err := b.Registrar.CorrectOpeningDate(t.Context(), 2, population.Date{Year: 2020, Month: 1, Day: 1}); err != nil {
		t.Fatal(err)
	}
	b.recorded(b.Separate(t.Context(), b.girl))
	b.Station.View(func(v *register.View) {
		ids := v.Members(b.home)
		if p := v.Person(ids[3]); p.Stays[0].In != population.CauseBirth || p.Mother != ids[1] {
			t.Errorf("got %+v, want a birth to %s", p, ids[1])
		}
	})
}

func TestLaterEntriesStayWithTheRecord(t *testing.T) {
	b := damaged(t, thuy, sister)
	death := b.MustRecord(2, population.Death{Person: b.girl, Date: population.Date{Year: 2026, Month: 9, Day: 1}}).Seqs
	if got := b.wantCases(1)[0].Since; !slices.Equal(got, death) {
		t.Errorf("Since: got %v, want %v", got, death)
	}
	b.recorded(b.Separate(t.Context(), b.girl))
	if got := b.children(); !slices.Equal(got, []string{sister}) {
		t.Errorf("got %q, want only %q", got, sister)
	}
}

func TestPersonEnteredAgainIsNotListed(t *testing.T) {
	b := damaged(t, thuy, sister)
	b.MustConfirm(2, "sót", population.PersonRegistered{Household: b.home, Member: population.Member{Relation: population.RelChild, Facts: facts(t, thuy)}, Date: opening})
	b.wantCases(0)
}

func TestDismiss(t *testing.T) {
	b := damaged(t, thuy, sister)
	b.recorded(b.Dismiss(t.Context(), b.girl))
	b.wantCases(0)
	if got := b.children(); !slices.Equal(got, []string{sister}) {
		t.Errorf("got %q, want %q", got, sister)
	}
}

func TestOtherRolesAreRefused(t *testing.T) {
	b := damaged(t, thuy, sister)
	b.MustRecord(1, population.UserCreated{Login: "kiem", Name: "Hồ Văn Kiểm", Role: population.RoleAuditor})
	b.Station.View(func(v *register.View) { b.By = access.As(*v.User(v.UserByLogin("kiem"))) })
	_, list := b.List(t.Context())
	_, separate := b.Separate(t.Context(), b.girl)
	_, dismiss := b.Dismiss(t.Context(), b.girl)
	for _, err := range []error{list, separate, dismiss} {
		if !errors.Is(err, registrar.ErrForbidden) {
			t.Errorf("got %v, want ErrForbidden", err)
		}
	}
}
