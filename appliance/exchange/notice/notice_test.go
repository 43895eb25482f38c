package notice_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tramxa/appliance/exchange/notice"
)

func letter(t *testing.T, n notice.Notice) []byte {
	t.Helper()
	b, err := n.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestStationList checks that a notice is stored once, persists, and is shown until it is read or expires.
func TestBoard(t *testing.T) {
	dir := t.TempDir()
	b, err := notice.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	shown := func(day string, want ...string) {
		t.Helper()
		var got []string
		for _, k := range b.Unread(day) {
			got = append(got, k.Title)
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("on %s the board shows %v, want %v", day, got, want)
		}
	}
	at := time.Date(2026, 12, 21, 8, 0, 0, 0, time.UTC)
	training := letter(t, notice.Notice{Title: "Tập huấn", Text: "Thứ ba tới, 8 giờ.\nMang theo sổ.", By: "Chi cục Dân số", Until: "2026-12-29"})
	for _, l := range [][]byte{training, letter(t, notice.Notice{Title: "Kỳ rà soát", Text: "Bắt đầu tháng 1."}), training, {2, '{'}, {7, 1}, nil} {
		if err := b.Add(at, l); err != nil {
			t.Fatal(err)
		}
	}
	shown("2026-12-29", "Kỳ rà soát", "Tập huấn")
	shown("2026-12-30", "Kỳ rà soát")
	if err := errors.Join(b.MarkRead(b.Unread("2026-12-21")[0].ID), b.MarkRead("unknown")); err != nil {
		t.Fatal(err)
	}
	if b, err = notice.Open(dir); err != nil {
		t.Fatal(err)
	}
	shown("2026-12-21", "Tập huấn")
	for i := range 60 {
		if err := b.Add(at, letter(t, notice.Notice{Title: fmt.Sprint(i), Text: "x"})); err != nil {
			t.Fatal(err)
		}
	}
	if n := len(b.Unread("2026-12-21")); n != 50 {
		t.Errorf("%d notices are kept", n)
	}
	if err := os.WriteFile(filepath.Join(dir, notice.FileName), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	if b, err = notice.Open(dir); err != nil {
		t.Fatal(err)
	}
	shown("2026-12-21")
}

// TestRepeatedNotice checks that a read notice is shown again for a new message but not for a
// duplicate.
func TestRepeatedNotice(t *testing.T) {
	b, err := notice.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	words := letter(t, notice.Notice{Title: "Nộp báo cáo", Text: "Trước ngày 6."})
	for _, x := range []struct {
		month time.Month
		shown int
	}{{1, 1}, {1, 0}, {2, 1}} {
		err := b.Add(time.Date(2027, x.month, 1, 0, 0, 0, 0, time.UTC), words)
		list := b.Unread("2027-02-01")
		for _, k := range list {
			err = errors.Join(err, b.MarkRead(k.ID))
		}
		if err != nil || len(list) != x.shown {
			t.Errorf("%+v: %v, %v", x, list, err)
		}
	}
}

func TestMarshalRejectsInvalidNotice(t *testing.T) {
	for _, n := range []notice.Notice{{Text: "x"}, {Title: "x"}, {Title: " ", Text: "x"}, {Title: strings.Repeat("ộ", 121), Text: "x"}, {Title: "x", Text: strings.Repeat("ộ", 4001)},
		{Title: "x\ty", Text: "x"}, {Title: "x", Text: "x", Until: "31/01/2027"}} {
		if _, err := n.Marshal(); !errors.Is(err, notice.ErrFormat) {
			t.Errorf("%.40v: %v", n, err)
		}
	}
	if _, err := (notice.Notice{Title: strings.Repeat("ộ", 120), Text: strings.Repeat("ộ\n", 2000)}).Marshal(); err != nil {
		t.Error(err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("\x02{\"title\":\"x\",\"text\":\"y\",\"until\":\"2027-01-31\",\"later\":1}"))
	f.Fuzz(func(t *testing.T, b []byte) {
		n, err := notice.Parse(b)
		if err != nil {
			return
		}
		again, err := n.Marshal()
		if err != nil {
			t.Fatal(err)
		}
		if same, err := notice.Parse(again); err != nil || same != n {
			t.Fatalf("%+v, then %+v, %v", n, same, err)
		}
	})
}
