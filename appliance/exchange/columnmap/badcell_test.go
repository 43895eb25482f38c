package columnmap_test

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/population"
)

func TestMarkedNames(t *testing.T) {
	got := people(understand(t, `Hộ số;Họ và tên;Quan hệ với chủ hộ
1;Lê Văn An (A);Chủ hộ
2;Lê Văn An (B);Chủ hộ
3;Lê Văn An 2;Chủ hộ
3;Lê Na 1;Con
3;Lê Na 2;Con
3;Lê Na 3;Con
`, columnmap.Mapping{}))
	const want = `|1|Lê Văn An A|1|0||0||
|2|Lê Văn An B|1|0||0||
|3|Lê Văn An|1|0||0|| -name:name_shortened
|3|Lê Na|3|0||0|| -name:name_shortened
|3|Lê Na B|3|0||0|| -name:name_shortened
|3|Lê Na C|3|0||0|| -name:name_shortened
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestAddressOnTwoLines(t *testing.T) {
	var got []string
	for x := range understand(t, "Hộ số;Họ và tên;Quan hệ;Địa chỉ\n1;Lê Văn An;Chủ hộ;\"Số 5\nThôn Đông\"\n", columnmap.Mapping{}).People() {
		got = append(got, x.Address, x.Hamlet)
	}
	if want := []string{"Số 5 Thôn Đông", "Thôn Đông"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// spoil returns a cell with a mistake, or with something added that does not belong in it.
func spoil(rng *rand.Rand, cell string) string {
	junk := []string{"\n", "\r\n", "\t", "\x01", "\x7f", "\u0085", "\u00a0", "\u200b", "\u202e", "\u0301", "😀", " (A)", " 2", "?", "*", "\"", "/", ", 1985", " (ghi chú",
		"0198", "9999", "99999999999", ".300", "#REF!", "-", "Tổng cộng", strings.Repeat(" dài", 40), strings.Repeat("ữ", 150), strings.Repeat("rất dài ", 300)}
	s, runes := junk[rng.IntN(len(junk))], []rune(cell)
	switch at := rng.IntN(len(runes) + 1); rng.IntN(3) {
	case 0:
		return s
	case 1:
		return string(runes[:at]) + s + string(runes[at:])
	}
	return cell + s
}

// One spoiled cell leaves every row a person whose values an entry can hold, and changes no other row. Only
// a name cell without a name leaves the person nameless.
func TestOneBadCell(t *testing.T) {
	const nameColumn, persons = 4, 12
	clean := [][]string{{"Xã cũ", "Thôn", "Địa bàn", "Hộ số", "Họ và tên", "Quan hệ với chủ hộ", "Giới tính", "Ngày sinh", "Dân tộc", "Số CCCD", "Số thẻ BHYT",
		"Địa chỉ", "Tình trạng hôn nhân", "Họ tên mẹ", "BPTT", "Số con"}}
	for i := range persons {
		clean = append(clean, []string{"Ia Sao", "Làng Kép", "1", fmt.Sprint(1 + i/3), "Lê Thị An" + string(rune('a'+i)), []string{"Chủ hộ", "Con", "Con"}[i%3], "Nữ",
			fmt.Sprintf("%d/03/19%d", 13+i, 60+i%3*19), "Kinh", fmt.Sprintf("0641%d0000%02d", 60+i%3*19, i), "", "Số 5 đường Hùng Vương", "Có chồng", "Vũ Thị Na", "Vòng", "2"})
	}
	parse := func(rows [][]string) (list []columnmap.Person) {
		var file strings.Builder
		if err := csv.NewWriter(&file).WriteAll(rows); err != nil {
			t.Fatal(err)
		}
		for x := range understand(t, file.String(), columnmap.Mapping{}).People() {
			list = append(list, *x)
			list[len(list)-1].Lost = slices.Clone(x.Lost)
		}
		return list
	}
	before := parse(clean)
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 0))
		row, col := rng.IntN(persons), rng.IntN(len(clean[0]))
		if seed%4 == 0 {
			col = nameColumn
		}
		rows := slices.Clone(clean)
		rows[row+1] = slices.Clone(rows[row+1])
		cell := spoil(rng, rows[row+1][col])
		rows[row+1][col] = cell
		where := fmt.Sprintf("seed %d, %s %.60q", seed, clean[0][col], cell)
		after := parse(rows)
		if len(after) != persons {
			t.Fatalf("%s: got %d persons, want %d", where, len(after), persons)
		}
		for i, x := range after {
			if was := before[i]; i != row && (x.Member != was.Member || x.Number != was.Number || x.Hamlet != was.Hamlet) {
				t.Errorf("%s: got %+v in another row, want %+v", where, x, was)
			}
		}
		x := after[row]
		if x.Member.Name == "" && col == nameColumn && !strings.HasPrefix(cell, "L") && len(x.Lost) > 0 {
			continue
		}
		if name, err := population.CleanName(x.Member.Name); err != nil || name != x.Member.Name || x.Skip {
			t.Errorf("%s: got name %q, skip %t, want a valid name", where, x.Member.Name, x.Skip)
		}
		area := population.NewID(1, 1)
		x.Member.ID = population.NewID(1, 3)
		for _, e := range []population.Entry{
			population.AreaDefined{ID: area, Number: x.Area, Hamlet: x.Hamlet},
			population.HouseholdOpened{ID: population.NewID(1, 2), Type: x.Kind, Area: area, Number: x.Number, Address: x.Address, Date: today, Members: []population.Member{x.Member}},
		} {
			if _, _, _, err := population.EncodeBody(1, e); err != nil {
				t.Errorf("%s: got %v, want no error", where, err)
			}
		}
	}
}
