package hubpages

import (
	"testing"

	"tramxa/localui"
	"tramxa/replication/province/staff"
)

func TestDescribeAbout(t *testing.T) {
	locales, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ what, about, want string }{
		{"station.request", "7 verify", "Trạm 7: kiểm tra sổ"},
		{"station.defaults", "metered=yes #7", "theo dung lượng=có trạm 7"},
		{"station.join", "00000012", "Trạm 12"},
		{"station.add", "3 23764", "Trạm 3, mã xã 23764"},
		{"month.remind", "2026-03 [1 7]", "Tháng 03/2026, các trạm 1 7"},
		{"courier.import", "1 (0/2)", "Trạm 1: 0 phần mới trong 2"},
		{"district.assign", "[1] → 3", "Trạm 1 vào khu vực 3"},
		{"deadline.set", "6 (2026-11)", "Hạn 6 ngày, từ tháng 11/2026"},
		{"district.remove", "3", "Khu vực 3"},
		{"district.backup_delete", "3", "Trạm 3"},
		{"district.backup_withdraw", "3", "Trạm 3"},
		{"district.export", "3", "3 tệp"},
		{"district.export_refused", "3", "3 tệp"},
		{"district.reply", "3", "3 tệp"},
		{"district.unknown", "3", "3"},
		{"units.import", "3", "3 xã"},
		{"district.edit", "1 (0/2)", "1 (0/2)"},
	} {
		if got := describeAbout(localui.Localizer{Locale: locales["vi"], Lang: "vi"}, staff.Entry{What: tt.what, About: tt.about}); got != tt.want {
			t.Errorf("%s %q: got %q, want %q", tt.what, tt.about, got, tt.want)
		}
	}
}
