package formpages_test

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/pagetest"
	"tramxa/replication/link"
)

// savedEntry returns the current version of the entry that a saved page shows.
func savedEntry(w *pagetest.Station, page pagetest.Response) (seq string, e population.Entry) {
	w.T.Helper()
	seq = path.Base(page.Is(http.StatusOK).MustContain("Đã lưu tại trạm").Path)
	n, _ := strconv.ParseUint(seq, 10, 64)
	w.View(func(v *register.View) { e, _ = v.Entry(pagekit.OriginalSeq(v, n)) })
	return seq, e
}

func TestDepartureNamesCommuneWithoutScript(t *testing.T) {
	w := pagetest.New(t, pagetest.WithCommunes).WithUsers()
	ids := w.AddFamily()
	b, at := w.Login("nam"), "/ghi/chuyen-di?nguoi="+ids[3].String()
	b.Get(at).MustContain("chưa có danh mục xã cả nước")
	b.Get("/thiet-lap").MustContain("/danh-muc-xa")
	b.PostFile("/danh-muc-xa", "a.csv", "họ tên,ngày sinh\nAn,2001\n").Is(422).MustContain("không phải danh mục xã")
	b.PostFile("/danh-muc-xa", "a.csv", pagetest.CommunesCSV+"52,Gia Lai,9x,Xã,Sai\n").Is(422).MustContain("1 dòng sai", "Dòng 7", "Máy chưa có danh mục")
	pagetest.CheckPage(t, b.ImportCommunes().Get("/danh-muc-xa").MustContain("5 xã", "3 tỉnh", "tên trước 01/07/2025"), "vi")

	// The former commune was divided, so the form offers both successors.
	found := w.SubmitForm(b, at, url.Values{"date": {"10/03/2027"}, "to": {"ia gio"}, "_find": {"1"}}).Is(200).
		MustContain("Xã Ia Mây, Gia Lai (nhận một phần của Xã Ia Gió, Huyện Sông Mây, Tỉnh Gia Lai)", `value="90002 Xã Tân Sương, Gia Lai"`)
	pagetest.CheckPage(t, found, "vi")
	post := func(page pagetest.Response, more url.Values) pagetest.Response {
		f := page.HiddenFields()
		pagetest.CopyFieldValues(page, f)
		for k, v := range more {
			f[k] = v
		}
		return b.Post("/ghi/chuyen-di", f)
	}
	picked := post(found, url.Values{"_pick": {"90002 Xã Tân Sương, Gia Lai"}}).Is(200).MustContain("Theo danh mục xã: Xã Tân Sương, Gia Lai")
	seq, e := savedEntry(w, post(picked, nil))
	if d := e.(population.Departure); d.ToUnit != 90002 || d.To != "Xã Tân Sương, Gia Lai" {
		t.Fatalf("%+v", d)
	}
	amend := func(change url.Values, unit uint32, says ...string) {
		t.Helper()
		_, e := savedEntry(w, w.SubmitForm(b, "/dinh-chinh/"+seq, change).MustContain(says...))
		if d := e.(population.Departure); d.ToUnit != unit {
			t.Errorf("after %v: %+v", change, d)
		}
	}
	amend(url.Values{"to": {"Lào"}}, 0)
	amend(url.Values{"to": {"tan suong"}}, 0, "mới chỉ được lưu bằng chữ")
	amend(url.Values{"to": {"thôn 2, xã Đồi Thông, Phú Yên"}}, 90005, "Xã Tân Sương, Đắk Lắk")
	b.Post("/danh-muc-xa/bo", nil).MustContain("Máy chưa có danh mục")
	amend(url.Values{"date": {"11/03/2027"}}, 90005) // the code stays with its text
	amend(url.Values{"to": {"Hàn Quốc"}}, 0)
}

func TestSlipRowsNameCommunes(t *testing.T) {
	w := pagetest.New(t, pagetest.WithCommunes, pagetest.WithSlips).WithUsers()
	ids := w.AddFamily()
	b, at := w.Login("nam").ImportCommunes(), w.SlipURL()
	page := b.Post(at, pagetest.SlipRow("5", "a", "ho", "12", "persons", "3", "date", "6", "to", "tan suong")).Is(200).MustContain("là xã nào?", `value="Xã Tân Sương, Đắk Lắk"`)
	_, seen, _ := strings.Cut(page.Body, `name="ten" value="a"><input type="hidden" name="thay" value="`)
	seen, _, _ = strings.Cut(seen, `"`)
	b.Post(at, url.Values{"viec": {"ve"}, "bang": {"5"}, "ten": {"a"}, "thay": {seen}, "to": {"Xã Tân Sương, Đắk Lắk"}}).Is(200)
	b.Post(at, pagetest.SlipRow("4", "b", "ho", "12", "member.name", "Lê Thị Mơ", "member.relation", "7", "member.sex", "female", "member.born", "3/4/1990", "date", "7", "from", "ia may")).
		Is(200).MustContain("Theo danh mục xã: Xã Ia Mây, Gia Lai")
	b.ApproveSlip(at)
	w.View(func(v *register.View) {
		left, _ := v.Entry(v.Person(ids[3]).Stays[0].ToSeq)
		came, _ := v.Entry(v.Person(v.PersonsByName("le thi mo")[0]).Stays[0].FromSeq)
		if left.(population.Departure).ToUnit != 90005 || came.(population.Arrival).FromUnit != 90001 {
			t.Errorf("%+v\n%+v", left, came)
		}
	})
}

func TestSavingDoesNotAskTheHub(t *testing.T) {
	var asked []string
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Province = counting{answer: func(p population.Facts) link.CountedAnswer {
			asked = append(asked, p.Number+" "+p.Name+" "+p.Born.String())
			return link.CountedAnswer{Unit: 90001, Place: "Xã Ia Mây, Gia Lai"}
		}}
	}).WithUsers()
	home := w.AddFamily()[0].String()
	b := w.Login("nam")
	hints := func(form string, values ...string) pagetest.Response {
		f := url.Values{"_form": {form}, "ho": {home}, "_rows": {"2"}}
		for i := 0; i < len(values); i += 2 {
			f.Set(values[i], values[i+1])
		}
		return b.Post("/noi-khac", f).Is(200)
	}
	hints("chuyen-den", "member.number", "052190000321")
	hints("chuyen-den", "member.number", "0521900003", "member.name", "Lê Thị Mơ", "member.born", "3/4/1990")
	hints("sinh", "child.number", "052190000321", "child.name", "Lê Thị Mơ", "child.born", "3/4/1990")
	if len(asked) > 0 {
		t.Fatalf("asked %q", asked)
	}
	hints("them-nguoi", "member.number", "052 190 000 321", "member.name", "Lê Thị Mơ", "member.born", "3/4/90").MustContain("bị tính hai lần", "/ghi/chuyen-den?ho="+home)
	hints("ho-den", "members[1].number", "052190000321", "members[1].name", "Lê Thị Mơ", "members[1].born", "3/4/1990").MustContain("90001 Xã Ia Mây, Gia Lai")

	page := w.SubmitForm(b, "/ghi/chuyen-den?ho="+home, url.Values{"date": {"10/03/2027"}, "member.name": {"Lê Thị Mơ"}, "member.sex": {"female"}, "member.born": {"03/04/1990"},
		"member.relation": {"7"}, "member.number": {"052190000321"}, "_find": {"1"}}).Is(200).MustContain("Lê Thị Mơ đang có tên trong sổ của Xã Ia Mây, Gia Lai")
	f := page.FieldValues()
	f.Set("_pick", "90001 Xã Ia Mây, Gia Lai")
	_, e := savedEntry(w, b.Post("/ghi/chuyen-den", b.Post("/ghi/chuyen-den", f).Is(200).FieldValues()))
	if a := e.(population.Arrival); a.FromUnit != 90001 {
		t.Errorf("%+v", a)
	}
	if want := "052190000321 Lê Thị Mơ 1990-04-03"; strings.Join(asked, ",") != want+","+want+","+want {
		t.Errorf("asked %q", asked)
	}
}

func TestSavingWhileTheHubHangs(t *testing.T) {
	asked, release := make(chan struct{}), make(chan struct{})
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) {
		o.Province = counting{answer: func(population.Facts) link.CountedAnswer {
			close(asked)
			<-release
			return link.CountedAnswer{}
		}}
	}).WithUsers()
	at, b := "/ghi/chuyen-den?ho="+w.AddFamily()[0].String(), w.Login("nam")
	f := url.Values{"_form": {"chuyen-den"}, "date": {"10/03/2027"}, "member.name": {"Lê Thị Mơ"}, "member.sex": {"female"}, "member.born": {"03/04/1990"},
		"member.relation": {"7"}, "member.number": {"052190000321"}}
	var question sync.WaitGroup
	question.Go(func() { b.Post("/noi-khac", f) })
	defer question.Wait()
	defer close(release)
	<-asked
	savedEntry(w, w.SubmitForm(b, at, f))
}

func TestOfflineFormFindsHandover(t *testing.T) {
	list := unmatched.Open(t.TempDir(), []byte("key"))
	msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: {{Number: 1, Kind: unmatched.Coming, Unit: 90001, Place: "Xã Ia Mây", Date: pagetest.Day(2027, 3, 1),
		Theirs: []unmatched.Person{{ID: population.NewID(3, 4), Name: "Lê Thị Mơ", Born: pagetest.Day(1990, 4, 3)}}}}}}.Marshal()
	if err = errors.Join(err, list.Apply(msg)); err != nil {
		t.Fatal(err)
	}
	b := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list }).WithUsers().Login("nam")
	f := url.Values{"_form": {"chuyen-den"}, "member.name": {"le thi mo"}, "member.born": {"03/04/1990"}}
	b.Post("/noi-khac", f).MustContain("Xã Ia Mây đã báo", "/di-den")
	f.Set("member.born", "03/04/1991")
	if got := b.Post("/noi-khac", f).Body; strings.TrimSpace(got) != "[]" {
		t.Errorf("a namesake: %s", got)
	}
}

// counting is a province whose hub tells where a person is counted.
type counting struct {
	pagetest.FakeUplink
	answer func(population.Facts) link.CountedAnswer
}

func (c counting) CountedElsewhere(_ context.Context, _ uint32, p population.Facts) link.CountedAnswer {
	return c.answer(p)
}
