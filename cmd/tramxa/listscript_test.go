package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tramxa/service/node/process/cliout"
	"tramxa/service/node/station/importapi"
)

// A listScript runs commands on a station of its own.
type listScript struct {
	t    *testing.T
	root string
}

func newListScript(t *testing.T) listScript {
	s := listScript{t, t.TempDir()}
	s.station(0, "init", "--station", "1", "--unit", "23764")
	s.station(0, "user", "add", "lan", "--name", "Lan", "--role", "head")
	return s
}

func (s listScript) station(want int, args ...string) (stdout, stderr string) {
	s.t.Helper()
	var out, errs bytes.Buffer
	args = append(append([]string{"station"}, args...), "--dir", filepath.Join(s.root, "xa"))
	if got := run(s.t.Context(), args, cliout.Stdio{In: strings.NewReader("gạo trắng nước trong"), Out: &out, Err: &errs}); got != want {
		s.t.Fatalf("%q: got exit code %d, want %d\n%s%s", args, got, want, &out, &errs)
	}
	return out.String(), errs.String()
}

func (s listScript) file(text string) string {
	name := filepath.Join(s.root, "list.csv")
	noError(s.t, os.WriteFile(name, []byte(text), 0o600))
	return name
}

func (s listScript) wantBook(pattern string) {
	s.t.Helper()
	name := filepath.Join(s.root, "book.csv")
	s.station(0, "export", "--out", name)
	if got, err := os.ReadFile(name); !regexp.MustCompile(pattern).Match(got) {
		s.t.Errorf("got the book %s and %v, want a match of %q", got, err, pattern)
	}
}

const (
	scriptHeader = "Hộ số;Họ và tên;Quan hệ;Giới tính;Ngày sinh\n"
	scriptAn     = "1;Lê Văn An;Chủ hộ;Nam;15/01/1960\n1;Hà Thị Lụa;Vợ;Nữ;21/07/1962\n"
	scriptBa     = "2;Hồ Văn Ba;Chủ hộ;Nam;15/01/1970\n"
)

func TestImportAddsNoHouseholdToAGuessedArea(t *testing.T) {
	t.Parallel()
	const list = scriptHeader + "Thôn Đông - Địa bàn 8A\n" + scriptAn + "Thôn Đông - Địa bàn 8B\n" + scriptBa
	s := newListScript(t)
	args := []string{"import", s.file(list)}
	for _, area := range []string{"8", "9"} {
		_, advice := s.station(cliout.ExitRefused, args...)
		args = append(args, "--answer", regexp.MustCompile(`area-\w+=`).FindString(advice)+area)
	}
	s.station(0, args...)
	// Another header has no saved answers, and known households need none.
	s.station(0, "import", s.file(strings.Replace(list, "Họ và tên", "Họ tên", 1)+"2;Hồ Văn Tư;Con;Nam;15/01/1999\n"))
	s.wantBook(`(?s)8,Thôn Đông,1,.*9,Thôn Đông,2,[^\n]*Hồ Văn Tư`)
}

func TestHamletFlagNamesAllSheets(t *testing.T) {
	t.Parallel()
	sheet := func(name, rows string) string {
		const open, end = `<Cell><Data ss:Type="String">`, "</Data></Cell>"
		rows = strings.NewReplacer(";", end+open, "\n", end+"</Row><Row>"+open).Replace(scriptHeader + rows)
		return `<Worksheet ss:Name="` + name + `"><Table><Row>` + open + rows + end + "</Row></Table></Worksheet>"
	}
	s := newListScript(t)
	s.station(0, "import", "--hamlet", "Ấp Mới", s.file(`<?xml version="1.0"?><Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet" `+
		`xmlns:ss="urn:schemas-microsoft-com:office:spreadsheet">`+sheet("Thôn Đông", scriptAn)+sheet("Sheet2", scriptBa)+"</Workbook>"))
	s.wantBook(`(?s)Ấp Mới,1,.*Ấp Mới,2,`)
}

func TestAcceptWarnsOfAnUnconfirmedList(t *testing.T) {
	t.Parallel()
	s := newListScript(t)
	s.station(0, "import", s.file(scriptHeader+scriptAn), "--hamlet", "Ấp Mới", "--date", "2026-01-01")
	died := time.Now().AddDate(0, 0, -40) // an event over a year old needs a confirmation
	list := "DANH SÁCH KHAI TỬ THÁNG " + died.Format("1 NĂM 2006") + "\nHọ và tên;Ngày sinh;Ngày chết;Ngăn kéo\nHà Thị Lụa;21/07/1962;15/" + died.Format("01/2006") + ";Q1\n"
	out, warning := s.station(0, "compare", s.file(strings.Replace(list, "Họ và tên", "Đương sự", 1)), "--accept", "--json")
	var guessed importapi.Comparison
	noError(t, json.Unmarshal([]byte(out), &guessed))
	if guessed.Minutes != 0 || guessed.Recorded != 0 || !strings.Contains(warning, "columns=yes") {
		t.Errorf("a guessed column: got %s and the warning %q, want only a warning", out, warning)
	}
	for recorded, answer := range []string{"columns=", "columns=yes"} {
		out, warning := s.station(0, "compare", s.file(list), "--accept", "--json", "--answer", answer)
		var got importapi.Comparison
		noError(t, json.Unmarshal([]byte(out), &got))
		if got.Minutes == 0 || got.Recorded != recorded || strings.Contains(warning, "columns=yes") != (recorded == 0) {
			t.Errorf("got %s and the warning %q, want minutes, %d events, and a warning only for none", out, warning, recorded)
		}
	}
}

func TestCommandsRejectOrReportNamesakes(t *testing.T) {
	t.Parallel()
	const book = scriptHeader + "Thôn Đông - Địa bàn 8\n" + scriptAn
	s := newListScript(t)
	s.station(0, "import", s.file(book))
	check := func(code int, want string, args ...string) {
		t.Helper()
		if got, _ := s.station(code, args...); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q in it", args, got, want)
		}
	}
	var round struct{ ID string }
	out, _ := s.station(0, "round", "open", "kham", "--json")
	noError(t, json.Unmarshal([]byte(out), &round))
	table := s.file("Họ và tên;Ngày sinh;da_kham\nLê Văn An;1960;0\nHà Thị Lụa;21/07/1962;0\n")
	check(0, "1 recorded, 0 superseded, 0 unchanged, 0 blank, 1 rejected\nrow 2:", "round", "import", round.ID, table, "--outsiders")
	check(0, "namesake: 1;", "round", "import", round.ID, table)

	const header = "Họ và tên;Ngày sinh;Dân tộc\n"
	check(0, "residents=no", "import", s.file(header+"Lê Văn An;1960;Tày\n"))
	check(cliout.ExitRefused, "line 2: có thể chỉ trùng tên", "import", s.file(header+"Hà Thị Lụa;1962;Tày\n"), "--answer", "residents=no")
}

func TestImportWarnsOfOneWordNames(t *testing.T) {
	t.Parallel()
	s := newListScript(t)
	list := s.file(scriptHeader + "1;Blơ;Chủ hộ;Nam;15/01/1960\n1;Hnhach;Vợ;Nữ;21/07/1962\n")
	for _, args := range [][]string{{"--preview"}, {"--json"}} {
		_, stderr := s.station(0, append([]string{"import", list, "--hamlet", "Làng Kép"}, args...)...)
		if !regexp.MustCompile(`(?m)^warning: 2 .* 2 .*họ`).MatchString(stderr) {
			t.Errorf("%s: got %q on stderr, want a warning about 2 of 2 names", args, stderr)
		}
	}
	s.wantBook(`Hnhach`)
}
