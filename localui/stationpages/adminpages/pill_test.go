package adminpages_test

import (
	"testing"
	"time"

	"tramxa/localui"
	"tramxa/localui/stationpages/adminpages"
	"tramxa/localui/stationpages/pagekit"
)

func TestPillShowsSyncStatus(t *testing.T) {
	all, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	w := localui.Localizer{Locale: all["vi"], Lang: "vi"}
	now := time.Date(2027, 3, 20, 9, 0, 0, 0, time.UTC)
	at := now.Add(-time.Hour)
	for _, c := range []struct {
		name string
		s    pagekit.Status
		want localui.Pill
	}{
		{"no province", pagekit.Status{Head: 5, Now: now}, localui.Pill{Class: "off", Sign: "✓", Text: "Đã lưu tại trạm"}},
		{"all received", pagekit.Status{Head: 5, Acked: 5, AckedAt: at, Now: now, Line: pagekit.LineIdle}, localui.Pill{Class: "good", Sign: "✓", Text: "Tỉnh đã nhận 15:00"}},
		{"files wait", pagekit.Status{Head: 5, Acked: 5, AckedAt: at, Now: now, Line: pagekit.LineIdle, FilesWaiting: 2}, localui.Pill{Class: "wait", Sign: "●", Text: "Còn 2 tệp chưa lên tỉnh"}},
		{"received yesterday, offline now", pagekit.Status{Head: 5, Acked: 5, AckedAt: at.AddDate(0, 0, -1), Now: now, Line: pagekit.LineWaiting}, localui.Pill{Class: "good", Sign: "✓", Text: "Tỉnh đã nhận 15:00 19/03/2027"}},
		{"connected and waiting", pagekit.Status{Head: 1047, Acked: 5, AckedAt: at, Now: now, Line: pagekit.LineIdle, Connected: true}, localui.Pill{Class: "wait", Sign: "●", Text: "Chờ gửi 1.042"}},
		{"sending", pagekit.Status{Head: 17, Acked: 5, AckedAt: at, Now: now, Line: pagekit.LineSending, Connected: true}, localui.Pill{Class: "wait", Sign: "↻", Text: "Đang gửi 12"}},
		{"offline for days", pagekit.Status{Head: 17, Acked: 5, AckedAt: now.AddDate(0, 0, -3), Now: now, Line: pagekit.LineWaiting}, localui.Pill{Class: "off", Sign: "⌁", Text: "Ngoại tuyến 3 ngày · chờ 12"}},
		{"offline since the morning", pagekit.Status{Head: 17, Acked: 5, AckedAt: at, Now: now, Line: pagekit.LineWaiting}, localui.Pill{Class: "off", Sign: "⌁", Text: "Ngoại tuyến · chờ 12"}},
		{"stopped", pagekit.Status{Head: 17, Acked: 5, AckedAt: at, Now: now, Line: pagekit.LineStopped}, localui.Pill{Class: "bad", Sign: "⚠", Text: "Cần xử lý"}},
		{"disk full", pagekit.Status{Head: 5, Acked: 5, AckedAt: at, Now: now, Line: pagekit.LineIdle, Full: true}, localui.Pill{Class: "bad", Sign: "⚠", Text: "Cần xử lý"}},
	} {
		if got := adminpages.SyncBadge(w, c.s); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
