package stationpages_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/lib/check"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagetest"
)

// wantTag checks the tag in the link to href. An empty want means no tag.
func wantTag(t *testing.T, markup, href, want string) {
	t.Helper()
	got := ""
	if m := regexp.MustCompile(`<a href="` + href + `"[^>]*>[^<]*<span class="tag[^>]*>([^<]*)`).FindStringSubmatch(markup); m != nil {
		got = m[1]
	}
	if got != want {
		t.Errorf("%s: got the tag %q, want %q", href, got, want)
	}
}

func TestUnmatchedMovesHaveNoTickBeforeTheHubAnswers(t *testing.T) {
	list := unmatched.Open(t.TempDir(), []byte("key"))
	b := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list }).WithUsers().Login("nam")
	wantTag(t, b.WaitForTask(b.Get("/kiem-tra-so")).Body, "/di-den", "Tỉnh chưa báo")
	empty, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: {}}}.Marshal()
	if err = errors.Join(err, list.Apply(empty)); err != nil {
		t.Fatal(err)
	}
	wantTag(t, b.WaitForTask(b.Get("/kiem-tra-so")).Body, "/di-den", "✓ Không có")
}

func TestQueuesHaveTheirCounts(t *testing.T) {
	w, ids := newFullStation(t)
	b := w.Login("nam")
	checks := func() string { return b.WaitForTask(b.Get("/kiem-tra-so")).Is(http.StatusOK).Body }
	page := checks()
	for _, href := range []string{"/nguoi-trung", "/tam-tru", "/thai-qua-han", "/tinh-hai-lan", "/nhap/bo-sung"} {
		wantTag(t, page, href, "✓ Không có")
	}

	lodger := func(name string) population.Member {
		m := pagetest.Resident(name, population.RelOther, population.Male, 1999)
		m.Residence = population.ResTemporary
		return m
	}
	w.OpenHousehold(20, pagetest.Resident("Trần Văn Tám", population.RelHead, population.Male, 1955), lodger("Tô Công Toàn"), lodger("Hà Minh Khoa"))
	w.RecordConfirmed(population.PregnancyNoticed{Person: ids[2], Date: pagetest.Day(2027, 1, 2), Due: pagetest.Day(2027, 1, 5), Order: 2})
	page = checks()
	wantTag(t, page, "/tam-tru", "2")
	wantTag(t, page, "/thai-qua-han", "1")
	wantTag(t, page, "/kiem-tra-so", "3")
	if got := strings.Count(b.Get("/tam-tru").Body, `name="nguoi"`); got != 2 {
		t.Errorf("got %d temporary residents on their page, want 2", got)
	}
	wantTag(t, b.Get("/ghi").Body, "/kiem-tra-so", "3")
	wantTag(t, w.Login("kiem").Get("/").Body, "/kiem-tra-so", "") // she may open neither queue

	// The menu of another page does not count again, and shows no outdated number.
	w.RecordConfirmed(population.PersonRegistered{Household: ids[0], Member: lodger("Lý Xuân Kiên"), Date: pagetest.Day(2027, 1, 1)})
	wantTag(t, b.Get("/ghi").Body, "/kiem-tra-so", "")
	wantTag(t, b.Get("/").Body, "/kiem-tra-so", "4")
	w.ClockOffset.Store(int64(11 * time.Minute))
	wantTag(t, b.Get("/ghi").Body, "/kiem-tra-so", "")
}

func TestChecksCountRepeatsAndDuplicates(t *testing.T) {
	w, ids := pagetest.NewOpenedOn(t, pagetest.Day(2027, 1, 1))
	for _, day := range []int{24, 22} {
		w.MustRecord(2, population.ContraceptionStarted{Person: ids[2], Date: pagetest.Day(2027, 1, day), Method: 1, How: 1})
	}
	twin := pagetest.Resident("Hoàng Xuân Nghiêm", population.RelOther, population.Male, 1981)
	for range 2 {
		w.RecordConfirmed(population.PersonRegistered{Household: ids[0], Member: twin, Date: pagetest.Day(2027, 1, 1)})
	}
	b := w.Login("nam")
	page := b.WaitForTask(b.Get("/kiem-tra-so")).Body
	for href, row := range map[string]string{"/tinh-hai-lan": `name="khac"`, "/nguoi-trung": `class="card double"`} {
		wantTag(t, page, href, "1")
		if got := strings.Count(b.Get(href).Body, row); got != 1 {
			t.Errorf("%s: got %d rows, want 1", href, got)
		}
	}
}

func TestMenuCountsSlipsToApprove(t *testing.T) {
	w, _ := newFullStation(t)
	b := w.Login("nam")
	b.Post(w.SlipURL(), pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "3", "date", "6")).Is(http.StatusOK)
	wantTag(t, b.Get("/").Body, "/phieu-thu-tin", "")
	b.Post(w.SlipURL(), url.Values{"viec": {"nop"}}).Is(http.StatusOK)
	wantTag(t, b.Get("/").MustContain("1 phiếu thu tin chờ duyệt", `href="/dien-thoai"`).Body, "/phieu-thu-tin", "1")
	b.ApproveSlip(w.SlipURL())
	wantTag(t, b.Get("/ghi").Body, "/phieu-thu-tin", "")
	wantTag(t, b.Get("/").Body, "/phieu-thu-tin", "")
}

type lockInState struct {
	adminpages.Lock
	on bool
}

func (l lockInState) LockStatus() adminpages.LockStatus { return adminpages.LockStatus{On: l.on} }
func (lockInState) SheetDue() bool                      { return false }

func TestSettingsShowStates(t *testing.T) {
	good := check.Check{Name: "backup", Result: check.Good, Text: i18n.Text{Vi: "Đã sao lưu."}}
	copied := check.Check{Name: "copy", Result: check.Good, Text: i18n.Text{Vi: "Tỉnh có đủ sổ."}}
	noCopy := check.Check{Name: "copy", Result: check.Bad, Text: i18n.Text{Vi: "Sổ chỉ có ở máy này."}}
	for _, c := range []struct {
		on           bool
		checks       pagetest.FixedChecks
		lock, backup string
	}{
		{true, pagetest.FixedChecks{good, copied}, "✓ Đang bật", "✓ Đã sao lưu."},
		{false, pagetest.FixedChecks{good, noCopy}, "Chưa bật", "⚠ Sổ chỉ có ở máy này."},
		{false, pagetest.FixedChecks{copied}, "Chưa bật", "? Chưa rõ"},
	} {
		w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
			o.Lock, o.Checker = lockInState{on: c.on}, c.checks
		}).WithUsers()
		page := w.Login("huong").Get("/thiet-lap").Is(http.StatusOK).Body
		wantTag(t, page, "/khoa-may", c.lock)
		wantTag(t, page, "/ky-thuat", c.backup)
		wantTag(t, page, "/trang-thai", fmt.Sprint("● Chờ gửi ", w.LastSeq()))
	}
}
