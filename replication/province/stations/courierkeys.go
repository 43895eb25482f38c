package stations

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/link"
)

// StoreCourierKeys implements hub.Options.StoreKeys. Courier files arrive late and more than once,
// so keys replace only those that were stored before the station's last response was written.
func StoreCourierKeys(ctx context.Context, h *hub.Hub, s fsm.StationRow, sealed []byte, seen time.Time) (bool, error) {
	stored, err := sealedKeys.Read(h, keyOf(s.Station))
	if err != nil {
		return false, err
	}
	was := stored.Value
	if stored.Found() && !bytes.Equal(was.Sealed, sealed) && !was.At.Before(seen) && !was.At.After(h.Now()) {
		return false, nil
	}
	err = (&Service{Hub: h, Now: h.Now}).storeKeys(ctx, s, was, sealed)
	if errors.Is(err, enrolment.ErrMismatch) {
		err = fmt.Errorf("%w: %w", link.ErrConflict, err)
	}
	return err == nil, err
}
