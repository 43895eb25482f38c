package phonesite

import (
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"
)

// rateLimiter is an in-memory token bucket per key. It is safe for concurrent use.
type rateLimiter struct {
	burst int           // bucket size
	every time.Duration // time to regain one token

	mu   sync.Mutex
	used map[string]time.Time // when each bucket is full again
}

// maxKeys limits the number of a rateLimiter's buckets. Beyond it, the fullest are evicted.
const maxKeys = 50_000

// recent reports whether key was used so recently that its token bucket has not refilled.
func (l *rateLimiter) recent(key string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Now().Before(l.used[key])
}

func (l *rateLimiter) allows(key string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Until(l.used[key]) <= time.Duration(l.burst-1)*l.every
}

func (l *rateLimiter) take(key string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if l.used == nil {
		l.used = make(map[string]time.Time)
	}
	if len(l.used) >= maxKeys {
		l.evict(now)
	}
	until := l.used[key]
	if until.Before(now) {
		until = now
	}
	l.used[key] = until.Add(l.every)
}

// evict removes buckets, fullest first, until at most maxKeys/2 remain.
func (l *rateLimiter) evict(now time.Time) {
	for soon := now; len(l.used) > maxKeys/2; soon = soon.Add(max(l.every, time.Duration(l.burst)*l.every/8)) {
		for key, until := range l.used {
			if !until.After(soon) {
				delete(l.used, key)
			}
		}
	}
}

// clientKey returns the client's IPv4 address or IPv6 /64 prefix.
func clientKey(r *http.Request) string {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return ""
	}
	a, err := netip.ParseAddr(host)
	if err != nil {
		return ""
	}
	a = a.Unmap().WithZone("")
	if a.Is6() {
		if p, err := a.Prefix(64); err == nil {
			a = p.Addr()
		}
	}
	return string(a.AsSlice())
}
