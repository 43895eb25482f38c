package phonesync_test

import (
	"net/url"
	"testing"

	"tramxa/appliance/fieldwork/slipentry"
)

// A replaced phone gets its rows from the station, with the officer's answers in them.
func TestAnotherNameEndsTheOfficersChoiceOfSpouse(t *testing.T) {
	o := newOffice(t)
	p := o.phone(blin, true)
	sheet := p.Slip(o.area, o.slip.Month)
	wedding := url.Values{"ho": {"12"}, "nguoi": {"3"}, "what": {"ket-hon"}, "date": {"18"}, "value": {"Đỗ Văn Khoa"}}
	p.Put(sheet, "a", 6, wedding)
	o.take(p.Send(sheet))

	answered := o.row("a")
	answered.Values[slipentry.ColSpouse] = []string{slipentry.Outside}
	o.put(answered)

	edited := url.Values(slipentry.UserValues(o.row("a")))
	edited.Set("value", "Đỗ Văn Hải")
	p.Put(sheet, "a", 6, edited)
	o.take(p.Send(sheet))

	got := o.row("a")
	if newer, conflicts := slipentry.Conflict(got); conflicts {
		got = newer
	}
	if values := url.Values(got.Values); values.Get("value") != "Đỗ Văn Hải" || values.Has(slipentry.ColSpouse) {
		t.Errorf("got the row %v, want the new name without the answer about the old one", values)
	}
}
