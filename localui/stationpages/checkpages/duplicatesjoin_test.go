package checkpages_test

import (
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages/pagetest"
)

var checkedKeep = regexp.MustCompile(`name="giu" value="([^"]+)" checked`)

// withDaughter records the fixture family's wife again, as an unmarried daughter in her
// father's household, and returns the new ID.
func withDaughter(w *pagetest.Station) population.ID {
	daughter := pagetest.Member("Trần Thị Bình", population.RelChild, population.Female, pagetest.Day(1984, 6, 3))
	daughter.Marital = population.NeverMarried
	return w.OpenHousehold(20, pagetest.Member("Trần Văn Tám", population.RelHead, population.Male, pagetest.Day(1955, 1, 2)), daughter)[2]
}

func TestJoinKeepsTheChosenHousehold(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	wife, daughter := w.AddFamily()[2], withDaughter(w)
	b := w.Login("nam")
	w.SubmitHealthForm(b, "tranh-thai", wife, map[string]string{"date": "11/01/2027", "method": "1"})
	for _, choice := range []struct{ sent, stays, goes population.ID }{{0, wife, daughter}, {daughter, daughter, wife}} {
		page := b.Get(doubles).Is(http.StatusOK).MustContain("Giữ ở hộ 1-12", "Giữ ở hộ 1-20", "Nguyễn Văn An", "Trần Văn Tám", "vợ hoặc chồng ở hộ này")
		if m := checkedKeep.FindStringSubmatch(page.Body); m == nil || m[1] != wife.String() {
			t.Fatalf("proposed %q, want the wife's record %s", m, wife)
		}
		f := page.HiddenFields()
		f.Set("la", "mot")
		f.Set("giu", choice.sent.String())
		page = b.Post(doubles, f).Is(http.StatusOK).MustContain("là một người")
		w.View(func(v *register.View) {
			if p := v.Person(choice.stays); !p.Active() || p.Marital != population.Married || v.Person(choice.goes).Same != p.ID {
				t.Errorf("the record that stays is %+v", p)
			}
		})
		b.Get("/nguoi/"+choice.stays.String()+"/suc-khoe").MustContain("đang dùng: Vòng tránh thai", "11/01/2027")

		answerDuplicate(b, page, "rut").Is(http.StatusOK)
		b.Get("/nguoi/" + wife.String() + "/suc-khoe").MustContain("đang dùng: Vòng tránh thai")
		if strings.Contains(b.Get("/nguoi/"+daughter.String()+"/suc-khoe").Body, "11/01/2027") {
			t.Error("the daughter's record keeps the coil after the link was taken back")
		}
	}
}

func TestChoicesInOneHouseholdNameTheLine(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	child := pagetest.Member("Trần Thị Bình", population.RelChild, population.Female, pagetest.Day(1984, 6, 3))
	child.Number = "064184000111"
	again := child
	again.Number = ""
	w.OpenHousehold(20, pagetest.Member("Trần Văn Tám", population.RelHead, population.Male, pagetest.Day(1955, 1, 2)), child, again)
	w.Login("nam").Get(doubles).Is(http.StatusOK).MustContain("Giữ dòng 2 của hộ 1-20", "Giữ dòng 3 của hộ 1-20")
}

// Annulling only the removal of a duplicate also reverts the values that the surviving record
// inherited.
func TestAnnulledDuplicateIsRestored(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	wife, daughter := w.AddFamily()[2], withDaughter(w)
	state := func() (marital population.Code, duplicates int) {
		w.View(func(v *register.View) { marital, duplicates = v.Person(daughter).Marital, len(v.Duplicates(daughter)) })
		return marital, duplicates
	}
	state() // fills the station's cache of links
	seq, err := strconv.ParseUint(w.SubmitHealthForm(w.Login("nam"), "ghi-trung", wife, map[string]string{"date": "01/02/2027", "canonical": daughter.String()}), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	if marital, n := state(); marital != population.Married || n != 1 {
		t.Errorf("after the strike: marital status %d, %d duplicates", marital, n)
	}
	w.View(func(v *register.View) { seq = v.CommandSeqs(seq)[0] })
	annul := registrar.Command{ConfirmAll: "hai người", Entries: []population.Entry{population.Annulment{First: seq, Last: seq}}}
	if a, err := w.App.Registrar().Record(t.Context(), 2, annul); err != nil || a.Status != registrar.StatusRecorded {
		t.Fatal(a, err)
	}
	if marital, n := state(); marital != population.NeverMarried || n != 0 {
		t.Errorf("after the annulment: marital status %d, %d duplicates", marital, n)
	}
}
