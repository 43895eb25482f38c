package phonesite

import (
	"fmt"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

// TestRateLimiter checks that tokens return over time and memory is bounded.
func TestLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := limits{most: 3, every: time.Second}
		for range 3 {
			if !l.has("a") {
				t.Fatal("too early")
			}
			l.take("a")
		}
		if l.has("a") || !l.has("b") {
			t.Error("after three")
		}
		time.Sleep(time.Second)
		if !l.has("a") || !l.there("a") {
			t.Error("a second later")
		}
		time.Sleep(3 * time.Second)
		if l.there("a") {
			t.Error("all came back")
		}
		for n := range 3 * maxUsers {
			l.take(fmt.Sprint(n))
		}
		if len(l.used) > maxUsers {
			t.Errorf("%d are remembered", len(l.used))
		}
	})
}

// TestClientKey checks that IPv6 addresses are grouped by /64.
func TestPlace(t *testing.T) {
	of := func(address string) string {
		r := httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = address
		return place(r)
	}
	if of("192.0.2.1:5") != of("[::ffff:192.0.2.1]:9") || of("192.0.2.1:5") == of("192.0.2.2:5") ||
		of("[2001:db8::1]:5") != of("[2001:db8::ffff]:5") || of("[2001:db8::1]:5") == of("[2001:db8:0:1::1]:5") {
		t.Error("addresses are told apart otherwise")
	}
}
