package link

import (
	"testing"
	"time"
)

// TestTimeoutAdaptsToLatency covers fast and slow connections, and one that becomes slower.
func TestTimeoutAdaptsToLatency(t *testing.T) {
	const least, most = 3 * time.Second, 90 * time.Second
	var h rttEstimator
	if p := h.timeout(least, most); p != most/3 {
		t.Errorf("a line that nothing is known of gets %v", p)
	}
	for name, x := range map[string]struct {
		answers    []time.Duration // repeated
		from, upTo time.Duration
	}{
		"quick":    {[]time.Duration{20 * time.Millisecond}, least, least},
		"2G":       {[]time.Duration{900 * time.Millisecond, 1100 * time.Millisecond, 800 * time.Millisecond, 2 * time.Second}, least, 4 * time.Second},
		"terrible": {[]time.Duration{8 * time.Second, 20 * time.Second}, 25 * time.Second, 60 * time.Second},
	} {
		var h rttEstimator
		for i := range 40 {
			h.observe(x.answers[i%len(x.answers)])
		}
		if p := h.timeout(least, most); p < x.from || p > x.upTo {
			t.Errorf("%s: %v, want %v to %v", name, p, x.from, x.upTo)
		}
		for range 20 {
			h.observeTimeout()
		}
		if p := h.timeout(least, most); p < 40*time.Second {
			t.Errorf("%s: after many misses still %v", name, p)
		}
	}
}

func TestFirstTimeoutComesFromHandshake(t *testing.T) {
	var d Dialer
	d.observeHandshake(2 * time.Second)
	if p := d.responseTimeout(); p < 3*time.Second || p > 10*time.Second {
		t.Errorf("a line of 2G gets %v", p)
	}
}
