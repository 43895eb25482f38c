package localui_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/exchange/notice"
	"tramxa/localui/stationpages"
)

// withNotice has something of the province lie at the station.
func withNotice(w *world, o *stationpages.Options) {
	board, err := notice.Open(w.t.TempDir())
	if err != nil {
		w.t.Fatal(err)
	}
	letter, err := notice.Notice{Title: "Tập huấn <mới>", Text: "Thứ ba tới, 8 giờ, tại Chi cục.\nMang theo sổ.", By: "Chi cục Dân số"}.Marshal()
	if err != nil {
		w.t.Fatal(err)
	}
	if err := board.Take(start, letter); err != nil {
		w.t.Fatal(err)
	}
	o.Notices = board
}

// TestAProvinceHasSomethingToSay: its notice stands on the first page until somebody who
// works with the book has read it.
func TestAProvinceHasSomethingToSay(t *testing.T) {
	w := newWorld(t, withNotice).withUsers()
	page := w.as("kiem").get("/").is(http.StatusOK).has("Tập huấn &lt;mới&gt;", "<p>Mang theo sổ.</p>", "Chi cục Dân số")
	if strings.Contains(page.body, `action="/thong-bao"`) {
		t.Error("who only looks can take it off the page")
	}
	b := w.as("nam")
	id := regexp.MustCompile(`action="/thong-bao"><input type="hidden" name="id" value="(\w+)"`).FindStringSubmatch(b.get("/").is(http.StatusOK).body)
	if id == nil {
		t.Fatal("it cannot be marked as read")
	}
	if page := b.post("/thong-bao", url.Values{"id": {id[1]}}).is(http.StatusOK); strings.Contains(page.body, "Tập huấn") {
		t.Error("it was read and is still there")
	}
}
