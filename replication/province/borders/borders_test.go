package borders_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/synthetic"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
)

type world struct {
	*provincetest.Fixture
	t testing.TB
}

func newWorld(t testing.TB) world {
	return world{provincetest.New(t, synthetic.ProvinceOptions{Communes: 3, Persons: 200, Months: 8, Signed: -1}), t}
}

func (w world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w world) on(day string) (m *borders.Map) {
	d, err := borders.ParseDay(day)
	w.must(err)
	w.must(w.Hub.View(func(v *fsm.View) error { m, err = borders.MapOn(w.Hub, v, d); return err }))
	return m
}

// is checks the codes and stations of the communes on a day.
func (w world) is(day, want string) *borders.Map {
	w.t.Helper()
	m, got := w.on(day), ""
	for _, c := range m.Communes {
		got += fmt.Sprint(" ", c.Code, c.Stations)
	}
	if got != " "+want {
		w.t.Errorf("%s:%s, want %s", day, got, want)
	}
	return m
}

func order(kind borders.Kind, day, from, to, list string) borders.Request {
	return borders.Request{Kind: kind, Day: day, From: strings.Split(from, ","), To: to, List: list}
}

func (w world) enter(o borders.Request) borders.Change {
	w.t.Helper()
	c, err := borders.Apply(w.t.Context(), w.Hub, staff.AtConsole, o)
	w.must(err)
	return c
}

// home returns a household of the first area and its number in a list.
func (w world) home(s journal.Station, i int) (id population.ID, number string) {
	w.must(w.Hub.Register(s, func(book *register.View) error {
		h := book.HouseholdsOf(book.AreaByNumber(1))[i]
		id, number = h.ID, fmt.Sprint("1-", h.Number)
		return nil
	}))
	return id, number
}

func TestHouseholdFollowsMergeSplitAndRename(t *testing.T) {
	w := newWorld(t)
	w.must(w.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99009", Kind: "xa", Name: "Chưa Có", Province: "99"}, {Code: "00004", Kind: "phuong", Name: "Xa Lắm", Province: "01"}}))
	const old = "99001[1] 99002[2] 99003[3] 99009[]"
	first := w.is("2026-06-30", old)
	id, number := w.home(2, 0)
	stays, _ := w.home(2, 1)
	merger := order(borders.Merge, "01/03/2026", "99002,99001", "99050 xã Hợp Nhất", "")
	split := order(borders.Split, "2026-05-01", "99050", "99051 Đặc khu Mới", number)
	split.Station = 2
	changes := []borders.Change{w.enter(merger), w.enter(split), w.enter(order(borders.Rename, "2026-06-01", "99050", "Phường Hợp Nhất", ""))}
	if again := w.enter(merger); again.Number != 1 {
		t.Errorf("the same order again is change %d", again.Number)
	}
	if m := w.is("2026-02-28", old); m.Stamp != first.Stamp || m.Of(2).Commune != "99002" || m.Province.Code != "99" {
		t.Errorf("the past has changed: %+v", m)
	}
	w.is("2026-03-01", "99003[3] 99009[] 99050[1 2]")
	m := w.is("2026-05-01", "99003[3] 99009[] 99050[1 2] 99051[2]")
	if s := m.Of(2); s.Commune != "" || s.Household(id) != "99051" || s.Household(stays) != "99050" || m.Communes[2].Title() != "Xã Hợp Nhất" {
		t.Errorf("%+v", m)
	}
	if later := w.on("2026-06-01"); later.Communes[2].Title() != "Phường Hợp Nhất" || later.Stamp == m.Stamp {
		t.Errorf("%+v", later)
	}
	if borders.Remove(t.Context(), w.Hub, staff.AtConsole, changes[0].ID) == nil {
		t.Error("the merger went from under the split")
	}
	for i := range changes {
		w.must(borders.Remove(t.Context(), w.Hub, staff.AtConsole, changes[2-i].ID))
	}
	if w.is("2026-06-30", old).Stamp != first.Stamp {
		t.Error("what was taken back left a trace")
	}
}

func TestRegisterIsDividedByEarlierBorders(t *testing.T) {
	w := newWorld(t)
	listed, number := w.home(1, 0)
	w.enter(order(borders.Merge, "2025-07-01", "98001 Xã Cũ", "99001", number))
	written, _ := w.home(3, 0)
	w.Write(3, population.UnitChanged{Households: []population.ID{written}, FromUnit: 99003, Unit: 99002, Date: population.Date{Year: 2026, Month: 6, Day: 1}})
	m := w.is("2025-06-30", "98001[1] 99001[1] 99002[2] 99003[3]")
	if m.Of(1).Household(listed) != "98001" || m.Communes[0].Title() != "Xã Cũ" {
		t.Errorf("%+v", m)
	}
	w.is("2026-05-31", "99001[1] 99002[2] 99003[3]")
	if m = w.is("2026-06-01", "99001[1] 99002[2 3] 99003[3]"); m.Of(3).Household(written) != "99002" {
		t.Errorf("%+v", m)
	}
}

func TestUndatedMergedCommuneIsAbsentBeforeMerger(t *testing.T) {
	w := newWorld(t)
	w.must(w.Hub.AddUnits(t.Context(), []fsm.UnitRow{{Code: "99050", Kind: "xa", Name: "Hợp Nhất", Province: "99"}}))
	w.enter(order(borders.Merge, "2026-03-01", "99001,99002", "99050", ""))
	w.is("2026-02-28", "99001[1] 99002[2] 99003[3]")
	w.is("2026-03-01", "99003[3] 99050[1 2]")
}

func TestListAppliesToSuccessorStation(t *testing.T) {
	w := newWorld(t)
	listed, number := w.home(2, 0)
	stays, _ := w.home(2, 1)
	w.enter(order(borders.Split, "2026-03-01", "99001", "99060 Xã Mới", number))
	w.must(docstore.Write(t.Context(), w.Hub, hub.Successions.Set(hub.SuccessionsKey, []hub.Succession{{Old: 1, New: 2, From: w.Last}})))
	if s := w.on("2026-06-30").Of(2); s.Household(listed) != "99060" || s.Household(stays) == "99060" {
		t.Errorf("%+v", s)
	}
}

func TestInvalidRequestErrors(t *testing.T) {
	w := newWorld(t)
	_, number := w.home(3, 0)
	w.enter(order(borders.Merge, "2026-03-01", "99001", "99002", ""))
	w.enter(order(borders.Split, "2026-04-01", "99003", "99002", number))
	for key, o := range map[string]borders.Request{
		"kind":    order("x", "2026-04-01", "99003", "99002", ""),
		"day":     order(borders.Merge, "2026-04", "99003", "99002", ""),
		"unit":    order(borders.Merge, "2026-04-01", "99003", "99060 Huyện Lạ", ""),
		"unknown": order(borders.Merge, "2026-04-01", "99003", "99060", ""),
		"absent":  order(borders.Rename, "2026-04-01", "99001", "Xã Khác", ""),
		"from":    order(borders.Split, "2026-04-01", "99002,99003", "99060 Xã Mới", "1"),
		"same":    order(borders.Merge, "2026-04-01", "99003", "99003", ""),
		"code":    order(borders.Rename, "2026-04-01", "99003", "99060 Xã Mới", ""),
		"ended":   order(borders.Merge, "2026-03-01", "99002", "99001", ""),
		"list":    order(borders.Split, "2026-04-01", "99003", "99002", " ,"),
		"station": order(borders.Split, "2026-04-01", "99002", "99003", "1"),
		"line":    order(borders.Split, "2026-04-01", "99003", "99002", "1-9999\nLàng Không Có"),
		"twice":   order(borders.Split, "2026-04-01", "99003", "99060 Xã Mới", "1"),
	} {
		_, err := borders.Apply(t.Context(), w.Hub, staff.AtConsole, o)
		if f, ok := errors.AsType[*borders.Error](err); !ok || f.Key != key || f.Error() == "" {
			t.Errorf("%s: %v", key, err)
		}
	}
}

func FuzzOrder(f *testing.F) {
	w := newWorld(f)
	f.Add("split", "2026-04-01", "99003", "99060 Xã Mới", "1-1\n2")
	f.Add("merge", "1/7/2025", "99001,98001 dac khu X", "99001", "")
	f.Fuzz(func(t *testing.T, kind, day, from, to, list string) {
		err := w.Hub.View(func(v *fsm.View) error {
			_, err := borders.Plan(w.Hub, v, order(borders.Kind(kind), day, from, to, list))
			return err
		})
		if _, told := errors.AsType[*borders.Error](err); err != nil && !told {
			t.Fatal(err)
		}
	})
}
