package checkpages_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/localui/stationpages/pagetest"
)

var countLink = regexp.MustCompile(`href="(/chat-luong/danh-sach[^"]*)">(\d+)`)

// followCounts opens every count of the quality page, and checks that its list and its file have that many rows.
// It returns the counts by the parameter "muc".
func followCounts(t *testing.T, w *pagetest.Station, b *pagetest.Browser) map[string]int {
	t.Helper()
	counts := make(map[string]int)
	for _, m := range countLink.FindAllStringSubmatch(b.Get("/chat-luong").Body, -1) {
		href := html.UnescapeString(m[1])
		want, _ := strconv.Atoi(m[2])
		w.AccessLog = nil
		page := b.Get(href).Is(http.StatusOK)
		if got := strings.Count(page.Body, `href="/nguoi/`); got != want {
			t.Errorf("%s: got %d persons, want %d", href, got, want)
		}
		_, form := page.FormWith("muc-dich")
		form.Set("kieu", "csv")
		if got := strings.Count(b.Post("/tai-ve/chat-luong", form).Is(http.StatusOK).Body, "\n") - 1; got != want {
			t.Errorf("%s: got %d rows in the file, want %d", href, got, want)
		}
		if len(w.AccessLog) != 2 || !strings.HasPrefix(w.AccessLog[0], "list:quality") || !strings.HasPrefix(w.AccessLog[1], "export:quality") {
			t.Errorf("%s: got access log %q, want the list and its export", href, w.AccessLog)
		}
		counts[form.Get("muc")] += want
	}
	return counts
}

func TestQualityCountsOpenTheirPersons(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	member := func(name string, relation population.Code, born population.Date, change func(*population.Member)) population.Member {
		m := pagetest.Member(name, relation, population.Male, born)
		m.Ethnicity, m.Education, m.Marital = 1, 3, population.NeverMarried
		change(&m)
		return m
	}
	ids := w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: 1},
		Date: pagetest.Day(2027, 1, 1), Members: []population.Member{
			member("Lò Văn Đủ", population.RelHead, pagetest.Day(1984, 6, 3), func(m *population.Member) { m.Number = "064084012345" }),
			member("Lò Văn Năm", population.RelOther, population.Date{Year: 1990}, func(*population.Member) {}),
			member("Lò Văn Tộc", population.RelOther, pagetest.Day(1991, 2, 3), func(m *population.Member) { m.Ethnicity, m.Education = 0, 0 }),
			member("Lò Văn Hôn", population.RelOther, pagetest.Day(1992, 3, 4), func(m *population.Member) { m.Marital, m.Education = 0, 0 }),
			member("Lò Văn Bé", population.RelChild, pagetest.Day(2024, 4, 5), func(m *population.Member) { m.Marital, m.Education = 0, 0 }),
			member("Lò Văn Muộn", population.RelParent, pagetest.Day(1940, 5, 6), func(*population.Member) {}),
			member("Lò Văn Kịp", population.RelParent, pagetest.Day(1941, 6, 7), func(*population.Member) {}),
		}}).IDs
	w.RecordConfirmed(population.Death{Person: ids[7], Date: pagetest.Day(2027, 1, 20)})
	w.MustRecord(1, population.PeriodClosed{Period: population.MonthPeriod(2027, 1)})
	w.RecordConfirmed(population.Death{Person: ids[6], Date: pagetest.Day(2027, 1, 25)})

	auditor := w.Login("kiem")
	counts := followCounts(t, w, auditor)
	for name, want := range map[string][]string{
		"thieu":        {"Năm", "Tộc", "Hôn", "Bé"},
		"so-dinh-danh": {"Năm", "Tộc", "Hôn", "Bé"},
		"ngay-sinh":    {"Năm"},
		"dan-toc":      {"Tộc"},
		"hoc-van":      {"Tộc", "Hôn"},
		"hon-nhan":     {"Hôn"},
		"bao-muon":     {"Muộn"},
	} {
		page := auditor.Get("/chat-luong/danh-sach?muc=" + name)
		pagetest.CheckPage(t, page, "vi")
		got := slices.DeleteFunc(strings.Fields("Đủ Năm Tộc Hôn Bé Muộn Kịp"), func(given string) bool { return !strings.Contains(page.Body, "Lò Văn "+given) })
		if !slices.Equal(got, want) || counts[name] != len(want) {
			t.Errorf("%s: got %v and a count of %d, want %v", name, got, counts[name], want)
		}
	}
	auditor.Get("/chat-luong/danh-sach?muc=bao-muon").MustContain("Chết 25/01/2027", "02/2027")

	for _, query := range []string{"", "muc=x", "muc=sinh", "muc=chet&noi=" + ids[1].String()} {
		auditor.Get("/chat-luong/danh-sach?" + query).Is(http.StatusNotFound)
	}
	w.MustRecord(1, population.UserCreated{Login: "ctv", Name: "Lê Thị Cộng", Role: population.RoleCollaborator, Areas: []population.ID{w.AreaID(1)}})
	collaborator := w.Login("ctv")
	collaborator.Get("/chat-luong/danh-sach?muc=thieu").Is(http.StatusForbidden)
	collaborator.Post("/tai-ve/chat-luong", url.Values{"muc": {"thieu"}, "kieu": {"csv"}}).Is(http.StatusForbidden)
}
