//go:build e2e

package hubpages_test

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/synthetic"
)

var periodLinks = regexp.MustCompile(`href="(/[^"]*)"`)

// The synthetic province's today is in July 2026.
func TestPagesAgreeOnThePeriod(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 2, Persons: 50, Months: 20, Signed: 1})
	for _, path := range []string{"/", "/tong-hop", "/pham-vi"} {
		o.open(path, nil, 200, `id="period">Tháng 06/2026`)
	}
	r, err := o.client.Get(o.site + "/tong-hop.csv")
	o.must(err)
	o.check("/tong-hop.csv", r, 200)
	if got := r.Header.Get("Content-Disposition"); !strings.Contains(got, "2026-07") {
		t.Errorf("got the file %s, want that of 2026-07", got)
	}

	const shown = "ky=2026-03&amp;mau=01-DSX"
	o.open("/tong-hop?tu=3/2026&mau=01-DSX", nil, 200, "/tong-hop.pdf?"+shown, "/tong-hop.xlsx?"+shown, "/tong-hop.docx?"+shown, "/tong-hop.csv?"+shown,
		`name="ky" value="2026-03"`, `name="mau" value="01-DSX"`, "!<select",
		`href="/?ky=2026-03"`, `href="/bao-cao-giay?ky=2026-03"`, `href="/ke-hoach?nam=2026"`)
	o.open("/?ky=2026-03", nil, 200, `href="/tong-hop?ky=2026-03&amp;ban=ky"`, `name="ky" value="2026-03"`)
	o.open("/chat-luong/chuong-trinh?nam=2025", nil, 200, "chuong-trinh.xlsx?nam=2025", "chuong-trinh.docx?nam=2025")
	o.open("/tong-hop?lang=en", nil, 200, "2 of 2 communes", "!Toàn tỉnh", "!xã, phường có sổ", "!xã, phường của")

	// Neither the picker nor the menu leads to a period that a page refuses. Forms of quarters and years begin in 2026.
	seen := make(map[string]bool)
	for _, path := range []string{"/", "/?ky=2026-Q1", "/ke-hoach?nam=2025", "/ke-hoach?nam=2027"} {
		for _, m := range periodLinks.FindAllStringSubmatch(o.open(path, nil, 200), -1) {
			href := html.UnescapeString(m[1])
			if !seen[href] && (strings.Contains(href, "?ky=") || strings.Contains(href, "?nam=")) {
				seen[href] = true
				o.open(href, nil, 200)
			}
		}
	}
}
