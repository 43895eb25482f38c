package report_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
)

// sign computes and signs a report.
func (b *book) sign(o report.Options, issue uint8) *report.Report {
	b.t.Helper()
	var r *report.Report
	b.view(func(v *register.View) {
		var err error
		if r, err = report.Compute(v, o); err != nil {
			b.t.Fatal(err)
		}
	})
	e := report.Sign(r)
	e.Issue, e.Date, e.Signers = issue, r.To.Next().First(), []population.Signer{{As: 2, Name: "Trần Thị Lan"}}
	b.write(population.PeriodClosed{Period: r.To}, e)
	return r
}

func (b *book) read(o report.Options) (r *report.Report) {
	b.t.Helper()
	b.view(func(v *register.View) {
		var err error
		if r, err = report.Read(v, o); err != nil {
			b.t.Fatal(err)
		}
		if err := r.Check(); err != nil {
			b.t.Error(err)
		}
	})
	return r
}

// lasting returns the parts of r that signing preserves.
func lasting(r *report.Report) report.Report {
	c := *r
	c.Signed, c.Hamlets = nil, nil
	return c
}

// A late birth counts in the open month. An annulled death leaves the signed report unchanged
// and appears as a correction in the next month.
func TestSignedReportIsImmutable(t *testing.T) {
	b := newBook(t, 7)
	small(b)
	feb, mar := report.Options{From: month("2026-02")}, report.Options{From: month("2026-03")}
	signed := b.sign(feb, 1)
	asOf := signed.AsOf
	if r := b.read(feb); !reflect.DeepEqual(lasting(r), lasting(signed)) || r.Signed == nil || r.Signed.Issue != 1 || r.Signed.Signers[0].Name != "Trần Thị Lan" {
		t.Fatalf("signed:\n%+v\nread:\n%+v", lasting(signed), lasting(r))
	}
	death := b.find(population.KindDeath)
	late := population.Birth{Household: id(10), Child: member(31, population.RelChild, "Siu H'Pil", population.Female, "2026-02-27"), Order: 1, Period: month("2026-03")}
	b.write(late, population.Annulment{First: death, Last: death})

	if r := b.read(feb); !reflect.DeepEqual(lasting(r), lasting(signed)) {
		t.Errorf("the signed report is another one now: %+v", r)
	}
	next := b.read(mar)
	if next.Line("start") != signed.Line("end") || next.Line("corrected_in") != (report.Count{Total: 1, Male: 1}) || next.Line("corrected_out").Total != 0 || next.Line("births").Total != 1 ||
		next.Line("end").Total != signed.Line("end").Total+2 {
		t.Errorf("February ended with %+v; March:\n%s", signed.Line("end"), summary(next))
	}
	b.view(func(v *register.View) {
		if ids, err := report.People(v, mar, "balance.corrected_in"); err != nil || len(ids) != 1 || ids[0] != id(21) {
			t.Errorf("the correction is %v, %v", ids, err)
		}
		k := report.SignedReport(v, report.Form01DSX, report.Months{From: feb.From, To: feb.From})
		if seqs, err := report.ChangesSinceSigning(v, k); err != nil || !reflect.DeepEqual(seqs, []uint64{uint64(asOf) + 3, death}) {
			t.Errorf("changed after signing: %v, %v", seqs, err)
		}
	})

	// March is signed with the correction, April starts from there without one. A reissue
	// of February has the number of today.
	b.sign(mar, 1)
	if r := b.read(report.Options{From: month("2026-04")}); r.Line("start") != next.Line("end") || r.Line("corrected_in").Total != 0 {
		t.Errorf("April:\n%s", summary(r))
	}
	b.sign(feb, 2)
	if r := b.read(feb); r.Signed.Issue != 2 || r.Line("end").Total != signed.Line("end").Total+1 {
		t.Errorf("issue %d of February:\n%s", r.Signed.Issue, summary(r))
	}
}

// find returns the first entry of a kind.
func (b *book) find(k population.Kind) (seq uint64) {
	b.view(func(v *register.View) {
		for seq = 1; v.OriginalEntry(seq).Kind() != k; seq++ {
			if journal.Seq(seq) > v.Applied() {
				b.t.Fatalf("no %s", k)
			}
		}
	})
	return seq
}

// correct randomly annuls and amends entries, including those of signed months, to change who
// is present and their age and sex.
func (b *book) correct(rnd *rand.Rand) {
	var wrong []population.Entry
	b.view(func(v *register.View) {
		for range 12 {
			seq := 1 + rnd.Uint64N(uint64(v.Applied()))
			e, live := v.Entry(seq)
			if !live || population.GroupOf(e) == population.Office {
				continue
			}
			if h, ok := e.(population.HouseholdOpened); ok && len(h.Members) > 0 {
				h.Members = slices.Clone(h.Members)
				m := &h.Members[rnd.IntN(len(h.Members))]
				m.Sex, m.Born = 3-m.Sex, population.Date{Year: uint16(1930 + rnd.IntN(90))}
				wrong = append(wrong, population.Amendment{Target: seq, By: h})
				continue
			}
			wrong = append(wrong, population.Annulment{First: seq, Last: seq})
		}
	})
	b.write(wrong...)
}
