//go:build e2e

package movepages_test

import (
	"crypto/ed25519"
	"net/http/httptest"
	"testing"
	"time"

	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/population"
	"tramxa/appliance/register/timeline"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// TestAFamilyArrivesByKeys counts the keys needed to record a family of five from its slip.
func TestAFamilyArrivesByKeys(t *testing.T) {
	member := func(n uint32, name string, relation population.Code, sex population.Sex, year int) *population.Person {
		facts := population.Facts{Name: name, Sex: sex, Born: pagetest.Day(year, 3, 5), Ethnicity: 1, Marital: population.NeverMarried, Residence: 1}
		if relation < population.RelChild {
			facts.Marital = population.Married
		}
		return &population.Person{ID: population.NewID(99, n), Relation: relation, Facts: facts}
	}
	family := []*population.Person{member(1, "Đỗ Văn Tư", population.RelHead, population.Male, 1988), member(2, "Bùi Thị Năm", population.RelSpouse, population.Female, 1990),
		member(3, "Đỗ Thị Sáu", population.RelChild, population.Female, 2012), member(4, "Đỗ Văn Bảy", population.RelChild, population.Male, 2015), member(5, "Đỗ Văn Út", population.RelChild, population.Male, 2018)}
	family[0].Spouse, family[1].Spouse = family[1].ID, family[0].ID
	slip, err := handover.New(handover.Slip{ID: population.NewID(99, 9), Unit: 22834, Place: "Xã Khác", Date: pagetest.Day(2027, 3, 1), Kind: population.KindFamily}, family,
		func(*population.Person) *timeline.MethodUse { return nil })
	if err != nil {
		t.Fatal(err)
	}
	signed, err := slip.Sign(ed25519.NewKeyFromSeed(make([]byte, 32)))
	if err != nil {
		t.Fatal(err)
	}
	w := pagetest.New(t, pagetest.WithMovingSlips(new(string))).WithUsers()
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	k := pagetest.Keyboard{Tab: browsertest.Start(t, browsertest.Options{}).Open(""), T: t}
	k.Go(srv.URL + "/nhan-ho")
	k.WaitForField("giay")
	before, begun := k.TotalInput(), time.Now()
	k.Eval(`document.activeElement.value = "` + handover.EncodeDigits(signed) + `"; document.activeElement.form.requestSubmit()`) // the scanner, with its Enter
	k.WaitForPage("/nhan-ho", "#form")
	k.WaitForField("date")
	k.Write("15032027")
	k.Press("Ctrl+Enter")
	k.Until(`location.pathname + " " + (document.querySelector("#summary") || { innerText: "" }).innerText`, "/da-luu/")
	after := k.TotalInput()
	cost := after.Keys - before.Keys + after.Typed - before.Typed
	t.Logf("a family of five by its slip: one scan, %d keys, %.1f s", cost, time.Since(begun).Seconds())
	if cost > 12 {
		t.Errorf("%d keys", cost)
	}
	if n := w.CountPersons(); n != 5 {
		t.Errorf("%d persons are in the book", n)
	}
}
