package phonesync

import (
	"context"
	"errors"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phonemsg"
	"tramxa/appliance/register"
)

// revokeOutdated revokes the devices and invitations from before the station replaced its keys. They trust the
// former keys, and a thief may have paired one. Call it after reading their waiting messages.
func (p *Syncer) revokeOutdated(ctx context.Context) error {
	p.applyMu.Lock()
	defer p.applyMu.Unlock()
	var boxes []phonemsg.MailboxID
	var by uint32
	errs := []error{p.view(ctx, func(v *register.View) error {
		for _, f := range v.Phones() {
			if keys, err := phonemsg.ParsePhone(f.Keys); err == nil && !f.Closed && p.o.Keys.IsOutdated(keys.Box) {
				boxes, by = append(boxes, keys.Box), writer(v, by, access.Write)
			}
		}
		return nil
	})}
	for _, id := range boxes {
		if _, ok := p.o.Phones.Get(id); !ok { // its file never left the old PC
			_, _, err := p.recreatePhone(ctx, id)
			errs = append(errs, err)
		}
	}
	for _, phone := range p.o.Phones.List() {
		if p.o.Keys.IsOutdated(phone.ID()) {
			errs = append(errs, p.revoke(ctx, by, phone.ID(), reasonOther))
		}
	}
	return errors.Join(errs...)
}
