package nation

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"

	"tramxa/appliance/clock"
	"tramxa/appliance/population"
	"tramxa/replication/docstore"
	"tramxa/replication/postgres"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/pgfeed"
)

// Preload verifies and caches the totals of the provinces that have changed, and copies their new
// outlines to the map. It must not be called concurrently.
func (f *Figures) Preload(ctx context.Context) error {
	status, _ := f.Status() // an error leaves no provinces
	today := population.DateOf(f.now().In(clock.Country))
	var errs []error
	changed := false
	for _, p := range status.Provinces {
		version := today.String() + f.sourceOf(p).Version
		if f.preloaded[p.Code] == version {
			continue
		}
		changed, f.preloaded[p.Code] = true, version
		if err := f.copyOutlines(ctx, p); err != nil {
			errs = append(errs, fmt.Errorf("outlines of province %s: %w", p.Code, err))
			if isDown(err) {
				delete(f.preloaded, p.Code)
			}
		}
	}
	if changed {
		errs = append(errs, f.loadTotals(ctx, today))
	}
	return errors.Join(errs...)
}

func (f *Figures) loadTotals(ctx context.Context, today population.Date) error {
	scopes, err := f.Scopes(today)
	if err != nil {
		return err
	}
	_, err = figures.ProvinceTotals(ctx, scopes[0].Source, today, today)
	return err
}

// copiedOutlines holds the signature of the outlines that were last copied from each province.
const copiedOutlines docstore.Collection[[]byte] = "copied-outlines"

// maxOutlines is the maximum size of a province's outlines. The largest province has less than 200 kB.
const maxOutlines = 1 << 20

func (f *Figures) copyOutlines(ctx context.Context, p ProvinceStatus) error {
	if !p.State.Shown() {
		return nil
	}
	var data []byte
	err := f.store.transact(ctx, func(ctx context.Context, c *postgres.Conn) error {
		return c.EachRaw(ctx, func(row [][]byte) error {
			data = bytes.Clone(row[0])
			return nil
		}, fmt.Sprintf("SELECT substr(outlines, 1, %d) FROM %s.publisher", maxOutlines, Schema(p.Code)))
	})
	if err != nil {
		return err
	}
	shapes, err := pgfeed.VerifyOutlines(data, parseKey(p.Key))
	if err != nil || len(shapes) == 0 {
		return err
	}
	signature := data[len(data)-ed25519.SignatureSize:]
	if d, err := copiedOutlines.Read(f.store, p.Code); err != nil || bytes.Equal(d.Value, signature) {
		return err
	}
	if err := figures.SetProvinceOutlines(ctx, f.store, p.Code, shapes); err != nil {
		return err
	}
	return docstore.Write(ctx, f.store, copiedOutlines.Set(p.Code, signature))
}
