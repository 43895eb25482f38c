package agency_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/provincetest"
)

func TestGrantsAreValidatedAndSecretsNotStored(t *testing.T) {
	w := provincetest.New(t, synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 2, Signed: -1, Clean: true})
	o, id := agency.Service{Hub: w.Hub, Now: w.Now}, agency.NewTokenID()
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
		if f, ok := errors.AsType[*i18n.Error](err); !ok || strings.Contains(f.Vi+f.En, "%!") {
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
