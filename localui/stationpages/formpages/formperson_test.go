package formpages_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// A form opened for a person has that person in the right field and known values prefilled,
// without script.
func TestFormsOpenedForAPerson(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddVillage()
	b := w.Login("nam")
	id := func(name string) string { return ids[name].String() }
	open := func(path string, more map[string]string) url.Values {
		t.Helper()
		page, f := pagetest.OpenForm(b, path, nil)
		pagetest.CopyFieldValues(page, f)
		for k, v := range more {
			f.Set(k, v)
		}
		return f
	}
	person := func(name string) (p population.Person) {
		t.Helper()
		w.View(func(v *register.View) {
			list := v.PersonsByName(population.PlainNameKey(name))
			if len(list) != 1 {
				t.Fatalf("%d persons are called %s", len(list), name)
			}
			p = *v.Person(list[0])
		})
		return p
	}

	// The bride is named without tones in the box beside the list. She is the only one of that name, but lives in
	// another household, so the officer has to choose her. Then she moves to him: household, relation and day are filled in.
	named := b.Post("/ghi/ket-hon", open("/ghi/ket-hon?nguoi="+id("Lê Văn Phúc"), map[string]string{"date": "08/03/2027", "b~": "pham thi mai"}))
	checkFieldText(t, named.Is(http.StatusUnprocessableEntity), "b", "Người mang tên này ở hộ khác")
	checkFieldText(t, named, "b", "chủ hộ")
	b.Post("/ghi/ket-hon", open("/ghi/ket-hon?nguoi="+id("Lê Văn Phúc"), map[string]string{"date": "08/03/2027", "b": id("Phạm Thị Mai")})).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
	f := open("/ghi/chuyen-trong-xa?nguoi="+id("Phạm Thị Mai"), nil)
	if f.Get("persons") != id("Phạm Thị Mai") || !strings.HasPrefix(f.Get("into"), "1-7 ") || f.Get("date") != "08/03/2027" {
		t.Fatalf("the move after a marriage: %v", f)
	}
	b.Post("/ghi/chuyen-trong-xa", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
	if p := person("Phạm Thị Mai"); p.Household() != ids["hộ 7"] || p.Relation != population.RelInLaw {
		t.Fatalf("she is in %s as %d", p.Household(), p.Relation)
	}

	// A wife from elsewhere arrives under the name that the marriage gave.
	const comes = "Ghi vợ/chồng chuyển đến"
	wedding := b.Post("/ghi/ket-hon", open("/ghi/ket-hon?nguoi="+id("Lê Văn Hùng"), map[string]string{"date": "09/03/2027", "other_name": "Võ Thị Sen"})).Is(http.StatusOK).MustContain("Đã lưu tại trạm", comes)
	b.Post("/ghi/chuyen-den", open("/ghi/chuyen-den?nguoi="+id("Lê Văn Hùng"), map[string]string{"from": "Huế"})).Is(http.StatusOK).MustContain("Đã lưu tại trạm")
	if p := person("Võ Thị Sen"); p.Spouse != ids["Lê Văn Hùng"] || p.Relation != population.RelInLaw || p.Marital != population.Married || p.Sex != population.Female {
		t.Fatalf("the wife who arrived is %+v", p)
	}
	if strings.Contains(b.Get(wedding.Path).Body, comes) {
		t.Error("got a link that records her arrival again, want none")
	}

	// One tick takes the whole household away.
	f = open("/ghi/chuyen-di?ho="+id("hộ 9"), map[string]string{"whole": "1", "date": "10/03/2027", "to": "Huế"})
	b.Post("/ghi/chuyen-di", f).Is(http.StatusOK).MustContain("Đã lưu tại trạm", "cả hộ")
	head := w.LastSeq()
	b.Post("/ghi/chuyen-di", f).Is(http.StatusOK) // sent twice it is the same
	if w.LastSeq() != head {
		t.Fatal("recorded twice")
	}
	w.View(func(v *register.View) {
		if h := v.Household(ids["hộ 9"]); !h.Closed || len(v.Members(h.ID)) != 0 {
			t.Fatal("somebody is left in household 9")
		}
	})

	// A name that fits several is asked for again, with those whom it fits.
	f = open("/ghi/ket-hon?nguoi="+id("Nguyễn Thị Chi"), map[string]string{"date": "11/03/2027", "b~": "van"})
	page := b.Post("/ghi/ket-hon", f).Is(http.StatusUnprocessableEntity)
	checkFieldText(t, page, "b", "Có nhiều người phù hợp")
	checkFieldText(t, page, "b", "Lê Văn Tám")
}

// The picker offers only plausible persons, the likeliest first.
func TestPickerRanksCandidates(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddVillage()
	b := w.Login("nam")
	offered := func(form, field, q string, more ...string) string {
		t.Helper()
		f := url.Values{"_form": {form}, "_o": {field}, "_q": {q}, "_loai": {"nguoi"}}
		for i := 0; i < len(more); i += 2 {
			f.Set(more[i], more[i+1])
		}
		var list []struct{ V, T, S string }
		if err := json.Unmarshal([]byte(b.Post("/goi-y", f).Is(http.StatusOK).Body), &list); err != nil {
			t.Fatal(err)
		}
		names := make([]string, len(list))
		for i, l := range list {
			names[i] = l.T
		}
		return strings.Join(names, ", ")
	}
	phuc, home := ids["Lê Văn Phúc"].String(), ids["hộ 7"].String()
	for _, c := range []struct{ what, got, want string }{
		{"a bride is no relative", offered("ket-hon", "b", "", "nguoi", phuc), ""},
		{"a bride by name", offered("ket-hon", "b", "thi", "nguoi", phuc), "Phạm Thị Mai, Nguyễn Thị Chi, Trần Thị Bình, Đỗ Thị Hoa"},
		{"a mother in the household", offered("sinh", "child.mother", "", "ho", ids["hộ 12"].String(), "child.born", "01/03/2027"), "Trần Thị Bình"},
		{"a girl is no mother", offered("sinh", "child.mother", "chi", "ho", ids["hộ 12"].String(), "child.born", "01/03/2022"), ""},
		{"the husband of a daughter-in-law", offered("chuyen-den", "member.spouse", "", "ho", home, "member.sex", "female", "member.relation", "4", "member.born", "1999"), "Lê Văn Hùng, Lê Văn Phúc"},
	} {
		if c.got != c.want {
			t.Errorf("%s: %q, not %q", c.what, c.got, c.want)
		}
	}
	homes := b.Post("/goi-y", url.Values{"_loai": {"ho"}, "_q": {"bay pham"}}).Is(http.StatusOK)
	if !strings.Contains(homes.Body, `"v":"1-9"`) {
		t.Errorf("the household of Phạm Văn Bảy is not offered: %s", homes.Body)
	}
	w.Login("kiem").Post("/goi-y", url.Values{"_form": {"ket-hon"}, "_o": {"b"}, "_q": {"thi"}}).Is(http.StatusOK).MustContain("[]")
}

func TestCheckReportsErrorsWithoutRecording(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddFamily()
	b := w.Login("nam")
	_, f := pagetest.OpenForm(b, "/ghi/sinh?ho="+ids[0].String(), birth())
	f.Set("_form", "sinh")
	f.Set("child.mother", ids[1].String())
	f.Del("child.sex") // not filled in yet
	head := w.LastSeq()
	var list []struct{ Name, Level, Text string }
	if err := json.Unmarshal([]byte(b.Post("/kiem-tra", f).Is(http.StatusOK).Body), &list); err != nil {
		t.Fatal(err)
	}
	found := false
	for _, l := range list {
		found = found || l.Name == "child.mother" && l.Level == "hard" && strings.Contains(l.Text, "nữ")
	}
	if !found || w.LastSeq() != head {
		t.Fatalf("%v, head %d then %d", list, head, w.LastSeq())
	}
	w.Login("kiem").Post("/kiem-tra", f).Is(http.StatusForbidden)
}
