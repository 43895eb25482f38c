package slippages_test

import (
	"fmt"
	"net/url"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/localui/stationpages/pagetest"
)

func TestAPostWorksByFile(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	w := pagetest.New(t, pagetest.WithPhones).WithUsers()
	w.AddFamily()
	head, officer := w.Login("huong"), w.Login("nam")
	form := url.Values{"viec": {"luu"}, "so": {"0"}, "ten": {"Trà <Vi>"}, "nguoi": {"2"}}
	head.Post("/diem-tram", form).Is(422).MustContain("Chọn từ 1 đến", `value="Trà &lt;Vi&gt;"`)
	form.Set("areas", w.AreaID(1).String())
	pagetest.CheckPage(t, head.Post("/diem-tram", form).Is(200).MustContain("Trần Văn Nam · 1 địa bàn"), "vi")
	head.Post("/diem-tram", form).Is(422).MustContain("Đã có điểm trạm tên này")

	link := linkIn.FindString(head.Post("/diem-tram", url.Values{"viec": {"moi"}, "so": {"1"}}).Is(200).MustContain("Giấy mời máy tính").Body)
	i, err := phonemsg.ParseLink(link)
	check(err)
	page := fmt.Sprintf("/dien-thoai/%x", i.Token.Box)
	head.Get(page + "/tep").Is(200).MustContain(link)
	officer.Get(page + "/tep").Is(404)
	p, err := phonetest.New(i)
	check(err)
	officer.PostPhoneMessage(p.Hello("Windows 7")).MustContain("đã ghép với trạm", "Trà &lt;Vi&gt;")

	download := func(button string, areas int) {
		t.Helper()
		officer.Get(page).Is(200).MustContain(button)
		messages, err := phonemsg.ParseText([]byte(officer.Get(page + "/tep").Is(200).Body))
		check(err)
		check(p.ReadAll(messages))
		if got := len(p.Book.Areas); got != areas {
			t.Errorf("%s: got %d areas, want %d", button, got, areas)
		}
	}
	download("Lưu sổ của điểm trạm", 1)
	for range 2 {
		head.Post("/diem-tram", url.Values{"viec": {"dong"}, "so": {"1"}}).Is(200).MustContain("đã đóng")
	}
	download("Lưu tệp xóa sổ", 0)
	head.Post("/diem-tram", url.Values{"viec": {"moi"}, "so": {"1"}}).Is(422).MustContain("không có hoặc đã đóng")
}
