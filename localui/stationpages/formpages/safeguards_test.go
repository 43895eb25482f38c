package formpages_test

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

func TestAnnulmentFormIsBoundToUser(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	seq := w.MustRecord(2, population.InformationChanged{Person: ids[3], Changed: []population.Field{population.FieldEducation}, To: population.Facts{Education: 3}, Date: pagetest.Day(2027, 3, 1)}).Seqs[0]
	path := "/huy/" + pagetest.FormatSeq(seq)
	b := w.Login("huong")
	f := b.Get(path).Is(http.StatusOK).StampedFields()
	f.Set("reason", "nhập nhầm")
	w.Login("nam").Post(path, f).Is(http.StatusConflict).MustContain("Phiếu này do người khác mở")
	f.Del("_stamp") // the register's key must hold by itself, as after a restart
	b.Post(path, f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
	b.Post(path, f).Is(http.StatusOK).MustContain("Đã lưu tại trạm") // resubmitted unchanged
	f.Set("reason", "lý do khác")
	page := b.Post(path, f).Is(http.StatusUnprocessableEntity).MustContain("Phiếu này đã lưu trước đó")
	if page.HiddenFields().Get("key") == f.Get("key") {
		t.Error("the key that was used is offered again")
	}
}

func TestMissingEntryIsNotShownAsSaved(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	page := b.Get("/ghi/sinh?saved=4000&ho=" + ids[0].String()).Is(http.StatusOK)
	if strings.Contains(page.Body, "/da-luu/4000") {
		t.Error("a record that is not there is called saved")
	}
	b.Get("/ghi/sinh?saved=6&ho=" + ids[0].String()).Is(http.StatusOK).MustContain("/da-luu/6")
}

func TestFormerResidentGetsNoHouseholdForm(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.Death{Person: ids[3], Date: pagetest.Day(2027, 3, 2)})
	page := w.Login("nam").Get("/tim?viec=sinh&tat-ca=1&q=nguyen+thi+chi").Is(http.StatusOK).MustContain("Nguyễn Thị Chi")
	if strings.Contains(page.Body, "/ghi/sinh?ho=\"") {
		t.Error("a form about no household is offered")
	}
}

// Accounts are stored outside the book, so after a restore a user number may belong to another user.
func TestAccountMustMatchUser(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	if err := w.Auth.AddAccount(context.Background(), 1, "cu", pagetest.Password); err != nil { // 1 is the head's number
		t.Fatal(err)
	}
	login := func(password string) pagetest.Response {
		return w.NewBrowser().Post("/dang-nhap", url.Values{"_login": {"cu"}, "_password": {password}})
	}
	login(pagetest.Password).Is(http.StatusUnauthorized)
	b := w.Login("huong")
	f := b.Get("/nguoi-dung").Is(http.StatusOK).HiddenFields()
	add := url.Values{"key": {f.Get("key")}, "name": {"Lê Văn Cũ"}, "login": {"cu"}, "role": {"5"}, "password": {"mat khau moi"}}
	b.Post("/nguoi-dung", add).Is(http.StatusOK).MustContain("Lê Văn Cũ")
	add.Set("password", "mat khau khac") // the same form again gives no other password
	b.Post("/nguoi-dung", add).Is(http.StatusOK)
	login(pagetest.Password).Is(http.StatusUnauthorized)
	login("mat khau moi").Is(http.StatusOK).MustContain("Lê Văn Cũ")
}

func TestFormWithNumbersIsLogged(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	w.MustRecord(2, population.InformationChanged{Person: ids[3], Changed: []population.Field{population.FieldNumber}, To: population.Facts{Number: "052312000117"}, Date: pagetest.Day(2027, 3, 1)})
	b := w.Login("nam")
	for path, want := range map[string]string{"/ghi/doi-thong-tin?nguoi=": "person " + ids[3].String(), "/ghi/chet?nguoi=": "page:ghi " + ids[0].String()} {
		w.AccessLog = nil
		b.Get(path + ids[3].String()).Is(http.StatusOK)
		if got := strings.Join(w.AccessLog, "\n"); got != want {
			t.Errorf("%s: %q is kept, not %q", path, got, want)
		}
	}
}

func TestDraftRestoresRows(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	page := w.Login("nam").Get("/ghi/mo-ho?_rows=7").Is(http.StatusOK).MustContain(`name="members[6].name"`)
	if rows := page.HiddenFields()["_rows"]; !slices.Equal(rows, []string{"7"}) {
		t.Fatalf("_rows %q", rows)
	}
}
