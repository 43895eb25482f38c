//go:build e2e

package slippages_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// openAsOfficer opens path at 1366×768. The server does not handle posts while posts is locked.
func openAsOfficer(t *testing.T, w *pagetest.Station, path string) (h *browsertest.Tab, posts *sync.RWMutex) {
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	pages, posts := pagetest.WithSession(w.Pages, token, nil), new(sync.RWMutex)
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			posts.RLock()
			defer posts.RUnlock()
		}
		pages.ServeHTTP(rw, r)
	}))
	t.Cleanup(srv.Close)
	h = browsertest.Start(t, browsertest.Options{}).Open("")
	h.SetViewport(1366, 768)
	h.Go(srv.URL + path)
	return h, posts
}

// TestEightSlipsToASignedMonth counts the input for eight slips of four rows, from their list to
// the signed report. The typist does not wait for a row to be saved.
func TestEightSlipsToASignedMonth(t *testing.T) {
	const mostKeys, mostClicks, mostWords, mostControls = 274, 1, 110, 30
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	names, opened := strings.Fields("An Bình Cúc Dũng Đào Giang Hà Khoa"), pagetest.Day(2027, 2, 1)
	for i, name := range names {
		if i > 0 {
			w.MustRecord(2, population.AreaDefined{Number: uint32(i + 1), Unit: 23764, Hamlet: "Thôn 1", Date: opened})
		}
		for j, year := range []int{1990, 1988, 1950} {
			family := []string{"Lê", "Võ", "Hồ"}[j]
			man := pagetest.Resident(family+" Văn "+name, population.RelHead, population.Male, year)
			woman := pagetest.Resident(family+" Thị "+name, population.RelSpouse, population.Female, year+2)
			man.Marital, woman.Marital = population.Married, population.Married
			w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(uint32(i + 1)),
				Number: population.HouseholdNumber{Number: uint32(j + 1)}, Date: opened, Members: []population.Member{man, woman}})
		}
	}
	h, _ := openAsOfficer(t, w, "/phieu-thu-tin")
	h.WaitFocus("tbody a")
	h.BeginStep("eight slips")
	h.Press("Enter")
	for i, name := range names {
		h.WaitPage("/phieu-thu-tin/2027-02/"+w.AreaID(uint32(i+1)).String(), "#f1")
		h.WaitLoaded()
		h.WaitFocus("[form=f1][name=ho]")
		if i == 0 {
			for expression, most := range map[string]int{
				`[...document.querySelectorAll("main :is(input, select, button, a, summary)")].filter((e) => e.checkVisibility()).length`: mostControls,
				`[...document.querySelectorAll("select")].reduce((text, s) => text.replace(s.innerText, ""), document.querySelector("main").innerText)
					.split(/\s+/).filter((word) => /[\p{L}\d]/u.test(word)).length`: mostWords,
				`document.documentElement.scrollHeight`: 768,
			} {
				if got, err := strconv.Atoi(h.Eval("String(" + expression + ")")); err != nil || got > most {
					t.Errorf("empty slip: %s: got %d, %v, want at most %d", expression, got, err, most)
				}
			}
			h.CheckAccessibility("empty slip")
		}
		tables := map[int][]string{1: {"1|Lê Bảo " + name + "|#1|5"}, 7: {"2||13|#5"}, 11: {"3|1|18", "3|2|18"}}
		for no := 1; no < 11; no++ {
			typeTable(h, tables[no]...)
			h.Press("Enter")
		}
		typeTable(h, tables[11]...)
		h.Press("Ctrl+Enter", "Enter")
	}
	h.WaitPage("/phieu-thu-tin", ".main-act")
	h.WaitFocus(".main-act")
	h.Press("Enter")
	h.WaitPage("/thang/khoa", "form[action='/thang/khoa'] .danger")
	h.Click("form[action='/thang/khoa'] .danger")
	h.Until(`document.querySelector("h1").innerText`, "đã ký, lần 1")

	sum := h.TotalInput()
	t.Logf("%d keys, %d typed characters, %d clicks", sum.Keys, sum.Typed, sum.Clicks)
	if sum.Keys > mostKeys || sum.Clicks > mostClicks {
		t.Errorf("got %d keys and %d clicks, want at most %d and %d", sum.Keys, sum.Clicks, mostKeys, mostClicks)
	}
	w.View(func(v *register.View) {
		got := 0
		err := v.EntriesOfPeriod(population.PeriodOf(opened), func(population.LiveEntry) bool { got++; return true },
			population.KindBirth, population.KindContraceptionStarted, population.KindHealthChecked)
		if want := 4 * len(names); err != nil || got != want {
			t.Errorf("got %d events, %v, want %d", got, err, want)
		}
	})
	if lines := h.ConsoleMessages(); len(lines) > 0 {
		t.Errorf("got console messages %s, want none", lines)
	}
}

// The script approves nothing that is unsaved, and no warning that came after the key or in the background.
func TestScriptDoesNotConfirmUnseenWarnings(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	head, at := w.Login("huong"), w.SlipURL()
	head.Post(at, birthRow("a")).Is(200)
	h, posts := openAsOfficer(t, w, at)
	records := w.LastSeq()
	h.WaitFocus("[form=f1][name=ho]")

	h.Click(`.jump a[href="?bang=3"]`)
	h.WaitFocus("[form=f3][name=ho]")
	h.Write("12")
	h.Click("#s-approve button")
	h.Until(`document.querySelector("#s-message").innerText`, "Còn dòng chưa lưu")
	h.WaitFocus("[form=f3][name=ho]")
	h.Eval(`document.activeElement.value = ""`)

	h.Click(`.jump a[href="?bang=1"]`)
	h.Until(`"hidden " + document.querySelector("#b3").hidden`, "hidden true")
	func() {
		posts.Lock()
		defer posts.Unlock()
		typeTable(h, "12|Lê Tuệ Nhi|#2|13")
		h.Eval(`document.activeElement.value = ""`) // no total
		h.Press("Ctrl+Enter", "Enter")
	}()
	h.WaitFocus("#ly-do")
	h.Until(`document.querySelector("#s-warnings").innerText`, "Bảng 1 dòng 2")
	h.CheckAccessibility("slip with a warning")

	h.Click("[form=f1][name=ho]")
	head.Post(at, birthRow("c")).Is(200)
	h.Until(`document.querySelector("#s-warnings").innerText`, "Bảng 1 dòng 3")
	h.Click("#s-approve button")
	h.Until(`document.querySelector("#s-message").innerText`, "Chưa duyệt")
	if got := w.LastSeq(); got != records {
		t.Fatalf("got %d new records, want 0", got-records)
	}
	h.WaitFocus("#ly-do")
	h.Write("sinh ba")
	h.Press("Enter")
	h.Until(`document.querySelector(".note.good").innerText`, "Đã duyệt")
}

func TestPaperTotalIsSavedWithoutEnter(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	head, at := w.Login("huong"), w.SlipURL()
	head.Post(at, birthRow("a")).Is(200)
	h, posts := openAsOfficer(t, w, at)
	h.WaitFocus("[form=f1][name=ho]")
	records := w.LastSeq()
	typeAndClick := func(total, target string) {
		posts.Lock()
		defer posts.Unlock()
		h.Click("#g1")
		h.Eval(`document.activeElement.value = ""`)
		h.Write(total)
		h.Click(target)
	}

	typeAndClick("3", "#s-end summary")
	h.Until(`document.querySelector("#s-end").innerText`, "trên giấy 3 dòng")
	h.Until(`document.querySelector("#s-end").innerText`, "Nộp phiếu")
	h.Click("#s-end summary")

	typeAndClick("2", "#s-approve button")
	h.Until(`document.querySelector("#s-end").innerText`, "trên giấy 2 dòng")
	if got := w.LastSeq(); got != records {
		t.Fatalf("with a row missing: got %d new records, want 0", got-records)
	}

	typeAndClick("1", "#s-approve button")
	h.Until(`document.querySelector(".note.good").innerText`, "Đã duyệt")
	head.Get(at).MustContain(`id="g1" name="giay" value="1"`)
}

// An approval that waits for the clerk's last input covers that input, and nothing that another user saved.
func TestWaitingApprovalCoversNoUnseenRow(t *testing.T) {
	countAndClick := func(h *browsertest.Tab) {
		h.Click("#g1")
		h.Write("1")
		h.Click("#s-approve button")
	}
	countAndEnter := func(h *browsertest.Tab) {
		h.Click("#g1")
		h.Write("1")
		h.Press("Ctrl+Enter", "Enter")
	}
	rowAndEnter := func(h *browsertest.Tab) {
		typeTable(h, "12|Lê Tuệ Nhi|#2|13")
		h.Press("Ctrl+Enter", "Enter")
	}
	birth, method := birthRow("a"), pagetest.SlipRow("7", "b", "ho", "12", "nguoi", "2", "method", "1", "date", "27")
	for _, c := range []struct {
		name         string
		seen, unseen url.Values
		approve      func(*browsertest.Tab)
	}{
		{"count and click", birth, method, countAndClick},
		{"count and Enter", birth, method, countAndEnter},
		{"row and Enter", nil, method, rowAndEnter},
		{"no other user", nil, nil, rowAndEnter},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := pagetest.New(t, pagetest.WithSlips).WithUsers()
			w.AddFamily()
			head, at := w.Login("huong"), w.SlipURL()
			if c.seen != nil {
				head.Post(at, c.seen).Is(200)
			}
			h, posts := openAsOfficer(t, w, at)
			h.WaitFocus("[form=f1][name=ho]")
			records := w.LastSeq()
			if c.unseen != nil {
				head.Post(at, c.unseen).Is(200)
				h.Until(`document.querySelector("#b7").innerText`, "27/02/2027") // or the button might move during the click
			}
			func() {
				posts.Lock()
				defer posts.Unlock()
				c.approve(h)
			}()
			if c.unseen != nil {
				h.Until(`document.querySelector("#s-message").innerText`, "Chưa duyệt")
				if got := w.LastSeq(); got != records {
					t.Fatalf("got %d new records, want 0", got-records)
				}
				h.WaitLoaded()
				h.Click("#s-approve button")
			}
			h.Until(`document.querySelector(".note.good").innerText`, "Đã duyệt")
		})
	}
}

// On a slow PC, the clerk can send a form before its page has finished loading.
func TestApprovalSurvivesTheEndOfLoading(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	w.Login("huong").Post(w.SlipURL(), birthRow("a")).Is(200)
	h, _ := openAsOfficer(t, w, w.SlipURL())
	h.WaitFocus("[form=f1][name=ho]")
	h.Until(`document.readyState`, "complete")
	h.Write("1") // a page with input checks the login before it sends a form
	h.Eval(`document.activeElement.value = ""`)
	h.Eval(`document.querySelector("#s-approve button").click(), dispatchEvent(new PageTransitionEvent("pageshow"))`)
	h.Until(`document.querySelector(".note.good").innerText`, "Đã duyệt")
}

// Saving an edit that changes nothing must not let a waiting approval cover another user's row instead.
func TestWaitingApprovalAfterEdit(t *testing.T) {
	for name, other := range map[string]bool{"unchanged, with another user": true, "changed, alone": false} {
		t.Run(name, func(t *testing.T) {
			w := pagetest.New(t, pagetest.WithSlips).WithUsers()
			w.AddFamily()
			head, at := w.Login("huong"), w.SlipURL()
			h, posts := openAsOfficer(t, w, at)
			h.WaitFocus("[form=f1][name=ho]")
			typeTable(h, "12|Lê Tuệ Nhi|#2|13")
			h.Until(`String(!!document.querySelector("#b1 tbody[id] a[href*=sua]"))`, "true")
			h.Click("#b1 tbody[id] a[href*=sua]")
			h.Until(`location.search`, "sua")
			h.WaitLoaded()
			h.Click(`[form=f1][name="child.name"]`)
			if other {
				head.Post(at, pagetest.SlipRow("7", "b", "ho", "12", "nguoi", "2", "method", "1", "date", "27")).Is(200)
			} else {
				h.Press("Shift+Tab", "Tab") // selects the text
				h.Write("Lê Tuệ Nhiên")
			}
			records := w.LastSeq()
			func() {
				posts.Lock()
				defer posts.Unlock()
				h.Press("Ctrl+Enter", "Ctrl+Enter", "Enter")
			}()
			if !other {
				h.Until(`document.querySelector(".note.good").innerText`, "Đã duyệt")
				head.Get(at).MustContain("Lê Tuệ Nhiên")
				return
			}
			h.Until(`document.querySelector("#s-message").innerText`, "Chưa duyệt")
			if got := w.LastSeq(); got != records {
				t.Errorf("got %d new records, want 0", got-records)
			}
		})
	}
}

// The footer only links to a warning, so the row must be in view when the user gives her reason.
func TestFinishingScrollsToTheWarning(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	head, at := w.Login("huong"), w.SlipURL()
	head.Post(at, birthRow("a")).Is(200)
	head.Post(at, birthRow("b")).Is(200)
	for _, table := range []string{"2", "3", "5", "6", "7", "8"} {
		head.Post(at, url.Values{"viec": {"tong"}, "bang": {table}, "giay": {"1"}}).Is(200)
	}
	const inView = `String(((box) => box.top >= document.querySelector(".jump").getBoundingClientRect().bottom - 1 &&
		box.bottom <= document.querySelector(".slip-foot").getBoundingClientRect().top)(document.querySelector("#r1 .finding").getBoundingClientRect()))`
	h, _ := openAsOfficer(t, w, at+"?bang=8")
	h.WaitFocus("[form=f8][name=ho]")
	h.Until(inView, "false")
	h.Press("Ctrl+Enter")
	h.WaitFocus("#ly-do")
	h.Until(inView, "true")
	h.Write("sinh đôi")
	h.Until(inView, "true")
}
