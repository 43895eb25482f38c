//go:build e2e

package slippages_test

import (
	"context"
	"encoding/hex"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// TestScreenshotsOfPhones saves screenshots of the phone pages for manual review.
//
//ci:screenshots
func TestScreenshotsOfPhones(t *testing.T) {
	dir := os.Getenv("TRAMXA_SHOTS")
	if dir == "" {
		t.Skip("TRAMXA_SHOTS names no folder")
	}
	w := withCollaborator(pagetest.New(t, pagetest.WithPhones).WithUsers())
	w.AddFamily()
	w.MustRecord(1, population.UserCreated{Login: "nhan", Name: "Rơ Châm H'Nhan", Role: population.RoleCollaborator})
	w.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Làng Ốp", Collaborator: 6, Date: pagetest.Day(2027, 1, 1)})
	b, at := w.Login("nam"), w.SlipURL()
	p := paired(b)
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	name := func(who, value string) map[string][]string {
		return map[string][]string{"ho": {"12"}, "nguoi": {who}, "what": {"name"}, "value": {value}, "date": {"6"}}
	}
	s, old := p.Slip(area, population.MonthPeriod(2027, 2)), p.Slip(area, population.MonthPeriod(2026, 5))
	p.Put(old, "x", 6, name("2", "Trần Thị Bính"))
	b.PostPhoneMessage(p.Send(old))
	p.Put(s, "k1", 6, name("1", "Nguyễn Văn Ân"))
	p.Put(s, "k2", 6, name("3", "Nguyễn Thị Chí"))
	s.Done = true
	b.PostPhoneMessage(p.Send(s))
	row := regexp.MustCompile(`name="ten" value="5\.(k1|k2)"><input type="hidden" name="thay" value="(\d+)">`)
	for _, m := range row.FindAllStringSubmatch(b.Get(at).Body, -1) {
		if m[1] == "k2" {
			b.Post(at, url.Values{"viec": {"tra-dong"}, "bang": {"6"}, "ten": {"5.k2"}, "thay": {m[2]}, "loi": {"Chí hay Chi?"}})
			break
		}
	}
	january := p.Slip(area, population.MonthPeriod(2027, 1))
	for _, day := range []string{"20", "21"} { // the second version is a correction
		p.Put(january, "c", 7, map[string][]string{"ho": {"12"}, "nguoi": {"2"}, "method": {"1"}, "date": {day}})
		b.PostPhoneMessage(p.Send(january))
		b.ApproveSlip("/phieu-thu-tin/2027-01/" + area.String())
	}
	b.Post(at, pagetest.SlipRow("6", "duplicate", "ho", "12", "nguoi", "1", "what", "name", "value", "Nguyễn Văn Ân", "date", "7"))
	invited := b.Post("/dien-thoai", url.Values{"viec": {"moi"}, "nguoi": {"6"}}).Is(200)
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(context.Background(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	for name, path := range map[string]string{"phones": "/dien-thoai", "phone-invitation": invited.Path, "phone": "/dien-thoai/" + hex.EncodeToString(p.Invitation.Token.Box[:]), "phone-codes": "/dien-thoai/" + hex.EncodeToString(p.Invitation.Token.Box[:]) + "/ma", "phone-slip": at} {
		for size, width := range map[string]int{"": 1366, "-narrow": 360} {
			height := 768
			if width == 360 {
				height = 740
			}
			h.SetViewport(width, height)
			h.Go(srv.URL + path)
			h.WaitLoaded()
			h.Screenshot(filepath.Join(dir, name+size+".png"))
			h.CheckAccessibility(name + size)
		}
	}
}
