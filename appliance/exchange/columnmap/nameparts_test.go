package columnmap_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/exchange/columnmap"
)

// nameParts has family name, middle name and given name.
var nameParts = [][3]string{
	{"Trần", "Văn", "Khải"}, {"Lý", "Thị", "Mận"}, {"Trần", "", "Bảo"}, {"Đinh", "Thị Hồng", "Nhung"},
	{"Ngô", "Thị", "Sáu"}, {"Phan", "Đình", "Lực"}, {"Rơ Châm", "", "Hlan"}, {"Tạ", "Thị", "Huệ"},
}

// namesOf returns the names that a list gives.
func namesOf(p *columnmap.Plan) (names []string) {
	for x := range p.People() {
		names = append(names, x.Member.Name)
	}
	return names
}

func TestNameInSeveralColumns(t *testing.T) {
	// In cells, F, M and G stand for the parts of the name.
	for _, c := range []struct{ headings, cells string }{
		{"Ho;Ten", "F M;G"},
		{"★ Ho;★ Ten", "F M;G"},
		{"Họ;Tên", "F M;G"},
		{"Họ;Tên", "F;M G"},
		{"Ho;Ten", "F;M G"},
		{"Ten;Ho", "G;F M"},
		{"Tên;Họ đệm", "G;F M"},
		{"Họ lót;Tên", "F M;G"},
		{"Họ và tên lót;Tên", "F M;G"},
		{"Họ và tên;", "F M;G"},
		{"Họ và tên;", "F;M G"},
		{";Tên", "F M;G"},
		{";", "F M;G"},
		{"Last name;First name", "F M;G"},
		{"Họ;Tên đệm;Tên", "F;M;G"},
		{"Ho;Dem;Ten", "F;M;G"},
		{"Họ và tên;;", "F;M;G"},
		{"Họ và tên;Ho;Ten", "F M G;F M;G"},
		{"Họ và tên;Tên", "F M G;G"},
		{"Họ và tên;Nơi làm", "F M G;G"},
	} {
		file := "MaHo;" + c.headings + ";Giới tính;Năm sinh;Quan hệ\n"
		var want []string
		for i, name := range nameParts {
			cells := strings.NewReplacer("F", name[0], "M", name[1], "G", name[2]).Replace(c.cells)
			file += fmt.Sprintf("%d;%s;Nam;%d;Chủ hộ\n", i+1, cells, 1950+i)
			want = append(want, strings.Join(strings.Fields(strings.Join(name[:], " ")), " "))
		}

		p := understand(t, file, columnmap.Mapping{})
		if got := namesOf(p); !slices.Equal(got, want) || p.NameWarning("en") != "" {
			t.Errorf("%s over %s: got %q, want %q", c.headings, c.cells, got, want)
		}
	}
}

func TestNeighborIsNoPartOfAName(t *testing.T) {
	for _, c := range []struct {
		file, want string
		warns      bool
	}{
		{"Ho;Ten;Quan hệ\n1;Lê Văn An;Chủ hộ\n2;Vũ Thị Na;Chủ hộ\n", "Lê Văn An, Vũ Thị Na", false},
		{"Hộ;Tên;Quan hệ\nLê Văn An;Lê Văn An;Chủ hộ\nLê Văn An;Vũ Thị Na;Vợ\n", "Lê Văn An, Vũ Thị Na", false},
		{"Họ tên;Tôn giáo;Quan hệ\nSiu Hoa;Không;Chủ hộ\nKpă Thoan;Phật;Con\n", "Siu Hoa, Kpă Thoan", false},
		{"Ho;Ten;Quan hệ\n1;Blơ;Chủ hộ\n1;Hnhach;Vợ\n", "Blơ, Hnhach", true},
		{"Hộ;Tên;Quan hệ\nBlơ;Blơ;Chủ hộ\nBlơ;Hnhach;Vợ\n", "Blơ, Hnhach", true},
		{"Người giám hộ;Tên;Quan hệ\nLê Văn An;Blơ;Chủ hộ\nVũ Thị Na;Hnhach;Vợ\n", "Blơ, Hnhach", true},
	} {
		p := understand(t, c.file, columnmap.Mapping{})
		if got, warns := strings.Join(namesOf(p), ", "), p.NameWarning("vi") != ""; got != c.want || warns != c.warns {
			t.Errorf("%s: got %s and a warning: %t, want %s and %t", c.file, got, warns, c.want, c.warns)
		}
	}
}
