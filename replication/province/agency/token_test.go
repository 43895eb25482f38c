package agency_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/replication/fsm"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/provincetest"
	"tramxa/replication/province/staff"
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

func TestTokenWarnsAndIsExtended(t *testing.T) {
	w := provincetest.Open(t, synthetic.NewProvince(synthetic.ProvinceOptions{Communes: 1, Persons: 10, Months: 1}))
	start := time.Date(2027, 3, 1, 3, 0, 0, 0, time.UTC)
	now, ctx := start, t.Context()
	o := agency.Service{Hub: w.Hub, Now: func() time.Time { return now }}
	for days, results := range map[int]map[int]string{3: {0: "good", 3: "bad", 4: "bad"}, 90: {59: "", 60: "good", 61: "bad", 120: "bad", 122: ""}} {
		now = start
		token, err := o.Issue(ctx, "lan", agency.NewTokenID(), agency.Grant{Agency: "Sở", Purpose: "Thử", Until: o.Today().AddDays(days)})
		if err := errors.Join(err, o.RecordAccess(ctx, token.Token, staff.Entry{What: "token.counts"}, 0)); err != nil {
			t.Fatal(err)
		}
		expect := func(day int, want string) {
			t.Helper()
			now = start.AddDate(0, 0, day)
			list, err := o.TokenChecks(now)
			got := ""
			for _, c := range list {
				got += c.Result.String()
			}
			if err != nil || got != want {
				t.Errorf("day %d of %d: got %q, %v, want %q", day, days, got, err, want)
			}
		}
		extend := func(by int, want bool) {
			t.Helper()
			if _, err := o.Extend(ctx, "lan", token.ID, o.Today().AddDays(by)); (err == nil) != want {
				t.Errorf("extending by %d days: got %v, want success = %v", by, err, want)
			}
		}
		for day, want := range results {
			expect(day, want)
		}
		expect(days+1, "bad")
		extend(4*366, false)
		extend(60, true)
		extend(60, true)
		extend(59, false)
		expect(days+1, "")
		if _, err := o.Authenticate(token.Secret, ""); err != nil {
			t.Errorf("got %v, want the same secret to work again", err)
		}
		if _, err := o.Revoke(ctx, "lan", token.ID); err != nil {
			t.Fatal(err)
		}
		extend(70, false)
		expect(days+60, "")
	}
}
