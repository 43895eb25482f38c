package stall

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance/lib/ctxtime"
)

func TestDo(t *testing.T) {
	for pause, want := range map[time.Duration]error{59 * time.Second: nil, 65 * time.Second: ErrStalled} {
		synctest.Test(t, func(t *testing.T) {
			var m Meter
			got := Do(t.Context(), time.Minute, m.Probe, func(ctx context.Context) error {
				for i := 0; i < 100 && ctxtime.Sleep(ctx, pause); i++ {
					m.Step()
				}
				return ctx.Err()
			})
			if !errors.Is(got, want) {
				t.Errorf("a step every %v: got %v, want %v", pause, got, want)
			}
		})
	}
}

func TestHungWorkIsAbandoned(t *testing.T) {
	hung := make(chan error)
	defer close(hung)
	err := Do(t.Context(), 20*time.Millisecond, new(Meter).Probe, Abandon(func() error { return <-hung }))
	if !errors.Is(err, ErrStalled) {
		t.Errorf("got %v, want %v", err, ErrStalled)
	}
}
