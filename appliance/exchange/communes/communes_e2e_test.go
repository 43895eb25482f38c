//go:build e2e

package communes_test

import (
	"encoding/csv"
	"os"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/communes"
	"tramxa/appliance/lib/testfiles"
	"tramxa/appliance/population"
)

// TestNationalList reads the real lists, which are not part of the repository.
func TestNationalList(t *testing.T) {
	var l *communes.List
	var rows [2][][]string
	for i, name := range []string{"communes_2025.csv", "old_to_new_communes.csv"} {
		b, err := os.ReadFile(testfiles.SharedDataPath(t, name))
		if err != nil {
			t.Fatal(err)
		}
		l = l.With(read(t, string(b)))
		all, err := csv.NewReader(strings.NewReader(string(b))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		rows[i] = all[1:]
	}
	if size := l.Size(); size.Communes != len(rows[0]) || size.Provinces != 34 {
		t.Errorf("size %+v", size)
	}
	var plain [2]int
	for _, r := range rows[0] {
		c, _ := l.ByCode(communes.ParseCode(r[2]))
		if got := communes.ProvinceOf(c.Code); got != r[0] {
			t.Errorf("%v: got province %q, want %q", r, got, r[0])
		}
		if l.Code(c.Title()) != c.Code || c.Code == 0 {
			t.Errorf("%v does not resolve to itself", r)
		}
		switch l.Code(population.PlainNameKey(r[3] + " " + r[4] + " " + r[1])) {
		case c.Code:
			plain[0]++
		case 0:
		default:
			t.Errorf("%v without tones resolves to another commune", r)
		}
	}
	for _, r := range rows[1] {
		text := r[5] + ", " + r[3] + ", " + r[1]
		if r[5] == "" {
			text = r[3]
		}
		successor := func(m communes.Match) bool {
			return m.Code == communes.ParseCode(r[8]) || m.Name == r[9] && m.Province == r[7]
		}
		m, ok := l.Resolve(text)
		if r[5] == "" {
			ok = slices.ContainsFunc(l.Search(text, "", 12), successor)
		} else if r[6] == "True" {
			ok = !ok && slices.ContainsFunc(l.Candidates(text, ""), successor)
		} else {
			ok = ok && successor(m)
		}
		if !ok {
			t.Errorf("%v: got %+v", r, m)
		}
		if m, ok := l.Resolve(population.PlainNameKey(text)); ok && successor(m) {
			plain[1]++
		} else if ok {
			t.Errorf("%v without tones resolves to %+v", r, m)
		}
	}
	for _, text := range []string{"Lào", "Mỹ", "Úc", "Nga", "Đức", "Anh", "Trung Quốc", "trung quoc", "Hàn Quốc", "Nhật Bản", "nhat ban", "Đài Loan", "dai loan", "Thái Lan", "thai lan", "Ba Lan",
		"Hà Lan", "Campuchia", "nước ngoài", "không rõ", "Hà Nội", "Sài Gòn", "Bình Dương", "Vũng Tàu", "Đà Lạt", "Nha Trang", "miền Nam", "đi làm xa", "Tây Nguyên"} {
		if m, ok := l.Resolve(text); ok {
			t.Errorf("%q resolves to %+v", text, m)
		}
	}
	t.Logf("%d bytes of JSON; without tones, %d of %d current and %d of %d former names resolve", len(encode(t, l)), plain[0], len(rows[0]), plain[1], len(rows[1]))
}
