package update

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
	"tramxa/service/boot/grubenv"
)

// A machine that runs the bootable image has two root slots, A and B. Each is a squashfs on its
// own partition, with its kernel and initrd on the boot partition. GRUB reads the slot to boot
// from its environment block (package grubenv) and counts boots only of an unconfirmed slot.
//
// The station stages a root in a directory that it owns and writes pending.json there. A
// privileged systemd unit then verifies everything again and writes the partition.

const (
	pendingName = "pending.json"
	confirmName = "confirm"
	resultName  = "result.json"
	runningName = "running.json"

	// RootName is the name of the file, next to a slot's kernel, that identifies the slot's
	// root. Without it the next root is downloaded in full instead of as a patch.
	RootName = "root.json"

	rootFormat = "tramxa-root"
)

// pendingRoot is the station's request to install a root file system that it has downloaded or copied.
type pendingRoot struct {
	Format   string `json:"format"`
	Version  int    `json:"version"`
	Sequence uint64 `json:"sequence"`
}

// Root identifies a root file system by its release sequence, hash and size.
type Root struct {
	Format   string `json:"format"`
	Version  int    `json:"version"`
	Sequence uint64 `json:"sequence"`
	SHA256   Hash   `json:"sha256"`
	Size     int64  `json:"size"`
}

// NewRoot returns the description of a root file system that is stored in the file RootName.
func NewRoot(sequence uint64, sum Hash, size int64) Root {
	return Root{Format: rootFormat, Version: 1, Sequence: sequence, SHA256: sum, Size: size}
}

// Bytes returns the canonical encoding of r.
func (r Root) Bytes() ([]byte, error) { return canonical(r) }

// RootResult is the outcome of an update of the root file system.
type RootResult struct {
	Format   string    `json:"format"`
	Version  int       `json:"version"`
	Sequence uint64    `json:"sequence"`
	Release  string    `json:"release"`
	Outcome  string    `json:"outcome"` // OutcomeStaged, OutcomeConfirmed, OutcomeRolledBack, OutcomeFailed
	Text     i18n.Text `json:"text"`
}

// A RootInstaller installs and confirms root file systems on a machine that runs the bootable image.
type RootInstaller struct {
	Dir     string                  // installdir.Base.App() + "/root"
	Boot    string                  // mount point of the boot partition
	Devices map[grubenv.Slot]string // partition of each root slot
	Running grubenv.Slot            // the running slot
	System  string                  // SmallRoot or ScreenRoot
	Trust   *Trust                  // nil: BuiltInTrust
	FS      vfs.FS                  // for Boot and Devices; nil: vfs.OS

	// DirFS is the file system for Dir. An unprivileged user owns Dir, so a privileged process
	// must use one that follows no links out of it.
	DirFS vfs.FS
}

func (m RootInstaller) fs() vfs.FS {
	if m.FS != nil {
		return m.FS
	}
	return vfs.OS
}

func (m RootInstaller) dirFS() vfs.FS {
	if m.DirFS != nil {
		return m.DirFS
	}
	return m.fs()
}

func (m RootInstaller) envName() string { return filepath.Join(m.Boot, "grub", "grubenv") }

func (m RootInstaller) readEnv() (grubenv.Env, error) {
	b, err := vfs.ReadFile(m.fs(), m.envName(), grubenv.Size)
	var env grubenv.Env
	if err == nil {
		env, err = grubenv.Parse(b)
	}
	if err != nil {
		err = fmt.Errorf("read the GRUB environment block: %w", err)
	}
	return env, err
}

// Apply writes the staged root file system to the inactive partition, reads it back to verify it, and
// tells GRUB to try it at the next boot. It returns the release. A failure before GRUB's environment
// block is written leaves the running system selected. Unless ctx is canceled, Apply removes the staged
// files and records the result, also on failure.
func (m RootInstaller) Apply(ctx context.Context) (Release, error) {
	r, err := m.apply(ctx)
	outcome := RootResult{Format: rootFormat, Version: 1, Sequence: r.Sequence, Release: r.Version, Outcome: OutcomeStaged}
	if err != nil {
		outcome.Outcome = OutcomeFailed
		outcome.Text = truncate(i18n.Sprintf("Không cập nhật được hệ điều hành: %s", "the system was not updated: %s", err))
		if no := AsRefusal(err); no != nil {
			outcome.Text = truncate(no.Text)
		}
	}
	if ctx.Err() != nil {
		return r, err // shutting down: retry at the next boot
	}
	return r, errors.Join(err, m.result(outcome), m.drop(isStagedFile))
}

func (m RootInstaller) apply(ctx context.Context) (Release, error) {
	r, err := m.pending()
	if err != nil {
		return r, err
	}
	env, err := m.readEnv()
	if err != nil {
		return r, err
	}
	if env.Slot != m.Running || !env.Good {
		return r, refuse(ReasonTrying, i18n.Sprintf(
			"Hệ điều hành đang chạy chưa được xác nhận. Hãy đợi vài phút rồi làm lại.",
			"the running system (%s) is not confirmed yet; try again in a few minutes", m.Running))
	}
	// A root that failed may be retried; the running root may not be reinstalled.
	if r.Sequence < env.Seq || r.Sequence == env.Seq && !env.Rolled {
		return r, refuse(ReasonOlder, i18n.Sprintf(
			"Hệ điều hành trong gói (số %d) không mới hơn bản đã có (số %d).",
			"the system in the bundle (number %d) is not newer than the one here (number %d)", r.Sequence, env.Seq))
	}
	slot := m.Running.Other()
	root, _ := r.File(m.System, KindRoot)
	if err := m.writeRoot(ctx, m.Devices[slot], root); err != nil {
		return r, fmt.Errorf("write root partition %s: %w", slot, err)
	}
	for _, kind := range []string{KindKernel, KindInitrd} {
		f, _ := r.File(m.System, kind)
		if err := m.writeBootFile(ctx, filepath.Join(m.Boot, slot.String(), bootFileNames[kind]), f); err != nil {
			return r, fmt.Errorf("write the %s for root partition %s: %w", kind, slot, err)
		}
	}
	doc, err := NewRoot(r.Sequence, root.SHA256, root.Size).Bytes()
	if err != nil {
		return r, err
	}
	if err := vfs.WriteFileAtomic(m.fs(), filepath.Join(m.Boot, slot.String(), RootName), doc, 0o644); err != nil {
		return r, err
	}
	return r, m.writeEnv(env.Trial(r.Sequence))
}

// pending reads and verifies the release that the station has staged.
func (m RootInstaller) pending() (Release, error) {
	var ask pendingRoot
	docs := map[string][]byte{}
	for name, limit := range map[string]int64{pendingName: 4 << 10, manifestName: MaxManifest, signaturesName: MaxSignatures} {
		b, err := vfs.ReadFile(m.dirFS(), filepath.Join(m.Dir, name), limit)
		if err != nil {
			return Release{}, err
		}
		docs[name] = b
	}
	if err := decode("pending root", docs[pendingName], 4<<10, &ask); err != nil {
		return Release{}, err
	}
	if ask.Format != rootFormat || ask.Version != 1 {
		return Release{}, fmt.Errorf("%w: the request to install a root file system has unknown format %q version %d", ErrFormat, ask.Format, ask.Version)
	}
	var trust Trust
	var err error
	if m.Trust != nil {
		trust = *m.Trust
	} else if trust, err = BuiltInTrust(); err != nil {
		return Release{}, err
	}
	r, err := trust.Verify(docs[manifestName], docs[signaturesName])
	if err != nil {
		return Release{}, err
	}
	_, err = rootParts(r, m.System, Hash{})
	return r, err
}

// Confirm marks the running root file system as good. If the boot loader fell back from one on trial,
// the result reports the rollback.
func (m RootInstaller) Confirm() (RootResult, error) {
	env, err := m.readEnv()
	if err != nil {
		return RootResult{}, err
	}
	m.recordRunning()
	res := RootResult{Format: rootFormat, Version: 1, Sequence: env.Seq, Outcome: OutcomeConfirmed}
	switch {
	case env.Slot != m.Running: // a request that stayed would confirm the other root at boot, without a trial
		err := fmt.Errorf("root partition %s is running, but the boot loader selects %s; nothing was changed", m.Running, env.Slot)
		return res, errors.Join(err, m.drop(isConfirm))
	case env.Good && !env.Rolled:
		return res, m.drop(isConfirm)
	case env.Rolled:
		res.Outcome = OutcomeRolledBack
		res.Text = i18n.Sprintf(
			"Hệ điều hành mới (số %d) không khởi động được; máy đã tự quay lại hệ cũ (%s).",
			"the new system (number %d) did not boot; the machine rolled back to the previous one (%s)", env.Seq, m.Running)
	default:
		if err := m.writeEnv(env.Confirm()); err != nil {
			return res, err
		}
	}
	return res, errors.Join(m.result(res), m.drop(isConfirm))
}

// OnTrial reports whether the running root file system is not yet confirmed.
func (m RootInstaller) OnTrial() (bool, error) {
	env, err := m.readEnv()
	return err == nil && env.Slot == m.Running && !env.Good, err
}

// recordRunning tells the station, in a file, which root file system runs, so that it can download a patch.
func (m RootInstaller) recordRunning() {
	var r Root
	b, err := vfs.ReadFile(m.fs(), filepath.Join(m.Boot, m.Running.String(), RootName), maxState)
	if err == nil && decode("root of the slot", b, maxState, &r) == nil {
		_ = vfs.WriteFileAtomic(m.dirFS(), filepath.Join(m.Dir, runningName), b, 0o644) // best effort
		m.recordReusable(r.SHA256)
	}
}

func isConfirm(name string) bool { return name == confirmName }

func (m RootInstaller) result(r RootResult) error {
	b, err := canonical(r)
	if err != nil {
		return err
	}
	return vfs.WriteFileAtomic(m.dirFS(), filepath.Join(m.Dir, resultName), b, 0o644)
}

func (m RootInstaller) drop(which func(string) bool) error {
	names, err := m.dirFS().ReadDir(m.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range slices.DeleteFunc(names, func(n string) bool { return !which(n) }) {
		err = errors.Join(err, m.dirFS().Remove(filepath.Join(m.Dir, name)))
	}
	return err
}
