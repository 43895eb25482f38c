package tunnel

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestGatewayOrPortal(t *testing.T) {
	t.Parallel()
	const certified = "example.com:443" // is in httptest's certificate; the office maps it to loopback
	conf := stationTLS(newNode(t))
	for _, c := range []struct {
		addr         string
		status       int
		header, page string
		want         error
	}{
		{hubAddr, 500, "", "", ErrHubDown},
		{hubAddr, 521, "", "", ErrHubDown},
		{hubAddr, 522, "", "", ErrHubDown},
		{hubAddr, 523, "", "", ErrHubDown},
		{hubAddr, 530, "", "", ErrHubDown},
		{hubAddr, 404, "Ngrok-Error-Code ERR_NGROK_3200", "", ErrHubDown},
		{hubAddr, 200, "", "HỆ THỐNG ĐANG BẢO TRÌ. Đăng nhập lại sau.", ErrHubDown},
		{hubAddr, 302, "Location /sorry.html", "", ErrHubDown},
		{certified, 200, "", "Back soon", ErrHubDown},
		{certified, 405, "", "", ErrHubDown},
		{certified, 307, "Location https://status.example/", "", ErrHubDown},
		{certified, 404, "", "", ErrWebPage},
		{certified, 403, "", "Blocked", ErrInspected},
		{certified, 511, "", "", ErrPortal},
		{certified, 302, "Location http://192.168.1.1/", "", ErrPortal},
		{certified, 200, "", "Mời đăng nhập", ErrPortal},
		{hubAddr, 302, "Location https://isp.example/", "", ErrPortal},
	} {
		site := endTLS(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if key, value, ok := strings.Cut(c.header, " "); ok {
				w.Header().Set(key, value)
			}
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, c.page)
		}))
		d := &Dialer{NetDial: newOffice(c.addr, site).dial, Proxy: NoProxy}
		_, err := d.DialTLS(t.Context(), c.addr, conf)
		if errors.Is(err, ErrHubDown) { // the sync page shows the error of the last retry
			_, err = d.DialTLS(t.Context(), c.addr, conf)
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%s, %d, %q, %q: got %v, want %v", c.addr, c.status, c.header, c.page, err, c.want)
		}
	}
}
