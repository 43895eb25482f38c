package stations

import (
	"errors"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/synthetic"
	"tramxa/replication/hub"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
	"tramxa/replication/replicationtest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// The successor has one person, so the totals show which register is counted.
func TestEachMonthCountsOneRegister(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Seed: 1, Communes: 2, Persons: 80, Months: 3, Signed: -1, Clean: true, Punctual: true})
	o, ctx := &Service{Hub: w.Hub, Now: w.Now}, t.Context()
	now, before := o.CurrentMonth(), o.CurrentMonth().Prev()
	total := func(p population.Period) int {
		t.Helper()
		n := must(submissions.Aggregate(ctx, submissions.FromHub(w.Hub), submissions.Query{Months: report.Months{From: p, To: p}})).Line("end").Total
		if rolled := must(w.Hub.RollUp(ctx, report.Options{From: p})).Line("end").Total; rolled != n {
			t.Errorf("%s: the form counts %d, the roll-up %d", p, n, rolled)
		}
		return n
	}
	was, wasBefore, old := total(now), total(before), must(o.Population(1))

	l := must(o.Invite(ctx, staff.AtConsole, InviteRequest{Succeeds: 1}))
	next := replicationtest.NewStation(l.Station, 1)
	next.SetGenesis(uint32(l.Station), l.Unit, w.Now())
	must(0, w.Hub.RegisterStation(ctx, next.Registration(), l.Name))
	id := func(n uint32) population.ID { return population.NewID(population.Mint(l.Station), n) }
	head := population.Member{ID: id(3), Relation: population.RelHead, Facts: population.Facts{Name: "Puih Thưn", Sex: population.Male, Born: population.Date{Year: 1980}, Residence: 1}}
	must(0, next.Write(population.AreaDefined{ID: id(1), Number: 1, Unit: w.Places[0].Unit, Date: w.Today},
		population.HouseholdOpened{ID: id(2), Area: id(1), Number: must(population.ParseHouseholdNumber("1")), Type: population.KindFamily, Date: w.Today, Period: now, Members: []population.Member{head}}))
	batch, _, err := next.Batch(journal.LaneRegister, 1, 0)
	must(w.Hub.Submit(ctx, must(batch, err)))
	if got := total(now); got != was {
		t.Errorf("while the successor waits: %d, want %d", got, was)
	}

	for s, want := range map[hub.Succession]error{{Old: 1, New: 1}: errSuccessor, {Old: 1, New: 2}: errSuccessor, {Old: 1, New: 9}: ErrNoStation,
		{Old: 1, New: 3}: ErrLoss, {Old: 3, New: 1}: errTwice, {Old: 1, New: 3, From: before}: errEmpty, {Old: 1, New: 3, From: now.Next()}: errMonth} {
		if err := o.SetSuccessor(ctx, staff.AtConsole, s, false); !errors.Is(err, want) {
			t.Errorf("%+v: %v, want %v", s, err, want)
		}
	}
	must(0, o.WithdrawInvitation(ctx, staff.AtConsole, 3))
	if got := total(now); got != was+1 {
		t.Errorf("when it counts on its own: %d, want %d", got, was+1)
	}
	if err := o.SetSuccessor(ctx, staff.AtConsole, hub.Succession{Old: 3, New: 1}, true); !errors.Is(err, errOwnPast) {
		t.Errorf("a successor with a past: %v", err)
	}
	must(0, o.SetSuccessor(ctx, staff.AtConsole, hub.Succession{Old: 1, New: 3}, true))
	if a, b := total(before), total(now); a != wasBefore || b != was-old+1 {
		t.Errorf("before and after: %d and %d, want %d and %d", a, b, wasBefore, was-old+1)
	}
	if s := must(o.Status(1)); s.State != Succeeded || !s.Fenced {
		t.Errorf("the old station: %+v", s)
	}
}
