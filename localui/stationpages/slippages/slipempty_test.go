package slippages_test

import (
	"testing"

	"tramxa/localui/stationpages/pagetest"
)

func TestOnlyEmptySlipsAreApprovedTogether(t *testing.T) {
	const list, button = "/phieu-thu-tin?ky=2027-02", "Duyệt 1 phiếu không có biến động"
	for change, want := range map[string]string{"none": "Đã duyệt 1 phiếu", "row": "1 phiếu vừa thay đổi", "note": "1 phiếu vừa thay đổi"} {
		t.Run(change, func(t *testing.T) {
			w := withCollaborator(pagetest.New(t, pagetest.WithPhones).WithUsers())
			w.AddFamily()
			b := w.Login("nam")
			p := paired(b)
			count(t, b.Get(list), button, 0) // a silent area has not said that nothing happened
			s := p.Slip(w.AreaID(1), lastMonth)
			s.Done = true
			b.PostPhoneMessage(p.Send(s))
			form := b.Get(list).MustContain(button).HiddenFields()
			switch change {
			case "row":
				p.Put(s, "k", 3, map[string][]string{"ho": {"12"}, "nguoi": {"3"}, "date": {"7"}})
			case "note":
				s.Note = "Chưa đi hết các hộ"
			}
			b.PostPhoneMessage(p.Send(s))
			w.Login("kiem").Post("/phieu-thu-tin", form).Is(403)
			before := w.LastSeq()
			for range 2 {
				count(t, b.Post("/phieu-thu-tin", form).Is(200).MustContain(want), button, 0)
			}
			if got := w.LastSeq() - before; change != "none" && got != 0 {
				t.Errorf("got %d new records, want 0", got)
			}
		})
	}
}
