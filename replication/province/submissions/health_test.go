package submissions

import (
	"testing"

	"tramxa/appliance/synthetic"
	"tramxa/replication/link"
	"tramxa/replication/province/provincetest"
)

func TestOnlyChangedHealthIsStored(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 2, Persons: 60, Months: 1, Signed: -1})
	for i, c := range []struct {
		names  []string
		writes bool
	}{{nil, false}, {[]string{"ail-?"}, false}, {[]string{"ail-1"}, true}, {link.ProblemDiskFull.Names(), false}, {nil, true}} {
		w.SetDay(w.Today.AddDays(i))
		say(t, w, 1, func(h *link.Hello) { h.Capabilities = c.names })
		before, err1 := words.Read(w.Hub, keyOf(1))
		must(t, ReplicateHealth(t.Context(), w.Hub, w.Now()))
		after, err2 := words.Read(w.Hub, keyOf(1))
		if err1 != nil || err2 != nil || (before.Version != after.Version) != c.writes {
			t.Errorf("hello %d: %+v, then %+v: %v %v", i, before, after, err1, err2)
		}
	}
}
