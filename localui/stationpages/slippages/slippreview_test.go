package slippages_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/stationpages/pagetest"
)

// count reports an error unless text occurs want times in the page.
func count(t *testing.T, page pagetest.Response, text string, want int) {
	t.Helper()
	if got := strings.Count(page.Body, text); got != want {
		t.Errorf("got %q %d times, want %d:\n%s", text, got, want, page.Text())
	}
}

// married returns the persons married in February 2027 and those under age, from rows 6 and 6.1 of 02-DSX.
func married(t *testing.T, w *pagetest.Station) (got string) {
	w.View(func(v *register.View) {
		month := population.MonthPeriod(2027, 2)
		r, err := report.Compute(v, report.Options{From: month, To: month, Layout: report.Months{From: month - 1, To: month + 1}.Form()})
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range r.Rows {
			if row.Code == "6" || row.Code == "6.1" {
				got = strings.TrimSpace(fmt.Sprint(got, " ", row.Value))
			}
		}
	})
	return got
}

func TestBrideArrivesOnTheSlip(t *testing.T) {
	const both, one = "Tính 2 người kết hôn: Lê Văn Em, Sầm Thị Dịu", "Tính 1 người kết hôn: Lê Văn Em"
	for _, c := range []struct{ name, home, marital, arrives, spouse, answer, note, want string }{
		{"married", "1", "2", "18", "Sầm Thị Dịu", "", both, "2 1"},
		{"single, short name", "1", "1", "18", "sam diu", "", both, "2 1"},
		{"by line", "1", "2", "18", "1/4", "", both, "2 1"},
		{"other household", "2", "2", "18", "Sầm Thị Dịu", "Sầm Thị Dịu", both, "2 1"},
		{"asked", "2", "2", "18", "Sầm Dịu", "Sầm Thị Dịu", both, "2 1"},
		{"after the wedding", "1", "2", "19", "Sầm Thị Dịu", "", one, "1 0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := pagetest.New(t, pagetest.WithSlips).WithUsers()
			brother := pagetest.Resident("Lê Văn Anh", population.RelChild, population.Male, 2002)
			groom := pagetest.Resident("Lê Văn Em", population.RelChild, population.Male, 2004)
			brother.Marital, groom.Marital = population.Married, population.NeverMarried
			w.OpenHousehold(1, pagetest.Resident("Lê Văn Cha", population.RelHead, population.Male, 1970), brother, groom)
			w.OpenHousehold(2, pagetest.Resident("Siu Blin", population.RelHead, population.Male, 1960))
			b, at := w.Login("nam"), w.SlipURL()
			b.Post(at, pagetest.SlipRow("6", "a", "ho", "1", "nguoi", "3", "what", "ket-hon", "value", c.spouse, "date", "18")).Is(200)
			page := b.Post(at, pagetest.SlipRow("4", "b", "ho", c.home, "member.name", "Sầm Thị Dịu", "member.sex", "female", "member.born", "15/1/2011",
				"member.relation", "4", "member.marital", c.marital, "date", c.arrives)).Is(200)
			if c.answer != "" {
				page = press(b, page, c.answer)
				w.OpenHousehold(3, pagetest.Resident("Võ Thị Xa", population.RelHead, population.Female, 1960)) // takes the preview's IDs
			}
			page.MustContain(c.note)
			b.ApproveSlip(at).MustContain("Đã duyệt", c.note)
			if got := married(t, w); got != c.want {
				t.Errorf("got %s persons married and under age, want %s", got, c.want)
			}
			w.View(func(v *register.View) {
				for _, l := range v.LiveEntries(population.Ref{Type: population.TypePerson, ID: v.PersonsByName("le van em")[0]}) {
					if slices.ContainsFunc(l.Entry.CommonFields().Confirmed, func(c population.Confirmation) bool { return c.Rule == "M01" }) {
						t.Error("got the warning M01 that a spouse was married already, want none")
					}
				}
			})
		})
	}
}

func TestMarriageWaitsForRefusedArrival(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.OpenHousehold(1, pagetest.Resident("Lê Văn Em", population.RelHead, population.Male, 2004))
	b, at := w.Login("nam"), w.SlipURL()
	bride := func(seen, born string) url.Values {
		return pagetest.SlipRow("4", "b", "thay", seen, "ho", "1", "member.name", "Sầm Thị Dịu", "member.sex", "female", "member.born", born, "member.relation", "2", "member.marital", "2", "date", "18")
	}
	b.Post(at, bride("0", "31/2/2011")).Is(200)
	b.Post(at, pagetest.SlipRow("6", "a", "ho", "1", "nguoi", "1", "what", "ket-hon", "value", "Sầm Thị Dịu", "date", "18")).MustContain("Vào sổ sau người này")
	count(t, b.ApproveSlip(at), "✓ đã vào sổ", 0)
	b.Post(at, bride("1", "21/2/2011")).Is(200)
	b.ApproveSlip(at).MustContain("Đã duyệt")
	if got := married(t, w); got != "2 1" {
		t.Errorf("got %s persons married and under age, want 2 1", got)
	}
}

func TestRowTypedTwiceWarnsBeforeApproval(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	for _, c := range []struct {
		table, want string
		cells       []string
	}{
		{"1", "Trùng với Lê Tuệ Nhi trên phiếu này", []string{"nguoi", "2", "child.name", "Lê Tuệ Nhi", "child.sex", "female", "child.born", "13"}},
		{"1", "Trùng với Trai trên phiếu này", []string{"child.name", "Trai", "child.sex", "male", "child.born", "2", "nguoi", "Ksor H'Lan"}},
		{"3", "đã ghi ngày 07/02/2027", []string{"nguoi", "3", "date", "7"}},
	} {
		cells := append(c.cells, "ho", "12")
		count(t, b.Post(at, pagetest.SlipRow(c.table, c.cells[1], cells...)), c.want, 0)
		page := b.Post(at, pagetest.SlipRow(c.table, "twice", cells...))
		page.MustContain(c.want)
		_, seen, _ := strings.Cut(page.Body, `value="twice"><input type="hidden" name="thay" value="`)
		seen, _, _ = strings.Cut(seen, `"`)
		count(t, b.Post(at, url.Values{"viec": {"xoa"}, "ten": {"twice"}, "thay": {seen}}).Is(200), c.want, 0)
	}
}

func TestContraceptionRowKnowsBirthOnTheSlip(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	ids := w.AddFamily()
	w.RecordConfirmed(population.PregnancyNoticed{Person: ids[2], Date: pagetest.Day(2027, 1, 2), Due: pagetest.Day(2027, 2, 10), Order: 2})
	b, at := w.Login("nam"), w.SlipURL()
	proposes := func(n string) { t.Helper(); b.Get(at + "/ho?bang=7&so=12&ai=2").MustContain(`"children":"` + n + `"`) }
	method := func(seen, children string) pagetest.Response {
		return b.Post(at, pagetest.SlipRow("7", "a", "thay", seen, "ho", "12", "nguoi", "2", "date", "27", "method", "5", "children", children)).Is(200)
	}
	proposes("1")
	count(t, method("0", "1"), `class="finding soft"`, 1) // she is still pregnant
	page := b.Post(at, pagetest.SlipRow("1", "b", "ho", "12", "nguoi", "2", "child.name", "Nguyễn Văn Dũng", "child.sex", "male", "child.born", "5", "order", "2"))
	count(t, page.MustContain("có 2 con"), `class="finding soft"`, 1)
	proposes("2")
	count(t, method("1", "2"), `class="finding soft"`, 0)
	b.ApproveSlip(at).MustContain("Đã duyệt")
	proposes("2")
}

func TestNothingHappened(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	nothing := url.Values{"viec": {"khong"}}
	b.Get(at).MustContain("Tháng này không có biến động")
	w.Login("kiem").Post(at, nothing).Is(403)
	for range 2 {
		b.Post(at, nothing).Is(200).MustContain("Không có biến động", "Mở lại phiếu")
	}
	b.Get("/phieu-thu-tin?ky=2027-02").MustContain("Không có biến động")
	count(t, b.Get("/thang/khoa?ky=2027-02"), "chưa có phiếu thu tin", 0)

	b.Post(at, url.Values{"viec": {"go"}}).Is(200).MustContain("Tháng này không có biến động")
	b.Get("/thang/khoa?ky=2027-02").MustContain("1 địa bàn chưa có phiếu thu tin")
	count(t, b.Post(at, pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "3", "date", "6")).Is(200), "Tháng này không có biến động", 0)
	count(t, b.Post(at, nothing).Is(409).MustContain("đã có dòng"), "✓ đã vào sổ", 0)
	b.ApproveSlip(at).MustContain("Đã duyệt", "đã vào sổ")
}

// Saving a row and showing the slip reads no more of the register for the last row than for an early
// one, and no more in a large area than in a small one.
func TestRowReadsAreBounded(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	homes := 0
	grow := func(to int) {
		var entries []population.Entry
		for ; homes < to; homes++ {
			head := pagetest.Resident(fmt.Sprintf("Lê Thị %c%c", 'A'+homes%26, 'a'+homes/26), population.RelHead, population.Female, 1940+homes%20)
			entries = append(entries, population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(1), Number: population.HouseholdNumber{Number: uint32(homes + 1)},
				Date: pagetest.Day(2027, 1, 1), Members: []population.Member{head}})
		}
		for chunk := range slices.Chunk(entries, population.MaxCommandEntries) {
			w.MustRecord(2, chunk...)
		}
	}
	b, at, rows := w.Login("nam"), w.SlipURL(), 0
	// round saves a check, a death, a birth and a new household, and returns the rows that this read.
	round := func() int64 {
		b.Get(at).Is(200)
		before := w.App.Store().RowsRead()
		for _, cells := range [][]string{
			{"11", "nguoi", "1", "date", "7"},
			{"3", "nguoi", "1", "date", "7"},
			{"1", "child.sex", "male", "child.born", "5", "child.name"},
			{"4", "member.sex", "male", "member.born", "1990", "member.relation", "1", "date", "9", "member.name"},
		} {
			rows++
			home := strconv.Itoa(rows)
			if len(cells)%2 == 0 {
				cells = append(cells, fmt.Sprintf("Võ Văn %c%c", 'A'+rows%26, 'a'+rows/26))
			}
			if cells[0] == "4" {
				home = "90" + home
			}
			count(t, b.Post(at, pagetest.SlipRow(cells[0], home, append(cells[1:], "ho", home)...)).Is(200), `class="finding hard"`, 0)
		}
		return w.App.Store().RowsRead() - before
	}
	grow(8)
	first := round()
	grow(120)
	for rows < 40 {
		if got, want := round(), first+first/4; got > want { // dating a record samples the journal, in logarithmic time
			t.Fatalf("rows %d to %d: got %d reads, want at most %d", rows-3, rows, got, want)
		}
	}
	t.Logf("four rows read %d register rows", first)
}

func TestWarningNamesTheBride(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	groom := pagetest.Resident("Lê Văn Em", population.RelHead, population.Male, 2000)
	groom.Marital = population.NeverMarried
	w.OpenHousehold(1, groom)
	b, at := w.Login("nam"), w.SlipURL()
	b.Post(at, pagetest.SlipRow("4", "a", "ho", "1", "member.name", "Sầm Thị Dịu", "member.sex", "female", "member.born", "15/1/2001",
		"member.relation", "2", "member.marital", "2", "date", "16")).Is(200)
	b.Post(at, pagetest.SlipRow("6", "b", "ho", "1", "nguoi", "1", "what", "ket-hon", "value", "Sầm Thị Dịu", "date", "18")).Is(200).
		MustContain("Sầm Thị Dịu: đang ghi là có vợ/chồng")
}

func TestSlipShowsAnAnnulledRow(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.OpenHousehold(1, pagetest.Resident("Lê Văn Em", population.RelHead, population.Male, 1950))
	b, at := w.Login("huong"), w.SlipURL()
	b.Post(at, pagetest.SlipRow("3", "a", "ho", "1", "nguoi", "1", "date", "26")).Is(200)
	b.Post(at, url.Values{"viec": {"nop"}}).Is(200)
	b.Post(at, url.Values{"viec": {"duyet"}, "loi": {"đã hỏi lại"}}).Is(200)
	b.Get(at).MustContain("✓ đã vào sổ")
	undo := regexp.MustCompile(`/huy/\d+`).FindString(b.Get("/bien-dong?ky=2027-02").Body)
	w.SubmitForm(b, undo, url.Values{"reason": {"ghi nhầm người"}}).Is(200).MustContain("đã hủy")
	if page := b.Get(at).MustContain("đã hủy trong sổ"); strings.Contains(page.Body, "✓ đã vào sổ") {
		t.Error("got the annulled row marked as recorded, want it marked as annulled only")
	}
}
