package station

import (
	"context"
	"errors"
	"testing"

	"tramxa/appliance/register"
	"tramxa/appliance/store"
	"tramxa/localui"
)

type failingBook struct{ err error }

func (b failingBook) View(context.Context, func(*register.View) error) error { return b.err }

func TestPagesAreBusyDuringARebuild(t *testing.T) {
	for cause, want := range map[error]bool{store.ErrRebuilding: true, store.ErrClosed: false, nil: false} {
		err := pageBook{failingBook{cause}}.View(t.Context(), nil)
		if got := errors.Is(err, localui.ErrBusy); got != want || !errors.Is(err, cause) {
			t.Errorf("%v: got %v, want that cause and busy = %t", cause, err, want)
		}
	}
}
