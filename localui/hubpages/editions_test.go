//go:build e2e

package hubpages_test

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/printout/document/documenttest"
	"tramxa/replication/docstore"
	"tramxa/replication/province/opendata"
	"tramxa/replication/province/paper"
	"tramxa/replication/province/provincetest"
)

// signingForm opens the page that signs a period, and returns its hidden fields with the signers' names.
func (o *monthOfficer) signingForm(period string, texts ...string) url.Values {
	o.t.Helper()
	form := url.Values{"nguoi-lap": {"Trần Thị Lan"}, "thu-truong": {"Lê Văn <b>Nam"}}
	page := o.open("/tong-hop/ky?ky="+period, nil, 200, texts...)
	for _, m := range regexp.MustCompile(`name="(lan|da-xem)" value="(\w+)"`).FindAllStringSubmatch(page, -1) {
		form.Set(m[1], m[2])
	}
	return form
}

func printLink(page string) string {
	return html.UnescapeString(regexp.MustCompile(`id="print" href="([^"]+)"`).FindStringSubmatch(page)[1])
}

func TestPagesKeepTheSignedReportAfterACorrection(t *testing.T) {
	april := population.MonthPeriod(2026, 4)
	w := provincetest.Empty(t, 3, april)
	file := func(commune, births int) {
		m := monthsOf(t, "2026-Q1")
		r := paper.Report{Commune: fmt.Sprint(commune), From: m.From, To: m.To, Totals: map[string]int{"births": births, "deaths": 30, "end": 21000}}
		if err := docstore.Write(t.Context(), w.Hub, r.Edit()); err != nil {
			t.Fatal(err)
		}
	}
	o := officerAt(t, w)
	file(99001, 700)
	o.open("/tong-hop?ky=2026-Q2&ban=ky", nil, 200, `!id="ky"`)
	o.open("/tong-hop/ky?ky=2026-Q2", nil, 200, "Chưa hết quý 2/2026", `!name="lan"`)
	o.open("/tong-hop?ky=2026-Q1&ban=ky", nil, 200, "Chốt và ký")
	form := o.signingForm("2026-Q1", "1/3 xã, phường đủ số liệu", "báo cáo sẽ ghi là chưa đủ")

	file(99002, 500)
	o.open("/tong-hop/ky?ky=2026-Q1", form, 422, "Số liệu đã đổi sau khi mở trang này", "1.200")
	signed := o.open("/tong-hop/ky?ky=2026-Q1", o.signingForm("2026-Q1"), 200, "Đã ký, lần 1, ngày 01/04/2026", "Lê Văn &lt;b&gt;Nam", "1.200")
	first := o.open(printLink(signed), nil, 200, "%PDF")

	file(99002, 600)
	o.open("/tong-hop?ky=2026-Q1&ban=ky", nil, 200, "cần phát hành lại", "Xã Thử 2: 1 số đã đổi", "Phát hành lại")
	o.open("/?ky=2026-Q1", nil, 200, "cần phát hành lại", `href="/tong-hop?ky=2026-Q1&amp;ban=ky"`, `href="/thong-ke?ban=ky&amp;ky=2026-Q1"`)
	o.open("/thong-ke?ky=2026-Q1&ban=ky", nil, 200, "Theo báo cáo đã ký lần 1", "xã, ký lần 1", "đã cũ: số liệu đã đổi", "1.200", "!1.300", "ban=ky&amp;ky=2026-Q1&amp;tep=pdf")
	o.open("/thong-ke?ky=2026-Q1", nil, 200, "1.300", "!ký lần 1")
	o.open("/?ky=2026-04", nil, 200, `cần phát hành lại: <a href="/tong-hop?ban=ky&amp;ky=2026-Q1"`, "!<progress")
	live := o.open("/tong-hop?ky=2026-Q1", nil, 200, "Đây là số hiện nay", "/tong-hop.docx?ban=ky")
	if o.open(printLink(live), nil, 200) != first {
		t.Error("got another PDF after the correction, want the edition's")
	}
	o.open("/tong-hop.csv?ky=2026-Q1", nil, 200, ",1300,", "!,1200,")
	o.open("/tong-hop.csv?ky=2026-Q1&ban=ky", nil, 200, ",1200,", "!,1300,", "Theo bản đã ký lần 1", "Đủ số liệu: 2/3")
	o.open("/tong-hop.csv?ky=2026-Q1&ban=1&xa=99002", nil, 200, ",500,", "!,600,")
	if text := documenttest.Text(t, o.open("/tong-hop.docx?ky=2026-Q1&ban=ky", nil, 200)); !strings.Contains(text, "Số trẻ sinh là 1.200") || !strings.Contains(text, "bản đã ký lần 1") {
		t.Errorf("got the draft\n%s\nwant the 1.200 births of edition 1", text)
	}
	o.open("/co-quan/du-lieu-mo", nil, 200, `name="ban" value="ky"`, "cần phát hành lại")
	o.open("/co-quan/du-lieu-mo", url.Values{"year": {"2026-Q1"}, "do": {"draft"}}, 200, ",births,1300,")
	o.open("/co-quan/du-lieu-mo", url.Values{"year": {"2026-Q1"}, "do": {"draft"}, "ban": {"ky"}}, 200, ",births,1200,")
	o.open("/co-quan/du-lieu-mo", url.Values{"year": {"2026-Q1"}, "do": {"publish"}, "ban": {"ky"}, "incomplete": {"on"}}, 200)
	if list, err := opendata.Editions(w.Hub); err != nil || len(list) != 1 || list[0].Signed != 1 {
		t.Errorf("got the publications %+v, %v, want one from edition 1", list, err)
	}

	o.open("/tong-hop/da-ky?nam=2026", nil, 200, "Cần phát hành lại", "đủ số liệu 2/3")
	form = o.signingForm("2026-Q1", "Sau khi ký đã đổi", `value="Trần Thị Lan"`)
	o.open("/tong-hop/ky?ky=2026-Q1", form, 422, "Hãy ghi lý do")
	form.Set("ly-do", "Xã Thử 2 đính chính")
	o.open("/tong-hop/ky?ky=2026-Q1", form, 200, "Đã ký, lần 2", "Xã Thử 2 đính chính", "1.300", "!cần phát hành lại")
	o.open("/?ky=2026-Q1", nil, 200, "Báo cáo kỳ này đã ký, lần 2")
	o.open("/co-quan/du-lieu-mo", nil, 200, "lần 1, nhưng đã có lần 2", "!cần phát hành lại")
	old := o.open("/tong-hop?ky=2026-Q1&ban=1", nil, 200, "Đây là bản cũ", "1.200")
	if o.open(printLink(old), nil, 200) != first {
		t.Error("got another PDF of edition 1 after the reissue, want the same")
	}
	o.open("/tong-hop?ky=2026-Q1&ban=3", nil, 404, "chưa có bản ký ấy")
	o.open("/tong-hop.csv?ky=2026-Q1&ban=1&mau=01-DSX", nil, 404, "chưa có bản ký ấy")
}
