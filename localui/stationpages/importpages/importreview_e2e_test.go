//go:build e2e

package importpages_test

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// TestReviewByKeyboard decides two rows and imports them without a click. If TRAMXA_SHOTS names
// a directory, it saves screenshots there.
func TestReviewByKeyboard(t *testing.T) {
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	o := newOfficer(t, firstList)
	o.preview(strings.Replace(listWithBirths, "22/03/1985", "23/03/1985", 1))
	token, _, err := o.w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(o.w.Pages, token, nil))
	defer srv.Close()
	check := func(name string) {
		h.WaitLoaded()
		for size, width := range map[string]int{"phone": 360, "pc": 1366} {
			h.SetViewport(width, 1500)
			if got := h.Eval(`String(document.documentElement.scrollWidth > innerWidth)`); got != "false" {
				t.Errorf("%s, %s: scrolls sideways: got %s, want false", name, size, got)
			}
			if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
				h.Screenshot(filepath.Join(dir, name+"-"+size+".png"))
			}
		}
		h.SetViewport(1366, 768)
	}
	h.Go(srv.URL + "/nhap")
	h.WaitFocus("#nhom-birth a.btn")
	check("review-overview")
	h.Press("Enter")
	h.WaitFocus("[name='qd.birth:6']")
	check("review-group")
	h.Press("ArrowDown", "Tab", "ArrowUp", "Enter") // from "undecided" to the first choice, and to the last
	h.WaitFocus("p.acts a[href='/nhap']")
	h.Press("Enter")
	h.WaitFocus("form[action='/nhap/vao'] button")
	h.Press("Enter")
	h.WaitPage("/nhap", ".saved")
	o.wantPeople(5)

	// The names of known persons are links, which Tab skips.
	o.preview(strings.NewReplacer("21/07/1988", "22/07/1988", "23/12/1992", "24/12/1992").Replace(firstList))
	h.Go(srv.URL + "/nhap?nhom=correct")
	check("review-links")
	h.Eval(`String(document.querySelector("[name='qd.correct:3']:checked").focus())`)
	h.Press("Tab")
	if got := h.Eval(`document.activeElement.outerHTML`); !strings.Contains(got, `name="qd.correct:5"`) {
		t.Errorf("after Tab: got the focus on %s, want the next row's choice", got)
	}

	o.preview(strings.NewReplacer("Số định danh\n", "Số định danh;BPTT\n", "chồng;\n", "chồng;;Vòng\n").Replace(namesake))
	h.Go(srv.URL + "/nhap")
	h.WaitFocus("select[name='hoi.line-3']")
	check("review-namesake")
	o.submit(o.Get("/nhap"), "bo")
	h.Go(srv.URL + "/nhap")
	h.Click("details.confirm summary")
	check("review-undo")

	o.preview(listHeader + "7;Làng Kép;1;Phạm Hữu Giang;Chủ hộ;Nam;17/02/1965;Góa;\n7;Làng Kép;2;Bùi Xuân Kiên;Chủ hộ;Nam;23/04/1978;Góa;\n")
	h.Go(srv.URL + "/nhap")
	h.WaitFocus("#former")
	check("review-former")
	h.Write("Ia Dêr")
	h.Press("Enter")
	h.WaitFocus("form[action='/nhap/vao'] button")
	check("review-places")

	o.preview(listHeader + "9;Làng Blang;3;Lê Văn Bảo;Chủ hộ;Nam;14/02/1955;Góa;\n9;Làng Blang;3;Lê Văn An;Con;Nam;23/03/1985;Có vợ;064085000123\n")
	h.Go(srv.URL + "/nhap?nhom=twice")
	h.WaitFocus("[name='qd.twice:3']")
	check("review-twice")
	if lines := h.ConsoleMessages(); len(lines) > 0 {
		t.Errorf("got console messages %s, want none", lines)
	}
}
