package stationpages_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestSearchAsksForUsualResidents(t *testing.T) {
	w, _ := newFullStation(t)
	b := w.Login("nam")
	for _, request := range []string{"số người thường trú dưới 1 tuổi", "thường trú dưới 1 tuổi", "nhân khẩu thường trú dưới 1 tuổi", "so nhan khau thuong tru"} {
		found := foundPages(b, request)
		if len(found) == 0 || !strings.Contains(found[0], "residence=usual") {
			t.Errorf("%s: got %q, want a question about usual residents first", request, found)
			continue
		}

		b.Get(found[0]).Is(http.StatusOK).MustContain("thực tế thường trú (như báo cáo)")
	}
}
