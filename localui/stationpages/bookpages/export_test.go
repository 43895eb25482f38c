package bookpages_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages/pagetest"
)

// The persons behind a figure, a search result and the whole book can be downloaded. Files are
// masked like the pages, and each download is logged with its purpose.
func TestListsAreDownloaded(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	w.MustRecord(2, population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: 12}, Date: pagetest.Day(2027, 1, 1), Address: "=1+1",
		Members: []population.Member{
			{Relation: population.RelHead, Facts: population.Facts{Name: "Nguyễn Văn An", Sex: population.Male, Born: pagetest.Day(1980, 5, 2), Ethnicity: 1, Number: "001080012345"}},
			{Relation: population.RelSpouse, Facts: population.Facts{Name: "Trần Thị Bình", Sex: population.Female, Born: population.Date{Year: 1984}}},
			{Relation: population.RelChild, Facts: population.Facts{Name: "Nguyễn Thị Chi", Sex: population.Female, Born: pagetest.Day(2012, 7, 4), Mother: registrar.PlaceholderID(3), Father: registrar.PlaceholderID(2)}},
		}})
	b := w.Login("nam")
	form := b.Get("/thang?ky=2027-03&so=balance.start").HiddenFields()
	form.Set("muc-dich", "check")
	form.Set("kieu", "csv")
	w.AccessLog = nil
	list := b.Post("/tai-ve/thang", form).Is(200).MustContain("\ufeffHọ và tên,Ngày sinh,", "Nguyễn Văn An,02/05/1980,46,Nam,Chủ hộ,1,Thôn 1,12,'=1+1,•••345,Đang ở")
	if got := list.Header.Get("Content-Disposition"); got != `attachment; filename="danh-sach-2027-03-balance-start.csv"` {
		t.Error(got)
	}
	found := b.Post("/tai-ve/tim", url.Values{"q": {"bình"}, "muc-dich": {"office"}, "kieu": {"csv"}}).Is(200).MustContain("Trần Thị Bình")
	if strings.Contains(found.Body, "Nguyễn Văn An") {
		t.Error("somebody else is in the list")
	}
	b.Post("/tai-ve/so", url.Values{"muc-dich": {"move"}, "kieu": {"csv"}}).Is(200).MustContain("1,Thôn 1,12,'=1+1,Hộ gia đình,1,Nguyễn Văn An,Chủ hộ,Nam,02/05/1980,Kinh,001080012345,", "Nguyễn Thị Chi,Con đẻ,Nữ,04/07/2012,,,,,,,Trần Thị Bình,Nguyễn Văn An")
	if want := []string{"export:month:check ", "export:search:office ", "export:register:move "}; !slices.Equal(w.AccessLog, want) {
		t.Errorf("the access log has %q", w.AccessLog)
	}
	for _, kind := range []string{"xlsx", "csv"} {
		w.Login("kiem").Post("/tai-ve/so", url.Values{"muc-dich": {"work"}, "kieu": {kind}}).Is(403) // numbers in full are not for who only reads
	}
	b.Post("/tai-ve/so", url.Values{"muc-dich": {"vui"}, "kieu": {"xlsx"}}).Is(400)
	b.Post("/tai-ve/so", url.Values{"muc-dich": {"work"}, "kieu": {"exe"}}).Is(400)
	if b.Post("/tai-ve/so", url.Values{"muc-dich": {"work"}, "kieu": {"xlsx"}}).Is(200).Body[:2] != "PK" {
		t.Error("no workbook came")
	}
}
