package pagekit

import (
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"tramxa/localui"
)

func TestSortKeysFollowVietnameseOrder(t *testing.T) {
	for _, c := range []struct {
		key    func(string) string
		sorted string
	}{
		{localui.SortKey, "Dịu,Dung,Dương,Điệp,Đoàn,Đức,Em"},
		{localui.SortKey, "An,Ánh,Ay,Ăn,Ẩn,Én,Êban,Oanh,Ông,Ơn,Út,Uyên,Ưng"},
		{localui.SortKey, "ma,Mà,mả,Mã,má,Mạ,Mạ An,Ma Bình,mai,mặc,mậu"},
		{localui.SortKey, "2-9,2-10,10-1,H'Bia,Hoa,Thôn 2,Thôn 10"},
		{localui.NameSortKey, "Vũ Thị Dịu,Dương Thị Dung,Đỗ Thị Dung,An Văn Dũng,Lê Văn Điệp,Lê Văn Đoàn,An Văn Đức"},
	} {
		list := strings.Split(c.sorted, ",")
		for i, text := range list {
			if i > 0 && c.key(list[i-1]) >= c.key(text) {
				t.Errorf("got %s no later than %s, want it later", text, list[i-1])
			}
			if got, want := c.key(norm.NFD.String(text)), c.key(text); got != want {
				t.Errorf("decomposed %s: got key %q, want %q", text, got, want)
			}
		}
	}
	if got := localui.SortKey(" – "); got != "" {
		t.Errorf("a dash: got key %q, want none", got)
	}
}
