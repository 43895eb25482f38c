package derived

import (
	"context"

	"tramxa/appliance/journal"
)

// Update does the first pass of Run.
func (f *Facts) Update(ctx context.Context, state State) error {
	_, err := f.update(ctx, state, nil)
	return err
}

// Saved returns the newest record in the file of a station whose facts have been used.
func (f *Facts) Saved(s journal.Station) uint64 {
	_, _, saved := f.book(s).latest()
	return saved
}

// SetMaxWait replaces maxWaitRecords.
func (f *Facts) SetMaxWait(records journal.Seq) { f.maxWait = records }

// Paused reports whether Sleep would keep waiting.
func (p *Pacer) Paused() bool { return p.paused() }
