//go:build e2e

package hubpages_test

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/localui/browsertest"
	"tramxa/localui/hubpages"
	"tramxa/replication/fsm"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/stations"
)

// TestRolloutProgress follows a province in which three communes report, and the list has seven more.
func TestRolloutProgress(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 3, Persons: 100, Months: 3, Punctual: true}, func(p *hubpages.Options) {
		p.Stations.Office = &stations.Service{Hub: p.Hub, Now: p.Now}
	})
	outline := `{"type":"FeatureCollection","features":[{"type":"Feature","properties":{"code":"` + o.Places[0].Code() + `"},
		"geometry":{"type":"Polygon","coordinates":[[[108,14],[108.1,14],[108.1,14.1],[108,14.1],[108,14]]]}}]}`
	_, err := figures.ImportOutlines(t.Context(), o.Hub, strings.NewReader(outline), population.DateOf(o.Now()))
	o.must(err)
	const partial, onMap = "chỉ của các xã đã có sổ", "Hoàng Sa"
	o.open("/thong-ke", nil, http.StatusOK, "!<progress", "!"+partial, onMap)
	o.open("/tram", nil, http.StatusOK, "!Xã chưa tham gia")

	var units []fsm.UnitRow
	for i := range 7 {
		units = append(units, fsm.UnitRow{Code: fmt.Sprint(99900 + i), Kind: "xã", Name: fmt.Sprint("Mới ", i), Province: synthetic.ProvinceCode, From: "2020-01-01"})
	}
	o.must(o.Hub.AddUnits(t.Context(), units))
	o.open("/thong-ke", nil, http.StatusOK, "Xã đã mời <b>3/10", "Còn 7 xã cần mời", partial, "!"+onMap, "!Toàn tỉnh")
	o.open("/tram/trien-khai", url.Values{"only": {"99900", "99901"}, "sure": {"1"}}, http.StatusOK, "Đã mời 2 xã")
	o.open("/thong-ke", nil, http.StatusOK, "Xã đã mời <b>5/10", "Đã tham gia <b>3/10", "Đã nhập sổ <b>3/10", "Trạm báo cáo <b>3/10", "Còn 5 xã cần mời")
	o.open("/thong-ke?noi="+o.Places[0].Code(), nil, http.StatusOK, "!<progress")

	fold := regexp.MustCompile(`(?s)<details class="card coverage">.*?</table>`)
	page := o.open("/tram", nil, http.StatusOK, "Xã chưa tham gia: 7")
	if got := fold.FindString(page); strings.Count(got, "<li>") != 5 || strings.Count(got, "/tram/thu-hoi") != 2 || strings.Count(page, "/tram/thu-hoi") != 2 {
		t.Errorf("got the fold %s, want five communes and the page's only two invitations", got)
	}
	o.open("/tram?q=99903", nil, http.StatusOK, `coverage" open>`, "Xã chưa tham gia: 1")
	if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
		o.picturesOfRollout(dir)
	}

	o.open("/tram/trien-khai", url.Values{"sure": {"1"}}, http.StatusOK, "Đã mời 5 xã")
	o.open("/thong-ke", nil, http.StatusOK, "Xã đã mời <b>10/10", "Nhắc 7 xã dùng giấy mời")
}

func (o *monthOfficer) picturesOfRollout(dir string) {
	h := browsertest.Start(o.t, browsertest.Options{}).Open(o.site + "/dang-nhap")
	h.WaitPage("/dang-nhap", "#login")
	h.Eval(fmt.Sprintf(`login.value = "lan"; password.value = %q; login.form.submit(); ""`, monthPassword))
	h.WaitPage("/", "table.due")
	for name, path := range map[string]string{"dashboard": "/thong-ke", "fleet": "/tram", "guide": "/tro-giup/tinh/mang"} {
		h.Go(o.site + path)
		h.WaitLoaded()
		h.Eval(`document.querySelector("details.coverage")?.setAttribute("open", ""); ""`)
		h.CheckAccessibility(name)
		for width, height := range map[int]int{1366: 768, 360: 740} {
			h.SetViewport(width, height)
			h.Screenshot(filepath.Join(dir, fmt.Sprintf("rollout-%s-%d.png", name, width)))
		}
	}
}
