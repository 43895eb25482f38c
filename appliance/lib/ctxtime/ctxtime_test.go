package ctxtime

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
		defer cancel()
		start := time.Now()
		if ok := Sleep(ctx, time.Minute); !ok || time.Since(start) != time.Minute {
			t.Errorf("Sleep = %v at %v, want true at 1m", ok, time.Since(start))
		}
		for range 2 { // ctx ends during the first call
			if ok := Sleep(ctx, time.Minute); ok || time.Since(start) != 90*time.Second {
				t.Errorf("Sleep = %v at %v, want false at 1m30s", ok, time.Since(start))
			}
		}
	})
}
