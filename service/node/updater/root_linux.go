package updater

import (
	"context"
	"runtime"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/service/boot/guest"
	"tramxa/service/update"
)

// A machine that runs tramxa's image also updates its operating system, which has two root
// partitions as the binary has two slots. A privileged systemd unit writes them; the station
// only downloads the parts and confirms the new root.

// rootTrial is how long the station must serve before an updated root file system is confirmed. The
// trial of a binary is equally long.
const rootTrial = 3 * time.Minute

// ImagePlatform returns the platform name of root file system images for this machine.
func ImagePlatform() string { return "image/" + runtime.GOARCH }

// onImage reports whether this machine runs tramxa's image.
func onImage() bool {
	_, err := guest.ReadState()
	return err == nil
}

// confirmRoot confirms an updated root file system once the station has served for rootTrial and is
// healthy. It retries on failure.
func (u *Updater) confirmRoot(ctx context.Context) {
	if !onImage() {
		return
	}
	for wait := rootTrial; ctxtime.Sleep(ctx, wait); wait = time.Minute {
		err := u.n.CheckHealth(ctx)
		if err == nil {
			err = u.store.RequestRootConfirm()
		}
		if err == nil {
			err = u.store.QueueRootReport()
		}
		if err == nil || ctx.Err() != nil {
			return
		}
		u.n.Log.Warn("cannot confirm the running root file system yet", "error", err)
	}
}

// rootSystems returns the root image platforms that this machine accepts.
func rootSystems() []string {
	if onImage() {
		return []string{ImagePlatform()}
	}
	return nil
}

func hasRoot(r update.Release) bool {
	if !onImage() {
		return false
	}
	_, ok := r.File(ImagePlatform(), update.KindRoot)
	return ok
}
