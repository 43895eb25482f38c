package a0_test

import (
	"bytes"
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/population"
	"tramxa/localui/printout/a0"
)

var update = flag.Bool("update", false, "rewrite the golden text")

var place = a0.Place{Commune: "Xã Ia Grai", Hamlet: "Làng Blang 2", Area: "12", Collaborator: "Rơ Châm H'Blơ̆"}

// households returns one household for each layout variant.
func households() []a0.Household {
	kpa := func(n int, name, relation, sex, born string) a0.Person {
		return a0.Person{Number: "DN46464123456" + string(rune('0'+n)) + "8", Name: name, Relation: relation, Sex: sex, Born: born, Ethnicity: "Gia Rai",
			Education: "THCS", Marital: "Đang có vợ/chồng", Residence: "Thường trú có mặt"}
	}
	small := a0.Household{Place: place, Number: population.HouseholdNumber{Number: 100}, Address: "Nhà số 14, đường liên thôn, gần nhà rông",
		People: []a0.Person{kpa(1, "Rơ Châm Ñin", "Chủ hộ", "Nam", "02/05/1980"), kpa(2, "Siu Čhĕp", "Vợ/chồng", "Nữ", "1984"),
			kpa(3, "Rơ Châm Blơ̆", "Con đẻ", "Nam", "07/2006"), kpa(4, "Nguyễn Phước Hoàng Trâm Anh Thư Công Tằng Tôn Nữ", "Con nuôi/dâu/rể", "Nữ", "12/09/2007"), kpa(5, "Gái", "Cháu", "Nữ", "14/02/2026")},
		Wives:   []a0.Wife{{Name: "Siu Čhĕp", Born: "1984"}},
		Births:  []a0.Birth{{Name: "Gái", Born: "14/02/2026", Place: "Trạm y tế", Order: "1", New: true}},
		Changes: []a0.Change{{"03/03/2026", "Chết: Rơ Châm Blơ̆", false}, {"10/04/2026", "Chuyển đi: Nguyễn Phước Hoàng Trâm Anh Thư Công Tằng Tôn Nữ, đến xã Ia Ly, tỉnh Gia Lai, để học tập, làm việc; sẽ báo lại khi có địa chỉ mới ở nơi đến", true}}}
	small.People[2].Left, small.People[3].Left, small.People[3].New, small.People[4].New = true, true, true, true
	large := a0.Household{Place: place, Number: population.HouseholdNumber{Number: 101}, OldNumber: "1204.1", LastUsedSheet: 1, Wives: []a0.Wife{{Name: "Kpă H'Lan", Born: "1990", Since: "3/2026"}, {Name: "Siu H'Mai", Born: "2001"}}}
	for n := range 9 {
		large.People = append(large.People, kpa(n, "Kpă Y Thứ "+string(rune('1'+n)), "Khác", "Nam", "1990"))
	}
	for m := range 12 {
		large.Wives[0].Methods[0][m] = "15"[m/6 : m/6+1]
	}
	gone := a0.Household{Place: place, Number: population.HouseholdNumber{Number: 102}, Closed: true, People: []a0.Person{kpa(1, "Ksor Y Bek", "Chủ hộ", "Nam", "1950")}}
	gone.People[0].Left = true
	return []a0.Household{small, large, gone, {Place: a0.Place{Commune: "Xã Ia Grai"}}}
}

func book(t testing.TB) []byte {
	var out bytes.Buffer
	b := a0.New(&out, a0.Options{Year: 2026, Footer: "In ngày 01/05/2026 · sổ đến bản ghi 1042, mã 135-1042-7KQ2MA3X", Since: "01/04/2026"})
	cover := a0.Cover{Place: place, From: "1", To: "85", Homes: 85, Streets: []a0.Street{{Parts: [4]string{"Phố Kim Mã"}, From: "1", To: "10", Homes: 10},
		{Parts: [4]string{"Phố Kim Mã", "Ngõ 371"}, From: "11", To: "30", Homes: 20}, {Parts: [4]string{"", "Ngõ 371", "Ngách 2", "Hẻm 10"}, From: "31", To: "85", Homes: 55}}}
	if err := b.Cover(cover); err != nil {
		t.Fatal(err)
	}
	for _, h := range households() {
		if err := b.Add(h); err != nil {
			t.Fatal(err)
		}
	}
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	if b.Sheets() != 7 {
		t.Errorf("%d sheets", b.Sheets())
	}
	return out.Bytes()
}

func TestOutputIsDeterministic(t *testing.T) {
	if !bytes.Equal(book(t), book(t)) {
		t.Error("printed twice, the book is another one")
	}
}

// TestSheetTextMatchesGolden saves the PDF in TRAMXA_SHOTS if that is set.
func TestSheetTextMatchesGolden(t *testing.T) {
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("skipped: no pdftotext here")
	}
	dir := os.Getenv("TRAMXA_SHOTS")
	if dir == "" {
		dir = t.TempDir()
	}
	file := filepath.Join(dir, "a0.pdf")
	if err := os.WriteFile(file, book(t), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("pdftotext", "-raw", file, "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	got := norm.NFC.String(strings.ReplaceAll(string(out), "\f", "\n=====\n"))
	golden := filepath.Join("testdata", "sheets.txt")
	if *update {
		if err := os.WriteFile(golden, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("the sheets say (run with -update when that is right):\n%s", got)
	}
}

// BenchmarkCommune draws the sheets of 27,000 persons.
func BenchmarkCommune(b *testing.B) {
	h := households()[0]
	for b.Loop() {
		book := a0.New(io.Discard, a0.Options{Year: 2026})
		for range 8300 {
			if err := book.Add(h); err != nil {
				b.Fatal(err)
			}
		}
		if err := book.Close(); err != nil {
			b.Fatal(err)
		}
	}
}
