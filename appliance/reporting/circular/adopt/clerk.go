package adopt

import (
	"context"
	"crypto/ed25519"
	"errors"

	"tramxa/appliance/access"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/circular"
	"tramxa/appliance/rules"
)

// A Clerk previews and adopts circulars for a user who may write to the register.
type Clerk struct {
	access.Station
	Registrar *registrar.Registrar
	Province  ed25519.PublicKey // nil if the station is not enrolled
	By        access.Caller
}

// Preview is like the function [Preview], for the station's register of today.
func (c Clerk) Preview(ctx context.Context, file []byte) (change *Change, err error) {
	err = c.Read(ctx, c.By, access.Write, func(v *register.View) error {
		if c.Province == nil {
			return ErrNoProvince
		}
		change, err = Preview(v, file, c.Province, c.Today)
		return err
	})
	return change, err
}

// Adopt records a signed circular in the journal, which puts it in force. key is the idempotency key.
func (c Clerk) Adopt(ctx context.Context, key registrar.Key, file []byte) (*Change, error) {
	change, err := c.Preview(ctx, file)
	if err != nil {
		return nil, err
	}
	a, err := c.Registrar.Record(ctx, c.By.Number, registrar.Command{Key: key, Entries: []population.Entry{change.Entry()}})
	if err != nil {
		return nil, err
	}
	if a.Status != registrar.StatusRecorded {
		return nil, errors.New(rules.FindingText(a.Findings[0], "en"))
	}
	return change, c.View(ctx, circular.LoadCodes)
}
