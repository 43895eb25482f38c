package enrolment

import (
	"strings"
	"testing"
)

func TestAllPrivate(t *testing.T) {
	const private = "127.0.0.1:1 10.52.0.11:1 172.16.0.1:1 192.168.1.2:1 169.254.1.1:1 100.64.0.1:1 0.0.0.0:1 :1 [::1]:1 [fd00::1]:1 [fe80::1]:1 " +
		"[::ffff:10.0.0.1]:1 localhost:1 may-chu:1 TINH.LAN:1 tinh.local.:1 tinh.home.arpa:1 "
	for more, want := range map[string]bool{"": true, "203.0.113.7:8492": false, "172.32.0.1:1": false, "[2001:db8::1]:443": false, "danso.tinh.gov.vn:443": false} {
		if got := AllPrivate(strings.Fields(private + more)); got != want {
			t.Errorf("private addresses and %q: got %v, want %v", more, got, want)
		}
	}
}
