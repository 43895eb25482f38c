package coverage

import "testing"

func TestTitlesOfLevels(t *testing.T) {
	for _, c := range []struct {
		counts     Counts
		name, want string
	}{
		{Counts{Level: District, Closed: 4}, "Ia Grai", "Toàn khu vực Ia Grai"},
		{Counts{Level: District, Closed: 3, NotJoined: 1}, "Khu vực Ia Grai", "3/4 xã, phường của khu vực Ia Grai"},
		{Counts{Level: District, Closed: 4}, "Trung tâm Y tế khu vực Ia Grai", "Toàn địa bàn Trung tâm Y tế khu vực Ia Grai"},
		{Counts{Level: Region, Open: 6}, "Tây Nguyên", "Toàn vùng Tây Nguyên"},
		{Counts{Level: Nation, Closed: 34, Communes: 3321, CommunesJoined: 3321}, "", "Cả nước"},
		{Counts{Level: Nation, Closed: 33, NotJoined: 1}, "", "33/34 tỉnh, thành phố của cả nước"},
		{Counts{Level: Nation, Partial: 34, Communes: 3321, CommunesJoined: 40}, "", "40/3321 xã, phường của cả nước"},
	} {
		if got := c.counts.Title(c.name).Vi; got != c.want {
			t.Errorf("%+v is titled %q, want %q", c.counts, got, c.want)
		}
	}
}
