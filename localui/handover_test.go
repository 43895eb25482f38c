package localui_test

import (
	"bytes"
	"crypto/ed25519"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages"
)

// signing lets a station give moving slips and keeps the text of the newest.
func signing(text *string) func(*world, *stationpages.Options) {
	return func(_ *world, o *stationpages.Options) {
		o.SignSlip = func(s handover.Slip) ([]byte, error) {
			b, err := s.Sign(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{3}, 32)))
			*text = handover.Text(b)
			return b, err
		}
	}
}

// TestAFamilyMovesByPaper: it leaves one commune with a slip and comes to the next, which
// types its household number and nothing else.
func TestAFamilyMovesByPaper(t *testing.T) {
	var text, unused string
	old := newStation(t, 7, 12, signing(&text)).withUsers()
	ids := old.family()
	man, wife, child := ids[1], ids[2], ids[3]
	old.must(2, population.InformationChanged{Person: man, Changed: []population.Field{population.FieldSpouse}, To: population.Facts{Spouse: wife}, Date: day(2027, 1, 2)})
	known := population.InformationChanged{Person: wife, Changed: []population.Field{population.FieldNumber, population.FieldSpouse},
		To: population.Facts{Spouse: man, Number: "052184000132"}, Date: day(2027, 1, 2)}
	number := old.must(2, known).Seqs[0]
	old.must(2, population.InformationChanged{Person: child, Changed: []population.Field{population.FieldMother}, To: population.Facts{Mother: wife}, Date: day(2027, 1, 2)})
	old.must(2, population.ContraceptionStarted{Person: wife, Method: 1, How: 1, Date: day(2027, 2, 1)})
	old.must(2, population.PregnancyNoticed{Person: child, Date: day(2027, 2, 1)})

	b := old.as("nam")
	_, f := openForm(b, "/ghi/chuyen-di?ho="+ids[0].String(), map[string]string{"whole": "1", "date": "10/03/2027", "to": "Phường Diên Hồng"})
	f["persons"] = []string{man.String(), wife.String(), child.String()}
	saved := b.post("/ghi/chuyen-di", f).is(http.StatusOK).has("In giấy chuyển đi cho gia đình")
	at := regexp.MustCompile(`/giay-chuyen-di/\d+`).FindString(saved.body)
	form := b.get(at).is(http.StatusOK).has("Lập giấy").hidden()
	page := b.post(at, form).is(http.StatusOK).has("Giấy số 12-", `class="qr"`, "Nguyễn Văn An", "10/03/2027")
	if again := b.post(at, form).is(http.StatusOK); again.text() != page.text() {
		t.Error("sent twice, the slip has another number")
	}
	known.To.Number = "052184000123"
	old.must(2, population.Amendment{Target: number, By: known})
	b.get(at).is(http.StatusOK).has("Sổ đã được sửa sau khi lập giấy trước")
	slip := text // of the state after the change, which the new paper would have

	next := newStation(t, 8, 13, signing(&unused)).withUsers()
	officer := next.as("nam")
	officer.get("/ghi").has("Nhận hộ bằng giấy chuyển đi")
	officer.post("/nhan-ho", url.Values{"giay": {slip[:300]}}).is(http.StatusUnprocessableEntity).has("Chưa đọc được")
	var lines []string
	for _, m := range regexp.MustCompile(`<div>(\d\d\. [\d ]+)</div>`).FindAllStringSubmatch(page.body, -1) {
		lines = append(lines, m[1])
	}
	typed := func(lines ...string) answer {
		return officer.post("/nhan-ho", url.Values{"dong": {strings.Join(lines, "\r\n")}})
	}
	typed(lines[0], lines[2]).is(http.StatusUnprocessableEntity).has("Dòng 2 gõ sai", lines[0])
	typed(lines[:9]...).is(http.StatusUnprocessableEntity).has("Hãy gõ tiếp")
	typed(lines...).is(http.StatusOK).has("Lấy từ giấy chuyển đi số 12-", "Trần Thị Bình")
	arriving := officer.post("/nhan-ho", url.Values{"giay": {slip + "\r\n"}}).is(http.StatusOK).has("Lấy từ giấy chuyển đi số 12-", "Trần Thị Bình", "052184000123", "Xã Ia Grai")
	got := arriving.filled()
	got.Set("date", "15/03/2027")
	officer.arrives(got)
	next.view(func(v *register.View) {
		a, p, c := v.Person(man), v.Person(wife), v.Person(child)
		if a == nil || p == nil || c == nil || a.Spouse != wife || p.Spouse != man || c.Mother != wife || p.Number != "052184000123" {
			t.Fatalf("%+v\n%+v\n%+v", a, p, c)
		}
		if h := v.Health(wife); h == nil || len(h.Methods) != 1 || h.Methods[0].Method != 1 || h.Methods[0].How != 3 {
			t.Errorf("the method in use: %+v", h)
		}
		if v.Health(child) != nil {
			t.Error("a pregnancy went along")
		}
	})
	officer.post("/nhan-ho", url.Values{"giay": {slip}}).is(http.StatusConflict).has("đã được nhận bằng chính giấy này", "Hộ 1")
}

// filled are all values of a form as the page has them.
func (a answer) filled() url.Values {
	v := a.hidden()
	for _, m := range regexp.MustCompile(`<input type="text" [^>]*?name="([^"]+)" value="([^"]*)"`).FindAllStringSubmatch(a.body, -1) {
		v.Set(m[1], m[2])
	}
	for _, part := range strings.Split(a.body, "<select ")[1:] {
		name := regexp.MustCompile(`name="([^"]+)"`).FindStringSubmatch(part)
		part, _, _ = strings.Cut(part, "</select>")
		if on := regexp.MustCompile(`value="([^"]*)" selected`).FindStringSubmatch(part); on != nil {
			v.Set(name[1], on[1])
		}
	}
	for _, m := range regexp.MustCompile(`<input type="radio" name="([^"]+)" value="([^"]*)" checked`).FindAllStringSubmatch(a.body, -1) {
		v.Set(m[1], m[2])
	}
	return v
}

// TestSomeLeaveAndComeBack: mother and child go without the head, and return by another slip
// as the persons they were.
func TestSomeLeaveAndComeBack(t *testing.T) {
	var text string
	home, away := newStation(t, 7, 12, signing(&text)).withUsers(), newStation(t, 8, 13, signing(&text)).withUsers()
	two := home.family()[2:4]
	move := func(from, to *world, on uint8) {
		t.Helper()
		leave := population.Departure{Persons: two, Whole: from == away, Date: population.Date{Year: 2027, Month: 3, Day: on}, To: "Xã Khác"}
		from.view(func(v *register.View) { leave.Household = v.Person(two[0]).Household() })
		at := "/giay-chuyen-di/" + strconv.FormatUint(from.must(2, leave).Seqs[0], 10)
		giver, taker := from.as("nam"), to.as("nam")
		giver.post(at, giver.get(at).hidden()).is(http.StatusOK)
		form := taker.post("/nhan-ho", url.Values{"giay": {text}}).is(http.StatusOK).filled()
		form.Set("date", strconv.Itoa(int(on)+1)+"/03/2027")
		taker.arrives(form)
		to.view(func(v *register.View) {
			if p := v.Person(two[0]); p == nil || p.Relation != population.RelHead || len(v.Members(p.Household())) != 2 {
				t.Fatalf("%+v", p)
			}
		})
	}
	move(home, away, 10)
	move(away, home, 13)
}

// arrives saves the form of a household that came, and answers what the rules ask.
func (b *browser) arrives(form url.Values) {
	done := b.post("/ghi/ho-den", form)
	if done.status == http.StatusUnprocessableEntity {
		for _, m := range regexp.MustCompile(`name="(reason\.\w+)"`).FindAllStringSubmatch(done.body, -1) {
			form.Set(m[1], "theo giấy chuyển đi")
		}
		done = b.post("/ghi/ho-den", form)
	}
	done.is(http.StatusOK).has("Đã lưu tại trạm")
}

// TestSlipFromAnotherProvince moves a woman back and forth between two stations with the same mint.
// Her id at home is a resident's in the other commune.
func TestSlipFromAnotherProvince(t *testing.T) {
	var text string
	home, away := newStation(t, 1, 1, signing(&text)).withUsers(), newStation(t, 1, 1, signing(&text)).withUsers()
	her, resident := home.family()[2], away.family()[2]
	home.must(2, population.InformationChanged{Person: her, Changed: []population.Field{population.FieldName, population.FieldNumber},
		To: population.Facts{Name: "Lê Thị Mai", Number: "052184000132"}, Date: day(2027, 1, 2)})
	home.must(2, population.ContraceptionStarted{Person: her, Method: 5, How: 1, Date: day(2027, 2, 1)})
	away.must(2, population.ContraceptionStarted{Person: resident, Method: 1, How: 1, Date: day(2027, 2, 1)})
	move := func(from, to *world, id population.ID, on int) (arrived population.ID) {
		t.Helper()
		leave := population.Departure{Persons: []population.ID{id}, Date: day(2027, 3, on), To: "tỉnh khác"}
		from.view(func(v *register.View) {
			leave.Household = v.Person(id).Household()
			leave.Whole = len(v.Members(leave.Household)) == 1
		})
		at := "/giay-chuyen-di/" + strconv.FormatUint(from.must(2, leave).Seqs[0], 10)
		giver, taker := from.as("nam"), to.as("nam")
		giver.post(at, giver.get(at).hidden()).is(http.StatusOK)
		form := taker.post("/nhan-ho", url.Values{"giay": {text}}).is(http.StatusOK).has("Giấy chưa được xác nhận").filled()
		form.Set("date", day(2027, 3, on+1).Vi())
		taker.arrives(form)
		taker.arrives(form) // a second click changes nothing
		taker.post("/nhan-ho", url.Values{"giay": {text}}).is(http.StatusConflict)
		to.view(func(v *register.View) {
			ids := v.ByNumber("052184000132")
			if len(ids) != 1 || !v.Person(ids[0]).Active() || v.Person(ids[0]).Name != "Lê Thị Mai" {
				t.Fatalf("the book has her as %v", ids)
			}
			arrived = ids[0]
			if h := v.Health(arrived); h == nil || len(h.Methods) != 1 || h.Methods[0].Method != 5 {
				t.Errorf("her method is %+v", h)
			}
		})
		return arrived
	}
	there := move(home, away, her, 2)
	if back := move(away, home, there, 5); there == resident || back != her || move(home, away, her, 8) != there {
		t.Errorf("she was %v, became %v and came back as %v", her, there, back)
	}
	away.view(func(v *register.View) {
		if p, h := v.Person(resident), v.Health(resident); p.Name != "Trần Thị Bình" || len(p.Stays) != 1 || len(h.Methods) != 1 || h.Methods[0].Method != 1 {
			t.Errorf("the resident became %+v with %+v", p, h)
		}
	})
}
