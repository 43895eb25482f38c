package localui_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/phonesync"
	"tramxa/localui/stationpages"
)

// village has the areas 1 and 2 in "Thôn 1" and 3 in "Làng Kép", each with households of one
// person since January 2027: 20, 2 and 3 of them. Today is 20 March 2027.
type village struct {
	*world
	areas []population.ID
	home  population.ID // in area 1
}

func newVillage(t *testing.T, level uint8) village {
	papers, err := cryptfile.Open(t.TempDir(), make([]byte, 32), nil)
	if err != nil {
		t.Fatal(err)
	}
	w := village{world: newWorld(t, func(w *world, o *stationpages.Options) {
		o.Papers = papers
		o.Status = func() stationpages.Status {
			st := w.status()
			st.Level = level
			return st
		}
	}).withUsers()}
	if err := w.station.Store().Raise(register.Newest()); err != nil {
		t.Fatal(err)
	}
	w.view(func(v *register.View) { w.areas = append(w.areas, v.AreaByNumber(1)) })
	for i, name := range []string{"Thôn 1", "Làng Kép"} {
		w.areas = append(w.areas, w.must(2, population.AreaDefined{Number: uint32(i + 2), Unit: 23764, Hamlet: name, Date: day(2025, 1, 1)}).IDs[0])
	}
	for a, homes := range []int{20, 2, 3} {
		for n := range homes {
			head := population.Member{Relation: population.RelHead, Facts: population.Facts{Name: fmt.Sprintf("Lê Thị %c%c", 'A'+n, 'a'+a), Sex: population.Female,
				Born: day(1950+n+a*15, 1+a, 1+n), Ethnicity: 1, Marital: population.Widowed, Residence: 1}}
			id := w.must(2, population.HouseholdOpened{Type: population.KindFamily, Area: w.areas[a], Number: population.HouseholdNumber{Number: uint32(n + 1)},
				Date: day(2027, 1, 1), Members: []population.Member{head}}).IDs[0]
			if w.home == 0 {
				w.home = id
			}
		}
	}
	return w
}

// fill opens a page and submits its form with the given names and values.
func (b *browser) fill(page string, pairs ...string) answer {
	b.w.t.Helper()
	form := b.get(page).is(http.StatusOK).hidden()
	for i := 0; i < len(pairs); i += 2 {
		form.Del(pairs[i])
	}
	for i := 0; i < len(pairs); i += 2 {
		form.Add(pairs[i], pairs[i+1])
	}
	path, _, _ := strings.Cut(page, "?")
	return b.post(path, form)
}

func (w village) report(months string, scope report.Scope) (r *report.Report) {
	w.t.Helper()
	w.view(func(v *register.View) {
		m, err := report.ParseMonths(months)
		if err == nil {
			r, err = report.Compute(v, report.Options{From: m.From, To: m.To, Layout: m.Form(), Scope: scope})
		}
		if err != nil {
			w.t.Fatal(err)
		}
	})
	return r
}

func (w village) wantHamlets(month, want string) {
	w.t.Helper()
	var got []string
	for _, h := range w.report(month, report.Scope{}).Hamlets {
		got = append(got, fmt.Sprint(h.Name, " ", h.Total))
		if n := w.report(month, report.Scope{Hamlet: h.Name}).Line("end").Total; n != h.Total {
			w.t.Errorf("%s: the report of %s has %d persons, the commune's %d", month, h.Name, n, h.Total)
		}
	}
	if strings.Join(got, ", ") != want {
		w.t.Errorf("%s: %s, want %s", month, strings.Join(got, ", "), want)
	}
}

// wantRows compares rows as "34=2 39.2=?": "?" is blank, and "+" marks an incomplete value.
func (w village) wantRows(months, want string) {
	w.t.Helper()
	var got []string
	for _, row := range w.report(months, report.Scope{}).Rows {
		switch {
		case !strings.Contains(" "+want, " "+row.Code+"="):
		case row.Blank:
			got = append(got, row.Code+"=?")
		case row.Incomplete:
			got = append(got, fmt.Sprint(row.Code, "=", row.Value, "+"))
		default:
			got = append(got, fmt.Sprint(row.Code, "=", row.Value))
		}
	}
	if strings.Join(got, " ") != want {
		w.t.Errorf("%s: %s, want %s", months, strings.Join(got, " "), want)
	}
}

func (b *browser) hamletPage(name string) (path, id string) {
	b.w.t.Helper()
	m := regexp.MustCompile(`(?s)>` + name + `</td>.*?href="(/thon/(\d+))`).FindStringSubmatch(b.get("/thon").body)
	if m == nil {
		b.w.t.Fatalf("no hamlet %s", name)
	}
	return m[1], m[2]
}

func TestHamletChangesKeepThePast(t *testing.T) {
	w := newVillage(t, register.Newest())
	b := w.as("nam")
	b.fill("/chi-tieu?nam=2027&thon="+url.QueryEscape("Thôn 1"), "ct.111", "40").is(http.StatusOK)
	b.fill("/chi-tieu?nam=2027&thon="+url.QueryEscape("Làng Kép"), "ct.111", "5").is(http.StatusOK)
	b.post("/ban-do/thon", url.Values{"thon.Làng Kép": {"13.9718 108.0151"}}).is(http.StatusOK)
	w.must(2, population.FiguresGiven{Period: population.MonthPeriod(2027, 1), Hamlet: "Làng Kép", Figures: []population.Figure{{What: 2, Value: 6}}})

	kep, kepID := b.hamletPage("Làng Kép")
	b.fill(kep, "name", "thôn 1", "date", "01/02/2027").is(http.StatusUnprocessableEntity).has("Đã có thôn tên là Thôn 1")
	b.fill(kep, "name", "Làng Kép", "date", "01/02/2027").is(http.StatusUnprocessableEntity).has("Không có gì thay đổi")
	b.fill(kep, "name", "Plei Kép", "date", "01/02/2027").is(http.StatusOK).has("Làng Kép đổi tên thành Plei Kép")
	one, _ := b.hamletPage("Thôn 1")
	b.fill(one+"?viec=tach", "name", "Thôn 2", "areas", w.areas[1].String(), "date", "01/03/2027").is(http.StatusOK).has("Thôn 2 tách ra từ Thôn 1")
	b.fill(one+"?viec=nhap", "name", "Đoàn Kết", "hamlets", kepID, "date", "10/03/2027").is(http.StatusOK).has("Plei Kép sáp nhập vào Đoàn Kết")

	w.wantHamlets("2027-01", "Thôn 1 22, Làng Kép 3")
	w.wantHamlets("2027-02", "Thôn 1 22, Plei Kép 3")
	w.wantHamlets("2027-03", "Đoàn Kết 23, Thôn 2 2")
	b.get("/chi-tieu?nam=2027&thon=" + url.QueryEscape("Đoàn Kết")).has(`name="ct.111" value="45"`)
	b.get("/ban-do/thon").has(`value="13.97180, 108.01510"`)
	b.get("/dia-ban").has("Địa bàn 3 – Đoàn Kết")
	b.get("/thang?ky=2027-01&diaban=" + url.QueryEscape("thon:Plei Kép")).is(http.StatusOK)
	if page := b.get("/ban-do?ky=2027-01").has("Làng Kép"); strings.Contains(page.body, "Đoàn Kết") {
		t.Error("the map of January has a hamlet of March")
	}
	for _, row := range w.report("2027-Q1", report.Scope{Hamlet: "Đoàn Kết"}).Rows {
		if row.Code == "27" && row.Value != 6 {
			t.Errorf("the merged hamlet has %d talks, want 6", row.Value)
		}
	}
	b.fill("/chi-tieu?nam=2027&thon="+url.QueryEscape("Làng Kép"), "ct.111", "9").is(http.StatusUnprocessableEntity).has("đã sáp nhập")

	var merger string
	w.view(func(v *register.View) { merger = fmt.Sprint(v.Applied()) })
	b.get("/da-luu/"+merger).has("Đoàn Kết", `href="/huy/`+merger)
	b.fill("/huy/"+merger, "reason", "nhập nhầm").is(http.StatusOK)
	w.wantHamlets("2027-03", "Thôn 1 20, Thôn 2 2, Plei Kép 3")
}

func TestAreasSplitAndMerge(t *testing.T) {
	w := newVillage(t, 2)
	b := w.as("nam")
	page := "/dia-ban/" + w.areas[0].String() + "/chuyen"
	split := []string{"to", "moi", "number", "4", "hamlet", "Thôn 4", "date", "01/03/2027", "numbers"}
	b.fill(page, append(split, "1-17, 99")...).is(http.StatusUnprocessableEntity).has("không có hộ số “99”")
	b.fill(page, "to", w.areas[1].String(), "date", "31/12/2026", "all", "1").is(http.StatusUnprocessableEntity).has("không có hiệu lực")
	b.fill(page, append(split, "1-17, 20")...).is(http.StatusOK).has("Đã chuyển 18 hộ")
	b.fill("/dia-ban/"+w.areas[2].String()+"/chuyen", "to", w.areas[1].String(), "all", "1", "date", "02/03/2027").is(http.StatusOK).has("Đã chuyển 3 hộ", "Các hộ đổi số")
	w.wantHamlets("2027-02", "Thôn 1 22, Làng Kép 3")
	w.wantHamlets("2027-03", "Thôn 1 7, Thôn 4 18")
	b.get("/dia-ban").has("đã đóng")
}

// reads reports whether a user sees area 1: its households on the pages and on her phone.
func (w village) reads(login string) bool {
	w.t.Helper()
	onPhone := false
	w.view(func(v *register.View) {
		for _, a := range phonesync.Areas(v, v.UserByLogin(login)) {
			onPhone = onPhone || a.ID == w.areas[0]
		}
	})
	if onPage := w.as(login).get("/ho/"+w.home.String()+"/suc-khoe").status == http.StatusOK; onPage != onPhone {
		w.t.Errorf("%s: page %v, phone %v", login, onPage, onPhone)
	}
	return onPhone
}

// The area form and the users' page change the same assignment, also before level 5.
func TestAreaHandedOver(t *testing.T) {
	for _, level := range []uint8{2, register.Newest()} {
		w := newVillage(t, level)
		w.must(1, population.UserCreated{Login: "hoa", Name: "Siu Hoa", Role: population.RoleCollaborator, Areas: w.areas[:1]})
		w.must(1, population.UserCreated{Login: "mai", Name: "Ksor Mai", Role: population.RoleCollaborator})
		w.wantRows("2027-Q1", "34=1+ 35=1+") // nothing says who has the other areas
		b, area := w.as("huong"), w.areas[0].String()
		form := func(user string) {
			b.fill("/ghi/dia-ban?diaban="+area, "diaban", area, "number", "1", "unit", "23764", "hamlet", "Thôn 1", "date", "20/03/2027", "collaborator", user).is(http.StatusOK)
		}
		hoa := func(areas ...string) {
			b.post("/nguoi-dung/5", url.Values{"name": {"Siu Hoa"}, "role": {"1"}, "areas": areas}).is(http.StatusOK)
		}
		for i, step := range []struct {
			do   func()
			want string
		}{
			{func() {}, "Siu Hoa"}, {func() { form("6") }, "Ksor Mai"}, {func() { hoa(area) }, "Siu Hoa"}, {func() { form("6") }, "Ksor Mai"},
			{func() { hoa(area) }, "Siu Hoa"}, {func() { form("") }, ""}, {func() { form("5") }, "Siu Hoa"}, {func() { hoa() }, ""},
		} {
			step.do()
			list := b.get("/dia-ban").body
			for login, name := range map[string]string{"hoa": "Siu Hoa", "mai": "Ksor Mai"} {
				if has := name == step.want; w.reads(login) != has || strings.Contains(list, name) != has {
					t.Errorf("level %d, step %d: access or name of %s is wrong; the area is with %q", level, i, name, step.want)
				}
			}
		}
	}
}

func TestCollaboratorsFromAList(t *testing.T) {
	w := newVillage(t, register.Newest())
	b := w.as("huong")
	w.wantRows("2027-Q1", "34=? 35=?")
	b.upload("/cong-tac-vien/nhap", []byte("Họ và tên;Tuổi\nSiu Hoa;40\n")).is(http.StatusUnprocessableEntity).has("Không thấy dòng tiêu đề")
	preview := b.upload("/cong-tac-vien/nhap", []byte("Họ và tên;Địa bàn;Năm tham gia;Y tế thôn bản;Ghi chú\nSiu Hoa;1;2019;x;tốt\nRơ Lan;2;2020;;\nLê Na;8;;;\n"))
	form := preview.is(http.StatusOK).has("Sẽ nhận 2 dòng; 1 dòng không nhận", "Cột không được lưu: Ghi chú", "“8”", `value="01/01/2027"`).hidden()
	w.wantRows("2027-Q1", "34=? 35=?")
	form.Set("date", "01/01/2027")
	form.Set("ghi", "1")
	b.post("/cong-tac-vien/nhap", form).is(http.StatusOK).has("Đã lưu 2 dòng")
	b.post("/cong-tac-vien/nhap", form).is(http.StatusOK).has("Đã có trong sổ")
	w.wantRows("2026-Q4", "34=? 35=?")
	w.wantRows("2027-Q1", "34=2 35=1")

	b.fill("/cong-tac-vien/moi", "name", "Ksor Mai", "areas", w.areas[0].String(), "date", "01/03/2027").is(http.StatusOK).has("Siu Hoa → Ksor Mai")
	w.wantRows("2027", "39=2 39.1=1 39.2=0+ 39.3=? 40=1")
	for month, want := range map[string]int{"2027-02": 20, "2027-03": 0} {
		if r := w.report(month, report.Scope{Collaborator: population.FirstCollaborator}); r.Line("end").Total != want || r.Scope.CollaboratorName != "Siu Hoa" {
			t.Errorf("%s: %s has %d persons, want %d", month, r.Scope.CollaboratorName, r.Line("end").Total, want)
		}
	}
	b.fill("/cong-tac-vien/10001", "name", "Siu Hoa", "areas", w.areas[0].String(), "date", "01/02/2027").is(http.StatusUnprocessableEntity).has("hiện tại sẽ không đổi")

	b.fill("/cong-tac-vien/10003", "name", "Ksor Mai", "areas", w.areas[0].String(), "date", "15/02/2027").is(http.StatusOK).has("15/02/2027")

	b.get("/nguoi-dung?ctv=10003").has(`value="Ksor Mai"`, `name="ctv" value="10003"`)
	b.post("/nguoi-dung", url.Values{"ctv": {"10003"}, "name": {"Ksor Mai"}, "login": {"mai"}, "role": {"1"}, "password": {password}, "areas": {w.areas[0].String()}}).is(http.StatusOK)
	if !w.reads("mai") {
		t.Error("the new login lacks the collaborator's area")
	}
	w.wantRows("2027", "39=2 39.1=1")
	w.must(2, population.FiguresGiven{Period: population.MonthPeriod(2027, 3), Figures: []population.Figure{{What: 14, Value: 7}}})
	w.wantRows("2027-Q1", "34=7")
}

func TestOverriddenAreaChangeIsExplained(t *testing.T) {
	w := newVillage(t, register.Newest())
	b, area := w.as("nam"), w.areas[2].String()
	b.fill("/ghi/dia-ban?diaban="+area, "diaban", area, "number", "3", "unit", "23764", "hamlet", "Đoàn Kết", "date", "01/07/2024").
		is(http.StatusUnprocessableEntity).has("hiện tại sẽ không đổi", "01/01/2025")
	page, _ := b.hamletPage("Làng Kép")
	b.fill(page, "name", "Đoàn Kết", "date", "01/07/2024").is(http.StatusOK)
	b.get("/dia-ban").has("Đoàn Kết")
}
