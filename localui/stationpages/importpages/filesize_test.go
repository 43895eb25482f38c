package importpages_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"

	"tramxa/localui/stationpages/pagetest"
)

func TestOversizeUploadIsRefusedUnread(t *testing.T) {
	w := pagetest.New(t, pagetest.WithLists).WithUsers()
	b := w.Login("nam")
	for _, path := range []string{"/nhap/tep", "/so-danh-sach/tep"} {
		req := httptest.NewRequest(http.MethodPost, w.Server.URL+path, iotest.ErrReader(errors.New("the body was read")))
		req.RemoteAddr, req.ContentLength = "127.0.0.1:1", 65<<20
		req.Header.Set("Content-Type", "multipart/form-data; boundary=x")
		for _, c := range b.Client.Jar.Cookies(req.URL) {
			req.AddCookie(c)
		}
		res := httptest.NewRecorder()
		w.Server.Config.Handler.ServeHTTP(res, req)
		if res.Code != http.StatusRequestEntityTooLarge || !strings.Contains(res.Body.String(), "trên 64 MB") {
			t.Errorf("%s: status %d\n%s", path, res.Code, res.Body)
		}
	}
}
