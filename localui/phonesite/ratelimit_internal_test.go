package phonesite

import (
	"fmt"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

// TestRateLimiter checks that tokens return over time and memory is bounded.
func TestRateLimiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := rateLimiter{burst: 3, every: time.Second}
		for range 3 {
			if !l.allows("a") {
				t.Fatal("too early")
			}
			l.take("a")
		}
		if l.allows("a") || !l.allows("b") {
			t.Error("after three")
		}
		time.Sleep(time.Second)
		if !l.allows("a") || !l.recent("a") {
			t.Error("a second later")
		}
		time.Sleep(3 * time.Second)
		if l.recent("a") {
			t.Error("all came back")
		}
		for n := range 3 * maxKeys {
			l.take(fmt.Sprint(n))
		}
		if len(l.used) > maxKeys {
			t.Errorf("%d are remembered", len(l.used))
		}
	})
}

// TestClientKey checks that IPv6 addresses are grouped by /64.
func TestClientKey(t *testing.T) {
	of := func(address string) string {
		r := httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = address
		return clientKey(r)
	}
	if of("192.0.2.1:5") != of("[::ffff:192.0.2.1]:9") || of("192.0.2.1:5") == of("192.0.2.2:5") ||
		of("[2001:db8::1]:5") != of("[2001:db8::ffff]:5") || of("[2001:db8::1]:5") == of("[2001:db8:0:1::1]:5") {
		t.Error("addresses are told apart otherwise")
	}
}
