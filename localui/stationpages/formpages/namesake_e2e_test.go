//go:build e2e

package formpages_test

import (
	"net/http/httptest"
	"testing"

	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// The script hides the list that a page without script has, so its picker must offer the same candidates.
func TestMarriageFormOffersTheNamesakeThatItAsksAbout(t *testing.T) {
	browser := browsertest.Start(t, browsertest.Options{})
	for name, tabs := range map[string][]string{"typed in the picker": {"Enter"}, "typed as an outsider": {"Enter", "Enter"}} {
		t.Run(name, func(t *testing.T) {
			w := pagetest.New(t).WithUsers()
			ids := w.AddVillage()
			w.AddAccount("nam")
			token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
			if err != nil {
				t.Fatal(err)
			}
			srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
			defer srv.Close()

			groom, bride := ids["Lê Văn Phúc"], ids["Phạm Thị Mai"]
			k := pagetest.Keyboard{Tab: browser.Open(srv.URL + "/ghi/ket-hon?nguoi=" + groom.String()), T: t}
			k.WaitForField("date")
			k.Write("08032027")
			k.Press(tabs...)
			k.Write("Phạm Thị Mai")
			k.Press("Ctrl+Enter")

			// The summary's line leads into the picker.
			k.WaitFocus("#summary")
			k.Press("Tab", "Enter")
			k.PickSuggestion("Phạm Thị Mai", "ArrowDown")
			k.Until(`document.querySelector("[aria-selected=true]").textContent`, "chủ hộ")
			k.Press("Ctrl+Enter")
			k.Until(`location.pathname + " " + (document.querySelector("#summary") || { innerText: "" }).innerText`, "/da-luu/")

			w.View(func(v *register.View) {
				if got := v.Person(groom).Spouse; got != bride {
					t.Errorf("got the spouse %v, want %v", got, bride)
				}
			})
		})
	}
}
