package slipentry_test

import (
	"errors"
	"fmt"
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
)

// approveRows adds rows to the slip k and approves it.
func (o *office) approveRows(k slip.Key, rows ...slip.Row) {
	o.T.Helper()
	for _, r := range rows {
		if _, err := o.desk.Slips.Put(k, 2, r); err != nil {
			o.T.Fatal(err)
		}
	}
	now, err := o.desk.Slips.Get(k)
	if err == nil && now.CanSubmit() {
		_, err = o.desk.Slips.SetState(k, 2, slip.HandedIn, "")
	}
	if err == nil {
		now, err = o.desk.Approve(o.T.Context(), 2, k, "")
	}
	if err != nil || now.State() != slip.Approved {
		o.T.Fatalf("got the state %v and the error %v, want an approved slip", now.State(), err)
	}
}

// live returns the live entries of a kind.
func (o *office) live(k population.Kind) (list []population.LiveEntry) {
	o.View(func(v *register.View) {
		if err := v.EntriesAfter(0, func(l population.LiveEntry) bool { list = append(list, l); return true }, k); err != nil {
			o.T.Error(err)
		}
	})
	return list
}

func TestReplacedCoil(t *testing.T) {
	for _, c := range []struct {
		name string
		rows []string // in the order of telling
		want int
	}{
		{"fitting, replacement", []string{"1|how=1", "31|how=2"}, 2},
		{"replacement, fitting", []string{"31|how=2", "1"}, 2},
		{"each twice", []string{"1", "20|how=2", "3|how=1", "22"}, 2},
		{"one fitting", []string{"1", "20"}, 1},
		{"one fitting, the later date first", []string{"20", "1"}, 1},
		{"one replacement", []string{"1|how=2", "20|how=2"}, 1},
		{"sources that disagree", []string{"12|how=1", "14|how=2"}, 1},
		{"an old coil's replacement that one source calls new", []string{"1/2/2026", "1|how=1", "20|how=2"}, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := newOffice(t)
			for i, typed := range c.rows {
				o.approveRows(o.key, row(fmt.Sprint("r", i), 7, "ho=12|nguoi=2|method=1|date="+typed))
			}
			if got := len(o.live(population.KindContraceptionStarted)); got != c.want {
				t.Errorf("got %d coils, want %d", got, c.want)
			}
		})
	}
}

// TestEarlyReplacementIsListed records the entries that the forms of release 0.5.0 stored for two reports of one fitting.
func TestEarlyReplacementIsListed(t *testing.T) {
	o := newOffice(t)
	o.approveRows(o.key, row("a", 7, "ho=12|nguoi=2|method=1|date=1|how=1"))
	o.approveRows(o.key, row("b", 7, "ho=12|nguoi=2|method=1|date=20|how=2"))
	o.View(func(v *register.View) {
		if got, err := registrar.StoredRepeats(v); err != nil || len(got) != 1 {
			t.Errorf("got %d repeats and the error %v, want 1 repeat", len(got), err)
		}
	})
}

func TestAnotherEventOutlastsAnUndo(t *testing.T) {
	for _, c := range []struct {
		kind  population.Kind
		table int
		typed string
	}{
		{population.KindBirth, 1, "ho=12|nguoi=2|child.name=Trai|child.sex=male|child.born=5/12/2026|order=2"},
		{population.KindContraceptionStarted, 7, "ho=12|nguoi=2|method=1|date=5/12/2026"},
	} {
		t.Run(fmt.Sprint(c.kind), func(t *testing.T) {
			o := newOffice(t)
			check := func(step string, want int) {
				t.Helper()
				if got := len(o.live(c.kind)); got != want {
					t.Fatalf("after %s: got %d events, want %d", step, got, want)
				}
			}
			first := row("a", c.table, c.typed)
			var second []population.Entry
			o.View(func(v *register.View) {
				second = slipentry.Book{V: v, Today: o.desk.Today()}.Parse(o.key, first).Entries
			})
			o.approveRows(o.key, first)
			form := registrar.Command{Entries: second, Confirm: rules.AnotherEvent()[:1], ConfirmAll: "test"}
			if a, err := o.desk.Registrar.Record(t.Context(), 2, form); err != nil || a.Status != registrar.StatusRecorded {
				t.Fatalf("got %+v, %v, want another event recorded", a, err)
			}
			for range 2 {
				if _, err := o.desk.Undo(t.Context(), 2, o.key); err != nil {
					t.Fatal(err)
				}
				check("the undo", 1)
				o.approveRows(o.key)
				check("the new approval", 2)
			}
		})
	}
}

func TestUndoSparesTheRowThatAKeptEventNeeds(t *testing.T) {
	o := newOffice(t)
	birth := row("born", 1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.sex=male|child.born=5|order=2")
	death := row("dies", 3, "ho=12|nguoi=Nguyễn Văn Dũng|date=30/12/2026")
	next := slip.Key{Area: o.key.Area, Month: population.MonthPeriod(2027, 1)}
	o.approveRows(o.key, birth, death)
	o.approveRows(next, death)
	for i, step := range []struct {
		undo slip.Key
		err  error
		want int
	}{{o.key, slipentry.ErrCannotUndo, 1}, {next, nil, 1}, {o.key, nil, 0}} {
		if _, err := o.desk.Undo(t.Context(), 2, step.undo); !errors.Is(err, step.err) {
			t.Fatalf("undo %d: got the error %v, want %v", i, err, step.err)
		}
		births, deaths := len(o.live(population.KindBirth)), len(o.live(population.KindDeath))
		if births != step.want || deaths != step.want {
			t.Fatalf("undo %d: got %d births and %d deaths, want %d of each", i, births, deaths, step.want)
		}
	}
}

// recordAsList records the event of r in an operation that is no slip's.
func (o *office) recordAsList(r slip.Row) (op journal.Seq) {
	o.T.Helper()
	entries := o.read(r).Entries
	err := o.desk.Registrar.RunSteps(o.T.Context(), 2, 1, func(b registrar.Batch, _ int) (err error) {
		if op, err = b.BeginOperation(population.OperationBegun{What: "import", Source: "list.csv"}); err != nil {
			return err
		}
		if res, err := b.Record(registrar.Command{Op: op, Entries: entries, ConfirmAll: "thử"}); err != nil || res.Status != registrar.StatusRecorded {
			return fmt.Errorf("got %+v and the error %v, want a recorded event", res, err)
		}
		return b.EndOperation(population.OperationEnded{Operation: uint64(op)})
	})
	if err != nil {
		o.T.Fatal(err)
	}
	return op
}

func TestUndoReopensRepeats(t *testing.T) {
	for kind, r := range map[population.Kind]slip.Row{
		population.KindBirth:                row("a", 1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.sex=male|child.born=5|order=2"),
		population.KindDeath:                row("a", 3, "ho=12|nguoi=Nguyễn Thị Chi|date=5"),
		population.KindContraceptionStarted: row("a", 7, "ho=12|nguoi=2|method=1|date=5"),
	} {
		t.Run(kind.String(), func(t *testing.T) {
			o := newOffice(t)
			op := o.recordAsList(r)
			o.approveRows(o.key, r, row("own", 11, "ho=15|nguoi=1|date=12|place=1"))
			if res, err := o.desk.Registrar.UndoOperation(t.Context(), 2, op, nil); err != nil || len(res.Findings) > 0 {
				t.Fatalf("got the findings %v and the error %v, want an undo", res.Findings, err)
			}
			if now, err := o.desk.Slips.Get(o.key); err != nil || now.State() != slip.HandedIn || len(now.Unrecorded()) != 1 {
				t.Fatalf("got the state %v, the unbooked rows %v and the error %v, want 1 row to approve", now.State(), now.Unrecorded(), err)
			}
			o.approveRows(o.key)
			if events, checks := len(o.live(kind)), len(o.live(population.KindHealthChecked)); events != 1 || checks != 1 {
				t.Errorf("got %d events and %d examinations, want 1 of each", events, checks)
			}
		})
	}
}

func TestReasonDoesNotDeclareTwins(t *testing.T) {
	o := newOffice(t)
	o.recordAsList(row("a", 1, "ho=12|nguoi=2|child.name=Nguyễn Văn Dũng|child.sex=male|child.born=5|order=2"))
	o.approveRows(o.key, row("b", 1, "ho=12|nguoi=2|child.name=Nguyễn Minh Quân|child.sex=male|child.born=5|order=2"))
	o.View(func(v *register.View) {
		if got, err := registrar.StoredRepeats(v); err != nil || len(got) != 1 || !got[0].Unsure {
			t.Errorf("got the repeats %v and the error %v, want 1 unsure pair", got, err)
		}
	})
}

func TestUndoReopensRepeatsOfASignedMonth(t *testing.T) {
	o := newOffice(t)
	o.approveRows(o.key, row("own", 11, "ho=15|nguoi=1|date=12|place=1"))
	o.MustConfirm(1, "khóa sổ", population.PeriodClosed{Period: o.key.Month})
	death := row("a", 3, "ho=12|nguoi=Nguyễn Thị Chi|date=5")
	op := o.recordAsList(death)
	o.approveRows(o.key, death)
	if res, err := o.desk.Registrar.UndoOperation(t.Context(), 2, op, nil); err != nil || len(res.Findings) > 0 {
		t.Fatalf("got the findings %v and the error %v, want an undo", res.Findings, err)
	}
	o.approveRows(o.key)
	for kind, want := range map[population.Kind]population.Period{population.KindHealthChecked: o.key.Month, population.KindDeath: o.key.Month + 1} {
		if got := o.live(kind); len(got) != 1 || population.EffectivePeriod(got[0].Entry) != want {
			t.Errorf("%v: got %v, want 1 event that counts in %v", kind, got, want)
		}
	}
}

// Approval sorts only full dates, so it relies on Resolve, which pages and phones call before they store a row.
func TestRowsDatedByDayAreSorted(t *testing.T) {
	for _, days := range [][]string{{"5", "20"}, {"20", "5"}} {
		o := newOffice(t)
		var rows []slip.Row
		o.View(func(v *register.View) {
			for _, d := range days {
				rows = append(rows, slipentry.Book{V: v, Today: o.desk.Today()}.Resolve(o.key, row("day"+d, 7, "ho=12|nguoi=2|method=1|date="+d)))
			}
		})
		o.approveRows(o.key, rows...)
		if got, want := o.live(population.KindContraceptionStarted), day(2026, 12, 5); len(got) != 1 || got[0].Entry.When() != want {
			t.Errorf("days %v: got %v, want 1 event of %v", days, got, want)
		}
	}
}

func TestUndoReopensRepeatsOfAnOldSlip(t *testing.T) {
	o := newOffice(t)
	o.MustConfirm(1, "khóa sổ", population.PeriodClosed{Period: o.key.Month})
	death := row("a", 3, "ho=12|nguoi=Nguyễn Thị Chi|date=5/2/2026")
	op := o.recordAsList(death)
	old := slip.Key{Area: o.key.Area, Month: population.MonthPeriod(2026, 2)}
	o.approveRows(old, death)
	if res, err := o.desk.Registrar.UndoOperation(t.Context(), 2, op, nil); err != nil || len(res.Findings) > 0 {
		t.Fatalf("got the findings %v and the error %v, want an undo", res.Findings, err)
	}
	if now, err := o.desk.Slips.Get(old); err != nil || len(now.Unrecorded()) != 1 {
		t.Errorf("got the unbooked rows %v and the error %v, want 1", now.Unrecorded(), err)
	}
}

// A certificate may follow the feast by years, and both are one wedding.
func TestUndoReopensARepeatThatIsYearsApart(t *testing.T) {
	o := newOffice(t)
	o.MustConfirm(1, "khóa sổ", population.PeriodClosed{Period: o.key.Month})
	op := o.recordAsList(row("a", 6, "ho=13|nguoi=1|what=ket-hon|value=Sầm Thị Dịu|date=5/12/2026"))
	old := slip.Key{Area: o.key.Area, Month: population.MonthPeriod(2023, 12)}
	o.approveRows(old, row("a", 6, "ho=13|nguoi=1|what=ket-hon|value=Sầm Thị Dịu|date=5/12/2023"))
	if res, err := o.desk.Registrar.UndoOperation(t.Context(), 2, op, nil); err != nil || len(res.Findings) > 0 {
		t.Fatalf("got the findings %v and the error %v, want an undo", res.Findings, err)
	}
	if now, err := o.desk.Slips.Get(old); err != nil || len(now.Unrecorded()) != 1 {
		t.Errorf("got the unbooked rows %v and the error %v, want 1", now.Unrecorded(), err)
	}
}
