package agency_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/population/populationtest"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
	"tramxa/replication/replicationtest"
)

func TestGrantsAreCheckedAndSecretsNotKept(t *testing.T) {
	w := provincetest.New(t, populationtest.ProvinceOptions{Communes: 2, Persons: 50, Months: 2, Signed: -1, Clean: true})
	o, id := agency.Office{Hub: w.Hub, Now: w.Now}, agency.NewID()
	good := agency.Grant{Agency: " Sở\nNội vụ", Purpose: "Bầu cử", Lists: []string{"voters"}, Persons: true, Ground: "Công văn 12"}
	for name, spoil := range map[string]func(*agency.Grant){
		"no purpose":      func(g *agency.Grant) { g.Purpose = " \t" },
		"no ground":       func(g *agency.Grant) { g.Ground = "\u200b" },
		"support alone":   func(g *agency.Grant) { g.Lists = []string{"support"} },
		"no list":         func(g *agency.Grant) { g.Lists = nil },
		"another list":    func(g *agency.Grant) { g.Lists = []string{"pregnant"} },
		"empty commune":   func(g *agency.Grant) { g.Communes = []string{""} },
		"long name":       func(g *agency.Grant) { g.Agency = strings.Repeat("ở", 201) },
		"over":            func(g *agency.Grant) { g.Until = w.Today.AddDays(-1) },
		"over a year":     func(g *agency.Grant) { g.Until = w.Today.AddDays(367) },
		"half a day":      func(g *agency.Grant) { g.Day = population.Date{Year: 2026} },
		"ethnicity alone": func(g *agency.Grant) { g.Persons, g.Ethnicity = false, true },
	} {
		g := good
		spoil(&g)
		_, err := o.Issue(t.Context(), "lan", id, g)
		if f, ok := errors.AsType[*agency.Fault](err); !ok || strings.Contains(f.Vi+f.En, "%!") {
			t.Errorf("%s: %v", name, err)
		}
	}
	token, err := o.Issue(t.Context(), "lan", id, good)
	if err != nil || token.Agency != "Sở Nội vụ" || token.Until != w.Today.AddDays(90) {
		t.Fatalf("%+v, %v", token, err)
	}
	if _, err := o.Issue(t.Context(), "lan", id, good); err == nil {
		t.Error("one form issued two tokens")
	}
	var desk []byte
	err = w.Hub.View(func(v *fsm.View) error {
		return v.Documents("", "", false, func(d fsm.Document) bool { desk = append(desk, d.Body...); return true })
	})
	if err != nil || !bytes.Contains(desk, []byte(id)) || bytes.Contains(desk, []byte(token.Secret[14:])) {
		t.Errorf("%v; the desk has %s", err, desk)
	}
}

func TestANodeThatMissedARevocationHandsOutNothing(t *testing.T) {
	w := replicationtest.New(t, replicationtest.Options{Stations: 1})
	for _, n := range w.Nodes {
		w.WaitStatus(n, "the desk", func(s hub.Status) bool { return s.Fold >= fsm.DeskFold })
	}
	at := func(i int) agency.Office { return agency.Office{Hub: w.Nodes[i].Hub(), Now: time.Now} }
	surely := func(want error, do func() error) {
		t.Helper()
		err := do()
		for end := time.Now().Add(replicationtest.Patience); !errors.Is(err, want); err = do() {
			if err == nil || time.Now().After(end) {
				t.Fatalf("%v, want %v", err, want)
			}
		}
	}
	var token agency.Issued
	surely(nil, func() (err error) {
		token, err = at(0).Issue(t.Context(), "lan", agency.NewID(), agency.Grant{Agency: "Sở", Purpose: "Thử"})
		return err
	})
	w.WaitSame(replicationtest.Patience)
	note := func() error { return at(2).Note(t.Context(), token.Token, staff.Entry{What: "token.counts"}, 0) }
	surely(nil, note)
	w.Kill(w.Nodes[2])
	surely(nil, func() error { _, err := at(1).Revoke(t.Context(), "lan", token.ID); return err })
	w.Kill(w.Nodes[0])
	w.Kill(w.Nodes[1])
	w.Start(w.Nodes[2])
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if at(2).Note(ctx, token.Token, staff.Entry{}, 0) == nil {
		t.Error("a node alone answers")
	}
	w.Heal()
	surely(agency.ErrToken, note)
}
