//go:build e2e

package phonesite_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/localui/stationpages/pagetest"
)

// TestAFamilyStaysTogether enters a family of last month, whose number the station gives away meanwhile.
//
//ci:browsers
func TestAFamilyStaysTogether(t *testing.T) {
	h, c := newDesk(t), newCommune(t)
	c.AddFamily()
	d := c.addPost(h.Tab, 1, "Điểm trạm Ia Bă", 1)
	d.site.network(false)
	h.tap("+ Hộ mới đến")
	h.fill("Ngày đến", "5/2")
	h.fill("Họ và tên", "064090000123||Đỗ Văn Tới|12031990|Nam|Pleiku|01012022")
	h.shows("Đã đọc thẻ của Đỗ Văn Tới")
	h.tap("Lưu và thêm người")
	h.shows("Người tiếp theo")
	h.fill("Họ và tên", "064315000456||Đỗ Thị Theo|02042015|Nu|Pleiku|01012022")
	h.shows("Đã đọc thẻ của Đỗ Thị Theo")
	h.tap("Con đẻ")
	h.save()
	h.title("Hộ 13")
	family := h.Eval(`location.hash`)

	c.OpenHousehold(13, married("Mai Văn Lộc", population.RelHead, population.Male, 1960))
	d.sync()
	d.site.wantRows(population.MonthPeriod(2027, 2), "date member.name", "4 05/02/2027 Đỗ Văn Tới", "4 05/02/2027 Đỗ Thị Theo")
	h.route("#/")
	h.wantTexts(".home b", "12", "Nguyễn Văn An", "13", "Mai Văn Lộc", "13", "Đỗ Văn Tới")
	c.Login("nam").ApproveSlip(c.SlipURL())
	d.sync()
	h.route(family)
	h.title("Hộ 14")
	h.wantTexts(".person .who b, .person .tag", "Đỗ Văn Tới", "Đỗ Thị Theo")
}

// TestARefusalIsAcceptedInOneStep covers a removal and an edit, on the phone's page and on the post's.
//
//ci:browsers
func TestARefusalIsAcceptedInOneStep(t *testing.T) {
	h, c, february := newDesk(t), newCommune(t), population.MonthPeriod(2027, 2)
	c.AddFamily()
	d := c.addPost(h.Tab, 1, "Điểm trạm Ia Bă", 1)
	d.openPaper(1, 2)
	d.typeInto(3, "12|3|3")
	d.sync()
	c.Login("nam").ApproveSlip(c.SlipURL())
	d.sync()
	refuse := func(open func()) {
		d.sync()
		c.check(c.syncer.DropPendingRow(asHead, d.id, c.syncer.Phones().List()[0].Late[0].Row.Ref, 0, "sổ đúng"))
		d.sync()
		open()
		h.shows("✕ trạm không nhận")
		h.tap("Đồng ý, giữ như sổ")
		h.shows("Đã giữ như sổ")
		d.sync()
		h.openSlip(february)
		h.wantTexts(".row .tag", "✓✓ đã vào sổ")
		h.shows("03/02/2027")
	}
	h.openSlip(february)
	h.tap("Người chết")
	h.tap("Bỏ dòng này")
	h.shows("Đã bỏ")
	refuse(func() { h.openSlip(february) })

	h.tap("Người chết")
	h.fill("Ngày chết", "4/2")
	h.tap("Lưu")
	h.shows("Đã lưu trên máy") // the rules do not find the person dead already
	refuse(func() { d.openPaper(1, 2) })
}

// TestAPostTypesAWeddingBetweenItsAreas also checks that the post offers no month that was closed without slips.
//
//ci:browsers
func TestAPostTypesAWeddingBetweenItsAreas(t *testing.T) {
	h, c, opened := newDesk(t), newCommune(t), pagetest.Day(2027, 1, 1)
	var unit uint32
	c.View(func(v *register.View) { unit = v.Area(v.AreaByNumber(1)).Unit })
	c.MustRecord(2, population.AreaDefined{Number: 2, Unit: unit, Hamlet: "Làng Xa", Date: opened})
	for i, m := range []population.Member{
		married("Mai Văn Lộc", population.RelHead, population.Male, 1998), married("Lê Thị Hoa", population.RelHead, population.Female, 2000),
	} {
		m.Marital = population.NeverMarried
		c.RecordConfirmed(population.HouseholdOpened{Type: population.KindFamily, Area: c.AreaID(uint32(i + 1)),
			Number: population.HouseholdNumber{Number: 1}, Date: opened, Members: []population.Member{m}})
	}
	c.Login("nam").SignReport("2027-01").Is(200)
	d := c.addPost(h.Tab, 1, "Điểm trạm Ia Bă", 1, 2)
	h.route("#/nhap")
	h.wantTexts("form.bar a", "Sang tháng 3/2027")
	d.openPaper(1, 2)
	d.typeInto(6, "1|1|ket hon|2-1/1|9")
	d.checked()
	h.shows("2-1/1 · Lê Thị Hoa")
	h.wantTexts(".finding")
}
