//go:build e2e

package slippages_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// Another user's rows appear without disturbing the input, and a row that could not be saved
// stays on the page until it is.
func TestSlipWithTwoUsersAndNetworkFailure(t *testing.T) {
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	homes(w, 20, 2)
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	var broken atomic.Bool
	pages, head, at := pagetest.WithSession(w.Pages, token, nil), w.Login("huong"), w.SlipURL()
	var beside atomic.Bool // the other one has the slip open too
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if beside.Load() && r.URL.Path == at+"/ai" {
			head.Get(r.URL.Path)
		}
		if broken.Load() && r.Method == http.MethodPost {
			http.Error(rw, "gone", http.StatusBadGateway)
			return
		}
		pages.ServeHTTP(rw, r)
	}))
	defer srv.Close()
	h.Go(srv.URL + at)
	h.WaitFocus("[form=f1][name=ho]")
	h.Write("20")
	h.Press("Tab")
	h.Write("Siu Bl") // half a name, when the other's row comes
	beside.Store(true)
	head.Post(at, pagetest.SlipRow("3", "hers", "ho", "21", "nguoi", "1", "date", "6")).Is(200)
	h.Until(`document.querySelector("#r3").innerText`, "Rơ Mah Chuêh")
	h.Until(`document.querySelector("#s-who").innerText`, "Nguyễn Thị Hương cũng đang mở phiếu này")
	h.WaitFocus("[form=f1][name='child.name']")
	h.Write("in")
	broken.Store(true)
	h.Press("Ctrl+Enter")
	h.Until(`document.querySelector(".pending .lost").innerText`, "Chưa lưu được")
	broken.Store(false)
	h.Click(".pending .lost button")
	h.Until(`document.querySelector("#r1").innerText`, "Siu Blin")
	h.Until(`document.querySelectorAll(".pending tr").length + ""`, "0")
}

// The meeting sheet lists the recorded entries and the open questions. If TRAMXA_SHOTS names a
// directory, the test saves a screenshot there.
func TestMeetingSheet(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	ids := w.AddFamily()
	homes(w, 20, 6)
	homes(w, 50, 1)
	member := func(home uint32, n int) (id population.ID) {
		w.View(func(v *register.View) {
			id = v.Members(v.HouseholdAt(v.AreaByNumber(1), population.HouseholdNumber{Number: home}))[n]
		})
		return id
	}
	wife := func(home uint32) population.ID { return member(home, 1) }
	w.MustRecord(2, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: population.RelChild, Facts: population.Facts{Name: "Gái", Sex: population.Female, Born: pagetest.Day(2027, 2, 5), Mother: ids[2], Residence: 1}}})
	w.MustRecord(2, population.PregnancyNoticed{Person: wife(20), Date: pagetest.Day(2027, 2, 3), Due: pagetest.Day(2027, 8, 20), Order: 1})
	w.MustRecord(2, population.ContraceptionStarted{Person: wife(21), Date: pagetest.Day(2026, 12, 10), Method: 6, How: 1}, population.ContraceptionStarted{Person: wife(22), Date: pagetest.Day(2027, 1, 10), Method: 6, How: 1})
	w.MustRecord(2, population.ContraceptionStarted{Person: wife(23), Date: population.Date{Year: 2016}, Method: 1, How: 3}, population.ContraceptionStarted{Person: wife(24), Date: pagetest.Day(2025, 1, 5), Method: 7, How: 3})
	page := w.Login("nam").Get("/phieu-thu-tin/2027-02/giao-ban").Is(200).
		MustContain("Tờ giao ban 03/2027", "Gái: Sinh 05/02/2027", "sinh 05/02/2027, đã đặt tên gì?", "dự sinh 20/08/2027: có gì thay đổi?", "Thuốc tiêm tránh thai từ 10/12/2026", "Vòng tránh thai từ 2016", "Người cao tuổi chưa khám trong năm (1)", "Rơ Mah Blin · 1950")
	for _, not := range []string{"10/01/2027", "Thuốc cấy"} {
		if strings.Contains(page.Body, not) {
			t.Errorf("it asks about %s", not)
		}
	}
	if strings.Contains(w.Login("nam").Get("/phieu-thu-tin/2027-01/giao-ban").Is(200).Body, "Lập hộ") {
		t.Error("households taken into a new book are told as news")
	}
	if last := w.AccessLog[len(w.AccessLog)-1]; !strings.HasPrefix(last, "health") {
		t.Errorf("kept in the access log: %s", last)
	}
	w.MustRecord(2, population.HealthChecked{Person: member(50, 0), Date: pagetest.Day(2027, 3, 1), What: 4})
	if strings.Contains(w.Login("nam").Get("/phieu-thu-tin/2027-02/giao-ban").Is(200).Body, "Người cao tuổi") {
		t.Error("it asks for a check that was done")
	}
	w.Login("kiem").Get("/phieu-thu-tin/2027-02/giao-ban").Is(403)
	if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
		token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
		if err != nil {
			t.Fatal(err)
		}
		srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
		defer srv.Close()
		h := browsertest.Start(t, browsertest.Options{}).Open(srv.URL + "/phieu-thu-tin/2027-02/giao-ban")
		h.SetViewport(1100, 800)
		h.WaitLoaded()
		h.Screenshot(filepath.Join(dir, "slip-6-meeting.png"))
	}
}

// TestASlipByKeysAlone enters 15 rows by keyboard and counts the keys. If TRAMXA_SHOTS names a
// directory, it saves screenshots there.
func TestASlipByKeysAlone(t *testing.T) {
	const mostKeys = 15.3 // per row, including names
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	homes(w, 20, 15)
	homes(w, 50, 1)
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	var stall atomic.Bool // the page is told of new rows, and its request for them gets no answer
	pages := pagetest.WithSession(w.Pages, token, nil)
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch {
		case stall.Load() && strings.HasSuffix(r.URL.Path, "/ai"):
			fmt.Fprint(rw, `{"lines": 999, "who": "stalled"}`)
		case stall.Load() && r.Method == http.MethodGet && r.URL.Path == w.SlipURL():
			<-r.Context().Done()
		default:
			pages.ServeHTTP(rw, r)
		}
	}))
	defer srv.Close()
	defer srv.CloseClientConnections()
	shot := func(name string) {
		if dir := os.Getenv("TRAMXA_SHOTS"); dir != "" {
			h.WaitLoaded()
			h.Screenshot(filepath.Join(dir, name+".png"))
		}
	}
	h.SetViewport(1366, 768)
	h.Go(srv.URL + "/phieu-thu-tin?ky=2027-02")
	h.WaitPage("/phieu-thu-tin", "a[autofocus]")
	shot("slip-0-list")
	h.Press("Enter")
	h.WaitPage(w.SlipURL(), "#f1")
	h.WaitFocus("[form=f1][name=ho]")
	shot("slip-1-empty")
	h.BeginStep("15 rows")
	typed := 0
	for _, table := range []struct {
		no   int
		rows []string
	}{
		{1, []string{"20|Siu Blin|#1|5", "21|Gái|#2|6", "22|Siu Thơ|#2|7"}},
		{2, []string{"20||8|#1", "21||9|#1"}},
		{3, []string{"25|1|10"}},
		{4, []string{"26|Lê Thị Đào||#3|#2|2008||||11|Pleiku"}},
		{5, []string{"27|*|12|Pleiku"}},
		{6, []string{"28|2|#4|Ksor H'Nga|1"}},
		{7, []string{"29||13|#5", "30||14|#1"}},
		{8, []string{"31||15|#5"}},
		{9, []string{"32||16|#1|1"}},
		{10, []string{"33||17|#1"}},
		{11, []string{"50||18"}},
		{12, nil},
	} {
		h.WaitFocus(fmt.Sprintf("[form=f%d][name=ho]", table.no))
		typeTable(h, table.rows...)
		h.Press("Enter")
		typed += len(table.rows)
		if table.no == 1 {
			h.Until(`document.querySelectorAll("#r1 > tr:not(.doubts)").length + " " + document.querySelectorAll(".pending tr").length`, "3 0")
			shot("slip-2-births")
		}
	}
	h.Until(`document.querySelectorAll("tbody[id] > tr:not(.doubts)").length + " " + document.querySelectorAll(".pending tr").length`, fmt.Sprint(typed, " 0"))
	h.Until(`document.querySelector("#n11").innerText`, "✓")
	sum := h.TotalInput()
	keys := float64(sum.Keys+sum.Typed) / float64(typed)
	t.Logf("%.1f keys a row", keys)
	if keys > mostKeys || sum.Clicks > 0 {
		t.Errorf("%.1f keys a row and %d clicks", keys, sum.Clicks)
	}
	shot("slip-3-typed")
	if hard := h.Eval(`[...document.querySelectorAll(".finding.hard")].map((f) => f.innerText).join("; ")`); hard != "" {
		t.Errorf("the rules refuse: %s", hard)
	}
	stall.Store(true)
	h.Eval(`dispatchEvent(new Event("keydown"))`) // a page that is left alone stops asking
	h.Until(`document.querySelector("#s-who").textContent`, "stalled")
	h.WaitFocus("#ly-do")
	h.Press("Enter", "Enter") // no reason, then the button
	h.WaitPage("/phieu-thu-tin", ".note.good")
	shot("slip-4-approved")
	if lines := h.ConsoleMessages(); len(lines) > 0 {
		t.Errorf("the console has %s", lines)
	}
}

// A typed code chooses the item that has it, whichever item was chosen before.
func TestTypedCodeChoosesItsItem(t *testing.T) {
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	ids := w.AddFamily()
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	for _, path := range []string{w.SlipURL(), "/ghi/sinh?ho=" + ids[0].String()} {
		h.Go(srv.URL + path)
		h.WaitLoaded()
		h.Eval(`window.list = document.querySelector("select[name$=ethnicity]"); list.closest("details")?.setAttribute("open", "")
			list.addEventListener("keydown", (e) => Object.defineProperty(e, "timeStamp", {value: 0})); ""`) // a busy machine adds no pause
		for _, code := range []string{"1", "1", "10", "2", "2", "11", "22", "1", "54", "5"} {
			h.Eval(`list.blur(); list.focus(); ""`)
			h.Press(strings.Split(code, "")...)
			if got := h.Eval(`list.value`); got != code {
				t.Errorf("%s: got the code %s, want %s", path, got, code)
			}
		}
	}
}

func TestTypedLineTicksOneMember(t *testing.T) {
	h := browsertest.Start(t, browsertest.Options{}).Open("")
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	members := []population.Member{pagetest.Resident("Lê Văn An", population.RelHead, population.Male, 1950)}
	for i := range 11 {
		members = append(members, pagetest.Resident("Lê Văn "+string(rune('B'+i))+"a", population.RelChild, population.Male, 1975+2*i))
	}
	w.OpenHousehold(1, members...)
	var home population.ID
	w.View(func(v *register.View) { home = v.HouseholdAt(v.AreaByNumber(1), population.HouseholdNumber{Number: 1}) })
	w.AddAccount("nam")
	token, _, err := w.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(pagetest.WithSession(w.Pages, token, nil))
	defer srv.Close()
	h.Go(srv.URL + "/ghi/chuyen-di?ho=" + home.String())
	h.WaitLoaded()
	h.Eval(`addEventListener("keydown", (e) => Object.defineProperty(e, "timeStamp", {value: window.typedAt}), true); ""`)
	for keys, want := range map[string]string{"10": "10.", "12": "12.", "13": "1.3.", "23": "2.3.", "112": "2.11."} {
		h.Eval(`window.typedAt = (window.typedAt || 0) + 10000
			document.querySelectorAll(".member input[type=checkbox]:checked").forEach((box) => box.click())
			document.querySelector(".member input[type=checkbox]").focus(); ""`)
		h.Press(strings.Split(keys, "")...)
		if got := h.Eval(`[...document.querySelectorAll(".member input[type=checkbox]:checked")].map((box) => box.parentNode.querySelector(".soft").textContent).join("")`); got != want {
			t.Errorf("keys %s: got the lines %q, want %q", keys, got, want)
		}
	}
}

// typeTable types rows into the focused table, and then their number on paper. A row's cells are
// separated by "|"; "#5" selects an option, and an empty cell keeps the suggested value.
func typeTable(h *browsertest.Tab, rows ...string) {
	for _, row := range rows {
		for i, cell := range strings.Split(row, "|") {
			if i > 0 {
				h.Press("Enter")
			}
			if digit, choice := strings.CutPrefix(cell, "#"); choice {
				h.Press(digit)
			} else if cell != "" {
				h.Write(cell)
			}
		}
		h.Press("Ctrl+Enter")
	}
	if len(rows) > 0 {
		h.Press("Enter", fmt.Sprint(len(rows)))
	}
}

// homes opens n households of a couple in area 1, numbered from first. The men of households 50
// and above are elderly.
func homes(w *pagetest.Station, first, n int) {
	w.T.Helper()
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	names := strings.Fields("Blin Chuêh Đơm Êban Glol Hyuk Jim Krăk Lơi Mơ Nay Oanh Phiu Rin Suk")
	man, woman := 1990, 1992
	if first >= 50 {
		man, woman = 1950, 1975
	}
	for i := range n {
		person := func(name string, rel population.Code, sex population.Sex, year int) population.Member {
			return population.Member{Relation: rel, Facts: population.Facts{Name: name, Sex: sex, Born: pagetest.Day(year, 5, 2), Ethnicity: 2, Marital: population.Married, Residence: 1}}
		}
		w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: uint32(first + i)}, Date: pagetest.Day(2027, 1, 1),
			Members: []population.Member{person("Rơ Mah "+names[i], population.RelHead, population.Male, man+i%9), person("Ksor H'"+names[i], population.RelSpouse, population.Female, woman+i%9)}})
	}
}
