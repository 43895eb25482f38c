package bookpages_test

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

var questionsBox = regexp.MustCompile(`(?s)id="can-hoi".*?</section>`)

// questionsOf returns the HTML of "Cần hỏi" on a person's page.
func questionsOf(b *pagetest.Browser, person population.ID) string {
	return questionsBox.FindString(b.Get("/nguoi/" + person.String()).Is(http.StatusOK).Body)
}

func TestPersonAsksForMissingNumber(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	const question = "Chưa có số định danh"
	officer := w.Login("nam")
	if got, want := questionsOf(officer, ids[2]), "/ghi/doi-thong-tin?nguoi="+ids[2].String()+`">`+question; !strings.Contains(got, want) {
		t.Errorf("officer: got %q, want %q", got, want)
	}
	if got := questionsOf(w.Login("kiem"), ids[2]); !strings.Contains(got, question) || strings.Contains(got, "href") {
		t.Errorf("auditor: got %q, want the question without a link", got)
	}
	w.MustRecord(2, population.InformationChanged{Person: ids[2], Changed: []population.Field{population.FieldNumber},
		To: population.Facts{Number: "064184012345"}, Date: pagetest.Day(2027, 2, 1)})
	w.RecordConfirmed(population.Death{Person: ids[3], Date: pagetest.Day(2027, 2, 1)})
	for _, id := range ids[2:] {
		if got := questionsOf(officer, id); got != "" {
			t.Errorf("got %q, want no question about a numbered or a dead person", got)
		}
	}
}

func TestPersonAsksAboutDuplicate(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	family := w.AddFamily()
	w.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn Hai", Date: pagetest.Day(2027, 1, 1)})
	other := w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(2), Number: population.HouseholdNumber{Number: 20},
		Date: pagetest.Day(2027, 1, 1), Members: []population.Member{
			pagetest.Member("Lê Văn Tám", population.RelHead, population.Male, pagetest.Day(1975, 1, 2)),
			pagetest.Member("Nguyen Thị Chi", population.RelOther, population.Female, pagetest.Day(2012, 7, 4)),
			pagetest.Member("Tran Thị Bình", population.RelOther, population.Female, pagetest.Day(1984, 6, 3)),
		}}).IDs
	w.MustRecord(1, population.UserCreated{Login: "ctv", Name: "Lê Thị Cộng", Role: population.RoleCollaborator, Areas: []population.ID{w.AreaID(1)}})
	officer, chi := w.Login("nam"), family[3]
	pairs := "/nguoi-trung?nguoi=" + chi.String()
	officer.Get("/nguoi/"+chi.String()).MustContain(pairs, "Có thể trùng với Nguyen Thị Chi", "Hộ 2-20")

	page := w.Login("ctv").Get("/nguoi/" + chi.String()).MustContain("Có thể trùng với người ở địa bàn khác")
	for _, hidden := range []string{"Nguyen Thị Chi", "2-20", other[2].String(), "/nguoi-trung"} {
		if strings.Contains(page.Body, hidden) {
			t.Errorf("collaborator: got %q, want nothing of another area", hidden)
		}
	}

	officer.Get("/nguoi-trung").MustContain("Tran Thị Bình")
	page = officer.Get(pairs).MustContain("Nguyen Thị Chi")
	if got := strings.Count(page.Body, `class="card double"`); got != 1 {
		t.Errorf("got %d pairs, want only the person's", got)
	}
	answer := page.HiddenFields()
	answer.Set("la", "hai")
	officer.Post("/nguoi-trung", answer).Is(http.StatusOK)
	if got := questionsOf(officer, chi); strings.Contains(got, "trùng") {
		t.Errorf("got %q, want no question about a decided pair", got)
	}
}

func TestPersonAsksAboutUnmatchedMove(t *testing.T) {
	list := unmatched.Open(t.TempDir(), []byte("key"))
	w := pagetest.New(t, func(_ *pagetest.Station, o *stationpages.Options) { o.Unmatched = list }).WithUsers()
	ids, officer := w.AddFamily(), w.Login("nam")
	item := unmatched.Item{Kind: unmatched.Claimed, Number: 1, Place: "Xã Ia Mây", Date: pagetest.Day(2027, 3, 1), Ours: ids[3:],
		Theirs: []unmatched.Person{{Name: "Nguyễn Thị Chi"}}}
	msg, err := unmatched.Message{Pages: map[int][]unmatched.Item{1: {item}}}.Marshal()
	if err = errors.Join(err, list.Apply(msg)); err != nil {
		t.Fatal(err)
	}
	officer.Get("/nguoi/"+ids[3].String()).MustContain("Chưa ghi đi: Đã đến Xã Ia Mây ngày 01/03/2027", "/di-den?loai=claimed#so-1")
	officer.Get("/di-den?loai=claimed").MustContain(`id="so-1"`)
	others := questionsOf(officer, ids[2]) + questionsOf(w.Login("kiem"), ids[3])
	w.RecordConfirmed(population.Departure{Household: ids[0], Persons: ids[3:], To: "Xã Ia Mây", Date: pagetest.Day(2027, 3, 1)})
	if got := others + questionsOf(officer, ids[3]); strings.Contains(got, "Ia Mây") {
		t.Errorf("got %q, want no move for her mother, for an auditor, or after the departure", got)
	}
}

func TestPregnancyIsAskedOnlyInPartTwo(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	wife, b := w.AddFamily()[2], w.Login("nam")
	path := "/nguoi/" + wife.String()
	main := func() string {
		_, text, _ := strings.Cut(b.Get(path).Body, "<main")
		return text
	}
	before := main()
	w.RecordConfirmed(population.PregnancyNoticed{Person: wife, Date: pagetest.Day(2027, 1, 10), Due: pagetest.Day(2027, 3, 5)})
	w.AccessLog = nil
	if got := main(); got != before {
		t.Errorf("got %s, want the page of a woman who is not pregnant: %s", got, before)
	}
	b.Get(path+"/suc-khoe").MustContain("Cần hỏi", "dự sinh 05/03/2027: đã sinh chưa?")
	if want := []string{"person " + wife.String(), "health " + wife.String()}; !slices.Equal(w.AccessLog, want) {
		t.Errorf("got access log %q, want %q", w.AccessLog, want)
	}
}
