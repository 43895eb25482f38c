package reportpages_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

// The page counts the certain and uncertain persons on each list for a date. A download is
// logged with its purpose.
func TestAgencyLists(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: 12}, Date: pagetest.Day(2027, 1, 1), Address: "=1+1",
		Members: []population.Member{
			{Relation: population.RelHead, Facts: population.Facts{Name: "Rơ Châm Blơ̆", Sex: population.Male, Born: pagetest.Day(1980, 5, 2), Ethnicity: 10, Number: "064080012345"}},
			{Relation: population.RelChild, Facts: population.Facts{Name: "Nay H'Ñe", Sex: population.Female, Born: population.Date{Year: 2009}}},
		}})
	b := w.Login("nam")
	w.AccessLog = nil
	page := b.Get("/nhap/co-quan?ngay=01/06/2027").Is(http.StatusOK).MustContain("Cử tri", "Mẫu 33/HĐBC (2021)", `value="01/06/2027"`, `value="office" selected`, "Nghề nghiệp · Bầu ĐBQH")
	if len(w.AccessLog) != 0 {
		t.Errorf("numbers show nobody, and the access log has %q", w.AccessLog)
	}
	if strings.Contains(page.Body, "H&#39;Ñe") {
		t.Error("the page names somebody who was not asked for")
	}
	b.Get("/nhap/co-quan?ngay=01/06/2027&chua-ro=voters").MustContain("Nay H&#39;Ñe", "ngày sinh")
	form := url.Values{"ds": {"voters"}, "ngay": {"2027-06-01"}, "muc-dich": {"office"}, "kieu": {"csv"}}
	file := b.Post("/tai-ve/co-quan", form).Is(http.StatusOK).MustContain("\ufeffSTT,Họ và tên,", "1,Rơ Châm Blơ̆,02/05/1980,x,,Gia Rai,,\"'=1+1, Thôn 1\",")
	if got := file.Header.Get("Content-Disposition"); got != `attachment; filename="cu-tri-2027-06-01.csv"` {
		t.Error(got)
	}
	if want := []string{"list:voters ", "export:voters:office "}; !slices.Equal(w.AccessLog, want) {
		t.Errorf("the access log has %q", w.AccessLog)
	}

	b.Get("/nhap/co-quan?ngay=6/2027").Is(http.StatusUnprocessableEntity).MustContain("Ghi đủ ngày", `value="6/2027"`)
	for name, bad := range map[string]string{"ds": "x", "ngay": "2027", "muc-dich": "", "kieu": "exe"} {
		wrong := url.Values{}
		for k, v := range form {
			wrong[k] = v
		}
		wrong.Set(name, bad)
		b.Post("/tai-ve/co-quan", wrong).Is(http.StatusBadRequest)
	}
	w.Login("kiem").Get("/nhap/co-quan").Is(http.StatusForbidden)
	w.Login("kiem").Post("/tai-ve/co-quan", form).Is(http.StatusForbidden)
}
