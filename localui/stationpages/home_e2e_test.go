//go:build e2e

package stationpages_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/synthetic"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/stationstatus"
)

// openAs opens a page in a 1366×768 screen's viewport, as a user who has an account.
func openAs(t *testing.T, b *browsertest.Browser, w *pagetest.Station, login, path string) *browsertest.Tab {
	t.Helper()
	token, _, err := w.Auth.Login(t.Context(), login, pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	t.Cleanup(srv.Close)
	h := b.Open("")
	h.SetViewport(1366, 650)
	h.Go(srv.URL + path)
	h.WaitLoaded()
	return h
}

// The home page needs no scrolling and has few words, from the empty book to the first signed month.
func TestHomeFitsOneScreen(t *testing.T) {
	const maxWords = 260 // with the menu; a word is a syllable or a number
	browser := browsertest.Start(t, browsertest.Options{})
	check := func(w *pagetest.Station, state, login string) {
		t.Helper()
		h := openAs(t, browser, w, login, "/")
		h.WaitPage("/", ".today .columns")
		height, _ := strconv.Atoi(h.Eval(`String(document.documentElement.scrollHeight)`))
		words, _ := strconv.Atoi(h.Eval(`String(document.body.innerText.match(/\S*[\p{L}\p{N}]\S*/gu).length)`))
		t.Logf("%s, %s: %d px, %d words", state, login, height, words)
		if height != 650 || words == 0 || words > maxWords {
			t.Errorf("%s, %s: got %d px and %d words, want 650 px and at most %d words:\n%s", state, login, height, words, maxWords, h.Eval(`document.body.innerText`))
		}
		if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
			h.Screenshot(filepath.Join(dir, "home-"+state+"-"+login+".png"))
		}
		h.CheckAccessibility("home")
		h.SetViewport(360, 740)
		if got := h.Eval(`String(document.documentElement.scrollWidth)`); got != "360" {
			t.Errorf("%s, %s: got a width of %s px on a phone, want 360", state, login, got)
		}
	}
	var restored atomic.Bool
	w := pagetest.New(t, pagetest.WithLists, pagetest.WithSlips, func(w *pagetest.Station, o *stationpages.Options) {
		o.Maintenance.Backups = pagetest.FakeBackups{}
		o.Status = func() stationstatus.Status {
			st := w.Status()
			if restored.Load() {
				st.Line, st.Stopped, st.Left = stationstatus.LineStopped, stationstatus.StoppedCopy, 3
			}
			return st
		}
	}).WithUsers()
	head := w.Login("huong")
	w.AddAccount("nam")
	w.AddAccount("kiem")
	w.AddAccount("tho")
	check(w, "empty", "huong")

	var file strings.Builder
	commune := synthetic.New(synthetic.Options{Seed: 1, Persons: 600, Start: pagetest.Day(2027, 2, 1), Unit: 23764, Errors: synthetic.ErrorRates{Duplicate: 0.01}})
	if _, _, err := commune.WriteCSV(&file, synthetic.CSVOptions{}); err != nil {
		t.Fatal(err)
	}
	head.UploadList("/nhap", "so.csv", file.String()).Is(http.StatusOK)
	head.WaitForTask(head.Post("/nhap/vao", nil)).MustContain("Đã nhập vào sổ")
	head.Get("/nguoi-trung")
	for _, login := range []string{"huong", "nam", "kiem"} {
		check(w, "imported", login)
	}
	head.SignReport("2027-02").Is(http.StatusOK)
	check(w, "signed", "nam")
	restored.Store(true)
	check(w, "restored", "nam")

	w = pagetest.New(t, pagetest.WithSlips, func(_ *pagetest.Station, o *stationpages.Options) { o.Practice, o.PracticeOf = true, stubPractice{} }).WithUsers()
	w.AddFamily()
	w.AddAccount("nam")
	check(w, "practice", "nam")
}

// A member's forms are out of sight until Tab or the pointer reaches them, and Enter opens one.
func TestMembersFormsInABrowser(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.AddAccount("nam")
	h := openAs(t, browsertest.Start(t, browsertest.Options{}), w, "nam", "/ho/"+ids[0].String())
	const menu = `document.querySelector(".record > div").offsetHeight > 100 ? "open" : "closed"`
	h.Until(menu, "closed")
	h.Click(".record .btn")
	h.Until(menu, "open")
	h.Click("h1")
	h.Until(menu, "closed")
	h.Eval(`document.querySelector("a[href$='/suc-khoe']").focus()`)
	h.Press("Tab")
	h.Until(menu, "open")
	h.CheckAccessibility("household")
	h.Press("Enter")
	h.WaitPage("/ghi/tranh-thai", "#form")
	h.Until(`location.search`, ids[2].String())
}

// The table's scrolling box must not clip the events of its last row.
func TestRowEventsInABrowser(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.AddAccount("nam")
	browser := browsertest.Start(t, browsertest.Options{})
	for _, path := range []string{"/ho/" + ids[0].String(), "/tim?q=nguyen"} {
		h := openAs(t, browser, w, "nam", path)
		h.Click(".events:has([href$='" + ids[3].String() + "']) summary")
		h.Until(`String(document.querySelector(".scroll").scrollHeight - document.querySelector(".scroll").clientHeight < 2)`, "true")
		h.CheckAccessibility("row events")
		h.Click(".events[open] [href^='/ghi/chet']")
		h.WaitPage("/ghi/chet", "#form")
		h.Until(`location.search`, ids[3].String())
	}
}

// After "save and next", the note that the previous form was saved goes when the script refuses a field.
func TestSavedNoteYieldsToARefusal(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.AddAccount("nam")
	h := openAs(t, browsertest.Start(t, browsertest.Options{}), w, "nam", "/ghi/chet?nguoi="+ids[1].String()+"&saved="+pagetest.FormatSeq(w.LastSeq()))
	const note = `getComputedStyle(document.querySelector(".note.good")).visibility`
	h.Until(note, "visible")
	h.WaitFocus("[name=date]")
	h.Write("31022027")
	h.Press("Enter")
	h.Until(`String(!!document.querySelector(".finding.hard"))`, "true")
	h.Until(note, "hidden")
}

// BenchmarkHome measures the home page of a large commune that has signed no month yet.
func BenchmarkHome(b *testing.B) {
	w := pagetest.New(b, pagetest.WithLists, pagetest.WithSlips).WithUsers()
	user := w.Login("nam")
	var file strings.Builder
	file.WriteString("Thôn;Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh\n")
	family := strings.Fields("Nguyễn Trần Lê Phạm Hoàng Phan Vũ Đặng Bùi Đỗ Hồ Ngô Dương")
	given := strings.Fields("An Bình Chi Dũng Giang Hà Hải Hòa Khánh Lâm Linh Minh Nga Phúc Quý Sơn Tâm Thanh Uyên Vân Xuân Yến Đức")
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 27000 {
		member := []string{"Chủ hộ;Nam", "Vợ;Nữ", "Con;Nam", "Con;Nữ"}[i%4]
		year := 1965 + i%4/2*38 + random.IntN(18)
		fmt.Fprintf(&file, "Thôn %d;%d;%s %s %s;%s;%d/%d/%d\n", 1+i/540, 1+i%540/4, family[random.IntN(len(family))],
			given[random.IntN(len(given))], given[random.IntN(len(given))], member, 1+random.IntN(28), 1+random.IntN(12), year)
	}
	user.UploadList("/nhap", "sổ.csv", file.String()).Is(http.StatusOK)
	user.WaitForTask(user.Post("/nhap/vao", nil)).MustContain("Đã nhập vào sổ")
	user.Get("/nguoi-trung")
	user.Get("/").MustContain("buoc-sheets")
	b.Run("unchanged", func(b *testing.B) {
		for b.Loop() {
			user.Get("/").Is(http.StatusOK)
		}
	})
	b.Run("after an entry", func(b *testing.B) {
		for value := uint64(1); b.Loop(); value++ {
			w.RecordConfirmed(population.FiguresGiven{Period: population.MonthPeriod(2027, 3), Figures: []population.Figure{{What: 1, Value: value}}})
			user.Get("/").Is(http.StatusOK)
		}
	})
}
