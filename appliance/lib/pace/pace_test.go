package pace

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestYield(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		active := With(t.Context(), func() bool { return true })
		for _, tt := range []struct {
			name string
			ctx  context.Context
			want time.Duration
		}{
			{"active user", active, 3 * time.Second},
			{"idle user", With(t.Context(), func() bool { return false }), time.Second},
			{"pacing turned off", With(active, nil), time.Second},
			{"no pacing", t.Context(), time.Second},
		} {
			began := time.Now()
			for range 100 {
				time.Sleep(10 * time.Millisecond)
				if err := Yield(tt.ctx); err != nil {
					t.Fatal(err)
				}
			}
			if got := time.Since(began); got != tt.want {
				t.Errorf("%s: got %v for a second of work, want %v", tt.name, got, tt.want)
			}
		}
	})
}
