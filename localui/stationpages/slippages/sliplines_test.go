package slippages_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// press answers a question about a row with the last button whose label contains text.
func press(b *pagetest.Browser, page pagetest.Response, text string) pagetest.Response {
	b.Station.T.Helper()
	for _, form := range slices.Backward(strings.Split(page.Body, "<form ")) {
		m := regexp.MustCompile(`<button class="btn returns" name="([^"]+)" value="([^"]*)">[^<]*` + regexp.QuoteMeta(text)).FindStringSubmatch(form)
		if m != nil {
			q := pagetest.Response{Body: form}.HiddenFields()
			q.Set(m[1], m[2])
			at, _, _ := strings.Cut(page.Path, "?")
			return b.Post(at, q).Is(200)
		}
	}
	b.Station.T.Fatalf("no button %q:\n%s", text, page.Text())
	return page
}

func dead(w *pagetest.Station, ids ...population.ID) (names []string) {
	w.View(func(v *register.View) {
		for _, id := range ids {
			if p := v.Person(id); p != nil && p.Dead {
				names = append(names, p.Name)
			}
		}
	})
	return names
}

func TestLineNumbersAreStable(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	ids := w.AddSiblings()
	home, other := ids[0], w.OpenHousehold(2, pagetest.Resident("Siu Blin", population.RelHead, population.Male, 1990))[0]
	arrive := func(m population.Member) registrar.Result {
		return w.RecordConfirmed(population.Arrival{Household: home, Member: m, Date: pagetest.Day(2027, 1, 20)})
	}
	w.RecordConfirmed(population.Departure{Household: home, Persons: ids[2:3], Date: pagetest.Day(2027, 1, 5)})
	w.RecordConfirmed(population.MoveInside{From: home, Into: other, Persons: []population.MemberRelation{{Person: ids[3], Relation: population.RelOther}}, Date: pagetest.Day(2027, 1, 6)})
	wrong, again := arrive(pagetest.Resident("Võ Văn Nhầm", population.RelOther, population.Male, 1980)), arrive(pagetest.Resident("Võ Văn Lại", population.RelOther, population.Male, 1981))
	w.RecordConfirmed(population.Annulment{Common: population.Common{Note: "ghi nhầm"}, First: wrong.Seqs[0], Last: again.Seqs[0]})
	last := arrive(pagetest.Resident("Võ Văn Mới", population.RelOther, population.Male, 1982)).IDs[0]
	retyped := arrive(pagetest.Resident("Võ Văn Lại", population.RelOther, population.Male, 1981)).IDs[0]
	back := pagetest.Resident("Lê Thị Bé", population.RelChild, population.Female, 1995)
	back.ID = ids[2]
	arrive(back)
	w.View(func(v *register.View) {
		if got, want := v.SheetLines(home), append(slices.Clone(ids[1:]), 0, retyped, last); !slices.Equal(got, want) {
			t.Errorf("lines are %v, want %v", got, want)
		}
	})

	b, at := w.Login("nam"), w.SlipURL()
	for path, lines := range map[string][]string{
		"/ho/" + home.String():               {" 2 – Lê Thị Bé", " 3 Lê Thị Cúc", " 4 – Lê Thị Đào", " 8 – Võ Văn Mới"},
		"/ghi/chuyen-di?ho=" + home.String(): {" 2. Lê Thị Bé", " 4. Lê Thị Đào", " 8. Võ Văn Mới"},
		at + "/ho?bang=3&so=1":               {"2 · Lê Thị Bé", "4 · Lê Thị Đào", "8 · Võ Văn Mới"},
	} {
		page := b.Get(path).Is(200)
		page.Body = page.Text()
		page.MustContain(lines...)
	}
	b.Post(at, pagetest.SlipRow("3", "a", "ho", "1", "nguoi", "4", "date", "7")).Is(200)
	b.Post(at, pagetest.SlipRow("3", "b", "ho", "1", "nguoi", "6", "date", "7")).Is(200).MustContain("Chưa thấy người này")
	b.ApproveSlip(at)
	if got := dead(w, append(ids, retyped, last)...); !slices.Equal(got, []string{"Lê Thị Đào"}) {
		t.Errorf("dead: %v", got)
	}
}

// Release 97433b6 saved a number that it could not resolve, and counted the current
// members when the slip was approved: here 5 meant the newborn.
func TestEarlierRowKeepsItsMeaning(t *testing.T) {
	var slips *slip.Store
	w := pagetest.New(t, pagetest.WithSlips, func(_ *pagetest.Station, o *stationpages.Options) { slips = o.Slips }).WithUsers()
	ids := w.AddSiblings()
	w.RecordConfirmed(population.Departure{Household: ids[0], Persons: ids[3:4], Date: pagetest.Day(2027, 1, 5)})
	b, at := w.Login("nam"), w.SlipURL()
	b.Post(at, pagetest.SlipRow("1", "a", "ho", "1", "nguoi", "2", "child.name", "Lê Văn Út", "child.sex", "male", "child.born", "5")).Is(200)
	k := slip.Key{Month: population.MonthPeriod(2027, 2)}
	w.View(func(v *register.View) { k.Area = v.AreaByNumber(1) })
	now, err := slips.Put(k, 2, slip.Row{Ref: "b", Table: 3, Values: map[string][]string{"ho": {ids[0].String()}, "nguoi": {"5"}, "date": {"09/02/2027"}}})
	if err != nil {
		t.Fatal(err)
	}
	b.ApproveSlip(at).MustContain("cách đánh số cũ")
	if got := dead(w, ids...); got != nil {
		t.Fatalf("dead: %v", got)
	}
	b.Post(at, pagetest.SlipRow("3", "b", "thay", strconv.Itoa(now.Lines), "ho", "1", "nguoi", "6", "date", "9")).Is(200)
	b.ApproveSlip(at).MustContain("Đã duyệt")
	w.View(func(v *register.View) { ids = v.SheetLines(ids[0]) })
	if got := dead(w, ids...); !slices.Equal(got, []string{"Lê Văn Út"}) {
		t.Errorf("dead: %v", got)
	}
}

func TestRenumberedHouseholdIsAsked(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	first := w.AddSiblings()
	second := w.OpenHousehold(2, pagetest.Resident("Siu Blin", population.RelHead, population.Male, 1960), pagetest.Resident("Siu Hoa", population.RelChild, population.Female, 1990))
	area := w.MustRecord(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Date: pagetest.Day(2027, 1, 1)}).IDs[0]
	w.RecordConfirmed(population.HouseholdChanged{Household: first[0], Area: area, Date: pagetest.Day(2027, 2, 20)})
	w.RecordConfirmed(population.HouseholdChanged{Household: second[0], Number: population.HouseholdNumber{Number: 1}, Date: pagetest.Day(2027, 2, 20)})

	b, at := w.Login("nam"), w.SlipURL()
	b.Get(at + "/ho?bang=3&so=1").MustContain("đã đổi")
	b.Post(at, pagetest.SlipRow("3", "a", "ho", "1", "nguoi", "2", "date", "7")).MustContain("của hộ nào?", "Hộ Lê Văn An, nay là hộ 2-1 (Lê Thị Bé)", "Hộ Siu Blin, nay là hộ 1-1 (Siu Hoa)")
	page := b.ApproveSlip(at)
	if got := dead(w, append(first, second...)...); got != nil {
		t.Fatalf("dead before the answer: %v", got)
	}
	press(b, page, "Lê Văn An")
	// A correction of the date leaves the row with the chosen household.
	edit := b.Get(at + "?bang=3&sua=a")
	seen := regexp.MustCompile(`name="ten" value="a"><input type="hidden" name="thay" value="(\d+)"`).FindStringSubmatch(edit.Body)[1]
	b.Post(at, pagetest.SlipRow("3", "a", "thay", seen, "ho", "1", "nguoi", "2 · Lê Thị Bé · 1995", "date", "8")).Is(200)
	b.ApproveSlip(at).MustContain("Đã duyệt")
	if got := dead(w, append(first, second...)...); !slices.Equal(got, []string{"Lê Thị Bé"}) {
		t.Errorf("dead: %v", got)
	}
	march := strings.Replace(at, "2027-02", "2027-03", 1)
	if page := b.Post(march, pagetest.SlipRow("3", "a", "ho", "1", "nguoi", "2", "date", "2")).MustContain("Siu Hoa"); strings.Contains(page.Body, "của hộ nào?") {
		t.Error("the slip of the month after asks too")
	}
}

func TestSpouseByName(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	single := func(number uint32, name string, sex population.Sex) population.ID {
		return w.OpenHousehold(number, pagetest.Resident(name, population.RelHead, sex, 1990+int(number)))[1]
	}
	var men []population.ID
	for i, name := range []string{"Lê Văn Một", "Lê Văn Hai", "Lê Văn Ba", "Lê Văn Tư", "Lê Văn Năm"} {
		men = append(men, single(uint32(i+1), name, population.Male))
	}
	hanh := single(6, "Võ Thị Hạnh", population.Female)
	single(7, "Võ Thị Lan", population.Female)
	lan := single(8, "Võ Thị Lan", population.Female)
	single(9, "Đỗ Thị Mai", population.Female)
	groom := single(10, "Lê Văn Sáu", population.Male)
	b, at := w.Login("nam"), w.SlipURL()
	marry := func(home int, name string) pagetest.Response {
		return b.Post(at, pagetest.SlipRow("6", strconv.Itoa(home), "ho", strconv.Itoa(home), "nguoi", "1", "what", "ket-hon", "value", name, "date", "18")).Is(200)
	}
	const onlyHanh = "Võ Thị Hạnh, 31 tuổi"
	press(b, marry(1, "vo thi hanh").MustContain("Là ai?"), onlyHanh).MustContain("Vợ/chồng là " + onlyHanh)
	marry(6, "Lê Văn Một").MustContain("Vợ/chồng là Lê Văn Một") // her collaborator reports it too, and his record names her
	mistaken := press(b, marry(2, "Võ Thị Lan").MustContain("Là ai?", "Thôn 1, hộ 1-7, là chủ hộ"), "hộ 1-7")
	press(b, press(b, mistaken, "Chọn lại"), "hộ 1-8")
	press(b, marry(3, "Đỗ Mai").MustContain("Là ai?", "Đỗ Thị Mai"), "không có trong sổ")
	b.Post(at, pagetest.SlipRow("4", "in", "ho", "4", "member.name", "Nay Thị Xuân", "member.sex", "female", "member.born", "1995", "member.relation", "8", "member.marital", "1", "date", "10"))
	marry(4, "Nay Thị Xuân")
	// This bride comes from another commune, as a wife, and has a namesake here.
	b.Post(at, pagetest.SlipRow("4", "wife", "ho", "10", "member.name", "Đỗ Thị Mai", "member.sex", "female", "member.born", "1996", "member.relation", "2", "member.marital", "2", "date", "18"))
	marry(10, "Đỗ Thị Mai")
	b.ApproveSlip(at).MustContain("Đã duyệt", "Vợ/chồng là Võ Thị Lan, 29 tuổi")
	w.View(func(v *register.View) {
		for i, want := range []population.ID{hanh, lan, 0, v.PersonsByName("nay thi xuan")[0]} {
			if p := v.Person(men[i]); p.Spouse != want || p.Marital != population.Married {
				t.Errorf("%s: spouse %v, marital status %d; want spouse %v", p.Name, p.Spouse, p.Marital, want)
			}
		}
		if p := v.Person(groom); p.Spouse == 0 || v.Person(p.Spouse).Household() != p.Household() {
			t.Errorf("%s: got spouse %v, want the bride who arrived", p.Name, p.Spouse)
		}
		n := 0
		if err := v.EntriesOfPeriod(population.MonthPeriod(2027, 2), func(population.LiveEntry) bool { n++; return true }, population.KindMarriage); err != nil || n != 5 {
			t.Errorf("%d marriages, want 5; %v", n, err)
		}
	})

	form := b.Get("/ghi/ket-hon?nguoi=" + men[4].String()).HiddenFields()
	form.Set("date", "1/3")
	form.Set("other_name", "Đỗ Thị Mai")
	b.Post("/ghi/ket-hon", form).Is(422).MustContain("Trong sổ có người mang tên này", `name="outside"`)
	form.Set("outside", "1")
	b.Post("/ghi/ket-hon", form).Is(200).MustContain("Đã lưu tại trạm")
}

func TestRowShowsItsReportMonth(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddSiblings()
	w.MustRecord(1, population.PeriodClosed{Period: population.MonthPeriod(2027, 1)})
	b, at := w.Login("nam"), w.SlipURL()
	if page := b.Post(at, pagetest.SlipRow("3", "a", "ho", "1", "nguoi", "2", "date", "7")); strings.Contains(page.Body, "Tính vào báo cáo") {
		t.Error("a row of the slip's month has a note")
	}
	late, early := "tháng 02/2027, không phải tháng của ngày", "tháng 03/2027, không phải tháng của phiếu"
	b.Post(at, pagetest.SlipRow("3", "b", "ho", "1", "nguoi", "3", "date", "28/1")).MustContain(late)
	b.Post(at, pagetest.SlipRow("3", "c", "ho", "1", "nguoi", "4", "date", "1/3")).MustContain(early)
	b.ApproveSlip(at).MustContain("Đã duyệt", late, early)
}

func TestConcurrentEditIsShown(t *testing.T) {
	w := pagetest.New(t).WithUsers()
	ids := w.AddSiblings()
	death := w.RecordConfirmed(population.Death{Person: ids[5], Date: pagetest.Day(2027, 2, 1)}).Seqs[0]
	first, second := w.Login("huong"), w.Login("nam")
	person, home := "?nguoi="+ids[2].String(), "?ho="+ids[0].String()
	for _, c := range []struct{ path, query, field, a, otherField, b, shown string }{
		{"/ghi/doi-thong-tin", person, "to.name", "Lê Thị Ba", "to.name", "Lê Thị Bốn", "“Lê Thị Ba”"},
		{"/ghi/doi-thong-tin", person, "to.education", "7", "to.education", "4", "“7 Đại học”"},
		{"/ghi/doi-thong-tin", person, "to.ethnicity", "2", "to.name", "Lê Thị Năm", ""},
		{"/ghi/sua-ho", home, "address", "Ngõ 1", "address", "Ngõ 2", "“Ngõ 1”"},
		{"/ghi/sua-ho", home, "address", "Ngõ 3", "number", "9", ""},
		{fmt.Sprint("/dinh-chinh/", death), "", "date", "02/02/2027", "date", "03/02/2027", "02/02/2027"},
	} {
		open := func(b *pagetest.Browser, field, value string) url.Values {
			form := b.Get(c.path + c.query).Is(200).FieldValues()
			form.Set("date", "01/03/2027")
			form.Set(field, value)
			return form
		}
		a, b := open(first, c.field, c.a), open(second, c.otherField, c.b)
		first.Post(c.path, a).Is(200).MustContain("Đã lưu tại trạm")
		page := second.Post(c.path, b)
		if c.shown != "" {
			page = second.Post(c.path, page.Is(409).MustContain("Trong lúc bạn sửa", c.shown).FieldValues())
		}
		page.Is(200).MustContain("Đã lưu tại trạm")
		first.Post(c.path, a).Is(200) // sent again after a lost response
	}
	w.View(func(v *register.View) {
		if p, h := v.Person(ids[2]), v.Household(ids[0]); p.Name != "Lê Thị Năm" || p.Education != 4 || p.Ethnicity != 2 || h.Address != "Ngõ 3" || h.Number.Number != 9 {
			t.Errorf("%+v\n%+v", p.Facts, h)
		}
	})
}
