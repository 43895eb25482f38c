package formpages_test

import (
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

func birth() map[string]string {
	return map[string]string{"child.name": "Nguyễn Văn Dũng", "child.sex": "male", "child.born": "05/03/2027", "child.relation": "3", "order": "2", "place": "1", "weight": "3200"}
}

// TestForms submits forms with a plain HTTP client, without script.
func TestForms(t *testing.T) {
	t.Run("sent twice records once", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b := w.Login("nam")
		page, f := pagetest.OpenForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
		page.MustContain("Nguyễn Văn An", "Con thứ mấy")
		f.Set("child.mother", ids[2].String())
		first := b.Post("/ghi/sinh", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm", "Nguyễn Văn Dũng", "con thứ 2")
		head := w.LastSeq()
		second := b.Post("/ghi/sinh", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
		if first.Path != second.Path || w.LastSeq() != head {
			t.Fatalf("recorded twice: %s and %s, head %d then %d", first.Path, second.Path, head, w.LastSeq())
		}
		f.Set("weight", "3300")
		b.Post("/ghi/sinh", f).Is(http.StatusUnprocessableEntity).MustContain("đã lưu trước đó", "3300")
		if w.LastSeq() != head {
			t.Fatal("a form sent again with other content was recorded under the same key")
		}
	})
	t.Run("the order is proposed only when the book knows", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b := w.Login("nam")
		order := regexp.MustCompile(`name="order"[^>]* value="([^"]*)"`)
		at := "/ghi/sinh?ho=" + ids[0].String()
		if m := order.FindStringSubmatch(b.Get(at).Body); m == nil || m[1] != "2" {
			t.Fatalf("the couple has one daughter, and the order proposed is %q", m)
		}
		w.MustRecord(2, population.PersonRegistered{Household: ids[0], Date: pagetest.Day(2027, 1, 1),
			Member: pagetest.Member("Lê Văn Tí", population.RelOther, population.Male, pagetest.Day(2016, 3, 4))})
		if m := order.FindStringSubmatch(b.Get(at).Body); m == nil || m[1] != "" {
			t.Fatalf("a child without a mother in the book, and the order proposed is %q", m)
		}
	})
	t.Run("wrong role", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		for _, login := range []string{"kiem", "tho"} {
			b := w.Login(login)
			b.Get("/ghi/sinh?ho=" + ids[0].String()).Is(http.StatusForbidden)
			b.Post("/ghi/sinh", url.Values{"ho": {ids[0].String()}, "key": {"9:1"}}).Is(http.StatusForbidden)
			b.Get("/nguoi-dung").Is(http.StatusForbidden)
		}
		w.Login("nam").Get("/nguoi-dung").Is(http.StatusForbidden)
		w.Login("tho").Get("/nguoi/" + ids[1].String()).Is(http.StatusForbidden)
		w.Login("kiem").Get("/nguoi/" + ids[1].String()).Is(http.StatusOK)
	})
	t.Run("a hard finding stands beside its field", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b, head := w.Login("nam"), w.LastSeq()
		_, f := pagetest.OpenForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
		f.Set("child.born", "05/04/2027") // tomorrow and later: the station's day is 20/03/2027
		f.Set("child.mother", ids[1].String())
		page := b.Post("/ghi/sinh", f).Is(http.StatusUnprocessableEntity)
		checkFieldText(t, page, "child.born", "sau hôm nay (20/03/2027)")
		checkFieldText(t, page, "child.mother", "mẹ phải là nữ")
		page.MustContain("Chưa lưu. Cần sửa", `href="#f-child-born"`, `value="Nguyễn Văn Dũng"`)
		if w.LastSeq() != head {
			t.Fatal("something was recorded")
		}
		if again := page.HiddenFields().Get("key"); again != f.Get("key") {
			t.Fatalf("the key changed from %s to %s though nothing was recorded", f.Get("key"), again)
		}
		f.Set("child.born", "31/02/2027")
		checkFieldText(t, b.Post("/ghi/sinh", f).Is(http.StatusUnprocessableEntity), "child.born", "Ngày không đọc được hoặc không có trong lịch")
	})
	t.Run("a soft finding is asked and its reason kept", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b := w.Login("nam")
		_, f := pagetest.OpenForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
		f.Set("child.mother", ids[2].String())
		f.Set("weight", "1.200 g") // as the pages write it
		page := b.Post("/ghi/sinh", f).Is(http.StatusUnprocessableEntity).MustContain("Xem lại")
		checkFieldText(t, page, "weight", `name="reason.B10"`)
		f.Set("reason.B10", "sinh đôi, thiếu tháng")

		// An error hides the question. When it returns, it has the reason, and nothing is saved unseen.
		wrong := maps.Clone(f)
		wrong.Set("child.born", "31/02/2027")
		corrected := maps.Clone(f)
		corrected.Del("reason.B10")
		maps.Copy(corrected, b.Post("/ghi/sinh", wrong).Is(http.StatusUnprocessableEntity).HiddenFields())
		b.Post("/ghi/sinh", corrected).Is(http.StatusUnprocessableEntity).MustContain(`name="reason.B10" value="sinh đôi, thiếu tháng"`)

		b.Post("/ghi/sinh", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm", "cân nặng khác thường – vẫn đúng, vì: sinh đôi, thiếu tháng")
	})
	t.Run("an ended login keeps the draft", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b := w.Login("nam")
		form, f := pagetest.OpenForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
		f["_stamp"] = form.StampedFields()["_stamp"]
		f.Set("child.mother", ids[2].String())
		w.Now = w.Now.Add(16 * time.Minute)
		head := w.LastSeq()
		page := b.Post("/ghi/sinh", f).Is(http.StatusUnauthorized).MustContain("vẫn còn", "Nguyễn Văn Dũng", `action="/ghi/sinh"`)
		if w.LastSeq() != head {
			t.Fatal("recorded without a login")
		}
		kept := page.StampedFields()
		kept.Set("_login", "nam")
		kept.Set("_password", "khong dung")
		page = b.Post("/ghi/sinh", kept).Is(http.StatusUnauthorized).MustContain("không đúng", "Nguyễn Văn Dũng")
		kept = page.StampedFields()
		kept.Set("_login", "huong")
		kept.Set("_password", pagetest.Password)
		b.Post("/ghi/sinh", kept).Is(http.StatusConflict).MustContain("người khác")
		if w.LastSeq() != head {
			t.Fatal("recorded for another user")
		}
		w.Now = w.Now.Add(16 * time.Minute)
		kept.Set("_login", "nam")
		b.Post("/ghi/sinh", kept).Is(http.StatusOK).MustContain("Đã lưu tại trạm", "Nguyễn Văn Dũng")
		b.Get("/").Is(http.StatusOK)
	})
	t.Run("the head dies: another is named in the same step", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b := w.Login("nam")
		_, f := pagetest.OpenForm(b, "/ghi/chet?nguoi="+ids[1].String(), map[string]string{"date": "04/03/2027", "place": "1"})
		page := b.Post("/ghi/chet", f).Is(http.StatusUnprocessableEntity).MustContain("hộ không còn chủ hộ", "hc.head")
		f = page.HiddenFields()
		for _, id := range []population.ID{ids[1], ids[2], ids[3]} {
			if !strings.Contains(strings.Join(f["hc.relations.of"], " "), id.String()) {
				t.Fatalf("%s is not among those whose relation may change", id)
			}
		}
		f.Set("date", "04/03/2027")
		f.Set("hc.head", ids[2].String())
		b.Post("/ghi/chet", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
		head := w.LastSeq()
		b.Post("/ghi/chet", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm") // and once only, though he is dead now
		if w.LastSeq() != head {
			t.Fatal("recorded twice")
		}
		w.View(func(v *register.View) {
			if p := v.Person(ids[2]); p.Marital != population.Widowed {
				t.Fatalf("the wife of the dead is %d, not widowed", p.Marital)
			}
			if h := v.Household(ids[0]); h.Head != ids[2] {
				t.Fatalf("head is %s", h.Head)
			}
			if p := v.Person(ids[3]); p.Relation != population.RelChild {
				t.Fatalf("the daughter is %d to her mother", p.Relation)
			}
			if p := v.Person(ids[1]); !p.Dead {
				t.Fatal("he is not dead")
			}
		})
		b.Get("/ho/"+ids[0].String()).Is(http.StatusOK).MustContain("Chết 04/03/2027", "Đổi chủ hộ")
	})
	t.Run("a change of information writes what changed", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b := w.Login("nam")
		path := "/ghi/doi-thong-tin?nguoi=" + ids[3].String()
		page, f := pagetest.OpenForm(b, path, nil)
		page.MustContain(`value="Nguyễn Thị Chi"`, `value="04/07/2012"`)
		pagetest.CopyFieldValues(page, f)
		f.Set("date", "10/03/2027")
		b.Post("/ghi/doi-thong-tin", f).Is(http.StatusUnprocessableEntity).MustContain("Chưa có gì thay đổi")
		f.Set("to.name", "Nguyễn Thị Kim Chi")
		f.Set("to.education", "3")
		b.Post("/ghi/doi-thong-tin", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
		b.Post("/ghi/doi-thong-tin", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
		w.View(func(v *register.View) {
			e, _ := v.Entry(uint64(v.Applied()))
			c, ok := e.(population.InformationChanged)
			if !ok || len(c.Changed) != 2 || c.To.Name != "Nguyễn Thị Kim Chi" || c.To.Education != 3 || c.To.Ethnicity != 0 {
				t.Fatalf("%#v", e)
			}
		})
	})
	t.Run("amend and annul", func(t *testing.T) {
		w := pagetest.New(t).WithUsers()
		ids := w.AddFamily()
		b := w.Login("nam")
		_, f := pagetest.OpenForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
		f.Set("child.mother", ids[2].String())
		saved := b.Post("/ghi/sinh", f).Is(http.StatusOK)
		seq := saved.Path[strings.LastIndexByte(saved.Path, '/')+1:]
		page, f := pagetest.OpenForm(b, "/dinh-chinh/"+seq, nil)
		page.MustContain(`value="05/03/2027"`, `value="3200"`)
		pagetest.CopyFieldValues(page, f)
		f.Set("child.born", "06/03/2027")
		b.Post("/dinh-chinh/"+seq, f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
		b.Get("/da-luu/" + seq).MustContain("06/03/2027")
		page = b.Get("/huy/" + seq).Is(http.StatusOK)
		f = page.HiddenFields()
		b.Post("/huy/"+seq, f).Is(http.StatusUnprocessableEntity).MustContain("Cần ghi lý do")
		f.Set("reason", "ghi nhầm hộ")
		b.Post("/huy/"+seq, f).Is(http.StatusOK).MustContain("Đã lưu tại trạm", "ghi nhầm hộ")
		b.Get("/ho/" + ids[0].String()).MustContain(">đã hủy<")
	})
}

// checkFieldText checks that text appears inside a field's container.
func checkFieldText(t *testing.T, page pagetest.Response, field, text string) {
	t.Helper()
	_, after, ok := strings.Cut(page.Body, `data-field="`+field+`"`)
	if !ok {
		t.Fatalf("no field %s: %s", field, page.Text())
	}
	box, _, _ := strings.Cut(after, "data-field=")
	if !strings.Contains(box, text) {
		t.Fatalf("%q does not stand beside %s:\n%s", text, field, box)
	}
}

// TestEveryFormRecords submits every form once with valid values and checks that it records an entry.
func TestEveryFormRecords(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	if err := w.App.Store().RaiseLevel(register.MaxLevel()); err != nil {
		t.Fatal(err)
	}
	b := w.Login("huong")
	var area population.ID
	w.View(func(v *register.View) { area = v.AreaByNumber(1) })
	done := make(map[string]bool)
	post := func(path string, f url.Values) {
		t.Helper()
		action, _, _ := strings.Cut(path, "?")
		done[action] = true
		saved := b.Post(action, f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
		if action == "/ghi/dia-ban" || action == "/ghi/ho-den" {
			return // an area is defined anew; a household that arrives is several entries
		}
		// What was written can be amended in its form: here by a note alone.
		seq := saved.Path[strings.LastIndexByte(saved.Path, '/')+1:]
		page, again := pagetest.OpenForm(b, "/dinh-chinh/"+seq, nil)
		pagetest.CopyFieldValues(page, again)
		again.Set("note", "ghi theo phiếu tháng 3")
		b.Post("/dinh-chinh/"+seq, again).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
		number, err := strconv.ParseUint(seq, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		w.View(func(v *register.View) {
			now, _ := v.Entry(number)
			if now.CommonFields().Note != "ghi theo phiếu tháng 3" {
				t.Fatalf("%s: the note is %q", action, now.CommonFields().Note)
			}
			a, b := reflect.ValueOf(v.OriginalEntry(number)), reflect.ValueOf(now)
			for i := range a.NumField() {
				if name := a.Type().Field(i).Name; name != "Common" && !reflect.DeepEqual(a.Field(i).Interface(), b.Field(i).Interface()) {
					t.Fatalf("%s: amending the note changed %s from %v to %v", action, name, a.Field(i), b.Field(i))
				}
			}
		})
	}
	open := func(path string, more map[string]string) url.Values {
		t.Helper()
		page, f := pagetest.OpenForm(b, path, nil)
		pagetest.CopyFieldValues(page, f)
		for k, v := range more {
			f.Set(k, v)
		}
		return f
	}
	// A household, and one that arrives.
	f := open("/ghi/mo-ho?diaban="+area.String(), map[string]string{"area": area.String(), "number": "1", "date": "01/01/2027",
		"members[0].name": "Lê Văn Một", "members[0].sex": "male", "members[0].born": "1970", "members[0].marital": "2",
		"members[1].name": "Hoàng Thị Hai", "members[1].sex": "female", "members[1].born": "02/02/1975", "members[1].relation": "2", "members[1].marital": "2",
		"members[2].name": "Lê Văn Ba", "members[2].sex": "male", "members[2].born": "03/03/2001", "members[2].relation": "3", "members[2].marital": "1"})
	post("/ghi/mo-ho", f)
	one := householdAt(w, area, 1)
	f = open("/ghi/ho-den?diaban="+area.String(), map[string]string{"area": area.String(), "number": "2", "date": "05/03/2027", "from": "Đồng Nai", "reason": "1",
		"members[0].name": "Đỗ Văn Tư", "members[0].sex": "male", "members[0].born": "1988", "members[0].marital": "2",
		"members[1].name": "Bùi Thị Năm", "members[1].sex": "female", "members[1].born": "1990", "members[1].relation": "2", "members[1].marital": "2"})
	post("/ghi/ho-den", f)
	two := householdAt(w, area, 2)
	if n := len(w.Members(two)); n != 2 {
		t.Fatalf("%d persons arrived", n)
	}
	post("/ghi/chuyen-den", open("/ghi/chuyen-den?ho="+one.String(), map[string]string{"date": "06/03/2027", "from": "Huế",
		"member.name": "Lê Thị Sáu", "member.sex": "female", "member.born": "2000", "member.relation": "8", "member.marital": "1"}))
	post("/ghi/them-nguoi", open("/ghi/them-nguoi?ho="+one.String(), map[string]string{"date": "01/01/2027",
		"member.name": "Lê Văn Bảy", "member.sex": "male", "member.born": "2003", "member.relation": "3"}))
	post("/ghi/bo-sot", open("/ghi/bo-sot?ho="+one.String(), map[string]string{"date": "10/03/2027",
		"member.name": "Lê Thị Tám", "member.sex": "female", "member.born": "2005", "member.relation": "3"}))
	people := w.Members(one)
	marry := open("/ghi/ket-hon?nguoi="+people[2].String(), map[string]string{"date": "07/03/2027", "b": people[3].String(), "counselled": "1"})
	post("/ghi/ket-hon", marry)
	post("/ghi/ly-hon", open("/ghi/ly-hon?nguoi="+people[2].String(), map[string]string{"date": "09/03/2027"}))
	post("/ghi/sua-ho", open("/ghi/sua-ho?ho="+one.String(), map[string]string{"date": "09/03/2027", "address": "Ngõ 2"}))
	post("/ghi/doi-chu-ho", open("/ghi/doi-chu-ho?ho="+one.String(), map[string]string{"date": "09/03/2027", "head": people[1].String()}))
	// Split, move, join.
	f = open("/ghi/tach-ho?ho="+one.String(), map[string]string{"area": area.String(), "number": "3", "date": "10/03/2027", "newhead": people[2].String()})
	f["persons"] = []string{people[2].String(), people[4].String()}
	post("/ghi/tach-ho", f)
	three := householdAt(w, area, 3)
	f = open("/ghi/chuyen-trong-xa?ho="+one.String(), map[string]string{"into": "1-3", "date": "11/03/2027", "persons": people[5].String(), "persons.rel." + people[5].String(): "7"})
	post("/ghi/chuyen-trong-xa", f)
	f = open("/ghi/nhap-ho?ho="+two.String(), map[string]string{"into": "3", "date": "12/03/2027"})
	f.Del("persons")
	for _, id := range w.Members(two) {
		f.Add("persons", id.String())
		f.Set("persons.rel."+id.String(), "8")
	}
	post("/ghi/nhap-ho", f)
	if n := len(w.Members(three)); n != 5 {
		t.Fatalf("%d persons in household 3", n)
	}
	f = open("/ghi/sinh?ho="+one.String(), birth())
	f.Set("child.mother", people[3].String())
	f.Set("child.born", "08/03/2027")
	post("/ghi/sinh", f)
	post("/ghi/doi-thong-tin", open("/ghi/doi-thong-tin?nguoi="+people[0].String(), map[string]string{"date": "13/03/2027", "to.name": "Lê Văn Nhất"}))
	// Out of the book.
	f = open("/ghi/chuyen-di?ho="+one.String(), map[string]string{"date": "15/03/2027", "to": "Bình Dương", "reason": "1"})
	f["persons"] = []string{people[3].String()}
	post("/ghi/chuyen-di", f)
	rest := w.Members(three)
	post("/ghi/ngoai-pham-vi", open("/ghi/ngoai-pham-vi?nguoi="+rest[4].String(), map[string]string{"date": "15/03/2027", "note": "bộ đội"}))
	post("/ghi/ghi-trung", open("/ghi/ghi-trung?nguoi="+rest[3].String(), map[string]string{"date": "15/03/2027", "canonical~": rest[1].String()}))
	f = open("/ghi/ho-sot?diaban="+area.String(), map[string]string{"area": area.String(), "number": "5", "date": "15/03/2027",
		"members[0].name": "Võ Văn Chín", "members[0].sex": "male", "members[0].born": "1969", "members[0].marital": "1"})
	post("/ghi/ho-sot", f)
	post("/ghi/ho-thua", open("/ghi/ho-thua?ho="+householdAt(w, area, 5).String(), map[string]string{"date": "16/03/2027"}))
	post = func(path string, f url.Values) { // these cannot be amended, they are taken back
		t.Helper()
		action, _, _ := strings.Cut(path, "?")
		done[action] = true
		b.Post(action, f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
	}
	post("/ghi/cung-nguoi", open("/ghi/cung-nguoi?nguoi="+rest[2].String(), map[string]string{"date": "15/03/2027", "canonical~": rest[1].String()}))
	page := b.Get("/nguoi/"+rest[2].String()).Is(http.StatusOK).MustContain(">Ghi trùng<", "/ghi/bo-noi")
	if strings.Contains(page.Body, "/ghi/chet") {
		t.Error("a double entry is offered a death")
	}
	post("/ghi/bo-noi", open("/ghi/bo-noi?nguoi="+rest[2].String(), map[string]string{"date": "16/03/2027"}))
	post("/ghi/dia-ban", open("/ghi/dia-ban", map[string]string{"number": "2", "hamlet": "Làng Mới", "unit": "23764", "date": "01/01/2027"}))
	b.Get("/dia-ban").Is(http.StatusOK).MustContain("Làng Mới")
	recordOthers(w, b, done, append(w.Members(one), w.Members(three)...))
	everyKindShows(w, t, b)
}

func householdAt(w *pagetest.Station, area population.ID, n uint32) (id population.ID) {
	w.T.Helper()
	w.View(func(v *register.View) { id = v.HouseholdAt(area, population.HouseholdNumber{Number: n}) })
	if id == 0 {
		w.T.Fatalf("no household %d", n)
	}
	return id
}
