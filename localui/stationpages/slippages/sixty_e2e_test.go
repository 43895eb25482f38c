//go:build e2e

package slippages_test

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// A clicker uses only what the current page offers, and counts its clicks.
type clicker struct {
	*pagetest.Browser
	page   pagetest.Response
	clicks int
}

// click presses the button or follows the link whose text begins with label.
func (c *clicker) click(label string) pagetest.Response {
	c.Station.T.Helper()
	c.clicks++
	label = regexp.QuoteMeta(label)
	button := regexp.MustCompile(`(?s)action="([^"]*)".*<button class="[^"]*"(?: name="([^"]*)" value="([^"]*)")?[^>]*>` + label)
	for _, form := range regexp.MustCompile(`(?s)<form .*?</form>`).FindAllString(c.page.Body, -1) {
		if m := button.FindStringSubmatch(form); m != nil {
			values := pagetest.Response{Body: form}.StampedFields()
			if m[2] != "" {
				values.Set(m[2], m[3])
			}
			c.page = c.Post(m[1], values).Is(200)
			return c.page
		}
	}
	m := regexp.MustCompile(`href="([^"]*)"[^>]*>` + label).FindStringSubmatch(c.page.Body)
	if owner := regexp.MustCompile(`<button form="([\w-]+)"[^>]*>` + label).FindStringSubmatch(c.page.Body); owner != nil {
		m = regexp.MustCompile(`<form id="` + owner[1] + `" method="get" action="([^"]*)"`).FindStringSubmatch(c.page.Body)
	}
	if m == nil {
		c.Station.T.Fatalf("got no button or link, want %q:\n%s", label, c.page.Text())
	}
	c.page = c.Get(html.UnescapeString(m[1])).Is(200)
	return c.page
}

func TestSixtyCollaborators(t *testing.T) {
	var syncer *phonesync.Syncer
	w := pagetest.New(t, pagetest.WithPhones, func(_ *pagetest.Station, o *stationpages.Options) { syncer = o.Phones.Post }).WithUsers().Finalize()
	list := "Họ và tên;Địa bàn\n"
	var residents []population.ID
	for n := uint32(1); n <= 60; n++ {
		if n > 1 {
			addArea(w, n)
		}
		name := fmt.Sprintf("%c%cn", 'B'+n/20, 'a'+n%20)
		list += fmt.Sprintf("Siu %s;%d\n", name, n)
		residents = append(residents, addTwelve(w, w.AreaID(n), name)...)
	}
	head, officer := &clicker{Browser: w.Login("huong")}, &clicker{Browser: w.Login("nam")}
	head.SignReport("2027-01").Is(200)
	form := head.Upload("/cong-tac-vien/nhap", []byte(list)).HiddenFields()
	form.Set("date", "01/01/2027")
	form.Set("ghi", "1")
	head.page = head.Post("/cong-tac-vien/nhap", form).MustContain("Đã lưu 60 dòng")
	inviteAll, accounts := url.Values{"viec": {"moi-tat-ca"}}, len(w.Auth.Logins())
	officer.Post(phonesPath, inviteAll).Is(200).MustContain("60 người chưa có tài khoản", "Chưa có tài khoản: nhờ trưởng trạm mời")

	head.click("Mời dùng điện thoại")
	head.click("Mời tất cả (60)")
	printed := pagetest.PDFText(t, []byte(head.click("In 60 giấy mời").Body))
	const printDialog = 2
	if got := head.clicks + printDialog; got > 6 {
		t.Errorf("got %d clicks to invite everybody, want at most 6", got)
	}
	if got := len(w.Auth.Logins()) - accounts; got != 0 {
		t.Errorf("got %d new passwords, want 0", got)
	}
	head.Post(phonesPath, inviteAll).MustContain("Chưa ghép: 60")
	invited := syncer.Phones().List()
	if len(invited) != 60 {
		t.Fatalf("got %d invitations after a second click, want 60", len(invited))
	}
	for _, one := range invited {
		var area *population.Area
		var name string
		w.View(func(v *register.View) { area, name = phonesync.DeviceAreas(v, one)[0], v.User(one.User).Name })
		_, sheet, _ := strings.Cut(printed, fmt.Sprintf("%s Địa bàn %d ", name, area.Number))
		if sheet, _, _ = strings.Cut(sheet, "Giấy mời"); !strings.Contains(sheet, one.Code) {
			t.Fatalf("got %q on the page of %s, want her code", sheet, name)
		}
		i, err := syncer.Invitation(t.Context(), one.ID())
		if err != nil {
			t.Fatal(err)
		}
		p, err := phonetest.New(i.Invitation)
		if err != nil {
			t.Fatal(err)
		}
		officer.PostPhoneMessage(p.Hello("Samsung A05"))
		s := p.Slip(area.ID, lastMonth)
		s.Done = true
		if area.Number%3 == 0 {
			p.Put(s, "k", 3, map[string][]string{"ho": {"12"}, "nguoi": {"2"}, "date": {"7"}})
		}
		officer.PostPhoneMessage(p.Send(s))
	}
	count(t, officer.Get(phonesPath).MustContain("Đang dùng: 60 · Im lặng: 0 · Chưa ghép: 0"), "Mời tất cả", 0)

	officer.page = officer.Get("/")
	officer.click("Phiếu thu tin")
	above, _, _ := strings.Cut(officer.page.Body, "<table")
	for text, want := range map[string]int{"Duyệt 40 phiếu": 1, "Xem 20 phiếu": 1, w.SlipURL(): 0} {
		if got := strings.Count(above, text); got != want {
			t.Errorf("got %q %d times above the table, want %d", text, got, want)
		}
	}
	officer.click("Duyệt 40 phiếu không có biến động")
	officer.click("Xem 20 phiếu chờ duyệt")
	for officer.clicks <= 25 && strings.Contains(officer.page.Body, "Thị Bé") {
		officer.click("Duyệt, ghi vào sổ")
	}
	officer.page.MustContain("/thang/khoa?ky=2027-02")
	if got := len(dead(w, residents...)); got != 20 || officer.clicks > 25 {
		t.Errorf("got %d deaths in %d clicks, want 20 in at most 25", got, officer.clicks)
	}
}

func TestSlipFitsTheScreen(t *testing.T) {
	w := withCollaborator(pagetest.New(t, pagetest.WithPhones).WithUsers().Finalize())
	w.AddFamily()
	b := w.Login("huong")
	p := paired(b)
	s := p.Slip(w.AreaID(1), lastMonth)
	for i, name := range []string{"Nguyễn Thị Phương Thảo", "Trương Thị Hương", "Rơ Châm H'Nguyệt"} {
		p.Put(s, fmt.Sprint("b", i), 1, url.Values{"ho": {"12"}, "nguoi": {"2"}, "child.name": {name}, "child.sex": {"female"}, "child.born": {"13"}})
		p.Put(s, fmt.Sprint("a", i), 4, url.Values{"ho": {"12"}, "member.name": {name}, "member.sex": {"female"}, "member.born": {"12/10/1995"},
			"member.number": {fmt.Sprint("06419500123", i)}, "member.relation": {"8"}, "member.marital": {"1"}, "date": {"10"}, "from": {"Phường Diên Hồng"}})
	}
	s.Done = true
	b.PostPhoneMessage(p.Send(s))
	h, _ := openAsOfficer(t, w, w.SlipURL())
	h.WaitFocus("[form=f1][name=ho]")
	if got := h.Eval(`String(scrollY)`); got != "0" {
		t.Errorf("got a page scrolled by %s pixels, want 0", got)
	}
	h.Eval(`document.querySelectorAll(".slip section").forEach((s) => { s.hidden = false; })`)
	clipped := h.Eval(`[...document.querySelectorAll("html, .slip .scroll")].filter((e) => e.scrollWidth > e.clientWidth).
		map((e) => e.parentNode.id + " by " + (e.scrollWidth - e.clientWidth)).join()`)
	if clipped != "" {
		t.Errorf("got clipped tables %s, want none", clipped)
	}
	narrow := h.Eval(`[...document.querySelectorAll("#b4 select")].filter((e) => e.offsetWidth < 100).map((e) => e.name).join()`)
	if narrow != "" {
		t.Errorf("got selects %s under 100 pixels, want none", narrow)
	}
}

func TestChoiceIsTypedByName(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	h, _ := openAsOfficer(t, w, w.SlipURL())
	h.WaitFocus("[form=f1][name=ho]")
	h.Press("Tab", "Tab", "N", "A", "M")
	h.Until(`document.activeElement.selectedOptions[0].text`, "1 Nam")
	h.Press("X")
	if got := h.Eval(`document.activeElement.value`); got != "" {
		t.Errorf("got %q after typing NAMX, want no choice", got)
	}
}

func TestArrivalsHaveHeadingsOnlyAboveRows(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	h, _ := openAsOfficer(t, w, w.SlipURL())
	h.WaitFocus("[form=f1][name=ho]")
	h.Click(".jump a[href$='bang=4']")
	h.WaitFocus("[form=f4][name=ho]")
	const shown = `String(document.querySelector("#b4 thead").offsetHeight > 0)`
	h.Until(shown, "false")

	h.Eval(`document.forms.f4.elements.ho.value = "12", document.forms.f4.requestSubmit(), ""`)
	h.Until(`String(document.querySelector("#r4").rows.length > 0)`, "true")
	h.Until(shown, "true")
}

func TestEditingKeepsUnsavedRow(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	h, _ := openAsOfficer(t, w, w.SlipURL())
	h.WaitFocus("[form=f1][name=ho]")
	h.Eval(`document.forms.f1.elements.ho.value = document.forms.f3.elements.ho.value = "12", document.forms.f3.requestSubmit(), ""`)
	h.Until(`String(document.querySelector("#r3").rows.length > 0)`, "true")
	h.Click("#r3 a[href*='sua=']")
	h.Until(`String(document.querySelector("#s-message").hidden)`, "false")
	h.Until(`document.forms.f1.elements.ho.value`, "12")
}
