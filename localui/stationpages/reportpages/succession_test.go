package reportpages_test

import (
	"net/http"
	"net/url"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

const stepDone, stepOpen = `class="done" id="buoc-`, `class="open" id="buoc-`

func openSuccession(b *pagetest.Browser, leaver, successor string) *pagetest.Mouse {
	m := b.Mouse()
	m.Follow("Cài đặt")
	m.Follow("Bàn giao trạm")
	m.Press("Bắt đầu bàn giao", "nguoi-giao", leaver, "nguoi-nhan", successor).Is(http.StatusOK)
	return m
}

func TestOfficerHandsOver(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 11, 1))
	c.sign("2026-11")
	c.officer.Get("/ban-giao").Is(http.StatusForbidden)
	m := openSuccession(c.Login("huong"), "nam", "")
	m.Press("Tạo tài khoản", "name", "Võ Thị Thu", "login", "thu", "password", pagetest.Password).
		MustContain(stepDone+"account", stepOpen+"leaver", stepOpen+"signers")
	m.Press("Khóa tài khoản").MustContain(stepDone+"leaver", stepDone+"signers", "Đã bàn giao xong")
	if m.Clicks > 5 {
		t.Errorf("got %d clicks, want at most 5", m.Clicks)
	}
	successor := c.Login("thu")
	for _, period := range []string{"2026-11", "2026-12"} {
		successor.Get("/thang/khoa?ky="+period).MustContain(`name="nguoi-lap" value="Võ Thị Thu"`, `name="truong-tram" value="Nguyễn Thị Hương"`)
	}
	successor.Get("/thang?ky=2026-11").MustContain("Trần Văn Nam")
}

func TestHeadHandsOver(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 11, 1))
	form := asProposed(c.officer.Get("/thang/khoa?ky=2026-11"))
	form.Set("truong-tram", "BS. Nguyễn Thị Hương")
	c.officer.Post("/thang/khoa", form).Is(http.StatusOK)
	head := c.Login("huong")
	openSuccession(head, "huong", "huong").Page.MustContain("hai người khác nhau")
	openSuccession(head, "huong", "nam").Page.MustContain(stepOpen+"account", "Đổi vai trò thành Trưởng trạm")
	c.MustRecord(1, population.UserCreated{Login: "son", Name: "Đỗ Văn Sơn", Role: population.RoleHead})
	openSuccession(head, "huong", "son").Page.MustContain(stepOpen + "account") // he has no password
	c.AddAccount("son")
	omits(openSuccession(head, "huong", "son").Page.MustContain(stepDone+"account", stepOpen+"signers"), t, `name="disabled"`)
	openSuccession(c.Login("son"), "huong", "son").Press("Khóa tài khoản").MustContain("Đã bàn giao xong")
	c.officer.Get("/thang/khoa?ky=2026-12").MustContain(`name="nguoi-lap" value="Trần Văn Nam"`, `name="truong-tram" value="Đỗ Văn Sơn"`)
}

func TestSuccessorHasTheLeaversName(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 11, 1))
	c.sign("2026-11")
	m := openSuccession(c.Login("huong"), "nam", "")
	m.Press("Tạo tài khoản", "name", "Trần Văn Nam", "login", "nam2", "password", pagetest.Password)
	m.Press("Khóa tài khoản").MustContain("Đã bàn giao xong")
}

func TestMakerStaysWhenTheSigningHeadLeaves(t *testing.T) {
	c := newCommune(t, pagetest.Day(2026, 11, 1))
	head := c.Login("huong")
	form := asProposed(head.Get("/thang/khoa?ky=2026-11"))
	form.Set("nguoi-lap", "Trần Văn Nam")
	head.Post("/thang/khoa", form).Is(http.StatusOK)
	openSuccession(head, "huong", "").Press("Tạo tài khoản", "name", "Đỗ Văn Sơn", "login", "son", "password", pagetest.Password)
	openSuccession(c.Login("son"), "huong", "son").Press("Khóa tài khoản").MustContain("Người lập: Trần Văn Nam. Người ký: Đỗ Văn Sơn.")
}

func TestHomeRemindsOfAHandover(t *testing.T) {
	const reminder = "Bàn giao chưa xong"
	c := newCommune(t, pagetest.Day(2026, 11, 1))
	head := c.Login("huong")
	m := openSuccession(head, "nam", "")
	omits(head.Get("/"), t, reminder)
	m.Press("Tạo tài khoản", "name", "Võ Thị Thu", "login", "thu", "password", pagetest.Password)
	omits(c.officer.Get("/"), t, reminder) // only the head can open the page

	m = head.Mouse()
	m.Follow(reminder + ": Khóa tài khoản của Trần Văn Nam")
	m.Press("Khóa tài khoản").MustContain("Đã bàn giao xong")
	omits(head.Get("/"), t, reminder)

	c.MustRecord(1, population.UserChanged{Number: 2, Name: "Trần Văn Nam", Role: population.RoleOfficer}) // he returns
	omits(head.Get("/"), t, reminder)

	m = openSuccession(head, "nam", "thu") // he leaves again
	head.Get("/").MustContain(reminder + ": Khóa tài khoản của Trần Văn Nam")
	m.Press("Khóa tài khoản").MustContain("Đã bàn giao xong")
	omits(head.Get("/"), t, reminder)
}

func TestHomeRemindsOfAHandoverToAColleague(t *testing.T) {
	const reminder = "Bàn giao chưa xong"
	c := newCommune(t, pagetest.Day(2026, 11, 1))
	head := c.Login("huong")
	c.officer.Post("/ban-giao", url.Values{"nguoi-giao": {"huong"}, "nguoi-nhan": {"nam"}}).Is(http.StatusForbidden)
	openSuccession(head, "nam", "nam")
	omits(head.Get("/"), t, reminder)

	m := openSuccession(head, "nam", "huong")
	head.Get("/").MustContain(reminder)

	key := m.Page.MustContain("Nếu người giao ở lại").HiddenFields().Get("key")
	head.Post("/nguoi-dung/2", url.Values{"key": {key}, "name": {"Trần Văn Nam"}, "role": {"2"}}).Is(http.StatusOK)
	omits(head.Get("/"), t, reminder)
}
