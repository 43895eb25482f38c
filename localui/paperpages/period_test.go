//go:build e2e

package paperpages_test

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"tramxa/replication/province/provincetest"
)

func TestListOpensTheDueMonth(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	c.get("/", "12/2026")
	c.get("/bao-cao-giay", "Tháng 12/2026 ▾")
	if got, want := c.field("ky"), "ky=2026-12"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEveryActionKeepsThePeriod(t *testing.T) {
	c := newClerk(t, provincetest.Empty(t, 2, january))
	c.post(formPath, "xa=99001&ky=2026-07&so.1=12", 200, "Tháng 07/2026 ▾")
	picker := regexp.MustCompile(`(?s)<div class="period">.*?rel="next"[^>]*>`)
	choices := regexp.MustCompile(`href="([^"]+)"`).FindAllStringSubmatch(picker.FindString(c.page), -1)
	if len(choices) < 12+4+1 {
		t.Errorf("got %d periods to choose from, want at least those of 2026", len(choices))
	}
	for _, m := range choices {
		c.get(html.UnescapeString(m[1]))
	}

	period := regexp.MustCompile(`ky=([\w-]*)|name="ky" value="([^"]*)"`)
	for _, path := range []string{"?ky=2026-07", "/nhap?xa=99001&ky=2026-07", "/doi-chieu?xa=99001&ky=2026-07"} {
		c.get("/bao-cao-giay" + path)
		uses := period.FindAllStringSubmatch(picker.ReplaceAllString(c.page[strings.Index(c.page, "<main"):], ""), -1)
		if len(uses) < 2 {
			t.Errorf("%s: got %d links and forms with a period, want several", path, len(uses))
		}
		for _, m := range uses {
			if got := m[1] + m[2]; got != "2026-07" {
				t.Errorf("%s: got the period %q, want 2026-07", path, got)
			}
		}
	}
}
