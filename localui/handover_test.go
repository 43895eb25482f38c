package localui_test

import (
	"bytes"
	"crypto/ed25519"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/handover"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/browsertest"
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

// TestAFamilyArrivesByKeys: what a family of five costs that brings its slip, from the page
// that waits for the scanner to "Đã lưu".
func TestAFamilyArrivesByKeys(t *testing.T) {
	member := func(n uint32, name string, relation population.Code, sex population.Sex, year int) *population.Person {
		facts := population.Facts{Name: name, Sex: sex, Born: day(year, 3, 5), Ethnicity: 1, Marital: population.NeverMarried, Residence: 1}
		if relation < population.RelChild {
			facts.Marital = population.Married
		}
		return &population.Person{ID: population.NewID(99, n), Relation: relation, Facts: facts}
	}
	family := []*population.Person{member(1, "Đỗ Văn Tư", population.RelHead, population.Male, 1988), member(2, "Bùi Thị Năm", population.RelSpouse, population.Female, 1990),
		member(3, "Đỗ Thị Sáu", population.RelChild, population.Female, 2012), member(4, "Đỗ Văn Bảy", population.RelChild, population.Male, 2015), member(5, "Đỗ Văn Út", population.RelChild, population.Male, 2018)}
	family[0].Spouse, family[1].Spouse = family[1].ID, family[0].ID
	slip, err := handover.New(handover.Slip{ID: population.NewID(99, 9), Unit: 22834, Place: "Xã Khác", Date: day(2027, 3, 1), Kind: population.KindFamily}, family,
		func(population.ID) *population.HealthState { return nil })
	if err != nil {
		t.Fatal(err)
	}
	signed, err := slip.Sign(ed25519.NewKeyFromSeed(make([]byte, 32)))
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld(t, signing(new(string))).withUsers()
	w.account("nam")
	token, _, err := w.auth.Login(t.Context(), "nam", password, "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(loggedIn(w.pages, token, nil))
	defer srv.Close()
	k := keys{browsertest.Start(t, browsertest.Options{}).Open(""), t}
	k.Go(srv.URL + "/nhan-ho")
	k.on("giay")
	before, begun := k.Total(), time.Now()
	k.Eval(`document.activeElement.value = "` + handover.Text(signed) + `"; document.activeElement.form.requestSubmit()`) // the scanner, with its Enter
	k.at("/nhan-ho", "#form")
	k.on("date")
	k.Write("15032027")
	k.Press("Ctrl+Enter")
	k.Until(`location.pathname + " " + (document.querySelector("#summary") || { innerText: "" }).innerText`, "/da-luu/")
	after := k.Total()
	cost := after.Keys - before.Keys + after.Typed - before.Typed
	t.Logf("a family of five by its slip: one scan, %d keys, %.1f s", cost, time.Since(begun).Seconds())
	if cost > 12 {
		t.Errorf("%d keys", cost)
	}
	if n := w.persons(); n != 5 {
		t.Errorf("%d persons are in the book", n)
	}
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

// movedAway lets a household leave, and returns where its moving slip is.
func (w *world) movedAway() (at string) {
	w.t.Helper()
	var gone *population.Household
	w.view(func(v *register.View) {
		for _, h := range v.HouseholdsOf(v.AreaByNumber(2)) {
			if n := len(v.Members(h.ID)); gone == nil && n > 3 && n <= handover.MaxPersons {
				gone = h
			}
		}
	})
	leave := population.Departure{Household: gone.ID, Persons: w.members(gone.ID), Whole: true, Date: day(2027, 3, 10), To: "Phường Diên Hồng"}
	at = "/giay-chuyen-di/" + strconv.FormatUint(w.must(1, leave).Seqs[0], 10)
	b := w.as("truongtram")
	b.post(at, b.get(at).hidden()).is(http.StatusOK).has("Giấy số")
	return at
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
