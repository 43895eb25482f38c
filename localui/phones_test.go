package localui_test

import (
	"encoding/hex"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages"
)

// withPhones gives the pages the post of the collaborators' phones.
func withPhones(w *world, o *stationpages.Options) {
	withSlips(w, o)
	keys := w.station.Store().Keys()
	known, err := phones.Open(w.t.TempDir(), keys.Data.Bytes[:])
	if err != nil {
		w.t.Fatal(err)
	}
	seal, err := phonemsg.NewStation(keys.Signer)
	if err != nil {
		w.t.Fatal(err)
	}
	locales, err := localui.LoadLocales()
	if err != nil {
		w.t.Fatal(err)
	}
	post, err := phonesync.New(phonesync.Options{
		Desk:   slipentry.Desk{View: w.station.View, Registrar: w.station.Registrar(), Slips: o.Slips, Today: func() population.Date { return w.station.Status().Today }},
		Phones: known, Keys: seal, Station: 7, Epoch: 1, Commune: "Xã Ia Grai", Words: localui.Words{Locale: locales["vi"], Lang: "vi"},
		Now: func() time.Time { return w.station.Status().Now }, Health: func() bool { return true },
	})
	if err != nil {
		w.t.Fatal(err)
	}
	o.Phones = &stationpages.Phones{Post: post, Site: func() string { return "https://phieu.gialai.gov.vn" }}
}

// withCollaborator makes user 5 "blin" the collaborator of area 1.
func (w *world) withCollaborator() *world {
	w.t.Helper()
	w.must(1, population.UserCreated{Login: "blin", Name: "Siu H'Blin", Role: population.RoleCollaborator})
	var area *population.Area
	w.view(func(v *register.View) { area = v.Area(v.AreaByNumber(1)) })
	w.must(2, population.AreaDefined{ID: area.ID, Number: 1, Unit: area.Unit, Hamlet: area.Hamlet, Collaborator: 5, Date: day(2027, 1, 1)})
	return w
}

var linkIn = regexp.MustCompile(`https://phieu\.gialai\.gov\.vn/#[0-9A-Za-z_-]+`)

// paired is a phone that was invited on the page and handed in its first letter there.
func (b *browser) paired() *phonetest.Phone {
	t := b.w.t
	t.Helper()
	page := b.post("/dien-thoai", url.Values{"viec": {"moi"}, "nguoi": {"5"}, "suc-khoe": {"1"}}).is(200).has("Giấy mời dùng điện thoại", "Siu H&#39;Blin", "27/03/2027")
	i, err := phonemsg.ParseLink(linkIn.FindString(page.body))
	if err != nil {
		t.Fatal(err)
	}
	p, err := phonetest.New(i)
	if err != nil {
		t.Fatal(err)
	}
	b.letter(p.Hello("Samsung A05")).has("điện thoại đã ghép với trạm")
	return p
}

// letter gives a letter to the station as a text that was copied.
func (b *browser) letter(sealed []byte, err error) answer {
	b.w.t.Helper()
	if err != nil {
		b.w.t.Fatal(err)
	}
	return b.post("/dien-thoai/thu", url.Values{"thu": {phonemsg.Text("Phiếu của chị Blin", sealed)}}).is(200)
}

// TestASlipComesFromAPhone without a network: invitation, file, QR codes, one row
// returned, the answer as a file.
func TestASlipComesFromAPhone(t *testing.T) {
	w := newWorld(t, withPhones).withUsers().withCollaborator()
	w.family()
	b, at := w.as("nam"), w.slipOf()
	b.get("/dien-thoai").is(200).has("Siu H&#39;Blin", "Chưa có")
	p := b.paired()
	b.get("/dien-thoai").is(200).has("Samsung A05", "đang dùng")
	var area population.ID
	w.view(func(v *register.View) { area = v.AreaByNumber(1) })
	s := p.Slip(area, population.MonthPeriod(2027, 2))
	p.Put(s, "k1", 6, map[string][]string{"ho": {"12"}, "nguoi": {"1"}, "what": {"name"}, "value": {"Nguyễn Văn Ân"}, "date": {"6"}})
	p.Put(s, "k2", 3, map[string][]string{"ho": {"12"}, "nguoi": {"3"}, "date": {"7"}, "place": {"2"}, "note": {strings.Repeat("ốm nặng, nhà xa trạm; ", 60)}})
	s.Done = true
	sealed, err := p.Send(s)
	if err != nil {
		t.Fatal(err)
	}
	codes, err := phonemsg.Codes(sealed)
	if err != nil {
		t.Fatal(err)
	}
	if len(codes) > 1 {
		b.post("/dien-thoai/thu", url.Values{"ma": {codes[0]}}).is(200).has("Còn thiếu mã số 2", codes[0])
	}
	b.post("/dien-thoai/thu", url.Values{"ma": {strings.Join(codes, "\r\n")}}).is(200).has("đã nhận phiếu", "2 dòng mới")
	b.letter(sealed, nil).has("đã nhận trước đây")
	page := b.get(at).is(200).has("từ điện thoại", "Nguyễn Văn Ân", "Chờ duyệt")
	row := regexp.MustCompile(`value="(5\.k2)"><input type="hidden" name="thay" value="(\d+)">`).FindStringSubmatch(page.body)
	if row == nil {
		t.Fatal("the row is not on the page")
	}
	b.post(at, url.Values{"viec": {"tra-dong"}, "bang": {"3"}, "ten": {row[1]}, "thay": {row[2]}, "loi": {"Ngày 7 hay 17?"}}).is(200).has("Đã trả lại cộng tác viên: “Ngày 7 hay 17?”")
	b.post(at, url.Values{"viec": {"duyet"}}).is(200).has("đã vào sổ", "1 dòng chưa vào sổ")
	home := "/dien-thoai/" + hex.EncodeToString(p.Invitation.Token.Box[:])
	file, err := phonemsg.ParseText([]byte(b.get(home + "/tep").is(200).body))
	if err == nil {
		err = p.Read(file[0])
	}
	if err != nil {
		t.Fatal(err)
	}
	if f := p.Fate(area, s.Month); f == nil || len(f.Rows) != 2 || f.Rows[1].Note != "Ngày 7 hay 17?" {
		t.Errorf("%+v", p.Fates)
	}
	b.get(home+"/ma").is(200).has("Mã 1/", "<svg")
	b.post(home, url.Values{"viec": {"dong"}, "ly-do": {"1"}}).is(200)
	b.letter(p.Asks()).has("điện thoại đã đóng")
	b.post("/dien-thoai/thu", url.Values{"thu": {"xin chào"}}).is(422).has("Không thấy phiếu nào")
	w.as("kiem").get("/dien-thoai").is(403)
}

// TestTheOfficerDecides what to do with rows that differ or came too late.
func TestTheOfficerDecides(t *testing.T) {
	w := newWorld(t, withPhones).withUsers().withCollaborator()
	w.family()
	b, at := w.as("nam"), w.slipOf()
	p := b.paired()
	var area population.ID
	w.view(func(v *register.View) { area = v.AreaByNumber(1) })
	name := func(value string) map[string][]string {
		return map[string][]string{"ho": {"12"}, "nguoi": {"1"}, "what": {"name"}, "value": {value}, "date": {"6"}}
	}
	s := p.Slip(area, population.MonthPeriod(2027, 2))
	p.Put(s, "k1", 6, name("Nguyễn Văn Ân"))
	b.letter(p.Send(s))
	row := regexp.MustCompile(`name="ten" value="(5\.k1)"><input type="hidden" name="thay" value="(\d+)">`)
	fix := func() []string { return row.FindStringSubmatch(b.get(at).is(200).body) }
	edit := slipRow("6", "5.k1", "ho", "12", "nguoi", "1", "what", "name", "value", "Nguyễn Văn Ấn", "date", "6")
	edit.Set("thay", fix()[2])
	b.post(at, edit).is(200).has("Nguyễn Văn Ấn", "từ điện thoại")
	p.Put(s, "k1", 6, name("Nguyễn Văn Ẩn"))
	s.Done = true
	b.letter(p.Send(s)).has("1 dòng khác với bản trạm đã sửa")
	b.get(at).is(200).has("Nguyễn Văn Ấn", "Nguyễn Văn Ẩn")
	b.post(at, url.Values{"viec": {"chon"}, "ban": {"dien-thoai"}, "bang": {"6"}, "ten": {"5.k1"}, "thay": {fix()[2]}}).is(200)
	b.post(at, url.Values{"viec": {"duyet"}}).is(200).has("Đã duyệt")
	p.Put(s, "k2", 6, name("Nguyễn Văn An"))
	b.letter(p.Send(s)).has("1 dòng tới muộn", "Phiếu tháng 02/2027 đã duyệt trước khi dòng này tới")
	b.get("/").is(200).has("1 dòng từ điện thoại tới muộn")
	home := "/dien-thoai/" + hex.EncodeToString(p.Invitation.Token.Box[:])
	b.post(home, url.Values{"viec": {"chuyen"}, "ten": {"k2"}}).is(200)
	b.get(strings.Replace(at, "2027-02", "2027-03", 1)).is(200).has("từ điện thoại", "06/02/2027")
	b.post(home, url.Values{"viec": {"chuyen"}, "ten": {"k2"}}).is(200) // the page was sent twice
}
