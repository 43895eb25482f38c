//go:build e2e

package hubpages_test

import (
	"testing"

	"tramxa/appliance/population"
	"tramxa/appliance/reporting/shortfall"
	"tramxa/appliance/synthetic"
	"tramxa/replication/province/quality"
)

// Station 1 closes 16 months without an event. Nothing arrives from station 2.
func TestSilentAreasDifferFromUnreceivedOnes(t *testing.T) {
	o := officerOf(t, synthetic.ProvinceOptions{Communes: 2, Persons: 900, Months: 1, Punctual: true, Clean: true})
	o.open("/chat-luong", nil, 200, "Chưa đủ căn cứ để nhận xét địa bàn nào")
	o.SetDay((o.Last + 17).First())
	for month := o.Last + 1; month <= o.Last+16; month++ {
		o.Write(1, population.PeriodClosed{Period: month})
	}
	overview, err := quality.Read(t.Context(), o.Hub, "")
	o.must(err)
	r := overview.Shortfall
	if r.Verdicts[shortfall.Low] == 0 || r.Verdicts[shortfall.Unknown] == 0 || r.Verdicts[shortfall.NoSign] != 0 {
		t.Fatalf("got %v, want both low and unknown areas, and no others", r.Verdicts)
	}
	for _, a := range r.Areas {
		if a.Commune != o.Places[0].Code() || a.Months != 12 {
			t.Errorf("got %+v, want 12 months of the first commune", a)
		}
	}
	o.open("/dang-nhap", map[string][]string{"_login": {"lan"}, "_password": {monthPassword}}, 200)
	o.open("/chat-luong", nil, 200, "mô hình thống kê", "⚠ Thấp bất thường", r.Areas[0].Hamlet)
	o.open("/chat-luong.xlsx", nil, 200)
}
