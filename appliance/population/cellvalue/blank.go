package cellvalue

import "strings"

// IsBlank reports whether s is empty or a placeholder such as "không có" or "-". A lone zero counts
// as a placeholder, so readers of numbers must check for it first.
func IsBlank(s string) bool {
	if s == "" {
		return true
	}
	if len(s) >= len(nothingByLength) {
		return false
	}
	switch c := s[0] | 0x20; {
	case c >= 'a' && c <= 'z':
		for _, w := range nothingByLength[len(s)] {
			if w[0] == c && strings.EqualFold(s, w) {
				return true
			}
		}
		return false
	case s[0] >= '1' && s[0] <= '9':
		return false
	}
	return strings.Trim(s, "0-–—_.…/\\? ") == ""
}

var nothing = []string{
	"chưa có", "chua co", "không", "khong", "không có", "khong co", "ko", "ko có", "ko co", "k", "k có", "kg", "chưa cấp", "chua cap", "chưa làm",
	"chưa", "chưa rõ", "chua ro", "không rõ", "khong ro", "ko rõ", "ko ro", "k rõ", "kr", "không nhớ", "khong nho", "ko nhớ", "k nhớ", "không biết",
	"khong biet", "ko biết", "trống", "null", "none", "n/a", "na", "nan", "nil", "kxđ", "không xác định", "khong xac dinh",
}

var nothingByLength = func() (lists [41][]string) {
	for _, w := range nothing {
		lists[len(w)] = append(lists[len(w)], w)
	}
	return lists
}()
