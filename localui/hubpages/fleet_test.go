package hubpages

import (
	"strings"
	"testing"
	"time"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/replication/province/fleet"
)

func TestFleetExportKeepsTheLocksWords(t *testing.T) {
	locales, err := localui.LoadLocales()
	if err != nil {
		t.Fatal(err)
	}
	w := localui.Localizer{Locale: locales["vi"], Lang: "vi"}
	var file strings.Builder
	table, err := tablewriter.New("csv", &file, "")
	if err != nil {
		t.Fatal(err)
	}
	var on, off fleet.Station
	on.Lock, off.Lock = fleet.LockOn, fleet.LockOff
	lines := []FleetLine{{Facts: healthFacts(w, on)}, {Facts: healthFacts(w, off)}}
	if err := writeFleet(table, w, lines); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Khóa sổ khi tắt máy", "có khóa sổ", "chưa khóa sổ"} {
		if got := file.String(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}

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
