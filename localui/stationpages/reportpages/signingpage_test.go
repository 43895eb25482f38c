package reportpages_test

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// visibleText returns the text of a page's <main> that a reader sees with so many folds opened on the way to it.
func visibleText(t *testing.T, page pagetest.Response, clicks int) string {
	root, err := html.Parse(strings.NewReader(page.Body))
	if err != nil {
		t.Fatal(err)
	}
	var words []string
	var walk func(n *html.Node, clicks int)
	walk = func(n *html.Node, clicks int) {
		if n.Type == html.TextNode {
			words = append(words, strings.Fields(n.Data)...)
		}
		closed := n.Data == "details" && !slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "open" })
		for child := range n.ChildNodes() {
			if !closed || child.Data == "summary" {
				walk(child, clicks)
			} else if clicks > 0 {
				walk(child, clicks-1)
			}
		}
	}
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && n.Data == "main" {
			walk(n, clicks)
		}
	}
	return strings.Join(words, " ")
}

func TestSigningAYearIsShort(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 10, 1))
	c.sign("2026-10", "2026-11")
	c.annulDeath() // so that the form reissues both months
	check := func(path string, want ...string) {
		t.Helper()
		page := c.officer.Get(path)
		text := visibleText(t, page, 0)
		words := len(strings.Fields(text))
		t.Logf("%s: %d words", path, words)
		if words > 500 {
			t.Errorf("%s: got %d words, want at most 500: %s", path, words, text)
		}
		want = append(want, "Sổ mở ngày 01/10/2026", "Chưa đủ kỳ", "Ô để trống", "số liệu của xã chưa ghi", "Chưa đối chiếu danh sách", "03-DSX · Năm 2026")
		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("%s: got %s, want %q before unfolding", path, text, part)
			}
		}
		if got, want := visibleText(t, page, 1), visibleText(t, page, 9); got != want {
			t.Errorf("%s: got %d bytes of text within one click, want all %d", path, len(got), len(want))
		}
	}
	check("/thang/khoa?ky=2026-12&ky-chung=1", "phát hành lại luôn 2 báo cáo", "01-DSX · Tháng 12/2026: sinh 0, chết 0, dân số cuối kỳ 3")
	c.sign("2026-12", "2026-Q4")
	check("/thang/khoa?ky=2026")
}

func TestSigningAMonthShowsItsFigures(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 10, 1))
	if got, want := visibleText(t, c.officer.Get("/thang/khoa?ky=2026-10"), 0), "Cân đối dân số"; !strings.Contains(got, want) {
		t.Errorf("got %s, want %q before unfolding", got, want)
	}
}

func TestSigningWarnsOfAMonthWithoutAnySlip(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddSiblings()
	w.RecordConfirmed(population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Collaborator: 3, Date: pagetest.Day(2026, 1, 1)})
	b := w.Login("nam")
	omits(b.Get("/thang/khoa?ky=2027-01").MustContain("2 địa bàn chưa có phiếu thu tin"), t, "Không có gì vướng")
	b.SignReport("2027-01").MustContain("đã ký, lần 1")
}
