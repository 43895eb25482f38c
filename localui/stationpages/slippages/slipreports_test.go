package slippages_test

import (
	"encoding/hex"
	"html"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phonetest"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

const reportsPage = "/phieu-thu-tin/tin-bao"

// twoAreas is a commune with household 12 (An, Bình, Chi) in area 1 and household 5 (Dũng, Hoa, Em) in area 2.
// One phone serves both.
type twoAreas struct {
	*pagetest.Station
	b          *pagetest.Browser
	phone      *phonetest.Phone
	here, away []population.ID // the household, then its members
	start      uint64
}

func newTwoAreas(t *testing.T) *twoAreas {
	w := &twoAreas{Station: withCollaborator(pagetest.New(t, pagetest.WithPhones).WithUsers().Finalize())}
	var unit uint32
	w.View(func(v *register.View) { unit = v.Area(v.AreaByNumber(1)).Unit })
	w.MustRecord(2, population.AreaDefined{Number: 2, Unit: unit, Hamlet: "Làng Xa", Collaborator: 5, Date: pagetest.Day(2027, 1, 1)})
	w.here = w.AddFamily()
	w.away = w.open(2, 5, single("Lê Văn Dũng", population.RelHead, population.Male, 1970),
		single("Lê Thị Hoa", population.RelChild, population.Female, 2000), single("Lê Văn Em", population.RelChild, population.Male, 2003))
	w.b = w.Login("nam")
	w.phone, w.start = paired(w.b), w.LastSeq()
	return w
}

func single(name string, relation population.Code, sex population.Sex, year int) population.Member {
	m := pagetest.Member(name, relation, sex, pagetest.Day(year, 3, 4))
	m.Marital = population.NeverMarried
	return m
}

func (w *twoAreas) open(area, number uint32, members ...population.Member) []population.ID {
	return w.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: w.AreaID(area),
		Number: population.HouseholdNumber{Number: number}, Date: pagetest.Day(2027, 1, 1), Members: members}).IDs
}

// send delivers a row of February's slip. cells has the form "name=value&name=value".
func (w *twoAreas) send(area uint32, ref string, table int, cells string) {
	s := w.phone.Slip(w.AreaID(area), population.MonthPeriod(2027, 2))
	values, _ := url.ParseQuery(cells)
	w.phone.Put(s, ref, table, values)
	w.b.PostPhoneMessage(w.phone.Send(s))
}

func (w *twoAreas) slip(area uint32) string {
	return "/phieu-thu-tin/2027-02/" + w.AreaID(area).String()
}

// links returns the links from the open reports to a form.
func (w *twoAreas) links(slug string) (list []string) {
	for _, m := range regexp.MustCompile(`href="(/ghi/`+slug+`\?[^"]*)"`).FindAllStringSubmatch(w.b.Get(reportsPage).Is(200).Body, -1) {
		list = append(list, html.UnescapeString(m[1]))
	}
	return list
}

// form returns the values of the first such form that a report opens.
func (w *twoAreas) form(slug string) url.Values {
	w.T.Helper()
	links := w.links(slug)
	if len(links) == 0 {
		w.T.Fatalf("got %s, want a link to %s", w.b.Get(reportsPage).Text(), slug)
	}
	page := w.b.Get(links[0]).Is(200).MustContain("Tin báo “")
	values := page.HiddenFields()
	pagetest.CopyFieldValues(page, values)
	return values
}

func (w *twoAreas) save(slug string) {
	w.T.Helper()
	values := w.form(slug)
	for range 2 { // a double click
		w.b.Post("/ghi/"+slug, values).Is(200).MustContain("Đã ghi vào sổ")
	}
}

// decide presses a button of the first row on area 1's slip.
func (w *twoAreas) decide(to, why string) pagetest.Response {
	row := w.b.Get(w.slip(1)).HiddenFields()
	return w.b.Post(w.slip(1), url.Values{"viec": {"tin"}, "ten": row["ten"], "thay": row["thay"], "thanh": {to}, "loi": {why}})
}

func (w *twoAreas) wantOpen(want int) {
	w.T.Helper()
	page := w.b.Get(reportsPage).Is(200)
	if got := strings.Count(page.Body, `class="field-report"`); got != want {
		w.T.Fatalf("got %d open reports, want %d: %s", got, want, page.Text())
	}
}

// wantEntries checks the number of live entries of a kind since the setup, and returns them.
func (w *twoAreas) wantEntries(kind population.Kind, want int) (list []population.Entry) {
	w.T.Helper()
	w.View(func(v *register.View) {
		for seq := w.start + 1; seq <= v.NewestSeq(); seq++ {
			if e, live := v.Entry(seq); live && e.Kind() == kind {
				list = append(list, e)
			}
		}
	})
	if len(list) != want {
		w.T.Fatalf("got %d entries of kind %v, want %d", len(list), kind, want)
	}
	return list
}

// wantHousehold checks the address and the sorted given names of a household of area 1.
func (w *twoAreas) wantHousehold(number uint32, want string) {
	w.T.Helper()
	var got string
	w.View(func(v *register.View) {
		if h := v.Household(v.HouseholdAt(v.AreaByNumber(1), population.HouseholdNumber{Number: number})); h != nil {
			var names []string
			for _, id := range v.Members(h.ID) {
				name := v.Person(id).Name
				names = append(names, name[strings.LastIndex(name, " ")+1:])
			}
			slices.Sort(names)
			got = h.Address + ": " + strings.Join(names, " ")
		}
	})
	if got != want {
		w.T.Errorf("household %d: got %q, want %q", number, got, want)
	}
}

// stateOnPhone returns what the station's file tells the phone about its first row of area 1.
func (w *twoAreas) stateOnPhone() phonemsg.State {
	w.T.Helper()
	file, err := phonemsg.ParseText([]byte(w.b.Get("/dien-thoai/" + hex.EncodeToString(w.phone.Invitation.Token.Box[:]) + "/tep").Is(200).Body))
	if err == nil {
		err = w.phone.Read(file[0])
	}
	if err != nil {
		w.T.Fatal(err)
	}
	return w.phone.Status(w.AreaID(1), population.MonthPeriod(2027, 2)).Rows[0].State
}

func (w *twoAreas) annul(seq uint64) {
	w.T.Helper()
	w.SubmitForm(w.b, "/huy/"+pagetest.FormatSeq(seq), url.Values{"reason": {"ghi nhầm"}}).Is(200)
}

const (
	giang = "&member.name=Nguyễn Thị Giang&member.sex=female&member.born=05/06/2005&member.ethnicity=1&member.marital=1&member.relation=3"
	khoa  = "&member.name=Nguyễn Văn Khoa&member.sex=male&member.born=07/08/1975&member.ethnicity=1&member.marital=2&member.relation=1&address=Dốc Đá"
	hoa   = "&member.name=Lê Thị Hoa&member.born=2000&date=10&member.relation="
	em    = "&member.name=le van em&date=10&member.relation="
	dung  = "&member.name=Lê Văn Dũng&date=10&address=Dốc Đá&member.relation="
)

func TestRelocatedHouseholdGetsItsReportedHead(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 24, "ho=30"+hoa+"1")
	w.send(1, "b", 24, "ho=30"+em+"7")
	w.send(1, "c", 24, "ho=30"+dung+"7")
	w.save("doi-chu-ho")
	w.wantOpen(3)
	w.save("sua-ho")
	w.wantOpen(0)
	w.wantHousehold(30, "Dốc Đá: Dũng Em Hoa")
	w.View(func(v *register.View) {
		for i, want := range []population.Code{7, population.RelHead, 7} {
			if p := v.Person(w.away[1+i]); p.Relation != want {
				t.Errorf("%s: got the relation %d, want %d", p.Name, p.Relation, want)
			}
		}
	})
}

// The pages about a report name candidates from the whole commune.
func TestCollaboratorCannotOpenReports(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 24, "ho=12"+hoa+"7")
	b := w.Login("blin")
	for _, path := range []string{reportsPage, w.slip(1), w.links("chuyen-trong-xa")[0], phonesPath} {
		count(t, b.Get(path).Is(403), "Lê Thị Hoa", 0)
	}
}

func TestReportedDuplicate(t *testing.T) {
	w := newTwoAreas(t)
	w.open(1, 20, single("Mai Văn Lộc", population.RelHead, population.Male, 1960), single("Lê Thị Hoa", population.RelChild, population.Female, 2000))
	w.send(1, "a", 22, "ho=20&nguoi=2&note=ở Làng Xa")
	w.b.Get(reportsPage).MustContain("ở hộ này, giữ lại: Lê Thị Hoa", "2-5")
	w.save("ghi-trung")
	w.wantOpen(0)
	if got := w.wantEntries(population.KindScopeCorrection, 1)[0].(population.ScopeCorrection).Canonical; got != w.away[2] {
		t.Errorf("got the remaining record %v, want %v", got, w.away[2])
	}
}

// Whatever happens to its slip, a report is open exactly while the register lacks its person, who is never there twice.
func TestReportIsOpenUntilRecorded(t *testing.T) {
	w, random := newTwoAreas(t), rand.New(rand.NewPCG(56, 1))
	w.send(1, "a", 21, "ho=12"+giang)
	var entry uint64
	stale := w.form("bo-sot")
	for range 24 {
		switch step := random.IntN(4); {
		case step == 0:
			w.b.ApproveSlip(w.slip(1))
		case step == 1:
			w.b.Post(w.slip(1), url.Values{"viec": {"go"}})
		case entry == 0:
			stale = w.form("bo-sot")
			w.save("bo-sot")
			entry = w.LastSeq()
		case step == 2: // a second tab, saved again after its refusal
			stale.Set("member.name", "Nguyễn Thị Giàng")
			stale["key"] = w.b.Post("/ghi/bo-sot", stale).Is(422).HiddenFields()["key"]
			w.b.Post("/ghi/bo-sot", stale).Is(422)
		default:
			w.annul(entry)
			entry = 0
		}
		recorded := int(min(entry, 1))
		w.wantEntries(population.KindScopeCorrection, recorded)
		w.wantOpen(1 - recorded)
		count(t, w.b.Get(w.slip(1)), "✓ đã vào sổ", recorded)
		if got, want := w.stateOnPhone(), []phonemsg.State{phonemsg.Received, phonemsg.InBook}[recorded]; got != want {
			t.Fatalf("got the state %q on the phone, want %q", got, want)
		}
	}
}

func TestOfficerDecidesReports(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 26, "note=<b>Hết phiếu</b>")
	w.b.ApproveSlip(w.slip(1)).MustContain("&lt;b&gt;Hết phiếu")
	for _, path := range []string{"/", "/thang/khoa?ky=2027-02"} {
		w.b.Get(path).MustContain("1 tin báo từ địa bàn chờ xử lý")
	}
	pagetest.CheckPage(t, w.b.Get(reportsPage), "vi")
	w.Login("kiem").Get(reportsPage).Is(403)
	w.decide("dismissed", "").Is(422)
	for _, to := range []string{"read", "dismissed", "returned"} {
		w.decide("open", "").Is(200)
		w.wantOpen(1)
		w.decide(to, "chưa rõ").Is(200)
		w.wantOpen(0)
	}
	w.send(1, "a", 26, "note=Hết phiếu trắng")
	w.wantOpen(1)
}

func TestReportEditedAfterItsForm(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 21, "ho=12"+giang)
	w.decide("recorded", "")
	w.wantOpen(1)
	link := w.links("bo-sot")[0]
	w.save("bo-sot")
	w.send(1, "a", 21, "ho=12"+strings.Replace(giang, "Giang", "Gấm", 1))
	count(t, w.b.Get(link).MustContain("được sửa sau khi đã vào sổ"), "/ghi/bo-sot", 0)
	w.decide("recorded", "").MustContain("✓ đã vào sổ")
}

func TestMoveByNameAsksAboutNamesakes(t *testing.T) {
	w := newTwoAreas(t)
	w.open(2, 6, single("Lê Thị Hoa", population.RelHead, population.Female, 2000))
	w.open(2, 7, single("Lê Thị Hoa", population.RelHead, population.Female, 1950))
	w.send(1, "a", 24, "ho=12"+hoa+"7")
	w.send(1, "b", 24, "ho=12&member.name=Vũ Văn Vắng&date=3&member.relation=7")
	w.b.Get(reportsPage).MustContain("nhiều người tên này", "Không thấy ai tên này")
	if got := w.links(`[a-z-]+`); len(got) != 2 {
		t.Errorf("got the forms %v, want one for each Hoa of 2000", got)
	}
}

func TestArrivalOfAResidentBecomesAMove(t *testing.T) {
	w := newTwoAreas(t)
	w.SubmitHealthForm(w.b, "mang-thai", w.away[2], map[string]string{"date": "20/01/2027"})
	w.send(1, "a", 4, "ho=12&member.sex=female&from=Làng Xa"+hoa+"7")
	w.b.Get(w.slip(1)).MustContain("Có thể người này đang ở trong xã", `name="trong-xa"`)
	w.b.Post(w.slip(1), url.Values{"viec": {"ve"}, "ten": {"5.a"}, "thay": {"1"}, "trong-xa": {"1"}}).Is(200)
	w.b.ApproveSlip(w.slip(1))
	w.save("chuyen-trong-xa")
	w.wantEntries(population.KindArrival, 0)
	pregnant := w.wantEntries(population.KindPregnancyNoticed, 1)[0].(population.PregnancyNoticed).Person
	if got := w.Members(w.here[0]); !slices.Contains(got, pregnant) {
		t.Errorf("got the members %v, want the pregnant %v among them", got, pregnant)
	}
}

func TestWeddingBetweenAreasCountsOnce(t *testing.T) {
	for _, steps := range []string{"1m", "m2", "12m", "21m", "m12", "2m1"} { // a digit approves an area's slip, and m moves the bride
		t.Run(steps, func(t *testing.T) {
			w := newTwoAreas(t)
			w.open(1, 20, single("Mai Văn Lộc", population.RelHead, population.Male, 1998))
			w.send(1, "a", 6, "ho=20&nguoi=1&what=ket-hon&value=Lê Thị Hoa&date=9")
			w.send(1, "b", 24, "ho=20"+hoa+"2")
			w.send(2, "c", 6, "ho=5&nguoi=2&what=ket-hon&value=Mai Văn Lộc&date=9")
			for i, step := range steps {
				if step == 'm' {
					count(t, w.b.Get(reportsPage), "duyệt phiếu trước", 1-strings.Count(steps[:i], "1"))
					values := w.form("chuyen-trong-xa")
					// Before the wedding is recorded, the rules ask why the head's wife is unmarried.
					for _, m := range regexp.MustCompile(`name="(reason\.\w+)"`).FindAllStringSubmatch(w.b.Post("/ghi/chuyen-trong-xa", values).Body, -1) {
						values.Set(m[1], "mới cưới")
					}
					w.b.Post("/ghi/chuyen-trong-xa", values).Is(200)
					w.wantOpen(0)
					continue
				}

				// Only the first report needs an answer, and not even that once the two share a household.
				slip := w.slip(uint32(step - '0'))
				if i == 0 {
					press(w.b, w.b.Get(slip).MustContain("Là ai?"), map[rune]string{'1': "Lê Thị Hoa", '2': "Mai Văn Lộc"}[step])
				}
				w.b.ApproveSlip(slip).MustContain(`class="tag good" id="s-state"`)
			}
			if m := w.wantEntries(population.KindMarriage, 1)[0].(population.Marriage); m.B == 0 {
				t.Errorf("got a marriage to the name %q, want one of two residents", m.OtherName)
			}
		})
	}
}

func TestRowsAboutANewFamily(t *testing.T) {
	for table, date := range map[int]string{4: "&date=3", 21: ""} {
		w := newTwoAreas(t)
		w.send(1, "a", table, "ho=30"+giang)
		w.send(1, "b", table, "ho=30"+khoa+date)
		w.send(1, "c", 1, "ho=30&nguoi=Nguyễn Thị Giang&child.name=Nguyễn Thị Giàng&child.sex=female&child.born=20")
		w.send(1, "d", 2, "ho=30&nguoi=Nguyễn Thị Giàng&date=22&results.all=normal")
		if table == 21 {
			w.b.ApproveSlip(w.slip(1)).MustContain("sau khi trạm ghi tin báo")
			w.save("ho-sot")
		}
		w.b.ApproveSlip(w.slip(1)).MustContain(`class="tag good" id="s-state"`)
		w.wantHousehold(30, "Dốc Đá: Giang Giàng Khoa")
		child := w.wantEntries(population.KindBirth, 1)[0].(population.Birth).Child
		if got := w.wantEntries(population.KindHealthChecked, 1)[0].(population.HealthChecked).Person; got != child.ID || child.Mother == 0 {
			t.Errorf("table %d: got the screening of %v and the mother %v, want that of %v and a mother", table, got, child.Mother, child.ID)
		}
	}
}

func TestNewFamilyDoesNotJoinTheHolderOfItsNumber(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 4, "ho=12&date=3"+giang)
	w.send(1, "b", 4, "ho=12&date=3"+khoa)
	w.b.ApproveSlip(w.slip(1))
	w.wantHousehold(12, "Xóm trên: An Bình Chi")
}

func TestSlipAsksForEachKindsDate(t *testing.T) {
	w := newTwoAreas(t)
	w.b.Get(w.slip(1)).MustContain("ngày thai kết thúc", "Ngày kết hôn, ly hôn")
}

func TestLaterSlipNamesAWaitingNewborn(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 1, "ho=12&nguoi=2&child.name=Nguyễn Thị Chí&child.sex=female&child.born=27")
	march := w.phone.Slip(w.AreaID(1), population.MonthPeriod(2027, 3))
	w.phone.Put(march, "b", 3, url.Values{"ho": {"12"}, "nguoi": {"Nguyễn Thị Chí"}, "date": {"1"}})
	w.b.PostPhoneMessage(w.phone.Send(march))
	w.b.ApproveSlip(w.slip(1))
	w.b.ApproveSlip(strings.Replace(w.slip(1), "2027-02", "2027-03", 1))
	w.wantHousehold(12, "Xóm trên: An Bình Chi")
}

func TestMoveRecordedFromTheSideThatLeft(t *testing.T) {
	w := newTwoAreas(t)
	w.send(2, "a", 23, "ho=5&persons=2&date=8&destination=nhà ông An")
	values := w.form("chuyen-trong-xa")
	values.Set("into", "1-12")
	values.Set("persons.rel."+w.away[2].String(), "7")
	w.b.Post("/ghi/chuyen-trong-xa", values).Is(200)
	w.send(1, "b", 24, "ho=12"+hoa+"7")
	w.wantOpen(0)
	w.wantEntries(population.KindMoveInside, 1)
}

func TestCompleteSideOfAMoveIsListedFirst(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 23, "ho=12&persons=3&date=8&destination=Làng Xa")
	w.send(2, "b", 24, "ho=5&member.name=Nguyễn Thị Chi&date=8&member.relation=7")
	w.save("chuyen-trong-xa")
	w.wantOpen(0)
}
