package localui_test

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
)

func resident(name string, relation population.Code, sex population.Sex, year int) population.Member {
	return population.Member{Relation: relation, Facts: population.Facts{Name: name, Sex: sex, Born: day(year, 1, 15), Ethnicity: 1, Marital: population.NeverMarried, Residence: 1}}
}

// openHome opens a household of area 1 and returns its id and those of its members.
func (w *world) openHome(number uint32, members ...population.Member) []population.ID {
	w.t.Helper()
	var area population.ID
	w.view(func(v *register.View) { area = v.AreaByNumber(1) })
	return w.confirmed(population.HouseholdOpened{Type: population.KindFamily, Area: area, Number: population.HouseholdNumber{Number: number}, Date: day(2027, 1, 1), Members: members}).IDs
}

// confirmed records entries and confirms every soft finding.
func (w *world) confirmed(es ...population.Entry) registrar.Answer {
	w.t.Helper()
	a, err := w.station.Registrar().Record(w.t.Context(), 2, registrar.Command{Entries: es, ConfirmAll: "đã hỏi"})
	if err != nil || a.Status != registrar.StatusRecorded {
		w.t.Fatalf("%s, %v, %v", a.Status, a.Findings, err)
	}
	return a
}

// siblings opens household 1 with five lines.
func (w *world) siblings() []population.ID {
	return w.openHome(1, resident("Lê Văn An", population.RelHead, population.Male, 1970), resident("Lê Thị Bé", population.RelChild, population.Female, 1995),
		resident("Lê Thị Cúc", population.RelChild, population.Female, 1997), resident("Lê Thị Đào", population.RelChild, population.Female, 1999),
		resident("Lê Văn Em", population.RelChild, population.Male, 2001))
}

func (b *browser) approveSlip(at string) answer {
	b.w.t.Helper()
	b.post(at, url.Values{"viec": {"nop"}})
	return b.post(at, url.Values{"viec": {"duyet"}}).is(200)
}

// press answers a question about a row with the last button whose label contains text.
func (b *browser) press(page answer, text string) answer {
	b.w.t.Helper()
	for _, form := range slices.Backward(strings.Split(page.body, "<form ")) {
		m := regexp.MustCompile(`<button class="btn returns" name="([^"]+)" value="([^"]*)">[^<]*` + regexp.QuoteMeta(text)).FindStringSubmatch(form)
		if m != nil {
			q := answer{body: form}.hidden()
			q.Set(m[1], m[2])
			at, _, _ := strings.Cut(page.path, "?")
			return b.post(at, q).is(200)
		}
	}
	b.w.t.Fatalf("no button %q:\n%s", text, page.text())
	return page
}

func (w *world) dead(ids ...population.ID) (names []string) {
	w.view(func(v *register.View) {
		for _, id := range ids {
			if p := v.Person(id); p != nil && p.Dead {
				names = append(names, p.Name)
			}
		}
	})
	return names
}

func TestLineNumbersStay(t *testing.T) {
	w := newWorld(t, withSlips).withUsers()
	ids := w.siblings()
	home, other := ids[0], w.openHome(2, resident("Siu Blin", population.RelHead, population.Male, 1990))[0]
	arrive := func(m population.Member) registrar.Answer {
		return w.confirmed(population.Arrival{Household: home, Member: m, Date: day(2027, 1, 20)})
	}
	w.confirmed(population.Departure{Household: home, Persons: ids[2:3], Date: day(2027, 1, 5)})
	w.confirmed(population.MoveInside{From: home, Into: other, Persons: []population.Placed{{Person: ids[3], Relation: population.RelOther}}, Date: day(2027, 1, 6)})
	wrong, again := arrive(resident("Võ Văn Nhầm", population.RelOther, population.Male, 1980)), arrive(resident("Võ Văn Lại", population.RelOther, population.Male, 1981))
	w.confirmed(population.Annulment{Common: population.Common{Note: "ghi nhầm"}, First: wrong.Seqs[0], Last: again.Seqs[0]})
	last := arrive(resident("Võ Văn Mới", population.RelOther, population.Male, 1982)).IDs[0]
	retyped := arrive(resident("Võ Văn Lại", population.RelOther, population.Male, 1981)).IDs[0]
	back := resident("Lê Thị Bé", population.RelChild, population.Female, 1995)
	back.ID = ids[2]
	arrive(back)
	w.view(func(v *register.View) {
		if got, want := v.Lines(home), append(slices.Clone(ids[1:]), 0, retyped, last); !slices.Equal(got, want) {
			t.Errorf("lines are %v, want %v", got, want)
		}
	})

	b, at := w.as("nam"), w.slipOf()
	for path, lines := range map[string][]string{
		"/ho/" + home.String():               {" 2 – Lê Thị Bé", " 3 Lê Thị Cúc", " 4 – Lê Thị Đào", " 8 – Võ Văn Mới"},
		"/ghi/chuyen-di?ho=" + home.String(): {" 2. Lê Thị Bé", " 4. Lê Thị Đào", " 8. Võ Văn Mới"},
		at + "/ho?bang=3&so=1":               {"2 · Lê Thị Bé", "4 · Lê Thị Đào", "8 · Võ Văn Mới"},
	} {
		page := b.get(path).is(200)
		page.body = page.text()
		page.has(lines...)
	}
	b.post(at, slipRow("3", "a", "ho", "1", "nguoi", "4", "date", "7")).is(200)
	b.post(at, slipRow("3", "b", "ho", "1", "nguoi", "6", "date", "7")).is(200).has("Chưa thấy người này")
	b.approveSlip(at)
	if got := w.dead(append(ids, retyped, last)...); !slices.Equal(got, []string{"Lê Thị Đào"}) {
		t.Errorf("dead: %v", got)
	}
}

// Release 97433b6 saved a number that it could not resolve, and counted the current
// members when the slip was approved: here 5 meant the newborn.
func TestEarlierRowKeepsItsMeaning(t *testing.T) {
	var slips *slip.Slips
	w := newWorld(t, withSlips, func(_ *world, o *stationpages.Options) { slips = o.Slips }).withUsers()
	ids := w.siblings()
	w.confirmed(population.Departure{Household: ids[0], Persons: ids[3:4], Date: day(2027, 1, 5)})
	b, at := w.as("nam"), w.slipOf()
	b.post(at, slipRow("1", "a", "ho", "1", "nguoi", "2", "child.name", "Lê Văn Út", "child.sex", "male", "child.born", "5")).is(200)
	k := slip.Key{Month: population.MonthPeriod(2027, 2)}
	w.view(func(v *register.View) { k.Area = v.AreaByNumber(1) })
	now, err := slips.Put(k, 2, slip.Row{Ref: "b", Table: 3, Values: map[string][]string{"ho": {ids[0].String()}, "nguoi": {"5"}, "date": {"09/02/2027"}}})
	if err != nil {
		t.Fatal(err)
	}
	b.approveSlip(at).has("cách đánh số cũ")
	if got := w.dead(ids...); got != nil {
		t.Fatalf("dead: %v", got)
	}
	b.post(at, slipRow("3", "b", "thay", strconv.Itoa(now.Lines), "ho", "1", "nguoi", "6", "date", "9")).is(200)
	b.approveSlip(at).has("Đã duyệt")
	w.view(func(v *register.View) { ids = v.Lines(ids[0]) })
	if got := w.dead(ids...); !slices.Equal(got, []string{"Lê Văn Út"}) {
		t.Errorf("dead: %v", got)
	}
}

func TestRenumberedHouseholdIsAsked(t *testing.T) {
	w := newWorld(t, withSlips).withUsers()
	first := w.siblings()
	second := w.openHome(2, resident("Siu Blin", population.RelHead, population.Male, 1960), resident("Siu Hoa", population.RelChild, population.Female, 1990))
	area := w.must(2, population.AreaDefined{Number: 2, Unit: 23764, Hamlet: "Thôn 2", Date: day(2027, 1, 1)}).IDs[0]
	w.confirmed(population.HouseholdChanged{Household: first[0], Area: area, Date: day(2027, 2, 20)})
	w.confirmed(population.HouseholdChanged{Household: second[0], Number: population.HouseholdNumber{Number: 1}, Date: day(2027, 2, 20)})

	b, at := w.as("nam"), w.slipOf()
	b.get(at + "/ho?bang=3&so=1").has("đã đổi")
	b.post(at, slipRow("3", "a", "ho", "1", "nguoi", "2", "date", "7")).has("của hộ nào?", "Hộ Lê Văn An, nay là hộ 2-1 (Lê Thị Bé)", "Hộ Siu Blin, nay là hộ 1-1 (Siu Hoa)")
	page := b.approveSlip(at)
	if got := w.dead(append(first, second...)...); got != nil {
		t.Fatalf("dead before the answer: %v", got)
	}
	b.press(page, "Lê Văn An")
	// A correction of the date leaves the row with the chosen household.
	edit := b.get(at + "?bang=3&sua=a")
	seen := regexp.MustCompile(`name="ten" value="a"><input type="hidden" name="thay" value="(\d+)"`).FindStringSubmatch(edit.body)[1]
	b.post(at, slipRow("3", "a", "thay", seen, "ho", "1", "nguoi", "2 · Lê Thị Bé · 1995", "date", "8")).is(200)
	b.approveSlip(at).has("Đã duyệt")
	if got := w.dead(append(first, second...)...); !slices.Equal(got, []string{"Lê Thị Bé"}) {
		t.Errorf("dead: %v", got)
	}
	march := strings.Replace(at, "2027-02", "2027-03", 1)
	if page := b.post(march, slipRow("3", "a", "ho", "1", "nguoi", "2", "date", "2")).has("Siu Hoa"); strings.Contains(page.body, "của hộ nào?") {
		t.Error("the slip of the month after asks too")
	}
}

func TestSpouseByName(t *testing.T) {
	w := newWorld(t, withSlips).withUsers()
	single := func(number uint32, name string, sex population.Sex) population.ID {
		return w.openHome(number, resident(name, population.RelHead, sex, 1990+int(number)))[1]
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
	b, at := w.as("nam"), w.slipOf()
	marry := func(home int, name string) answer {
		return b.post(at, slipRow("6", strconv.Itoa(home), "ho", strconv.Itoa(home), "nguoi", "1", "what", "ket-hon", "value", name, "date", "18")).is(200)
	}
	marry(1, "vo thi hanh").has("Vợ/chồng là Võ Thị Hạnh")
	marry(6, "Lê Văn Một") // her collaborator reports it too
	b.press(marry(2, "Võ Thị Lan").has("Là ai?", "hộ 1-7"), "hộ 1-8")
	b.press(marry(3, "Đỗ Mai").has("Là ai?", "Đỗ Thị Mai"), "không có trong sổ")
	b.post(at, slipRow("4", "in", "ho", "4", "member.name", "Nay Thị Xuân", "member.sex", "female", "member.born", "1995", "member.relation", "8", "member.marital", "1", "date", "10"))
	marry(4, "Nay Thị Xuân")
	// This bride comes from another commune, as a wife, and has a namesake here.
	b.post(at, slipRow("4", "wife", "ho", "10", "member.name", "Đỗ Thị Mai", "member.sex", "female", "member.born", "1996", "member.relation", "2", "member.marital", "2", "date", "18"))
	marry(10, "Đỗ Thị Mai")
	b.approveSlip(at).has("Đã duyệt")
	w.view(func(v *register.View) {
		for i, want := range []population.ID{hanh, lan, 0, v.Similar("nay thi xuan")[0]} {
			if p := v.Person(men[i]); p.Spouse != want || p.Marital != population.Married {
				t.Errorf("%s: spouse %v, marital status %d; want spouse %v", p.Name, p.Spouse, p.Marital, want)
			}
		}
		if p := v.Person(groom); p.Spouse != 0 || p.Marital != population.Married {
			t.Errorf("%s: spouse %v, marital status %d", p.Name, p.Spouse, p.Marital)
		}
		n := 0
		if err := v.EntriesOfPeriod(population.MonthPeriod(2027, 2), func(population.Located) bool { n++; return true }, population.KindMarriage); err != nil || n != 5 {
			t.Errorf("%d marriages, want 5; %v", n, err)
		}
	})

	form := b.get("/ghi/ket-hon?nguoi=" + men[4].String()).hidden()
	form.Set("date", "1/3")
	form.Set("other_name", "Đỗ Thị Mai")
	b.post("/ghi/ket-hon", form).is(422).has("Trong sổ có người mang tên này", `name="outside"`)
	form.Set("outside", "1")
	b.post("/ghi/ket-hon", form).is(200).has("Đã lưu tại trạm")
}

func TestRowSaysItsMonth(t *testing.T) {
	w := newWorld(t, withSlips).withUsers()
	w.siblings()
	w.must(1, population.PeriodClosed{Period: population.MonthPeriod(2027, 1)})
	b, at := w.as("nam"), w.slipOf()
	if page := b.post(at, slipRow("3", "a", "ho", "1", "nguoi", "2", "date", "7")); strings.Contains(page.body, "Tính vào báo cáo") {
		t.Error("a row of the slip's month has a note")
	}
	late, early := "tháng 02/2027, không phải tháng của ngày", "tháng 03/2027, không phải tháng của phiếu"
	b.post(at, slipRow("3", "b", "ho", "1", "nguoi", "3", "date", "28/1")).has(late)
	b.post(at, slipRow("3", "c", "ho", "1", "nguoi", "4", "date", "1/3")).has(early)
	b.approveSlip(at).has("Đã duyệt", late, early)
}

func TestConcurrentEditIsShown(t *testing.T) {
	w := newWorld(t).withUsers()
	ids := w.siblings()
	death := w.confirmed(population.Death{Person: ids[5], Date: day(2027, 2, 1)}).Seqs[0]
	first, second := w.as("huong"), w.as("nam")
	person, home := "?nguoi="+ids[2].String(), "?ho="+ids[0].String()
	for _, c := range []struct{ path, query, field, a, otherField, b, shown string }{
		{"/ghi/doi-thong-tin", person, "to.name", "Lê Thị Ba", "to.name", "Lê Thị Bốn", "“Lê Thị Ba”"},
		{"/ghi/doi-thong-tin", person, "to.education", "7", "to.education", "4", "“7 Đại học”"},
		{"/ghi/doi-thong-tin", person, "to.ethnicity", "2", "to.name", "Lê Thị Năm", ""},
		{"/ghi/sua-ho", home, "address", "Ngõ 1", "address", "Ngõ 2", "“Ngõ 1”"},
		{"/ghi/sua-ho", home, "address", "Ngõ 3", "number", "9", ""},
		{fmt.Sprint("/dinh-chinh/", death), "", "date", "02/02/2027", "date", "03/02/2027", "02/02/2027"},
	} {
		open := func(b *browser, field, value string) url.Values {
			form := b.get(c.path + c.query).is(200).filled()
			form.Set("date", "01/03/2027")
			form.Set(field, value)
			return form
		}
		a, b := open(first, c.field, c.a), open(second, c.otherField, c.b)
		first.post(c.path, a).is(200).has("Đã lưu tại trạm")
		page := second.post(c.path, b)
		if c.shown != "" {
			page = second.post(c.path, page.is(409).has("Trong lúc bạn sửa", c.shown).filled())
		}
		page.is(200).has("Đã lưu tại trạm")
		first.post(c.path, a).is(200) // sent again after a lost response
	}
	w.view(func(v *register.View) {
		if p, h := v.Person(ids[2]), v.Household(ids[0]); p.Name != "Lê Thị Năm" || p.Education != 4 || p.Ethnicity != 2 || h.Address != "Ngõ 3" || h.Number.Number != 9 {
			t.Errorf("%+v\n%+v", p.Facts, h)
		}
	})
}
