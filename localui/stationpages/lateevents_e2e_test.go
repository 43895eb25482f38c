//go:build e2e

package stationpages_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"testing"

	"tramxa/appliance/exchange/vitalcert"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// offerCertificate returns the page with a certificate of a death in November. It redates the sample after
// reading it, because the signature covers the date.
func (y *yearEnd) offerCertificate() pagetest.Response {
	file, err1 := os.ReadFile("../../appliance/exchange/vitalcert/testdata/death.xml")
	papers, err2 := vitalcert.Read(bytes.NewReader(file))
	if err := errors.Join(err1, err2); err != nil {
		y.t.Fatal(err)
	}
	papers[0].Date, papers[0].Signature.Until = pagetest.Day(2026, 11, 9), pagetest.Day(2028, 1, 1)
	stored, err := json.Marshal(papers)
	if err = errors.Join(err, y.uploads.Put("certificates-1", bytes.NewReader(stored), vitalcert.MaxFile)); err != nil {
		y.t.Fatal(err)
	}
	return y.Get("/giay-to")
}

func TestEveryPreviewProposesALateEventsOwnYear(t *testing.T) {
	for _, way := range []struct {
		name, action string
		kind         population.Kind
		preview      func(*yearEnd) pagetest.Response
	}{
		{"slip", "", population.KindDeath, func(y *yearEnd) pagetest.Response { return y.add("3|ho=2|nguoi=3|date=9") }},
		{"health list", "/nhap/vao", population.KindHealthChecked, func(y *yearEnd) pagetest.Response { return y.UploadList("/nhap", "ds.csv", novemberHealth) }},
		{"list of deaths", "/so-danh-sach/ghi", population.KindDeath, func(y *yearEnd) pagetest.Response { return y.UploadList("/so-danh-sach", "ds.csv", novemberDeaths) }},
		{"certificate", "/giay-to", population.KindDeath, (*yearEnd).offerCertificate},
		{"move", "/di-den", population.KindArrival, func(y *yearEnd) pagetest.Response { return y.offerMove(pagetest.Day(2026, 11, 9)) }},
	} {
		for answer, want := range map[string]string{"proposed": "2026-12", "no field": "2027-01", "year signed": "2027-01"} {
			t.Run(way.name+"/"+answer, func(t *testing.T) {
				t.Parallel()
				y := newYearEnd(t)
				y.sign("2026-12")
				page := way.preview(y).MustContain(`name="nam" value="cu" checked`)
				if way.name != "move" {
					page.MustContain(signedWarning)
				}
				if answer == "year signed" {
					y.sign("2026-Q4", "2026")
					page = y.lacks(y.WaitForTask(y.Get(page.Path)), `name="nam"`, signedWarning).MustContain("Sẽ tính vào tháng 01/2027.")
				}
				action, attribute := way.action, `action="`+way.action+`"`
				if action == "" {
					action, attribute = y.slip, `id="s-approve"`
				}
				f := y.form(page, attribute)
				f.Set("viec", "xong")
				f.Set("la", "nhan")
				if m := regexp.MustCompile(`name="chung-nhan" value="(\w+)"`).FindStringSubmatch(page.Body); m != nil {
					f.Set("chung-nhan", m[1])
				}
				if answer == "no field" {
					f.Del("nam")
				}
				if way.name == "move" && answer == "proposed" { // its card cannot know the figures before the form is filled in
					f = y.Post(action, f).MustContain(signedWarning).HiddenFields()
				}
				y.WaitForTask(y.Post(action, f)).Is(200)
				y.wantMonths(way.kind, want)
			})
		}
	}
}
