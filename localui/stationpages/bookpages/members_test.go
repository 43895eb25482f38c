package bookpages_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

var memberRow = regexp.MustCompile(`(?s)<li><b>([^<]+)</b>.*?<span class="now">(.*?)</span>(?:<div class="record"|</li>)`)

// memberStates returns the state of each member on a household page, by name.
func memberStates(page pagetest.Response) map[string]string {
	states := make(map[string]string)
	for _, m := range memberRow.FindAllStringSubmatch(page.Body, -1) {
		states[m[1]] = strings.TrimSpace(regexp.MustCompile(`<.*?>`).ReplaceAllString(m[2], ""))
	}
	return states
}

func married(name string, relation population.Code, sex population.Sex, year int) population.Member {
	m := pagetest.Resident(name, relation, sex, year)
	m.Marital = population.Married
	return m
}

func TestHouseholdShowsMembersStates(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.OpenHousehold(7, married("Lê Văn An", population.RelHead, population.Male, 1988), married("Hồ Thị Bé", population.RelSpouse, population.Female, 1990),
		pagetest.Resident("Vũ Thị Cúc", population.RelParent, population.Female, 1955),
		pagetest.Member("Lê Văn Dế", population.RelChild, population.Male, pagetest.Day(2026, 12, 1)))
	w.MustRecord(1, population.UserCreated{Login: "ctv", Name: "Lê Thị Cộng", Role: population.RoleCollaborator, Areas: []population.ID{w.AreaID(1)}})
	path, day := "/ho/"+ids[0].String(), pagetest.Day
	officer, collaborator, auditor := w.Login("nam"), w.Login("ctv"), w.Login("kiem")

	want := map[string]string{"Lê Văn An": "", "Hồ Thị Bé": "Chưa ghi biện pháp đang dùng", "Vũ Thị Cúc": "Khám người cao tuổi: chưa ghi", "Lê Văn Dế": "Sàng lọc sơ sinh: chưa ghi"}
	check := func(logged string) {
		t.Helper()
		for _, b := range []*pagetest.Browser{officer, collaborator} {
			w.AccessLog = nil
			page := b.Get(path).Is(http.StatusOK)
			got := memberStates(page)
			for name, state := range want {
				if g, ok := got[name]; !ok || g != state {
					t.Errorf("%s: got state %q, want %q", name, g, state)
				}
			}
			if want := []string{logged + " " + ids[0].String()}; !slices.Equal(w.AccessLog, want) {
				t.Errorf("got access log %q, want %q", w.AccessLog, want)
			}
			if got, want := strings.Contains(page.Body, "/ghi/mang-thai?nguoi="+ids[2].String()), b == officer; got != want {
				t.Errorf("the page offers a health form: got %v, want %v", got, want)
			}
		}
		for _, page := range []pagetest.Response{auditor.Get(path), officer.Get(path + "/in"), officer.Get("/nguoi/" + ids[2].String())} {
			if got := regexp.MustCompile(`đang dùng|đang mang thai|chưa ghi|0[5-7]/01/2027|Thalassemia`).FindString(page.Is(http.StatusOK).Body); got != "" {
				t.Errorf("%s: got %q, want no health data", page.Path, got)
			}
		}
	}
	check("household")

	w.RecordConfirmed(population.ContraceptionStarted{Person: ids[2], Method: 5, How: 1, Date: day(2027, 1, 5)})
	want["Hồ Thị Bé"] = "đang dùng: Thuốc uống tránh thai, từ 05/01/2027"
	check("health")

	w.RecordConfirmed(population.PregnancyNoticed{Person: ids[2], Date: day(2027, 3, 1), Due: day(2027, 10, 2)})
	w.SubmitHealthForm(officer, "kham-cao-tuoi", ids[3], map[string]string{"date": "06/01/2027"})
	w.RecordConfirmed(population.HealthChecked{Person: ids[3], What: 4, Date: day(2027, 1, 2)})
	w.RecordConfirmed(population.HealthChecked{Person: ids[4], What: 2, Date: day(2027, 1, 7), Results: []population.ScreeningResult{{Disease: 4, Found: population.FoundSuspected}}})
	want["Hồ Thị Bé"], want["Vũ Thị Cúc"], want["Lê Văn Dế"] = "đang mang thai, dự sinh 02/10/2027", "Khám người cao tuổi: 06/01/2027", "Sàng lọc sơ sinh: 07/01/2027"
	check("health")
}

// A vasectomy that was recorded for a man's former wife is the method of his next wife, in whatever households they live.
func TestMembersStateFollowsTheHusband(t *testing.T) {
	for _, end := range []string{"divorce", "death"} {
		w := pagetest.New(t).WithUsers()
		day := pagetest.Day
		first := w.OpenHousehold(7, married("Lê Văn An", population.RelHead, population.Male, 1988), married("Hồ Thị Bé", population.RelSpouse, population.Female, 1990))
		second := w.OpenHousehold(8, pagetest.Resident("Mai Thị Én", population.RelHead, population.Female, 1992))
		w.RecordConfirmed(population.ContraceptionStarted{Person: first[2], Method: 2, How: 1, Date: day(2027, 1, 5)})
		if end == "divorce" {
			w.RecordConfirmed(population.Divorce{A: first[1], B: first[2], Date: day(2027, 2, 1)})
		} else {
			w.RecordConfirmed(population.Death{Person: first[2], Date: day(2027, 2, 1)})
		}
		w.RecordConfirmed(population.Marriage{A: first[1], B: second[1], Date: day(2027, 3, 1)})
		b := w.Login("nam")
		const want = "đang dùng: Triệt sản nam, từ 05/01/2027"
		if got := memberStates(b.Get("/ho/" + second[0].String()))["Mai Thị Én"]; got != want {
			t.Errorf("the next wife after a %s: got %q, want %q", end, got, want)
		}
		if got := memberStates(b.Get("/ho/" + first[0].String())); got["Lê Văn An"] != want || got["Hồ Thị Bé"] != "" {
			t.Errorf("the first household after a %s: got %q, want only the husband with %q", end, got, want)
		}
	}
}
