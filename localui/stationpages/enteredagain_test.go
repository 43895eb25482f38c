package stationpages_test

import (
	"fmt"
	"net/url"
	"slices"
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui/stationpages/pagetest"
)

const (
	novemberHealth = "Họ tên;Ngày sinh;Khám NCT;BPTT;Ngày bắt đầu;Số con;Dự kiến sinh\nHà Thị Mận;15/03/1958;14/11/2026;;;;\nMai Thị Nga;19/04/1982;;Vòng;13/11/2026;;\n"
	novemberDeaths = "DANH SÁCH ĐĂNG KÝ KHAI TỬ QUÝ IV NĂM 2026\nSTT,Họ và tên,Giới tính,Ngày sinh,Ngày chết\n1,Nguyễn Văn An,Nam,15/01/1960,15/11/2026\n"
)

var everySlipTable = []string{
	"4|ho=9|member.name=Siu Blin|member.relation=1|member.sex=male|member.born=2/3/1990|member.marital=2|date=4",
	"4|ho=9|member.name=Nay Hoa|member.relation=2|member.sex=female|member.born=2/3/1993|member.marital=2|date=4",
	"4|ho=9|member.name=Siu Nụ|member.relation=3|member.sex=female|member.born=2/3/2018|date=4",
	"7|ho=9|nguoi=2|date=6|method=1|how=1",
	"1|ho=2|nguoi=2|child.name=Lê Tuệ Nhi|child.sex=female|child.born=5|order=1",
	"2|ho=2|nguoi=4|date=7|results.all=normal",
	"3|ho=1|nguoi=1|date=25|hc.head=2",
	"4|ho=1|member.name=Bùi Thị Yến|member.relation=8|member.sex=female|member.born=2/3/2000|member.marital=1|date=10",
	"6|ho=1|nguoi=3|what=ket-hon|value=Bùi Thị Yến|date=10",
	"12|ho=3|nguoi=3|date=2",
	"6|ho=3|nguoi=3|what=ket-hon|value=Kpă Xuân|date=12",
	"5|ho=3|persons=3|date=12",
	"5|ho=5|persons=*|date=12",
	"6|ho=2|nguoi=3|what=insurance|value=6412345678|date=10",
	"6|ho=4|nguoi=2|what=doi-chu-ho|date=11",
	"6|ho=3|nguoi=1|what=ly-hon|date=28",
	"7|ho=3|nguoi=2|date=3/10|method=1|how=1",
	"8|ho=3|nguoi=2|date=20|method=1",
	"9|ho=4|nguoi=2|date=3|outcome=mang-thai|due=15/6/2027",
	"10|ho=4|nguoi=2|date=9|results.all=normal",
	"11|ho=2|nguoi=3|date=12",
}

func TestLateSlipCountsWhollyInItsOwnYear(t *testing.T) {
	y := newYearEnd(t)
	y.add(everySlipTable...)
	y.sign("2026-12")
	y.Post(y.slip, url.Values{"viec": {"nop"}})
	y.lacks(y.Post(y.slip, url.Values{"viec": {"duyet"}, "nam": {"cu"}}).Is(200), "còn lỗi")
	for _, kind := range []population.Kind{population.KindArrival, population.KindBirth, population.KindDeath, population.KindDeparture, population.KindMarriage,
		population.KindDivorce, population.KindHealthChecked, population.KindContraceptionStarted, population.KindContraceptionStopped, population.KindPregnancyNoticed} {
		y.wantMonths(kind, slices.Repeat([]string{"2026-12"}, max(1, len(y.events(kind))))...)
	}
}

func TestHealthListImportedAgainChangesNoFigure(t *testing.T) {
	const list = novemberHealth + "Lý Thị Sen;19/04/1992;;;;1;15/07/2027\nVõ Thị Duyên;15/01/1998;;Que cấy;;2;\n"
	y := newYearEnd(t)
	y.submit(y.UploadList("/nhap", "ds.csv", list), "/nhap/vao")
	y.signYear()
	want := y.figures()
	undo := func() pagetest.Response {
		return y.submit(y.confirmation(y.Get("/nhap"), "/nhap/lay-lai").MustContain(signedWarning), "/nhap/lay-lai")
	}
	y.submit(y.confirmation(undo(), "/nhap/lay-lai").MustContain("Nhập lại như cũ", "không làm sai số nào"), "/nhap/lay-lai")
	y.wantFigures(want)
	undo()
	y.submit(y.lacks(y.UploadList("/nhap", "ds.csv", list), signedWarning), "/nhap/vao")
	y.wantFigures(want)
}

func TestListOfDeathsAcceptedAgainChangesNoFigure(t *testing.T) {
	const accept, undo = "/so-danh-sach/ghi", "/so-danh-sach/lay-lai"
	y := newYearEnd(t)
	y.submit(y.UploadList("/so-danh-sach", "ds.csv", novemberDeaths+"2,Hà Thị Mận,Nữ,15/03/1958,15/12/2026\n"), accept)
	y.signYear()
	want := y.figures()
	page := y.submit(y.confirmation(y.Get("/so-danh-sach"), undo).MustContain(signedWarning, "2 → 0"), undo)
	y.submit(y.lacks(page, signedWarning).MustContain("Sẽ tính vào tháng 11/2026, 12/2026."), accept)
	y.wantFigures(want)
	y.wantMonths(population.KindDeath, "2026-11", "2026-12")
}

// The slip reports the death of Mận, but it was Bih who died.
func TestSlipApprovedAgainKeepsCorrections(t *testing.T) {
	for _, how := range []string{"amended", "replaced", "typed again"} {
		t.Run(how, func(t *testing.T) {
			y, undo := newYearEnd(t), url.Values{"viec": {"go"}}
			y.add("3|ho=2|nguoi=3|date=9", "11|ho=1|nguoi=2|date=12")
			y.ApproveSlip(y.slip)
			y.sign("2026-11")
			wrong, right := y.events(population.KindDeath)[0].Seq, population.Death{Date: pagetest.Day(2026, 11, 9)}
			y.Station.View(func(v *register.View) { right.Person = v.PersonsByName(population.PlainNameKey("Rơ Châm Bih"))[0] })
			check := func() {
				t.Helper()
				y.wantMonths(population.KindHealthChecked, "2026-11")
				y.wantMonths(population.KindDeath, "2026-11")
				for _, l := range y.events(population.KindDeath) {
					if got := l.Entry.(population.Death).Person; got != right.Person {
						t.Errorf("got the death of %s, want %s", got, right.Person)
					}
				}
			}
			annul := func() {
				seq := y.events(population.KindDeath)[0].Seq
				y.Station.RecordConfirmed(population.Annulment{First: seq, Last: seq})
			}
			if how == "typed again" {
				annul()
				y.Station.RecordConfirmed(right)
				for range 2 {
					y.Post(y.slip, undo).Is(200).MustContain("nên không ghi lại")
					y.lacks(y.ApproveSlip(y.slip), `id="s-approve"`).MustContain("đã hủy trong sổ")
					check()
				}
				return
			}
			entries := []population.Entry{population.Amendment{Target: wrong, By: right}}
			if how == "replaced" {
				entries = []population.Entry{population.Annulment{First: wrong, Last: wrong}, right}
			}
			y.Station.Submit(1, registrar.Command{Key: registrar.Key{Device: 900, Seq: 1}, Entries: entries, ConfirmAll: "nhầm người"})
			pagetest.CheckPage(t, y.Post(y.slip, undo).Is(409).MustContain("Chưa hủy được", "Rơ Châm Bih", fmt.Sprint("/huy/", y.events(population.KindDeath)[0].Seq)), "vi")
			y.lacks(y.Get(y.slip), "đã hủy trong sổ")
			check()

			annul() // the remedy that the page names
			y.Post(y.slip, undo).Is(200)
			row := pagetest.SlipRow("3", "r1", "ho", "1", "nguoi", "Bih", "date", "9")
			row.Set("thay", "1")
			y.Post(y.slip, row).Is(200)
			y.ApproveSlip(y.slip)
			check()
		})
	}
}
