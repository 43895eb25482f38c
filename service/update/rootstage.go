package update

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/vfs"
)

// StageRoot copies a bundle's root file system to the directory that the privileged installer reads. It
// checks only the release and the free space; [RootInstaller.Apply] verifies everything again.
func (s *Store) StageRoot(ctx context.Context, b *Bundle, system string) error {
	parts, err := rootParts(b.Release, system, Hash{})
	if err != nil {
		return err
	}
	return s.stageRoot(ctx, b.Release, parts, func(p Part) (io.ReadCloser, error) {
		r, err := b.OpenPart(p.SHA256)
		return io.NopCloser(r), err
	})
}

// CheckRootSize returns a *Refusal if the release's root for system is larger than a root slot of
// the given size in bytes. A size of 0 is unknown and passes; [RootInstaller.Apply] checks again.
func (r Release) CheckRootSize(system string, slot int64) error {
	if f, _ := r.File(system, KindRoot); slot > 0 && f.Size > slot {
		return refuse(ReasonDisk, i18n.Sprintf(
			"Hệ điều hành mới (%s) không vừa ngăn %s của máy này nên chưa được cập nhật. Hãy khởi động từ USB mới và chọn “Cài vào máy này”.",
			"the new system (%s) does not fit this machine's slot of %s and was skipped; boot from a new USB drive and choose “Install on this PC”",
			bytesText(f.Size), bytesText(slot)))
	}
	return nil
}

// RootPartsToDownload returns the files needed to update the bootable image: the root file system, as a
// patch if possible, and the kernel and initrd if they have changed. After a failed attempt to install r it
// returns all three in full, because the running ones may be damaged.
func (s *Store) RootPartsToDownload(r Release, system string) ([]Part, error) {
	s.dropDownloads(rootPartSuffix, r.Parts())
	if last, _ := s.RootResult(); last.Sequence == r.Sequence && last.Outcome == OutcomeFailed {
		return rootParts(r, system, Hash{})
	}
	running, err := s.RunningRoot()
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.o.Log.Warn("the running root is not known", "err", err)
	}
	parts, err := rootParts(r, system, running.SHA256)
	have := s.reusable(running.SHA256)
	return slices.DeleteFunc(parts, func(p Part) bool {
		f, _ := r.File(system, p.Kind)
		return f.SHA256 == have[p.Kind]
	}), err
}

// StageDownloadedRoot is like [Store.StageRoot] but copies the downloaded files.
func (s *Store) StageDownloadedRoot(ctx context.Context, r Release, system string) error {
	parts, err := s.RootPartsToDownload(r, system)
	if err != nil {
		return err
	}
	return s.stageRoot(ctx, r, parts, s.openIncoming)
}

func (s *Store) stageRoot(ctx context.Context, r Release, parts []Part, open PartOpener) error {
	unlock, err := s.big.lock()
	if err != nil {
		return err
	}
	defer unlock()
	need := int64(0)
	for _, p := range parts {
		need += p.Size
	}
	free, err := s.fs.Free(s.o.Dir)
	if err != nil {
		return err
	}
	if free < uint64(need+margin) {
		return errDiskFull(need+margin, int64(free))
	}
	dir := s.path("root")
	if err := s.fs.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	s.sweep("root", isStagedFile)
	for _, p := range parts {
		if err := s.copyPart(ctx, open, p, filepath.Join(dir, p.SHA256.String()+partSuffix)); err != nil {
			s.sweep("root", isStagedFile)
			return s.stageError(err)
		}
	}
	for name, doc := range map[string][]byte{manifestName: r.manifest, signaturesName: r.signatures} {
		if err := vfs.WriteFileAtomic(s.fs, filepath.Join(dir, name), doc, 0o644); err != nil {
			return s.stageError(err)
		}
	}
	doc, err := canonical(pendingRoot{rootFormat, 1, r.Sequence})
	if err != nil {
		return err
	}
	if err := vfs.WriteFileAtomic(s.fs, filepath.Join(dir, pendingName), doc, 0o644); err != nil {
		return s.stageError(err)
	}
	s.dropDownloads(rootPartSuffix, nil)
	return nil
}

// isStagedFile reports whether a file in the staging directory root/ belongs to a single update.
func isStagedFile(name string) bool {
	return name != resultName && name != runningName && name != reusableName
}

func (s *Store) copyPart(ctx context.Context, open PartOpener, p Part, to string) error {
	r, err := open(p)
	if err != nil {
		return err
	}
	defer r.Close()
	return s.writeFile(to, 0o644, func(w io.Writer) error {
		counted := &counter{r: &contextReader{ctx, r}}
		got, n, err := hashOf(io.TeeReader(counted, w))
		switch {
		case counted.err != nil:
			return &BundleReadError{counted.err}
		case err == nil && (got != p.SHA256 || n != p.Size):
			return fmt.Errorf("%w: release file %s was altered", ErrFormat, p.SHA256.Short())
		}
		return err
	})
}

// rootParts selects a release's kernel, initrd and root file system, the last as a patch if possible.
func rootParts(r Release, system string, running Hash) ([]Part, error) {
	var parts []Part
	for _, kind := range []string{KindRoot, KindKernel, KindInitrd} {
		f, ok := r.File(system, kind)
		if !ok {
			return nil, refuse(ReasonSystem, i18n.Sprintf(
				"Gói này không có hệ điều hành cho máy này (%[2]s). Không có gì bị thay đổi.",
				"the bundle has no %[1]s for %[2]s; nothing was changed; get the bundle of the image", kind, system))
		}
		p := f.Packings[0]
		for _, q := range f.usable()[1:] {
			if kind == KindRoot && q.From == running {
				p = q
			}
		}
		parts = append(parts, Part{SHA256: p.SHA256, Size: p.Size, System: system, Kind: kind, Encoding: p.Encoding, From: p.From})
	}
	return parts, nil
}

// ErrRootBusy means that a root is being written, or waits for its first boot or its confirmation.
var ErrRootBusy error = refuse(ReasonTrying, i18n.Text{
	Vi: "Lần cập nhật hệ điều hành trước chưa xong. Khởi động lại máy, đợi năm phút rồi làm lại.",
	En: "the last update of the system is unfinished; restart the computer, wait five minutes and try again"})

// requested reports whether the installer has yet to finish the request in the named file.
func (s *Store) requested(name string) bool {
	_, err := s.fs.Stat(s.path("root", name))
	return err == nil
}

// CheckRootIdle returns ErrRootBusy if the installer would refuse another root.
func (s *Store) CheckRootIdle() error {
	busy := s.requested(pendingName) || s.requested(confirmName)
	running, _ := s.RunningRoot()
	if last, _ := s.RootResult(); busy || last.Outcome == OutcomeStaged && last.Sequence > running.Sequence {
		return ErrRootBusy
	}
	return nil
}

// RootSequence returns the release of the root that is being written, or else of the running one.
func (s *Store) RootSequence() uint64 {
	var pending pendingRoot
	if b, err := vfs.ReadFile(s.fs, s.path("root", pendingName), maxState); err == nil && decode("pending root", b, maxState, &pending) == nil {
		return pending.Sequence
	}
	if running, err := s.RunningRoot(); err == nil {
		return running.Sequence
	}
	if st, err := s.State(); err == nil {
		return st.Factory.Sequence // the launcher is part of the root
	}
	return 0
}

// RequestRootConfirm asks the privileged installer to mark the running root file system as good.
func (s *Store) RequestRootConfirm() error {
	// In released roots, a confirmation makes the boot partition read-only while an update writes to it.
	if s.requested(pendingName) {
		return ErrRootBusy
	}
	if err := s.fs.MkdirAll(s.path("root"), 0o755); err != nil {
		return err
	}
	return vfs.WriteFileAtomic(s.fs, s.path("root", confirmName), []byte("good\n"), 0o644)
}

// WithdrawRootConfirm removes a request that the installer has refused. The installers of 0.4.0 and
// earlier leave it, and it would confirm the next root at boot, without a trial.
func (s *Store) WithdrawRootConfirm() { s.sweep("root", isConfirm) }

// QueueRootReport queues the result of the last root file system update, if any, for the hub, once.
// A root that waits for a reboot is not reported: that would replace the program's confirmation at
// the hub and hold up the rollout.
func (s *Store) QueueRootReport() error {
	if s.requested(pendingName) {
		return nil
	}
	r, err := s.RootResult()
	if errors.Is(err, fs.ErrNotExist) || r.Outcome == OutcomeStaged {
		return nil
	}
	if err != nil {
		return err
	}
	return s.do(RootUpdated{r})
}

// RunningRoot describes the running root file system, or returns fs.ErrNotExist if it was not recorded.
func (s *Store) RunningRoot() (Root, error) {
	var r Root
	b, err := vfs.ReadFile(s.fs, s.path("root", runningName), maxState)
	if err == nil {
		err = decode("running root", b, maxState, &r)
	}
	return r, err
}

// RootResult returns the result of the last root file system update, or fs.ErrNotExist if there was none.
func (s *Store) RootResult() (RootResult, error) {
	var r RootResult
	b, err := vfs.ReadFile(s.fs, s.path("root", resultName), maxState)
	if err == nil {
		err = decode("result of a root update", b, maxState, &r)
	}
	return r, err
}
