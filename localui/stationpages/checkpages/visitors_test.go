package checkpages_test

import (
	"net/http"
	"net/url"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

func TestLodgersAndGuestsAreClassifiedInOneSave(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	members := []population.Member{pagetest.Member("Trần Văn Tám", population.RelHead, population.Male, pagetest.Day(1955, 1, 2))}
	for _, name := range []string{"Tô Công Toàn", "Hà Minh Khoa", "Lý Xuân Kiên"} {
		m := pagetest.Member(name, population.RelOther, population.Male, pagetest.Day(1999, 6, 3))
		m.Residence = population.ResTemporary
		members = append(members, m)
	}
	ids, b := w.OpenHousehold(20, members...)[2:], w.Login("nam")
	b.Get("/tam-tru").MustContain(`name="con-lai"`)
	form := url.Values{"la": {"khach"}, "con-lai": {ids[0].String() + " " + ids[1].String()}} // the third was not on her page
	b.Post("/tam-tru", form).Is(http.StatusUnprocessableEntity)
	form.Set("nguoi", ids[0].String())
	b.Post("/tam-tru", form).Is(http.StatusOK)
	w.View(func(v *register.View) {
		for i, want := range []population.Code{population.ResVisitor, population.ResLongTerm, population.ResTemporary} {
			if p := v.Person(ids[i]); p.Residence != want {
				t.Errorf("%s: got residence %d, want %d", p.Name, p.Residence, want)
			}
		}
	})
}
