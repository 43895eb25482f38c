package slippages_test

import (
	"fmt"
	"html"
	"math"
	"net/url"
	"regexp"
	"slices"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/localui/stationpages/pagetest"
)

const (
	grandfather = "ho=1&nguoi=Cội&date=06/02/2027"
	grandmother = "ho=1&nguoi=Dậu&date=06/02/2027"
	babyGirl    = "ho=2&nguoi=Bình&child.name=Lê Thị Lan&child.sex=female&child.born=10/02/2027&child.ethnicity=1"
)

func TestRowsGoToTheFirstOpenSlip(t *testing.T) {
	a := newSharedArea(t)
	a.phone.slip(lastMonth).Done = true
	a.phone.send(lastMonth)
	a.officer.Get("/phieu-thu-tin?ky=2027-02").MustContain("Chờ duyệt · Điểm trạm Ia Bă chưa nộp")
	a.officer.Get(a.slipURL(lastMonth)).MustContain("Điểm trạm Ia Bă chưa nộp")
	a.approve(lastMonth)
	a.post.receive()
	if got := a.post.Status(a.AreaID(1), lastMonth); got == nil || got.State != phonemsg.Approved {
		t.Errorf("got %+v for the post, which sent nothing, want an approved slip", got)
	}
	a.signLastMonth()
	a.phone.write(lastMonth, "late", 3, grandfather+"&date=6")
	a.phone.wantShown("late", phonemsg.Received, "03/2027")
	a.approve(lastMonth + 1)
	a.phone.wantShown("late", phonemsg.InBook, "")

	a.check(a.syncer.Phones().Remove(a.phone.Invitation.Token.Box)) // the station forgets where it has put the row
	a.phone.send(lastMonth)
	a.phone.write(lastMonth+2, "early", 1, babyGirl+"&child.born=19/03/2027")
	count(t, a.officer.Get(phonesPath), "late-row", 0)
	a.officer.Get("/phieu-thu-tin?ky=2027-04").Is(200)
	a.approve(lastMonth + 2).MustContain("Chưa nộp · 1 dòng đã vào sổ")
	a.wantEvents("Cội 06/02/2027 2027-03", "Lan 19/03/2027 2027-03")
	a.phone.wantShown("late", phonemsg.InBook, "")
}

// approveAll approves every area's slip of a month.
func (a *sharedArea) approveAll(month population.Period) {
	for _, href := range a.listedSlips(month) {
		a.officer.ApproveSlip(href).Is(200)
	}
}

func (a *sharedArea) listedSlips(month population.Period) []string {
	link := regexp.MustCompile("/phieu-thu-tin/" + month.String() + `/\d[^"]*`)
	return link.FindAllString(a.officer.Get("/phieu-thu-tin?ky="+month.String()).Is(200).Body, -1)
}

func TestHomeShowsARowThatCameAfterTheApproval(t *testing.T) {
	for _, month := range []population.Period{lastMonth, lastMonth + 1} {
		t.Run(month.String(), func(t *testing.T) {
			a := newSharedArea(t)
			a.RecordConfirmed(population.AreaDefined{Number: 9, Unit: 23764, Date: pagetest.Day(2027, 1, 1), Hamlet: "Làng Kép"})
			for p := lastMonth - 1; p < month; p++ {
				a.officer.SignReport(p.String()).Is(200)
			}
			seq, hash := a.App.Store().Head() // Home turns to a running month once the province has the last report
			a.check(a.App.Store().SetAcked(store.Cursor{Seq: seq, Hash: hash}))
			a.approveAll(month)
			count(t, a.officer.Get("/"), "nên xem trước khi ký", 0)

			day := "06/" + month.Vi()
			a.phone.write(month, "late", 3, grandfather+"&date="+day)
			a.AccessLog = nil
			a.officer.Get("/").MustContain("Có việc nên xem trước khi ký", "có 1 dòng tính vào tháng "+month.Vi(), a.slipURL(month))
			if len(a.AccessLog) > 0 {
				t.Errorf("got %q in the access log, want nothing for a page that names nobody", a.AccessLog)
			}
			for _, href := range a.listedSlips(month) {
				a.officer.Get(href).Is(200)
			}
			a.approve(month).Is(200).MustContain("Đã duyệt")
			a.wantEvents("Cội " + day + " " + month.String())
			count(t, a.officer.Get("/"), "nên xem trước khi ký", 0)

			a.phone.write(month, "later", 3, grandmother+"&date="+day)
			a.officer.Get("/").MustContain("Có việc nên xem trước khi ký")
		})
	}
}

func TestApprovalsDoNotUseUpTheOpenSlips(t *testing.T) {
	a := newSharedArea(t)
	a.approve(lastMonth + 1)
	a.phone.write(lastMonth+2, "first", 3, grandfather+"&date=06/03/2027")
	a.approve(lastMonth + 1)
	a.phone.write(lastMonth+2, "second", 3, grandmother+"&date=07/03/2027")
	a.phone.wantShown("second", phonemsg.Received, "03/2027")
	a.approve(lastMonth + 1)
	a.wantEvents("Cội 06/03/2027 2027-03", "Dậu 07/03/2027 2027-03")
	a.officer.Get(a.slipURL(lastMonth + 2)).Is(404)
}

func TestHomeIgnoresTheRowsOfALaterMonth(t *testing.T) {
	a := newSharedArea(t)
	a.officer.SignReport("2027-01").Is(200)
	a.approveAll(lastMonth)
	a.phone.write(lastMonth+1, "march", 3, grandfather+"&date=06/03/2027")
	count(t, a.officer.Get("/").MustContain("Tháng 02/2027 chưa chốt"), "nên xem trước khi ký", 0)
}

func TestASignedMonthWithoutASlipTakesNoRows(t *testing.T) {
	a := newSharedArea(t)
	a.signLastMonth()
	a.phone.slip(lastMonth).Done = true
	a.phone.write(lastMonth, "late", 3, grandfather)
	a.phone.wantShown("late", phonemsg.Received, "03/2027")
	a.approve(lastMonth + 1)
	a.wantEvents("Cội 06/02/2027 2027-03")
}

func (a *sharedArea) signLastMonth() {
	a.officer.SignReport("2027-01").Is(200)
	a.officer.SignReport("2027-02").Is(200)
}

// withWrongDeath returns an area whose register has the grandmother's death from the phone's row "k".
func withWrongDeath(t *testing.T) *sharedArea {
	a := newSharedArea(t)
	a.phone.write(lastMonth, "k", 3, grandmother)
	a.approve(lastMonth)
	a.phone.wantShown("k", phonemsg.InBook, "")
	return a
}

func TestOneStepCorrectsTheWrongGrandparent(t *testing.T) {
	a := withWrongDeath(t)
	a.signLastMonth()
	a.phone.write(lastMonth, "k", 3, grandmother+"&date=07/02/2027")
	outdated := a.button(phonesPath, acceptLabel)
	a.phone.write(lastMonth, "k", 3, grandfather)
	outdated().Is(422)
	a.Login("kiem").Post(fmt.Sprintf("%s/%x", phonesPath, a.phone.Invitation.Token.Box[:]), url.Values{"viec": {"dinh-chinh"}, "ten": {"k"}, "thay": {"3"}}).Is(403)
	a.wantEvents("Dậu 06/02/2027 2027-02")
	a.phone.wantShown("k", phonemsg.Received, "Chờ cán bộ")
	a.officer.Get("/").MustContain("1 đề nghị đính chính")
	pagetest.CheckPage(t, a.officer.Get(phonesPath).MustContain("Phan Thị Dậu</mark>", "Lê Văn Cội</mark>"), "vi")

	accept := a.button(phonesPath, acceptLabel)
	a.disk.writes.Store(0) // the register takes the correction, but the slip does not
	accept().MustContain(diskFullText)
	head := a.LastSeq()
	a.disk.writes.Store(math.MaxInt64)
	accept().Is(200)
	accept().Is(200)
	if a.LastSeq() != head {
		t.Errorf("got %d more records from accepting again, want 0", a.LastSeq()-head)
	}
	a.wantEvents("Cội 06/02/2027 2027-02")
	a.phone.wantShown("k", phonemsg.InBook, "")
	a.View(func(v *register.View) {
		if p := v.Person(a.ids["Dậu"]); !p.Active() || p.Marital != population.Widowed || v.Household(p.Household()).Head != p.ID {
			t.Errorf("got %+v, want a living widow who heads the household", p)
		}
	})
}

func TestThePhoneLearnsOfARefusal(t *testing.T) {
	a := withWrongDeath(t)
	a.phone.write(lastMonth, "k", 3, grandfather+"&date=06/02/1940")
	a.officer.Get(phonesPath).MustContain("Sổ không nhận bản sửa này")
	a.officer.Post(fmt.Sprintf("%s/%x", phonesPath, a.phone.Invitation.Token.Box[:]), url.Values{"viec": {"dinh-chinh"}, "ten": {"k"}, "thay": {"2"}}).Is(422)
	a.press(phonesPath, refuseLabel)
	a.phone.send(lastMonth)
	a.phone.wantShown("k", phonemsg.Returned, "đã hỏi lại hộ")

	_, err := a.syncer.Phones().Update(a.phone.Invitation.Token.Box, func(f *phones.Phone) error { // as 0.4.0 leaves it
		f.Slips[0].Versions, f.Slips[0].Refused = nil, nil
		return nil
	})
	a.check(err)
	a.phone.receive()
	if got := a.phone.Status(a.AreaID(1), lastMonth); !got.Resend {
		t.Errorf("got %+v after an upgrade, want a request to send the slip again", got)
	}
	a.phone.send(lastMonth)
	a.phone.wantShown("k", phonemsg.Received, "khác dòng này")

	a.phone.Remove(a.phone.slip(lastMonth), "k")
	a.phone.send(lastMonth)
	a.press(phonesPath, refuseLabel)
	a.phone.wantShown("k", phonemsg.Returned, "sổ giữ như cũ")
	a.phone.write(lastMonth, "k", 3, grandmother)
	a.phone.wantShown("k", phonemsg.InBook, "")
	a.wantEvents("Dậu 06/02/2027 2027-02")
}

func TestASecondPhoneKeepsATrueStatus(t *testing.T) {
	a := withWrongDeath(t)
	second := writer{paired(a.officer), a}
	second.wantShown("k", phonemsg.InBook, "")
	a.phone.Count += 10
	a.phone.write(lastMonth, "k", 3, grandfather)
	a.press(phonesPath, acceptLabel)
	second.wantShown("k", phonemsg.Received, "khác dòng này")
	second.send(lastMonth)
	count(t, a.officer.Get(phonesPath), acceptLabel, 0)

	second.write(lastMonth, "k", 3, grandfather+"&date=08/02/2027") // under a lower number than the first phone's edit
	a.press(phonesPath, acceptLabel)
	a.wantEvents("Cội 08/02/2027 2027-02")
	second.wantShown("k", phonemsg.InBook, "")
	a.phone.wantShown("k", phonemsg.Received, "khác dòng này")
}

func TestSigningWarnsOfAPendingCorrection(t *testing.T) {
	const signing, warning = "/thang/khoa?ky=2027-02", "1 đề nghị đính chính chờ duyệt"
	a := newSharedArea(t)
	a.phone.write(lastMonth, "k", 1, babyGirl)
	a.approve(lastMonth)
	a.phone.write(lastMonth, "k", 1, babyGirl+"&child.sex=male")
	a.officer.Get(signing).MustContain(warning)
	a.press(phonesPath, acceptLabel)
	count(t, a.officer.Get(signing).Is(200), warning, 0)
}

func TestACorrectionKeepsWhatTheOfficerAdded(t *testing.T) {
	a := newSharedArea(t)
	a.phone.write(lastMonth, "k", 1, babyGirl)
	a.phone.write(lastMonth, "s", 2, "ho=2&nguoi=Lê Thị Lan&date=12/02/2027&results.all=normal")
	a.approve(lastMonth).MustContain("Đã duyệt")
	var birth population.Birth
	var seq uint64
	a.entries(func(_ *register.View, l population.LiveEntry) {
		if e, ok := l.Entry.(population.Birth); ok {
			birth, seq = e, l.Seq
		}
	})
	birth.Child.Number = "064327001234"
	a.RecordConfirmed(population.Amendment{Target: seq, By: birth})
	a.phone.wantShown("k", phonemsg.Received, "khác dòng này")
	a.phone.write(lastMonth, "k", 1, babyGirl+"&child.name=Lê Thị Liên")
	a.press(phonesPath, acceptLabel)
	a.wantEvents("Liên 10/02/2027 2027-02", "Liên 12/02/2027 2027-02")
	a.View(func(v *register.View) {
		if got := v.Person(birth.Child.ID).Number; got != birth.Child.Number {
			t.Errorf("got the number %q, want %q", got, birth.Child.Number)
		}
	})
	a.phone.wantShown("k", phonemsg.InBook, "")
	a.phone.wantShown("s", phonemsg.InBook, "")

	a.RecordConfirmed(population.Amendment{Target: seq, By: birth}) // the officer reverts the correction
	a.phone.wantShown("k", phonemsg.Received, "khác dòng này")
}

func TestRemovingARecordedReportAnnulsIt(t *testing.T) {
	a := newSharedArea(t)
	a.phone.write(lastMonth, "k", 21, "ho=2&member.name=Vũ Văn Quý&member.sex=male&member.born=04/05/1999&member.relation=7&member.ethnicity=1&member.marital=1")
	a.approve(lastMonth)
	a.phone.wantShown("k", phonemsg.Received, "")
	form := regexp.MustCompile(`/ghi/[^"]*tin=[^"]*`).FindString(a.officer.Get("/phieu-thu-tin/tin-bao").Body)
	a.SubmitForm(a.officer, html.UnescapeString(form), nil).Is(200)
	a.phone.wantShown("k", phonemsg.InBook, "")
	a.phone.Remove(a.phone.slip(lastMonth), "k")
	a.phone.send(lastMonth)
	a.press(phonesPath, acceptLabel)
	a.wantEvents()
}

func TestTwinsAreNoDuplicates(t *testing.T) {
	a := newSharedArea(t)
	a.post.write(lastMonth, "a", 1, babyGirl)
	a.phone.write(lastMonth, "a", 1, babyGirl)
	a.phone.write(lastMonth, "b", 1, babyGirl+"&child.name=Lê Thị Loan")
	a.post.write(lastMonth, "c", 1, babyGirl+"&ho=3&nguoi=Hạnh&child.name=Lê Thị Cúc")
	a.phone.write(lastMonth, "d", 1, babyGirl+"&ho=3&nguoi=Hạnh&child.name=Lê Thị Đào")
	count(t, a.officer.Get(a.slipURL(lastMonth)), dropLabel, 1)
	a.press(a.slipURL(lastMonth), dropLabel)
	a.phone.write(lastMonth, "e", 1, babyGirl+"&ho=3&nguoi=Hạnh&child.name=Lê Thị Chúc") // only the officer can tell
	a.press(a.slipURL(lastMonth), distinctLabel)
	a.approve(lastMonth)
	const born = " 10/02/2027 2027-02"
	a.wantEvents("Lan"+born, "Loan"+born, "Cúc"+born, "Đào"+born, "Chúc"+born)
	a.phone.wantShown("e", phonemsg.InBook, "")
}

func TestScreeningQuestions(t *testing.T) {
	a := newSharedArea(t)
	a.addCouple(4, 1990, "Khang", "Mận")
	a.phone.save(lastMonth, "a", 1, babyGirl)
	a.phone.save(lastMonth, "b", 9, "ho=3&nguoi=Hạnh&date=20/02/2027&outcome=mang-thai&due=25/09/2027") // week 12 on 13 March
	a.phone.save(lastMonth, "c", 9, "ho=4&nguoi=Mận&date=27/02/2027&outcome=mang-thai&due=28/10/2027")  // week 9 on 31 March
	a.phone.send(lastMonth)
	a.approve(lastMonth).MustContain("Đã duyệt")
	ask := func(want ...string) {
		t.Helper()
		var got []string
		a.phone.receive()
		for _, v := range a.phone.Book.Visits {
			s := a.phone.slip(lastMonth + 1)
			if v.Urgent {
				got, s.Asked = append(got, v.Topic), append(s.Asked, v.Key)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("got the urgent topics %q, want %q", got, want)
		}
	}
	ask("newborn", "prenatal")
	a.phone.send(lastMonth + 1)
	count(t, a.officer.Get("/phieu-thu-tin/2027-02/giao-ban").MustContain("khoảng tuần 12"), "Blin đã hỏi, phiếu 03/2027", 2)
	a.phone.save(lastMonth+1, "d", 2, "ho=2&nguoi=Lê Thị Lan&date=01/03/2027&results.all=normal")
	a.phone.slip(lastMonth + 1).Done = true
	a.phone.write(lastMonth+1, "e", 10, "ho=3&nguoi=Hạnh&date=15/03/2027&results.all=normal")
	a.approve(lastMonth + 1).MustContain("Đã duyệt")
	ask()
	a.officer.Get("/phieu-thu-tin/2027-04/giao-ban").MustContain("khoảng tuần 21") // the questions for May
}
