package narrative

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/coverage"
	"tramxa/localui/printout/document"
	"tramxa/localui/reports"
	"tramxa/replication/hub"
	"tramxa/replication/province/quality"
	"tramxa/replication/province/submissions"
)

// Programme drafts the province's yearly report on the data programme. It reads the year before p from h.
func Programme(ctx context.Context, h *hub.Hub, p *quality.Programme) (*document.Document, error) {
	before, err := quality.ReadProgramme(ctx, h, p.Year-1)
	if errors.As(err, new(*i18n.Error)) { // p is of the first valid year
		before, err = new(quality.Programme), nil
	}
	if err != nil {
		return nil, err
	}
	d := newDraft(submissions.SenderName, p.Province, fmt.Sprintf("Kết quả thực hiện chương trình thông tin chuyên ngành dân số năm %d", p.Year))
	finished := p.Year < int(submissions.VietnamDate(h.Now()).Year)
	if !finished {
		d.Remark = reports.Provisional
	}
	d.add(document.Part("Kết quả thực hiện"))
	d.say("Số liệu tính đến ngày " + p.AsOf.Vi() + ", theo những gì máy chủ tỉnh đã nhận.")
	d.online(p)
	d.phones(p)
	d.agencies(p)
	d.compareYears(p, before, finished)
	d.Annexes = []document.Annex{programmeAnnex(p)}
	return d.finish(), nil
}

// share formats s as "3/135 (2,2%)", with as much of it as is known.
func share(s quality.Share) string {
	switch {
	case s.Count == nil:
		return reports.Unknown
	case s.Percent == nil:
		return num(*s.Count)
	}
	return fmt.Sprintf("%s/%s (%s)", num(*s.Count), num(*s.Of), reports.Percent(*s.Count, *s.Of))
}

func (d draft) online(p *quality.Programme) {
	d.add(document.Section("Nhập tin tại xã"))
	const goal = "Mục tiêu đến năm 2030 là 100%"
	if p.Online.Count == nil {
		d.say("Chưa có số liệu về số xã, phường nhập tin tại xã.", goal+".")
		return
	}
	var offline []string
	for _, c := range p.Communes {
		if !c.Online {
			offline = append(offline, c.Title())
		}
	}
	verdict := goal + "; đã đạt."
	if p.Online.Percent == nil {
		verdict = goal + "; chưa biết tỷ lệ vì máy chủ chưa có danh sách xã của tỉnh."
	} else if len(offline) > 0 {
		verdict = fmt.Sprintf("%s; còn %d xã, phường chưa nhập tin: %s.", goal, len(offline), names(offline, "Phụ lục"))
	}
	d.say("Số xã, phường có trạm kết nối với tỉnh và đã gửi sổ hoặc báo cáo trong năm là "+share(p.Online)+".", verdict)
}

func (d draft) phones(p *quality.Programme) {
	d.add(document.Section("Cộng tác viên dùng điện thoại"))
	const goal = "Mục tiêu đến năm 2030 là 60–90%, tùy kế hoạch của tỉnh"
	if p.Phones.Percent == nil {
		d.say("Chưa có số liệu, vì chưa xã, phường nào ghi cộng tác viên vào sổ.", goal+".")
		return
	}
	verdict, scope := "đã đạt mức 60%", ""
	if gap := 60 - reports.Round(*p.Phones.Percent); gap > 0 {
		verdict = "còn thấp hơn mức 60% là " + reports.Decimal(gap) + " điểm phần trăm"
	}
	if p.PhoneCommunes < len(p.Communes) {
		scope = fmt.Sprintf("Số này chỉ tính %d/%d xã, phường đã ghi cộng tác viên vào sổ; các nơi khác chưa có số liệu.", p.PhoneCommunes, len(p.Communes))
	}
	d.say("Số cộng tác viên đang phụ trách địa bàn có điện thoại đã ghép với trạm là "+share(p.Phones)+".", scope, goal+"; "+verdict+".")
}

func (d draft) agencies(p *quality.Programme) {
	d.add(document.Section("Chia sẻ số liệu với các cơ quan"))
	switch {
	case p.Agencies.Count == nil:
		d.say("Chưa có số liệu về các cơ quan dùng số liệu.")
	case len(p.AgencyUse) == 0:
		d.say("Trong năm chưa có cơ quan nào được cấp mã truy cập.")
	default:
		d.say("Trong các cơ quan có mã truy cập, số đã lấy số liệu ít nhất một lần trong năm là "+share(p.Agencies)+".",
			"Số này không tính DHIS2, PostgreSQL, dữ liệu mở và danh sách do xã in.")
		t := &document.Table{Columns: []document.Column{centered("STT", 13), text("Cơ quan", 112), number("Số lần lấy số liệu", 40)}}
		for i, a := range p.AgencyUse {
			t.Add(strconv.Itoa(i+1), a.Agency, num(a.Reads))
		}
		d.add(t)
	}
}

// compareYears states a change only for two whole years, and for counts over the same communes.
func (d draft) compareYears(p, before *quality.Programme, finished bool) {
	d.add(document.Section("So với năm trước và mục tiêu"))
	t := &document.Table{Columns: []document.Column{text("Chỉ tiêu", 45), number(fmt.Sprint("Năm ", p.Year), 31), number(fmt.Sprint("Năm ", p.Year-1), 31),
		centered("Tăng, giảm", 37), centered("Mục tiêu 2030", 21)}}
	add := func(name, unit, goal string, now, then quality.Share, alike bool) {
		change := "không so sánh"
		if finished && alike && now.Count != nil && then.Count != nil {
			change = reports.Change(*now.Count, *then.Count, unit)
		}
		t.Add(name, share(now), share(then), change, goal)
	}
	same := func(also func(a, b quality.ProgrammeCommune) bool) bool {
		return slices.EqualFunc(p.Communes, before.Communes, func(a, b quality.ProgrammeCommune) bool { return a.Code == b.Code && also(a, b) })
	}
	add("Xã nhập tin tại xã", "xã", "100%", p.Online, before.Online, same(func(_, _ quality.ProgrammeCommune) bool { return true }))
	add("Cộng tác viên dùng điện thoại", "người", "60–90%", p.Phones, before.Phones,
		same(func(a, b quality.ProgrammeCommune) bool { return (a.Phones.Count == nil) == (b.Phones.Count == nil) }))
	add("Cơ quan dùng số liệu", "cơ quan", "không có", p.Agencies, before.Agencies, true)
	if finished {
		d.say("Chỉ tính mức tăng, giảm khi cả hai năm có số liệu của cùng những xã, phường.")
	} else {
		d.say("Năm báo cáo chưa kết thúc nên chưa tính mức tăng, giảm.")
	}
	d.add(t, document.Prompt("Đơn vị bổ sung mục tiêu trong kế hoạch của tỉnh, kết quả tập huấn, trang bị và kinh phí"))
}

func programmeAnnex(p *quality.Programme) document.Annex {
	t := &document.Table{Columns: []document.Column{centered("STT", 12), text("Xã, phường", 58), centered("Nhập tin tại xã", 24), text("Số liệu của năm", 32), number("Cộng tác viên dùng điện thoại", 39)}}
	var absent []string
	for _, c := range p.Communes {
		if c.State == coverage.NotJoined && !c.Online {
			absent = append(absent, c.Title())
			continue
		}
		online := "không"
		if c.Online {
			online = "có"
		}
		t.Add(strconv.Itoa(len(t.Rows)+1), c.Title(), online, c.State.Label().Vi, share(c.Phones))
	}
	a := document.Annex{Title: "Kết quả của từng xã, phường"}
	if len(t.Rows) > 0 {
		a.Body = append(a.Body, t)
	}
	if len(absent) > 0 {
		a.Body = append(a.Body, document.Paragraph(fmt.Sprintf("%d xã, phường chưa tham gia hoặc chưa có sổ: %s.", len(absent), strings.Join(absent, ", "))))
	}
	return a
}
