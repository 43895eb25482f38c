package territorypages_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

const lansPage = "/cong-tac-vien/10001"

// newVillageWithLan returns a village whose areas 1 and 2 have been Nguyễn Thị Lan's since 1 January. She is user 5.
func newVillageWithLan(t *testing.T) (village, *pagetest.Browser) {
	w := newVillage(t, register.MaxLevel())
	b := w.Login("huong")
	fill(b, "/cong-tac-vien/moi", "name", "Nguyễn Thị Lan", "joined", "2015", "health", "co", "date", "01/01/2027",
		"areas", w.areas[0].String(), "areas", w.areas[1].String()).Is(http.StatusOK)
	b.Post("/nguoi-dung", url.Values{"ctv": {"10001"}, "name": {"Nguyễn Thị Lan"}, "login": {"lan"}, "role": {"1"}, "password": {pagetest.Password},
		"areas": {w.areas[0].String(), w.areas[1].String()}}).Is(http.StatusOK)
	return w, b
}

// wantHolders compares the collaborators of the three areas on the first day of a month with want.
func (w village) wantHolders(month int, want string) {
	w.T.Helper()
	var got []string
	w.View(func(v *register.View) {
		for _, id := range w.areas {
			got = append(got, v.Territory().Area(id, pagetest.Day(2027, month, 1)).Collaborator.Name)
		}
	})
	if strings.Join(got, ",") != want {
		w.T.Errorf("month %d: got the collaborators %q, want %q", month, strings.Join(got, ","), want)
	}
}

func TestAnotherNameIsQuestioned(t *testing.T) {
	for name, status := range map[string]int{
		"Nguyễn Thị Lân":  http.StatusOK,
		"nguyen  thi lan": http.StatusOK,
		"Nguyễn ThịLan":   http.StatusOK,
		"Nguyễn Thị Lam":  http.StatusUnprocessableEntity,
		"Nguyễn Thị Hoa":  http.StatusUnprocessableEntity,
		"Nguyễn Lan":      http.StatusUnprocessableEntity,
	} {
		for _, path := range []string{lansPage, "/nguoi-dung/5"} {
			w, b := newVillageWithLan(t)
			form := b.Get(lansPage).HiddenFields()
			form["areas"] = form["held"]
			form.Set("name", name)
			form.Set("role", "1")
			form.Set("date", "20/03/2027")

			page := b.Post(path, form).Is(status)
			if status != http.StatusOK {
				pagetest.CheckPage(t, page.MustContain("là người thay Nguyễn Thị Lan"), "vi")
				w.wantHolders(3, "Nguyễn Thị Lan,Nguyễn Thị Lan,")
				if got := strings.Count(page.Body, ">Lưu</button>"); path == lansPage && got != 1 {
					t.Errorf("got %d buttons to save, want 1", got)
				}
			}
		}
	}
}

func TestSuccessorTakesOverInOneStep(t *testing.T) {
	for _, path := range []string{lansPage, "/nguoi-dung/5"} {
		w, b := newVillageWithLan(t)
		_, form := b.Get(lansPage).FormWith("joined")
		form.Set("name", "Nguyễn Văn Toàn")
		form.Set("role", "1")
		form.Set("areas", w.areas[0].String())
		form.Set("la-ai", "successor")
		for date, want := range map[string]string{"": "ngày, tháng, năm", "15/12/2026": "nhận địa bàn từ 01/01/2027"} {
			form.Set("date", date)
			b.Post(path, form).Is(http.StatusUnprocessableEntity).MustContain(want, `value="successor" required checked`)
		}
		form.Set("date", "01/03/2027")
		b.Post(path, form).Is(http.StatusOK)

		w.wantHolders(2, "Nguyễn Thị Lan,Nguyễn Thị Lan,")
		w.wantHolders(3, "Nguyễn Văn Toàn,,")
		w.View(func(v *register.View) {
			want := []territory.Collaborator{
				{Number: 10001, Name: "Nguyễn Thị Lan", User: 5, Joined: population.Date{Year: 2015}, HealthWorker: population.Yes},
				{Number: 10002, Name: "Nguyễn Văn Toàn"},
			}
			if got := v.Territory().Collaborators(); fmt.Sprint(got) != fmt.Sprint(want) || v.User(5).Name != want[0].Name {
				t.Errorf("%s: got %+v and the user %s, want %+v and the user unchanged", path, got, v.User(5).Name, want)
			}
		})
		if w.reads("lan") {
			t.Errorf("%s: got access for the former collaborator, want none", path)
		}
		for month, want := range map[string][2]string{"2027-02": {"Nguyễn Thị Lan", "Nguyễn Văn Toàn"}, "2027-03": {"Nguyễn Văn Toàn", "Nguyễn Thị Lan"}} {
			if pay := b.Get("/thu-lao?ky=" + month).MustContain(want[0]).Text(); strings.Contains(pay, want[1]) {
				t.Errorf("%s: got pay for %s in %s, want none", path, want[1], month)
			}
		}
	}
}

func TestSamePersonKeepsHerPast(t *testing.T) {
	for _, path := range []string{lansPage, "/nguoi-dung/5"} {
		w, b := newVillageWithLan(t)
		_, form := b.Get(lansPage).FormWith("joined")
		form["areas"] = form["held"]
		form.Set("name", "Nguyễn Thị Ngọc Lan")
		form.Set("role", "1")
		form.Set("la-ai", "same")
		b.Post(path, form).Is(http.StatusOK)
		w.wantHolders(1, "Nguyễn Thị Ngọc Lan,Nguyễn Thị Ngọc Lan,")
	}
}

func TestLoginDoesNotRename(t *testing.T) {
	w := newVillage(t, register.MaxLevel())
	b := w.Login("huong")
	fill(b, "/cong-tac-vien/moi", "name", "Siu Hoa", "areas", w.areas[0].String(), "date", "01/01/2027").Is(http.StatusOK)
	b.Post("/nguoi-dung", url.Values{"ctv": {"10001"}, "name": {"Ksor Mai"}, "login": {"mai"}, "role": {"1"}, "password": {pagetest.Password}}).
		Is(http.StatusUnprocessableEntity).MustContain("Tài khoản này dành cho Siu Hoa")
	w.wantHolders(1, "Siu Hoa,,")
}

func TestScriptIsToldOfARename(t *testing.T) {
	w, _ := newVillageWithLan(t)
	for _, tt := range []struct {
		name string
		want int
	}{{"Nguyễn Thị Lân", 0}, {"Nguyễn Văn Toàn", 1}} {
		a := w.MustRecord(2, population.CollaboratorDefined{Number: 10001, Name: tt.name, User: 5, Date: pagetest.Day(2027, 3, 1)})
		if len(a.Findings) != tt.want || tt.want > 0 && a.Findings[0].Rule != "U05" {
			t.Errorf("%s: got the findings %+v, want %d of U05", tt.name, a.Findings, tt.want)
		}
	}
}

func TestListAsksAboutANamesake(t *testing.T) {
	for answer, want := range map[string]uint32{"": 0, "co": 10001, "khong": 10002} {
		w, b := newVillageWithLan(t)
		preview := b.Upload("/cong-tac-vien/nhap", []byte("Họ và tên;Địa bàn\nNguyễn Thị Lan;3\n")).MustContain("có phải là Nguyễn Thị Lan (Địa bàn 1, Địa bàn 2)")
		pagetest.CheckPage(t, preview, "vi")

		form := preview.HiddenFields()
		form.Set("date", "01/03/2027")
		form.Set("trung-ten.0", answer)
		form.Set("ghi", "1")
		b.Post("/cong-tac-vien/nhap", form).Is(http.StatusOK)
		w.View(func(v *register.View) {
			if got := v.Territory().Area(w.areas[2], territory.Now).Collaborator.Number; got != want {
				t.Errorf("answer %q: got collaborator %d, want %d", answer, got, want)
			}
		})
	}
}

// Most areas have no collaborator yet, so a list would otherwise be dated at the book's opening.
func TestListDoesNotBackdateASuccessor(t *testing.T) {
	w := newVillage(t, register.MaxLevel())
	b := w.Login("huong")
	fill(b, "/cong-tac-vien/moi", "name", "Siu Hoa", "areas", w.areas[0].String(), "date", "01/01/2027").Is(http.StatusOK)

	form := b.Upload("/cong-tac-vien/nhap", []byte("Họ và tên;Địa bàn\nKsor Mai;1\n")).MustContain("Thay cho Siu Hoa", `value="20/03/2027"`).HiddenFields()
	form.Set("date", "20/03/2027")
	form.Set("ghi", "1")
	b.Post("/cong-tac-vien/nhap", form).MustContain("Đã lưu 1 dòng")
	w.wantHolders(3, "Siu Hoa,,")
	w.wantHolders(4, "Ksor Mai,,")
}
