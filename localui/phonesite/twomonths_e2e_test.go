//go:build e2e

package phonesite_test

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/browsertest"
	"tramxa/localui/stationpages/pagetest"
)

// story is a commune of four areas. The north post has areas 1 and 2, and the south post 3 and 4.
// The collaborators of areas 1 to 3 have phones.
type story struct {
	*commune
	chromium     *thumb
	pages        string // the station's address, for a logged-in officer
	north, south *device
	phones       map[int]*device // by area
	ids          map[string]population.ID
}

// TestTwoMonthsInOneBook plays May and June in Chromium and Firefox. The expected figures count the
// events that the comments mark as real, whatever was typed about them.
//
//ci:browsers
func TestTwoMonthsInOneBook(t *testing.T) {
	s := newStory(t)
	s.may()
	s.wantSigned("2027-05", map[string]int64{"1": 3, "1.1": 2, "1.2": 1, "2": 1, "3": 1})
	s.june()
	s.wantSigned("2027-06", map[string]int64{"1": 1, "1.1": 0, "1.2": 1, "2": 1, "3": 0})
	const births, deaths, arrivals, departures = 4, 3, 2, 1
	s.wantSigned("2027-Q2", map[string]int64{
		"1": 8 + 1, "2": 8*7 + births - deaths + arrivals - departures, "3": 8 + 2, "4": births, "4.1": 2, "4.2": 2,
		"5": deaths, "6": 2, "8": 0, "9": arrivals, "10": departures, "11": 2, "12": 1, "18": 1,
	})
	s.View(func(v *register.View) {
		for name, want := range map[string]string{
			"Lê Thị Mai": "3-2", "Trần Thị Tuyết": "4-1", "Trần Thị Cúc": "gone", "Trần Thị Bình": "2-1", "Võ Văn Khoa": "4-2", "Võ Thị Tuyết": "gone",
		} {
			got := "gone"
			if p := v.Person(s.ids[name]); p.Active() {
				home := v.Household(p.Household())
				got = fmt.Sprintf("%d-%s", v.Area(home.Area).Number, home.Number)
			}
			if got != want {
				t.Errorf("%s: got the household %s, want %s", name, got, want)
			}
		}
	})

	// In the end no device waits for anything, and each shows the register's persons.
	for d, want := range map[*device]string{s.north: "7 6 6 6 2", s.south: "8 8 9 6", s.phones[1]: "7 6", s.phones[2]: "6 6 2", s.phones[3]: "8 8"} {
		s.use(d).sync()
		d.tap("Hộ dân")
		d.title("Hộ dân")
		if got := d.Eval(`[...document.querySelectorAll("a.home small")].map((e) => parseInt(e.textContent)).join(" ")`); got != want {
			t.Errorf("got households of %s persons, want %s", got, want)
		}
		for _, month := range []int{5, 6} {
			d.showSlip(month)
			d.shows("Phiếu này đã duyệt")
			open := d.Eval(`[...document.querySelectorAll("a[href*=ref]")].map((e) => e.innerText).filter((row) => !/✓✓ đã vào sổ|trùng/i.test(row)).join()`)
			if open != "" {
				t.Errorf("got %q, want each row in the book or marked as a duplicate", open)
			}
		}
	}
}

func newStory(t *testing.T) *story {
	s := &story{chromium: newThumb(t, start(t, "")), phones: make(map[int]*device), ids: make(map[string]population.ID)}
	firefox := browsertest.StartFirefox(t, 1366, 768)
	s.commune = newCommune(t)
	for i, families := range [][]string{{"Nguyễn", "Lê"}, {"Trần", "Phạm"}, {"Hoàng", "Đỗ"}, {"Bùi", "Võ"}} {
		area, user := uint32(i+1), uint32(i+5)
		s.MustRecord(1, population.UserCreated{Login: fmt.Sprint("ctv", area), Name: families[0] + " Thị Xuân", Role: population.RoleCollaborator})
		s.RecordConfirmed(population.AreaDefined{ID: s.AreaID(area), Number: area, Unit: 23764, Hamlet: fmt.Sprint("Thôn ", area), Collaborator: user,
			Date: pagetest.Day(2027, 1, 1)})
		for n, family := range families {
			s.addFamily(area, uint32(n+1), family)
		}
		if area < 4 {
			invited, err := s.syncer.Invite(t.Context(), asHead, user, true)
			s.check(err)
			s.phones[i+1] = s.pair(s.chromium.Tab, invited)
		}
	}
	s.north = s.addPost(s.chromium.Tab, 1, "Điểm trạm Bắc", 1, 2)
	s.south = s.addPost(firefox, 2, "Điểm trạm Nam", 3, 4)
	s.AddAccount("nam")
	token, _, err := s.Auth.Login(t.Context(), "nam", pagetest.Password, "127.0.0.1")
	s.check(err)
	srv := httptest.NewServer(pagetest.WithSession(s.Pages, token, nil))
	t.Cleanup(srv.Close)
	s.pages = srv.URL
	s.on(5, 5)
	s.Login("nam").SignReport("2027-04").MustContain("đã ký")
	return s
}

// addFamily opens a household of seven, whose line numbers are the same in every family.
func (s *story) addFamily(area, number uint32, family string) {
	members := []population.Member{
		married(family+" Văn An", population.RelHead, population.Male, 1968),
		married(family+" Thị Bình", population.RelSpouse, population.Female, 1970),
		pagetest.Resident(family+" Thị Cúc", population.RelParent, population.Female, 1940),
		married(family+" Văn Dũng", population.RelChild, population.Male, 1996),
		married(family+" Thị Mai", population.RelInLaw, population.Female, 1999),
		pagetest.Resident(family+" Văn Khoa", population.RelChild, population.Male, 2000),
		pagetest.Resident(family+" Thị Tuyết", population.RelChild, population.Female, 2003),
	}
	ids := s.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: s.AreaID(area),
		Number: population.HouseholdNumber{Number: number}, Date: pagetest.Day(2027, 1, 1), Members: members}).IDs
	for i, m := range members {
		s.ids[m.Name] = ids[i+1]
	}
}

func (s *story) may() {
	s.on(20, 5)
	d := s.use(s.phones[1])
	d.enter("1", "Trẻ sinh ra", "Họ và tên con=Nguyễn Văn Tí", "Nam", "Ngày sinh=12/5")  // real
	d.enter("2", "Phụ nữ có thông tin thai sản", "Lê Thị Mai", "Mang thai", "Ngày=15/5") // real
	d.sync()
	d = s.use(s.phones[2])
	d.enter("1", "Người chết", "Trần Thị Bình", "Ngày chết=18/5") // real, but it was Cúc
	d.sync()

	// The south has no connection from 27 May to 3 June.
	for _, d := range []*device{s.south, s.phones[3]} {
		s.use(d).sync()
		d.site.network(false)
	}
	s.on(28, 5)
	s.use(s.phones[3]).enter("1", "Trẻ sinh ra", "Họ và tên con=Hoàng Thị Na", "Nữ", "Hôm qua") // real

	s.on(1, 6)
	d = s.use(s.phones[3])
	d.enter("2", "Vợ chồng mới sử dụng", "Đỗ Thị Mai", "Hôm qua", "Vòng tránh thai") // real, in May
	d.finishSlip(5)
	d = s.use(s.south)
	d.openPaper(4, 5)
	d.typeInto(1, "1|Bùi Văn Tèo|#2|9") // real, but a boy
	d.keys.Press("ArrowUp")
	typeRow(d.keys, "||#1")
	d.shows("Đã lưu trên máy: Trẻ sinh ra: Bùi Văn Tèo | Nam")
	d.typeInto(5, "2|6|22|Pleiku") // real, but it was line 7
	d.handInPaper()
	d = s.use(s.north)
	d.openPaper(1, 5)
	d.typeInto(1, "1|Nguyễn Văn Tí|#1|12") // the phone has sent it too
	d.handInPaper()
	d.sync()

	s.on(3, 6)
	for _, d := range []*device{s.phones[1], s.phones[2]} {
		s.use(d).finishSlip(5)
		d.sync()
	}
	s.use(s.phones[3]).sync()
	s.use(s.south).sync()
	s.press(s.slipPath(1, 5), "Trùng: bỏ dòng này")
	s.approveAll(5)

	s.on(4, 6)
	d = s.use(s.phones[2])
	d.sync()
	d.showSlip(5)
	d.shows("đã vào sổ")
	d.tap("Người chết: Trần Thị Bình")
	d.tap("Trần Thị Cúc")
	d.save()
	d.sync()
	s.press("/dien-thoai", "Nhận đính chính")
}

func (s *story) june() {
	s.on(12, 6)
	d := s.use(s.south)
	d.sync()
	d.openPaper(4, 5)
	d.openTable(5)
	d.keys.Press("ArrowUp")
	typeRow(d.keys, "|7") // May is signed by now
	d.shows("Đã lưu trên máy: Chuyển đi khỏi xã: 7 · Võ Thị Tuyết")
	d.openPaper(3, 6)
	d.typeInto(24, "2|Lê Thị Mai|1999|#8|10|Thôn 1") // real: the pregnant woman moves south
	d.sync()
	s.press("/dien-thoai", "Nhận đính chính")
	d = s.use(s.north)
	d.sync()
	d.openPaper(1, 6)
	d.typeInto(23, "2|5|10|Thôn 3") // the same move
	d.sync()
	s.recordMove()

	s.on(25, 6)
	d = s.use(s.phones[1])
	d.sync()
	d.enter("1", "Người chết", "Nguyễn Thị Cúc", "Ngày chết=30/5")                             // real, and late
	d.enter("1", "Phụ nữ có thông tin thai sản", "Nguyễn Thị Tuyết", "Mang thai", "Ngày=8/6")  // real
	d.enter("1", "Phụ nữ có thông tin thai sản", "Nguyễn Thị Tuyết", "Sảy thai", "Hôm qua")    // real
	s.use(s.phones[2]).enter("1", "Trẻ sinh ra", "Họ và tên con=Trần Thị Nụ", "Nữ", "Hôm qua") // real

	s.on(1, 7)
	d = s.use(s.north)
	d.openPaper(2, 6)
	d.typeInto(3, "2|3|14")                                      // real
	d.typeInto(4, "3|Đinh Văn Tới||#1|#1|1990|#1||#2|16|Pleiku") // real
	d.typeInto(4, "3|Lý Thị Thơm||#2|#2|1992|||#2|16|Pleiku")    // real
	d.typeInto(6, "1|7|#1|Bùi Văn Khoa|20")                      // real
	d.typeInto(3, "2|1|14")
	d.tap("Bỏ")
	d.shows("Đã bỏ: 1 · Phạm Văn An")
	d.handInPaper()
	d.sync()
	d = s.use(s.south)
	d.openPaper(4, 6)
	d.typeInto(6, "1|6|#1|Trần Thị Tuyết|20")            // the same wedding
	d.typeInto(24, "1|Trần Thị Tuyết|2003|#4|20|Thôn 2") // real
	d.handInPaper()
	d.sync()
	for area := 1; area <= 3; area++ {
		s.use(s.phones[area]).finishSlip(6)
		s.phones[area].sync()
	}
	s.press(s.slipPath(2, 6), "Bùi Văn Khoa, 27 tuổi") // a name from another hamlet needs her answer, but only on the first slip
	s.approveAll(6)
	s.recordMove()
}

// on advances the calendar to a day of 2027.
func (s *story) on(day int, month time.Month) {
	s.ClockOffset.Store(int64(time.Date(2027, month, day, 2, 0, 0, 0, time.UTC).Sub(pagetest.Start)))
}

// use unlocks a device on a screen of its size.
func (s *story) use(d *device) *device {
	s.t.Helper()
	if d == s.north {
		s.chromium.SetViewport(1366, 768)
	} else {
		s.chromium.SetViewport(360, 740)
	}
	d.unlock()
	return d
}

func (d *device) enter(household, table string, steps ...string) {
	d.t.Helper()
	d.write(entry{household, table, steps})
	d.save()
}

func (d *device) showSlip(month int) {
	d.t.Helper()
	d.Eval(fmt.Sprintf(`location.hash = "#/phieu?thang=2027-%02d"`, month))
	d.title(fmt.Sprintf("Phiếu tháng %d/2027", month))
}

func (d *device) finishSlip(month int) {
	d.t.Helper()
	d.showSlip(month)
	d.tap("Xong phiếu")
	d.tap("Đúng, nộp phiếu")
	d.shows("Đã báo xong")
}

func (s *story) slipPath(area uint32, month int) string {
	return fmt.Sprintf("/phieu-thu-tin/2027-%02d/%s", month, s.AreaID(area))
}

// press opens a page of the station and presses buttons, each of which loads a page.
func (s *story) press(path string, buttons ...string) {
	s.t.Helper()
	h := s.chromium
	h.SetViewport(1366, 768)
	h.Go(s.pages + path)
	for _, text := range buttons {
		h.WaitLoaded()
		h.Eval(`window.pressed = true`)
		h.ClickOn(`[...document.querySelectorAll("main a, main button")].find((e) => e.offsetParent && e.textContent.trim().startsWith(` + quote(text) + `))`)
		h.Until(`window.pressed ? "" : document.readyState`, "complete")
	}
}

// recordMove saves the form that the first report of a move opens. That must settle the other too.
func (s *story) recordMove() {
	s.t.Helper()
	s.press("/phieu-thu-tin/tin-bao", "Chuyển vào hộ đã có", "Lưu")
	s.chromium.shows("Không có tin báo nào chờ xử lý")
}

func (s *story) approveAll(month int) {
	s.t.Helper()
	for area := uint32(1); area <= 4; area++ {
		page := s.Login("nam").ApproveSlip(s.slipPath(area, month))
		got, err := s.approver.Slips.Get(slip.Key{Area: s.AreaID(area), Month: population.MonthPeriod(2027, month)})
		s.check(err)
		if got.State() != slip.Approved {
			s.t.Fatalf("area %d: got the state %s, want it approved: %s", area, got.State(), page.Text())
		}
	}
}

// wantSigned signs a period's report and checks the stored edition's lines.
func (s *story) wantSigned(period string, lines map[string]int64) {
	s.t.Helper()
	s.Login("nam").SignReport(period).MustContain("đã ký")
	months, err := report.ParseMonths(period)
	s.check(err)
	got := make(map[string][]int64)
	s.View(func(v *register.View) {
		for _, row := range report.SignedReport(v, months.Form(), months).Rows {
			got[row.Code] = row.Values
		}
	})
	for code, want := range lines {
		if slices.Index(got[code], want) != 0 {
			s.t.Errorf("%s, line %s: got %v, want %d", period, code, got[code], want)
		}
	}
}
