package slippages_test

import (
	"errors"
	"io"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/localui/stationpages"
	"tramxa/localui/stationpages/pagetest"
)

// approval returns the form that the page's main button sends.
func approval(page pagetest.Response) url.Values {
	return url.Values{"viec": {"xong"}, "da-xem": page.HiddenFields()["da-xem"], "loi": {"đã hỏi"}}
}

func birthRow(ref string) url.Values {
	return pagetest.SlipRow("1", ref, "ho", "12", "nguoi", "2", "child.name", "Lê Tuệ Nhi", "child.sex", "female", "child.born", "13")
}

// A page that was drawn before a change of the slip or of its warnings approves nothing.
func TestUnseenWarningIsNotConfirmed(t *testing.T) {
	for name, change := range map[string]func(w *pagetest.Station, ids []population.ID){
		"another tab repeats the row": func(w *pagetest.Station, _ []population.ID) {
			w.Login("huong").Post(w.SlipURL(), birthRow("b")).Is(200)
		},
		"the book gets the same birth": func(w *pagetest.Station, ids []population.ID) {
			w.RecordConfirmed(population.Birth{Household: ids[0], Order: 2, Child: population.Member{Relation: population.RelChild,
				Facts: population.Facts{Name: "Lê Tuệ Nhi", Sex: population.Female, Born: pagetest.Day(2027, 2, 13), Mother: ids[2], Residence: 1}}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := pagetest.New(t, pagetest.WithSlips).WithUsers()
			ids := w.AddFamily()
			b, at := w.Login("nam"), w.SlipURL()
			page := b.Post(at, birthRow("a")).Is(200)
			count(t, page, `id="s-warnings"`, 0)
			change(w, ids)
			head := w.LastSeq()
			b.Post(at, url.Values{"viec": {"xong"}}).Is(409)
			page = b.Post(at, approval(page)).Is(409).MustContain("Chưa duyệt", "Đang gõ", `id="s-warnings"`)
			count(t, page, "vừa đổi</span> ", 1)
			count(t, b.Get(at), "vừa đổi", 0)
			if got := w.LastSeq(); got != head {
				t.Fatalf("got %d new records, want 0", got-head)
			}
			if got := page.FocusedTag(); !strings.Contains(got, `id="ly-do"`) {
				t.Errorf("got the focus on %s, want the reason", got)
			}
			b.Post(at, approval(page)).Is(200).MustContain("Đã duyệt")
			count(t, b.Get(at), "cần xem lại", 0)
		})
	}
}

func TestApprovalGoesOnToTheNextArea(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	at := map[uint32]string{1: w.SlipURL()}
	for n := uint32(2); n <= 3; n++ {
		w.MustRecord(2, population.AreaDefined{Number: n, Unit: 23764, Hamlet: "Thôn 2", Date: pagetest.Day(2027, 1, 1)})
		at[n] = "/phieu-thu-tin/2027-02/" + w.AreaID(n).String()
	}
	b := w.Login("nam")
	approve := func(area uint32, form url.Values, want string) pagetest.Response {
		t.Helper()
		page := b.Post(at[area], form).Is(200)
		if got, _, _ := strings.Cut(page.Path, "?"); got != want {
			t.Fatalf("after area %d: got %s, want %s", area, got, want)
		}
		return page
	}
	approve(2, approval(b.Get(at[2])), at[3]).MustContain(": Không có biến động</a>")

	// A refused row stays on the slip, and so does the officer.
	b.Post(at[1], birthRow("a"))
	page := b.Post(at[1], pagetest.SlipRow("3", "b", "ho", "12", "nguoi", "9", "date", "6")).MustContain("1 dòng còn lỗi", ">còn lỗi<")
	count(t, page, "✓ đã lưu", 1)
	page = approve(1, approval(page), at[1])
	count(t, page, "✓ đã vào sổ", 1)
	count(t, page, "note good", 0)
	form := approval(b.Post(at[1], pagetest.SlipRow("3", "b", "thay", "2", "ho", "12", "nguoi", "3", "date", "6")).Is(200))
	w.OpenHousehold(5, pagetest.Resident("Võ Thị Xa", population.RelHead, population.Female, 1960)) // changes no warning
	page = approve(1, form, at[3]).MustContain(": Đã duyệt</a>")
	head := w.LastSeq()
	approve(1, form, at[3])
	if w.LastSeq() != head {
		t.Errorf("a repeated form: got %d new records, want 0", w.LastSeq()-head)
	}

	count(t, b.Get("/phieu-thu-tin?ky=2027-02&da-duyet="+w.AreaID(3).String()), "note good", 0)
	page = approve(3, approval(page), "/phieu-thu-tin")
	if got := page.FocusedTag(); !strings.Contains(got, `href="/thang/khoa?ky=2027-02"`) {
		t.Errorf("got the focus on %s, want the link to the signing page", got)
	}
}

func TestInterruptedApprovalResumes(t *testing.T) {
	var slips *slip.Store
	w := pagetest.New(t, pagetest.WithSlips, func(_ *pagetest.Station, o *stationpages.Options) { slips = o.Slips }).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	b.Post(at, birthRow("a"))
	b.Post(at, birthRow("b"))
	b.Post(at, url.Values{"viec": {"nop"}})
	_, err := slips.Approve(slip.Key{Area: w.AreaID(1), Month: population.MonthPeriod(2027, 2)}, 2, false, func(slip.Slip) error { return nil },
		func(slip.Slip) (uint64, []string, error) { return 0, nil, io.ErrUnexpectedEOF })
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Fatalf("got %v, want the error of the write", err)
	}
	b.Post(at, approval(b.Get(at).MustContain("Duyệt chưa xong", `id="ly-do"`))).Is(200)
	count(t, b.Get(at), "✓ đã vào sổ", 2)
}

// Without JavaScript, the jump bar's links open a table.
func TestSlipShowsTablesInUse(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	shows := func(page pagetest.Response, want string) {
		t.Helper()
		var got []string
		for _, section := range strings.Split(page.Body, `<section class="card" id="b`)[1:] {
			if no, rest, _ := strings.Cut(section, `"`); !strings.HasPrefix(rest, " hidden") {
				got = append(got, no)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got tables %v, want %s", page.Path, got, want)
		}
	}
	shows(b.Get(at).MustContain(`href="?bang=3"`), "1")
	shows(b.Get(at+"?bang=3"), "3")
	shows(b.Post(at, pagetest.SlipRow("3", "a", "ho", "12", "nguoi", "3", "date", "6")), "3")
	b.Post(at, url.Values{"viec": {"tong"}, "bang": {"5"}, "giay": {"1"}})
	shows(b.Get(at+"?bang=11"), "3 5 11")
	shows(b.Get(at), "3 5")
}

// After a restore, the book may have an approval of a slip with other rows. The page shows what undoing it would annul.
func TestSlipShowsAnEarlierApproval(t *testing.T) {
	var slips *slip.Store
	w := pagetest.New(t, pagetest.WithSlips, func(_ *pagetest.Station, o *stationpages.Options) { slips = o.Slips }).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	b.Post(at, approval(b.Post(at, birthRow("a")).Is(200))).Is(200)
	k := slip.Key{Month: population.MonthPeriod(2027, 2), Area: w.AreaID(1)}
	now, err := slips.Get(k)
	if err = errors.Join(err, slips.Reopen(k, 2, now.Op())); err != nil {
		t.Fatal(err)
	}
	other := birthRow("b")
	other.Set("child.name", "Lê Văn Khác")
	b.Post(at, other).Is(200)

	page := b.Get(at).Is(200).MustContain("Cần so với sổ", "Hủy cả 1 việc của lần duyệt trước")
	_, listed, _ := strings.Cut(page.Body, `id="trong-so"`)
	listed, _, _ = strings.Cut(listed, "</section>")
	if !strings.Contains(listed, "Lê Tuệ Nhi") || strings.Contains(listed, "Lê Văn Khác") {
		t.Errorf("got the entries %q, want only the birth of Lê Tuệ Nhi", listed)
	}
	count(t, page, "đã vào sổ", 0)
}

func TestWarningIsPrintedOnceAtItsRow(t *testing.T) {
	w := pagetest.New(t, pagetest.WithSlips).WithUsers()
	w.AddFamily()
	b, at := w.Login("nam"), w.SlipURL()
	b.Post(at, birthRow("a")).Is(200)
	b.Post(at, birthRow("b")).Is(200)
	page := b.Post(at, pagetest.SlipRow("3", "c", "ho", "12", "nguoi", "9", "date", "6")).Is(200)
	rows, foot, _ := strings.Cut(page.Body, `id="s-end"`)
	findings := regexp.MustCompile(`<div class="finding (?:soft|hard)"><span>([^<]+)`).FindAllStringSubmatch(rows, -1)
	if len(findings) < 2 {
		t.Fatalf("got findings %q, want a warning and an error", findings)
	}
	for _, finding := range findings {
		count(t, page, strings.TrimSpace(finding[1]), 1)
	}
	for ref, label := range map[string]string{"b": "⚠ Bảng 1 dòng 2", "c": "✕ Bảng 3 dòng 1"} {
		id := regexp.MustCompile(`<tr id="(\w+)" data-ref="` + ref + `"`).FindStringSubmatch(rows)[1]
		if want := `href="#` + id + `">` + label; !strings.Contains(foot, want) {
			t.Errorf("got the footer %s, want the link %s", foot, want)
		}
	}
}
