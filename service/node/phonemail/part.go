package phonemail

import (
	"context"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
)

// recordPart copies the hub's statement that the station shares its commune to the journal; see package communepart.
// A failure, such as a full disk, must not hold up the mail, so the next exchange tries again. The caller holds m.mu.
func (m *Mail) recordPart(ctx context.Context) {
	names, known := m.suspense.PartNames()
	if !known || int(m.n.Store().Level()) < population.KindSettingChanged.Level() {
		return
	}
	var entries []population.Entry
	err := m.n.View(ctx, func(v *register.View) error {
		entries = names.Entries(v)
		return v.Err()
	})
	for some := range slices.Chunk(entries, population.MaxCommandEntries) {
		if err == nil {
			_, err = m.n.Registrar().Record(ctx, 0, registrar.Command{Entries: some})
		}
	}
	if err != nil && ctx.Err() == nil {
		m.log.Warn("cannot record that the commune has several stations; will retry", "error", err)
	}
}
