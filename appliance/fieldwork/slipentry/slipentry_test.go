package slipentry_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic/appliancetest"
)

var now = time.Date(2027, 1, 4, 2, 0, 0, 0, time.UTC)

// office is a real station with household 12 (a couple with a daughter), 13 (a man
// alone) and 15 (an old woman) in area 1, and the slip of December.
type office struct {
	*appliancetest.Station
	desk slipentry.Approver
	key  slip.Key
}

func day(y, m, d int) population.Date {
	return population.Date{Year: uint16(y), Month: uint8(m), Day: uint8(d)}
}

func newOffice(t *testing.T) *office {
	t.Helper()
	o := emptyOffice(t)
	o.AddUsers()
	area := o.AddArea()
	o.key = slip.Key{Area: area, Month: population.MonthPeriod(2026, 12)}
	home := func(n uint32, ms ...population.Member) {
		o.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: n}, Date: day(2026, 1, 1), Members: ms})
	}
	home(12, appliancetest.Member("Nguyễn Văn An", population.RelHead, population.Male, day(1980, 5, 2), population.Married),
		appliancetest.Member("Trần Thị Bình", population.RelSpouse, population.Female, day(1984, 6, 3), population.Married),
		appliancetest.Member("Nguyễn Thị Chi", population.RelChild, population.Female, day(2005, 7, 4), population.NeverMarried))
	home(13, appliancetest.Member("Siu Blin", population.RelHead, population.Male, day(1999, 5, 2), population.NeverMarried))
	home(15, appliancetest.Member("Rơ Châm Già", population.RelHead, population.Female, day(1940, 5, 2), population.NeverMarried))
	return o
}

// emptyOffice returns a station with an empty register.
func emptyOffice(t *testing.T) *office {
	t.Helper()
	station := appliancetest.New(t, appliancetest.Options{Level: 2, Now: func() time.Time { return now }, Built: now.Add(-time.Hour)})
	s := station.App
	key := s.Store().Keys().Data.Bytes
	slips, err := slip.Open(slip.Options{Dir: station.Options.Dir, Key: key[:], Now: station.Options.Now})
	if err != nil {
		t.Fatal(err)
	}
	o := &office{Station: station, desk: slipentry.Approver{View: s.View, Registrar: s.Registrar(), Slips: slips, Today: func() population.Date { return s.Status().Today }}}
	s.Registrar().OnUndo(o.desk.ReopenRepeats)
	return o
}

// row builds a row from "column=value|column=value".
func row(ref string, table int, typed string) slip.Row {
	r := slip.Row{Ref: ref, Table: table, Values: map[string][]string{}}
	for _, part := range strings.Split(typed, "|") {
		name, value, _ := strings.Cut(part, "=")
		r.Values[name] = []string{value}
	}
	return r
}

func (o *office) read(r slip.Row) (got *slipentry.ParsedRow) {
	o.T.Helper()
	err := o.App.View(context.Background(), func(v *register.View) error {
		got = slipentry.Book{V: v, Today: o.desk.Today()}.Parse(o.key, r)
		return v.Err()
	})
	if err != nil {
		o.T.Fatal(err)
	}
	return got
}

// said parses a row and returns its entries as JSON, or its faults.
func said(o *office, r slip.Row) string {
	got := o.read(r)
	var out []string
	for _, f := range got.Faults {
		out = append(out, f.Column+": "+f.Key)
	}
	for _, e := range got.Entries {
		b, err := population.MarshalEntry(e)
		if err != nil { // it names what the command itself makes
			b = fmt.Appendf(nil, "%T %+v", e, e)
		}
		out = append(out, string(b))
	}
	return strings.Join(out, "\n")
}

func TestParseRow(t *testing.T) {
	o := newOffice(t)
	for _, c := range []struct {
		table int
		typed string
		want  []string // substrings of the result
	}{
		{1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.sex=male|child.born=5|child.ethnicity=1|place=1|order=2",
			[]string{`"birth"`, `"born":"2026-12-05"`, `"mother":"12-4-`, `"father":"12-3-`, `"order":2`, `"relation":3`}},
		{3, "ho=1-12|nguoi=Bình|date=2", []string{`"death"`, `"person":"12-4-`}}, // as the pages write it
		{3, "ho=2-12|nguoi=Bình|date=2", []string{"ho: p0.no_home"}},             // another area's
		{1, "ho=12|nguoi=Rơ Châm H'Lan|child.name=Gái|child.sex=female|child.born=28/11", []string{`"mother_name":"Rơ Châm H'Lan"`, `"born":"2026-11-28"`}},
		{3, "ho=12|nguoi=1|date=31/12", []string{`"head_changed"`, `"head":"12-4-`, `"death"`, `"date":"2026-12-31"`, `"marital":`}},
		{3, "ho=12|nguoi=Bình|date=2", []string{`"death"`, `"person":"12-4-`}},
		{4, "ho=13|member.name=Lê Thị Đào|member.sex=female|member.relation=2|member.born=2000|date=9|from=xã Ia Dêr", []string{`"arrival"`, `"from":"xã Ia Dêr"`, `"date":"2026-12-09"`}},
		{4, "ho=14|member.name=Lê Văn Mới|member.sex=male|member.relation=1|member.born=1990|date=9", []string{`"household_opened"`, `"number":"14"`, `population.Arrival`, "Lê Văn Mới"}},
		{4, "ho=14|member.name=Lê Thị Mới|member.relation=2|date=9", []string{"ho: p0.no_home_yet"}},
		{5, "ho=12|persons=2 3|date=10|to=Pleiku", []string{`"departure"`, `"persons":["12-4-`, `"to":"Pleiku"`}},
		{5, "ho=12|persons=cả hộ|date=10", []string{`"whole":true`}},
		{6, "ho=12|nguoi=3|what=name|value=Nguyễn Thị Chín|date=1", []string{`"information_changed"`, `"changed":["name"]`}},
		{6, "ho=12|nguoi=3|what=education|value=đại học|date=1", []string{`"changed":["education"]`}},
		{6, "ho=12|nguoi=3|what=ket-hon|value=13/1|date=20", []string{`"marriage"`, `"b":"12-7-`}},
		{6, "ho=12|nguoi=3|what=ket-hon|value=Siu Blin|date=20", []string{"value: p0.ask_spouse"}},
		{6, "ho=12|nguoi=3|what=ket-hon|value=Siu Thoan|date=20", []string{`"other_name":"Siu Thoan"`}},
		{6, "ho=12|nguoi=3|what=ket-hon|value=13/4|date=20", []string{"value: p0.no_spouse"}},
		{6, "ho=12|nguoi=3|what=ket-hon|value=1-13/1|date=20|kin=1|counselled=0", []string{`"b":"12-7-`, `"kin":true`}},
		{6, "ho=12|nguoi=3|what=name|value=Nguyễn Thị Chín|date=1|kin=1", []string{"kin: p0.no_marriage"}},
		{1, "ho=15|nguoi=Ksor H'Lan|child.name=Gái|child.sex=female|child.born=5", []string{`"birth"`, `"relation":8`}},
		{6, "ho=12|nguoi=1|what=ly-hon|date=20", []string{`"divorce"`, `"b":"12-4-`}},
		{6, "ho=12|nguoi=2|what=doi-chu-ho|date=20", []string{`"head_changed"`, `"relations":[`}},
		{6, "ho=12|nguoi=2|what=marital|value=không có từ này|date=20", []string{"value: p0.no_word"}},
		{3, "ho=99|nguoi=1|date=2", []string{"ho: p0.no_home"}},
		{3, "ho=12|nguoi=9|date=2", []string{"nguoi: p0.no_person"}},
		{3, "ho=12|nguoi=2", []string{"date: fault.must"}},
		{3, "ho=12|nguoi=2|date=31/2", []string{"date: fault.date"}},
		{5, "ho=12|persons=2 8|date=1", []string{"persons: p0.no_person"}},
		{7, "ho=12|nguoi=2|date=3|method=1|children=1|place=1", []string{`"contraception_started"`, `"person":"12-4-`, `"method":1`, `"how":1`, `"children":1`}},
		{7, "ho=12|nguoi=1|date=3|method=4", []string{`"person":"12-4-`}}, // written for the wife
		{8, "ho=12|nguoi=2|date=3|method=5|reason=1", []string{`"contraception_stopped"`, `"reason":1`}},
		{9, "ho=12|nguoi=2|date=3|outcome=mang-thai|order=2|due=9/7", []string{`"pregnancy_noticed"`, `"order":2`, `"due":"2027-07-09"`}},
		{9, "ho=12|nguoi=2|date=3|outcome=1|order=2", []string{`"pregnancy_ended"`, `"outcome":1`}},
		{9, "ho=12|nguoi=2|date=3", []string{"outcome: fault.must"}},
		{10, "ho=12|nguoi=2|date=3|results.all=normal|results.4=suspected", []string{`"what":1`, `{"disease":1,"found":"normal"}`, `{"disease":4,"found":"suspected"}`}},
		{10, "ho=12|nguoi=2|date=3", []string{": fault.must"}},
		{2, "ho=12|nguoi=3|date=3|results.5=normal", []string{`"what":2`, `[{"disease":5,"found":"normal"}]`}},
		{11, "ho=12|nguoi=1|date=3|place=1", []string{`"what":4`, `"place":1`}},
		{50, "ho=12", []string{": p0.no_table"}},
	} {
		got := said(o, row("a", c.table, c.typed))
		for _, want := range c.want {
			if !strings.Contains(got, want) {
				t.Errorf("table %d, %s:\n%s\nhas no %s", c.table, c.typed, got, want)
			}
		}
	}
}

func (o *office) put(rows ...slip.Row) {
	o.T.Helper()
	for _, r := range rows {
		err := o.App.View(context.Background(), func(v *register.View) error {
			r = slipentry.Book{V: v, Today: o.desk.Today()}.Resolve(o.key, r)
			return v.Err()
		})
		if err == nil {
			_, err = o.desk.Slips.Put(o.key, 2, r)
		}
		if err != nil {
			o.T.Fatal(err)
		}
	}
}

func (o *office) names() string {
	var out []string
	err := o.App.View(context.Background(), func(v *register.View) error {
		return v.Persons(func(p *population.Person) bool {
			if p.Active() {
				out = append(out, p.Name)
			}
			return true
		})
	})
	if err != nil {
		o.T.Fatal(err)
	}
	return strings.Join(out, ", ")
}

func TestApproveWritesOneOperation(t *testing.T) {
	o := newOffice(t)
	ctx := context.Background()
	before := o.names()
	o.put(
		row("dies", 3, "ho=12|nguoi=Dũng|date=30"), // born in table 1 of the same slip
		row("born", 1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.sex=male|child.born=5|order=2"),
		row("wife", 4, "ho=14|member.name=Lê Thị Mới|member.sex=female|member.relation=2|member.born=1992|date=9"),
		row("head", 4, "ho=14|member.name=Lê Văn Mới|member.sex=male|member.relation=1|member.born=1990|date=9"),
		row("leaves", 5, "ho=13|persons=1|date=10"),
		row("wrong", 3, "ho=12|nguoi=2|date=31/2"),
	)
	if _, err := o.desk.Slips.SetState(o.key, 2, slip.HandedIn, ""); err != nil {
		t.Fatal(err)
	}
	got, err := o.desk.Approve(ctx, 1, o.key, "đã hỏi")
	if err != nil || got.State() != slip.HandedIn || len(got.Taken) != 5 || got.Taken["wrong"] {
		t.Fatalf("%s, taken %v, %v", got.State(), got.Taken, err)
	}
	wrong, _ := got.Row("wrong")
	if _, err := o.desk.Slips.Remove(o.key, 2, "wrong", wrong.Seen); err != nil {
		t.Fatal(err)
	}
	got, err = o.desk.Approve(ctx, 1, o.key, "đã hỏi")
	if err != nil || got.State() != slip.Approved {
		t.Fatalf("%s, taken %v, %v", got.State(), got.Taken, err)
	}
	if names := o.names(); names != "Nguyễn Văn An, Trần Thị Bình, Nguyễn Thị Chi, Rơ Châm Già, Lê Văn Mới, Lê Thị Mới" {
		t.Errorf("in the book: %s", names)
	}
	got, err = o.desk.Undo(ctx, 1, o.key)
	if err != nil || got.State() != slip.Undone || o.names() != before {
		t.Errorf("undone: %s, %v, in the book: %s", got.State(), err, o.names())
	}
	if got, err = o.desk.Approve(ctx, 1, o.key, "đã hỏi"); err != nil || got.State() != slip.Approved {
		t.Errorf("and done again: %s, %v", got.State(), err)
	}
}

// all formats the live entries that count in a month.
func (o *office) all() (out string) {
	o.T.Helper()
	err := o.App.View(context.Background(), func(v *register.View) error {
		for seq := uint64(1); seq <= uint64(v.Applied()); seq++ {
			if e, live := v.Entry(seq); e != nil && live && e.Counted() != 0 {
				out += fmt.Sprintln(seq, e.Kind())
			}
		}
		return v.Err()
	})
	if err != nil {
		o.T.Fatal(err)
	}
	return out
}

// TestApproveAllTables checks that rows can depend on rows of other tables and that one Undo
// reverts them all.
func TestApproveAllTables(t *testing.T) {
	o := newOffice(t)
	before := o.all()
	rows := []slip.Row{
		row("1", 1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.sex=male|child.born=5|order=2"),
		row("2", 2, "ho=12|nguoi=Dũng|date=7|results.all=normal"),
		row("3", 3, "ho=15|nguoi=1|date=30"),
		row("4", 4, "ho=14|member.name=Lê Văn Mới|member.sex=male|member.relation=1|member.born=1990|member.marital=2|date=9"),
		row("4b", 4, "ho=14|member.name=Lê Thị Mới|member.sex=female|member.relation=2|member.born=1992|member.marital=2|date=9"),
		row("5", 5, "ho=13|persons=1|date=10"),
		row("6", 6, "ho=12|nguoi=3|what=name|value=Nguyễn Thị Chín|date=1"),
		row("7", 7, "ho=14|nguoi=Thị Mới|date=20|method=5"),
		row("8", 8, "ho=14|nguoi=Thị Mới|date=25|method=5|reason=1"),
		row("9", 9, "ho=14|nguoi=Thị Mới|date=26|outcome=mang-thai|order=1|due=20/8"),
		row("10", 10, "ho=14|nguoi=Thị Mới|date=28|results.all=normal"),
		row("11", 11, "ho=15|nguoi=1|date=12|place=1"),
	}
	o.put(rows...)
	if _, err := o.desk.Slips.SetState(o.key, 2, slip.HandedIn, ""); err != nil {
		t.Fatal(err)
	}
	got, err := o.desk.Approve(t.Context(), 1, o.key, "đã hỏi")
	if err != nil || got.State() != slip.Approved {
		t.Fatalf("%s, taken %v, %v", got.State(), got.Taken, err)
	}
	after := o.all()
	for _, k := range []population.Kind{population.KindBirth, population.KindHealthChecked, population.KindDeath, population.KindArrival, population.KindDeparture, population.KindInformationChanged,
		population.KindContraceptionStarted, population.KindContraceptionStopped, population.KindPregnancyNoticed} {
		if !strings.Contains(strings.TrimPrefix(after, before), k.String()) {
			t.Errorf("the book has no %s", k)
		}
	}
	if got, err = o.desk.Undo(t.Context(), 1, o.key); err != nil || got.State() != slip.Undone || o.all() != before {
		t.Errorf("undone: %s, %v, in the book:\n%s", got.State(), err, o.all())
	}
}

// TestRestoredSlipIsNotWrittenTwice covers a slip restored from before its approval, with the
// register restored from the province.
func TestRestoredSlipIsNotWrittenTwice(t *testing.T) {
	o := newOffice(t)
	approve := func() (slip.Slip, error) {
		t.Helper()
		o.put(row("born", 1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.sex=male|child.born=5|order=2"))
		if _, err := o.desk.Slips.SetState(o.key, 2, slip.HandedIn, ""); err != nil {
			t.Fatal(err)
		}
		return o.desk.Approve(t.Context(), 1, o.key, "đã hỏi")
	}
	if got, err := approve(); err != nil || got.State() != slip.Approved {
		t.Fatalf("%s, %v", got.State(), err)
	}
	before := o.all()
	key := o.App.Store().Keys().Data.Bytes
	copied, err := slip.Open(slip.Options{Dir: t.TempDir(), Key: key[:]})
	if err != nil {
		t.Fatal(err)
	}
	o.desk.Slips = copied
	if got, err := approve(); !errors.Is(err, slipentry.ErrAlreadyRecorded) || got.State() != slip.HandedIn || o.all() != before {
		t.Fatalf("%s, %v, in the book:\n%s", got.State(), err, o.all())
	}
	if _, err := o.desk.Undo(t.Context(), 1, o.key); err != nil || o.all() == before {
		t.Errorf("it is not taken back: %v", err)
	}
	if got, err := o.desk.Approve(t.Context(), 1, o.key, "đã hỏi"); err != nil || got.State() != slip.Approved || strings.Count(o.names(), "Dũng") != 1 {
		t.Errorf("%s, %v: %s", got.State(), err, o.names())
	}
}

// TestUndoPartlyApprovedSlip reverts a slip of which one row was rejected.
func TestUndoPartlyApprovedSlip(t *testing.T) {
	o := newOffice(t)
	before := o.all()
	o.put(row("leaves", 5, "ho=13|persons=1|date=10"), row("wrong", 3, "ho=12|nguoi=2|date=31/2"))
	if _, err := o.desk.Slips.SetState(o.key, 2, slip.HandedIn, ""); err != nil {
		t.Fatal(err)
	}
	if got, err := o.desk.Approve(t.Context(), 1, o.key, "đã hỏi"); err != nil || len(got.Taken) != 1 {
		t.Fatalf("%v, %v", got.Taken, err)
	}
	if got, err := o.desk.Undo(t.Context(), 1, o.key); err != nil || got.State() != slip.Undone || o.all() != before {
		t.Errorf("%s, %v, in the book:\n%s", got.State(), err, o.all())
	}
}

// TestHealthRowSubject checks that a pregnancy is assigned to the wife and a newborn screening
// to the child, whichever relative the row names.
func TestHealthRowSubject(t *testing.T) {
	o := newOffice(t)
	o.View(func(v *register.View) {
		b := slipentry.Book{V: v, Today: o.desk.Today()}
		birth := b.Resolve(o.key, row("a", 1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.born=5"))
		b.Rows = []slip.Row{birth}
		for typed, want := range map[string]string{"9|ho=12|nguoi=1|date=3": "Trần Thị Bình", "2|ho=12|nguoi=2|date=7": "Nguyễn Văn Dũng", "11|ho=15|nguoi=1|date=7": "Rơ Châm Già"} {
			no, cells, _ := strings.Cut(typed, "|")
			table, _ := strconv.Atoi(no)
			r := b.Resolve(o.key, row("b", table, cells))
			if got := b.Display(r)[slipentry.ColPerson]; got != want {
				t.Errorf("table %s is about %s, not %s", typed, got, want)
			}
			if again := b.Resolve(o.key, r); !maps.EqualFunc(again.Values, r.Values, slices.Equal) {
				t.Errorf("settled twice: %v, %v", r.Values, again.Values)
			}
		}
	})
}

// TestValidateConsidersEarlierRows also checks that findings are cached while the register is
// unchanged.
func TestValidateConsidersEarlierRows(t *testing.T) {
	o := newOffice(t)
	o.put(
		row("test", 10, "ho=12|nguoi=2|date=20|results.all=normal"),
		row("pregnant", 9, "ho=12|nguoi=2|date=15|outcome=mang-thai|order=2"),
		row("coil out", 8, "ho=12|nguoi=2|date=10|method=1|reason=1"),
		row("coil", 7, "ho=12|nguoi=2|date=2|method=1"),
		row("man", 9, "ho=13|nguoi=1|date=15|outcome=mang-thai"),
	)
	now, err := o.desk.Slips.Get(o.key)
	if err != nil {
		t.Fatal(err)
	}
	judge := func(was slipentry.FindingCache) (string, slipentry.FindingCache) {
		t.Helper()
		rows, is := o.validate(now, was)
		var out []string
		for _, r := range now.Rows {
			for _, f := range rows[r.Seen].Findings {
				out = append(out, r.Ref+" "+f.Rule)
			}
		}
		return strings.Join(out, ", "), is
	}
	found, was := judge(slipentry.FindingCache{})
	if found != "man T01" {
		t.Errorf("found: %s", found)
	}
	o.desk.Registrar = nil // nobody is asked
	if again, _ := judge(was); again != found {
		t.Errorf("found again: %s", again)
	}
}
