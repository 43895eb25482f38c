package stationpages_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// The home page shows the oldest month that is still to be signed, whatever months have events.
func TestHomeShowsTheWorkingMonth(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Death{Person: ids[3], Date: pagetest.Day(2027, 3, 2)})
	b, auditor := w.Login("nam"), w.Login("kiem")
	for _, b := range []*pagetest.Browser{b, auditor} {
		b.Get("/").Is(http.StatusOK).MustContain("Tháng 01/2027 chưa chốt", "đã quá hạn", `href="/thang?ky=2027-01"`)
	}
	b.SignReport("2027-01").Is(http.StatusOK)
	b.SignReport("2027-02").Is(http.StatusOK)
	if page := auditor.Get("/").MustContain("Việc của tháng 03/2027", "Hạn nộp"); strings.Contains(page.Body, "đã quá hạn") {
		t.Error("got an overdue March on 20 March, want only its deadline")
	}
}

// The newest entries have a page of their own, in the order of recording. The home page names nobody.
func TestRecentEntries(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Death{Person: ids[3], Date: pagetest.Day(2027, 3, 2)})
	w.MustRecord(2, population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: population.RelChild,
		Facts: population.Facts{Name: "Gái", Sex: population.Female, Born: pagetest.Day(2027, 2, 20), Ethnicity: 1, Residence: 1, Mother: ids[2]}}})
	b := w.Login("nam")
	if home := b.Get("/").MustContain(`href="/vua-ghi"`); strings.Contains(home.Body, "/nguoi/") || strings.Contains(home.Body, "Trai, Gái") {
		t.Errorf("got home page %q, want no person, and no reminder to name a child of one month", home.Text())
	}
	page := b.Get("/vua-ghi").Is(http.StatusOK).MustContain("02/03/2027", "20/02/2027").Text()
	if strings.Index(page, "20/02/2027") > strings.Index(page, "02/03/2027") {
		t.Errorf("got %q, want the birth, which was recorded last, before the death", page)
	}
}

// Every check that is not good is on the home page without a click, with a remedy that the user can follow.
func TestHomeShowsProblems(t *testing.T) {
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Checker = append(pagetest.FixedChecks{{Name: "copy"}}, pagetest.DiskChecks...)
	}).WithUsers()
	for login, remedy := range map[string]string{"huong": `<a href="/ky-thuat">Sao lưu hôm nay.`, "kiem": "Nhờ người phụ trách: Sao lưu hôm nay."} {
		page := w.Login(login).Get("/")
		page.Body = regexp.MustCompile(`(?s)<details>.*?</details>`).ReplaceAllString(page.Body, "")
		page.MustContain("Ổ đĩa sắp đầy", "Ổ đĩa sắp hỏng", `data-check="copy"`, remedy)
		if got := regexp.MustCompile("Ghi được|700 MB|Không có việc nào").FindString(page.Body); got != "" {
			t.Errorf("%s: got %q, want only problems, without details", login, got)
		}
	}
}

func TestRemedyNamesOnePersonToAsk(t *testing.T) {
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		checks := pagetest.FixedChecks{{Name: "repaired", Link: "/ky-thuat"}}
		checks[0].Remedy.Vi = "Nhờ kỹ thuật viên thay ổ đĩa."
		o.Checker = checks
	}).WithUsers()
	if got := w.Login("nam").Get("/").MustContain("Nhờ kỹ thuật viên thay ổ đĩa.").Text(); strings.Contains(got, "Nhờ người phụ trách:") {
		t.Errorf("got %q, want only the technician", got)
	}
}

func TestCollaboratorsHomeNamesHerMenu(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.MustRecord(1, population.UserCreated{Login: "blin", Name: "Siu Blin", Role: population.RoleCollaborator, Areas: []population.ID{w.AreaID(1)}})
	w.Login("blin").Get("/").MustContain("mở trang Hộ dân", ">Hộ dân</a>")
}

func TestHomeListsMissingPasswords(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	const task = "tài khoản cần mật khẩu"
	head := w.Login("huong")
	if strings.Contains(w.Login("nam").Get("/").Body, task) {
		t.Error("the officer: got the task, want none")
	}
	head.Get("/").MustContain("2 " + task)
	w.AddAccount("kiem")
	w.AddAccount("tho")
	if strings.Contains(head.Get("/").Body, task) {
		t.Error("with all passwords set: got the task, want none")
	}
}
