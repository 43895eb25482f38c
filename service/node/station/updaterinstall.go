package station

import (
	"context"
	"errors"

	"tramxa/replication/link"
	"tramxa/replication/spoke"
	"tramxa/service/update"
)

// install stages a release and restarts the service once no long task is running.
func (u *Updater) install(ctx context.Context, o *Offer, byHand bool) error {
	defer u.set("", 0)
	c := update.Choice{Manual: byHand}
	var err error
	if o.File != "" {
		u.set("checking", 0)
		err = u.fromFile(ctx, o.File)
	} else {
		err = u.fromHub(ctx, o.release, c)
	}
	if err != nil {
		return err
	}
	u.mu.Lock()
	u.Offer = nil
	u.mu.Unlock()
	u.n.RestartWhenIdle("update to " + o.release.Version)
	return nil
}

func (u *Updater) fromFile(ctx context.Context, name string) error {
	trust, err := u.store.Trust()
	if err != nil {
		return err
	}
	b, closer, err := update.OpenBundleFile(name, trust)
	if err != nil {
		return err
	}
	defer closer.Close()
	if err := u.store.StageBundle(ctx, b, update.Choice{Manual: true}); err != nil || !hasRoot(b.Release) {
		return err
	}
	return u.store.StageRoot(ctx, b, ImageSystem())
}

func (u *Updater) fromHub(ctx context.Context, r update.Release, c update.Choice) error {
	client, err := u.client()
	if err != nil {
		return err
	}
	parts, _, err := u.store.Needed(r)
	if err != nil {
		return err
	}
	if hasRoot(r) { // first, because the release is not offered again once the binary is staged
		if err := u.rootFromHub(ctx, client, r); err != nil {
			return err
		}
	}
	if err := u.fetchAll(ctx, client, parts); err != nil {
		return err
	}
	return u.store.StageIncoming(ctx, r, c)
}

func (u *Updater) rootFromHub(ctx context.Context, client *spoke.Updates, r update.Release) error {
	parts, err := u.store.NeededRoot(r, ImageSystem())
	if err != nil {
		return err
	}
	if err := u.fetchAll(ctx, client, parts); err != nil {
		return err
	}
	return u.store.StageRootIncoming(ctx, r, ImageSystem())
}

func (u *Updater) fetchAll(ctx context.Context, client *spoke.Updates, parts []update.Part) error {
	for _, p := range parts {
		if err := u.fetch(ctx, client, p); err != nil {
			return err
		}
	}
	return nil
}

// fetch downloads one file of a release from the hub, resuming an earlier attempt.
func (u *Updater) fetch(ctx context.Context, client *spoke.Updates, p update.Part) error {
	in, err := u.store.Incoming(p)
	if err != nil {
		return err
	}
	defer in.Close()
	have, err := in.ResumeOffset()
	if err != nil {
		return err
	}
	to := &progressWriter{Incoming: in, size: p.Size, say: func(percent int) { u.set("fetching", percent) }}
	_, err = client.Fetch(ctx, link.OfferedPart{SHA256: link.Hash(p.SHA256), Size: p.Size, System: p.System, From: link.Hash(p.From)}, to, have)
	if err != nil && !errors.Is(err, spoke.ErrPartMismatch) {
		return err
	}
	return errors.Join(in.Done(), err) // Done discards a corrupt part
}

type progressWriter struct {
	*update.Incoming
	size int64
	say  func(percent int)
}

func (c *progressWriter) WriteAt(b []byte, off int64) (int, error) {
	n, err := c.Incoming.WriteAt(b, off)
	c.say(int((off + int64(n)) * 100 / max(1, c.size)))
	return n, err
}
