package update

import (
	"errors"
	"io"
	"strings"
	"syscall"
	"testing"
)

func TestFailedRootStageLeavesNothing(t *testing.T) {
	m := newMaker(t)
	pc := newImagePC(t, m)
	s, b := pc.store(), m.imageRelease(2).open(t, pc.trust)
	parts, err := s.RootPartsToDownload(b.Release, imageSystem)
	must(t, err)
	stageWithLast := func(last io.Reader) error {
		left := len(parts)
		err := s.stageRoot(t.Context(), b.Release, parts, partsOf(b, func(r io.Reader) io.Reader {
			if left--; left == 0 {
				return last
			}
			return r
		}))
		if names, _ := pc.disk.ReadDir(s.path("root")); len(names) != 0 {
			t.Errorf("after %v: got the staged files %q, want none", err, names)
		}
		return err
	}
	refused(t, stageWithLast(failing{syscall.EIO}), ReasonSource)
	refused(t, stageWithLast(strings.NewReader("other bytes")), ReasonDamaged)
	refused(t, s.StageRoot(t.Context(), b, "image/arm64"), ReasonSystem)
	pc.disk.SetQuota(1 << 20)
	refused(t, s.StageRoot(t.Context(), b, imageSystem), ReasonDisk)

	pc.disk.SetQuota(1 << 40)
	must(t, s.StageRoot(t.Context(), b, imageSystem))
	if err := s.CheckRootIdle(); !errors.Is(err, ErrRootBusy) {
		t.Errorf("with a staged root: got %v, want %v", err, ErrRootBusy)
	}
}
