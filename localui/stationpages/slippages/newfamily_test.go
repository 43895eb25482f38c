package slippages_test

import (
	"net/url"
	"testing"

	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/population"
)

func TestFormsSkipAWaitingNumber(t *testing.T) {
	w := newTwoAreas(t)
	w.send(1, "a", 4, "ho=13&date=3"+khoa)
	w.send(1, "b", 24, "ho=14"+hoa+"7")
	w.send(1, "c", 25, "ho=12&persons=2 3&newhead=2&date=10&address=Dốc Đá")
	w.save("tach-ho")
	w.wantHousehold(15, "Dốc Đá: Bình Chi")
}

func TestNewFamilyGetsAFreeNumber(t *testing.T) {
	for table, date := range map[int]string{4: "&date=3", 21: ""} {
		for taken := range 3 { // the number is taken before, between or after the family's rows
			w := newTwoAreas(t)
			for i, member := range []string{khoa, giang, ""} {
				if i == taken {
					w.open(1, 13, single("Mai Văn Lộc", population.RelHead, population.Male, 1960))
				}
				if member != "" {
					w.send(1, string(rune('a'+i)), table, "ho=13"+date+member)
				}
			}
			w.send(1, "c", 1, "ho=13&nguoi=Nguyễn Thị Giang&child.name=Nguyễn Thị Na&child.sex=female&child.born=20")
			if table == 21 {
				w.save("ho-sot")
				w.wantOpen(0)
			} else {
				w.b.Get(w.slip(1)).MustContain("sẽ nhận một số còn trống")
			}
			w.b.ApproveSlip(w.slip(1))
			w.wantHousehold(13, ": Lộc")
			w.wantHousehold(14, "Dốc Đá: Giang Khoa Na")
		}
	}
}

func TestTwoWritersRequestOneNumber(t *testing.T) {
	a := newSharedArea(t)
	send := func(w writer, month population.Period, ref, name, born, relation, head string) {
		w.Put(w.slip(month), ref, 4, url.Values{"ho": {"4"}, "date": {"03/02/2027"}, "founder": {head, "1970", "03/02/2027"},
			"member.name": {name}, "member.born": {born}, "member.sex": {"male"}, "member.relation": {relation}})
		w.send(month)
	}
	book := twoAreas{Station: a.Station}
	send(a.post, lastMonth, "a", "Mai Văn Lộc", "1970", "1", "Mai Văn Lộc")
	send(a.phone, lastMonth, "b", "Vũ Văn Khoa", "1970", "1", "Vũ Văn Khoa")
	send(a.phone, lastMonth, "c", "Vũ Văn Sơn", "2000", "3", "Vũ Văn Khoa")
	send(a.post, lastMonth, "d", "Mai Văn Phúc", "2005", "3", "Mai Văn Lộc")
	send(a.phone, lastMonth+1, "e", "Vũ Văn Út", "2010", "3", "Vũ Văn Khoa")
	a.approve(lastMonth)
	book.wantHousehold(4, ": Lộc Phúc")
	book.wantHousehold(5, ": Khoa Sơn")

	a.officer.Post(a.slipURL(lastMonth), url.Values{"viec": {"go"}}).Is(200)
	a.addCouple(4, 1980, "Tâm", "Mận")
	a.approve(lastMonth + 1) // before the head's slip
	a.officer.Post(a.slipURL(lastMonth), url.Values{"viec": {"tra"}, "loi": {"duyệt lại"}}).Is(200)
	a.approve(lastMonth)
	a.approve(lastMonth + 1)
	for _, ref := range []string{"b", "c", "e"} {
		a.phone.wantShown(ref, phonemsg.InBook, "")
	}

	a.addCouple(9, 1985, "Quý", "Đào")
	send(a.phone, lastMonth, "b", "Vũ Văn Khải", "1970", "1", "Vũ Văn Khoa")
	a.press(phonesPath, acceptLabel)
	send(a.phone, lastMonth, "c", "Vũ Văn Sang", "2000", "3", "Vũ Văn Khoa")
	a.press(phonesPath, acceptLabel)
	book.wantHousehold(4, ": Mận Tâm")
	book.wantHousehold(5, ": Lộc Phúc")
	book.wantHousehold(6, ": Khải Sang Út")
}

// TestOldAppsRelativeJoinsNoStranger sends a relative without a founder, and before her head.
func TestOldAppsRelativeJoinsNoStranger(t *testing.T) {
	for _, takenFirst := range []bool{true, false} {
		w := newTwoAreas(t)
		take := func() { w.open(1, 13, single("Mai Văn Lộc", population.RelHead, population.Male, 1960)) }
		if takenFirst {
			take()
		}
		w.send(1, "a", 4, "ho=13&date=3"+giang)
		if !takenFirst {
			take()
		}
		w.b.Get(w.slip(1)).MustContain("Dòng này là của hộ nào?", "Mai Văn Lộc")
		w.b.Post(w.slip(1), url.Values{"viec": {"xong"}, "da-xem": w.b.Get(w.slip(1)).HiddenFields()["da-xem"]})
		w.wantHousehold(13, ": Lộc")

		w.send(1, "b", 4, "ho=13&date=3"+khoa)
		w.b.ApproveSlip(w.slip(1))
		w.wantHousehold(13, ": Lộc")
		w.wantHousehold(14, "Dốc Đá: Giang Khoa")
	}
}
