package hubpages

import (
	"testing"
	"time"

	"tramxa/localui"
)

func TestBackupAge(t *testing.T) {
	locales, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	hour := time.Date(2026, 3, 16, 2, 0, 0, 0, time.UTC)
	for age, want := range map[time.Duration]string{
		2 * time.Minute:  "trong 1 giờ qua",
		59 * time.Minute: "trong 1 giờ qua",
		61 * time.Minute: "khoảng 1 giờ trước",
		73 * time.Hour:   "khoảng 3 ngày trước",
	} {
		if got := backupAge(localui.Localizer{Locale: locales["vi"], Lang: "vi"}, hour, hour.Add(age)); got != want {
			t.Errorf("after %v: got %q, want %q", age, got, want)
		}
	}
}
