//go:build e2e

package checkpages_test

import (
	"net/http/httptest"
	"testing"

	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// Confirming a household takes one key, and a correction form leads back to the sheet.
func TestReviewByKeyboard(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	first, second := w.AddTwoHouseholds()
	if err := review.Begin(t.Context(), w.App.Registrar(), 2, review.Review{Years: "2026–2030", Renews: true}); err != nil {
		t.Fatal(err)
	}
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h := browsertest.Start(t, browsertest.Options{}).Open(srv.URL + "/ra-soat")
	sheet := func(id population.ID) {
		t.Helper()
		h.WaitPage("/ra-soat/ho/"+id.String(), ".review")
		h.WaitFocus(".review .main-act")
	}
	h.WaitFocus(".main-act")
	h.Press("Enter")
	sheet(first)
	before := h.TotalInput().Keys
	h.Press("Enter")
	sheet(second)
	if cost := h.TotalInput().Keys - before; cost != 1 {
		t.Errorf("a household that is right costs %d keys", cost)
	}
	k := pagetest.Keyboard{Tab: h, T: t} // a sister lives there too
	k.OpenForm("3", "chuyen-den", "date")
	k.Fill("06032027", "from")
	k.Fill("Huế", "reason")
	k.SelectOption("1", "member.name")
	k.Fill("Siu H'Lan", "member.sex")
	k.Press("2", "Enter")
	k.WaitForField("member.born")
	k.Fill("03021999", "member.relation")
	k.SelectOption("7", "member.marital")
	k.Press("1", "Ctrl+Enter")
	h.Until(`location.pathname`, "/da-luu/")
	h.WaitFocus(".main-act")
	h.Press("Enter")
	sheet(second)
	h.Press("Enter")
	h.Until(`location.pathname`, "/ra-soat/dia-ban/")
	h.WaitFocus("button.main-act[form=numbers]")
	h.Press("Enter")
	h.Until(`document.querySelector("main").innerText`, "số cũ 13")
	for _, line := range h.ConsoleMessages() {
		t.Error(line)
	}
}
