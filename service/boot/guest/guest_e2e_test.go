//go:build e2e

package guest

import (
	"context"
	"os"
	"testing"
	"time"

	"tramxa/service/boot/disk"
)

// TestInterruptedInstallCanBeRepeated checks that an interruption at any step leaves an
// unbootable disk that a second attempt accepts.
func TestInterruptedInstallCanBeRepeated(t *testing.T) {
	needs(t, "mke2fs")
	img, boot, _ := stick(t)
	const size = int64(3) << 30
	target := dirty(t, size)
	for _, cut := range []int{0, 2} {
		ctx, cancel := context.WithCancel(t.Context())
		n := 0
		j := Job{Source: img, Target: target, Boot: boot, ID: 0x22, Size: size, Now: time.Now(),
			Progress: func(string, int64, int64) { n++; stopAt(n, cut, cancel) },
			Fill:     func(context.Context, int64, int64) error { n++; stopAt(n, cut, cancel); return nil }}
		err := j.Install(ctx)
		cancel()
		f, oerr := os.Open(target)
		if oerr != nil {
			t.Fatal(oerr)
		}
		first := make([]byte, disk.Sector)
		if _, err := f.ReadAt(first, 0); err != nil {
			t.Fatal(err)
		}
		if err != nil && (holdsTramxa(f) || first[0] != 0 || first[510] != 0) {
			t.Errorf("cut %d: the disk looks finished", cut)
		}
		_ = f.Close()
	}
	j := Job{Source: img, Target: target, Boot: boot, ID: 0x23, Size: size, Now: time.Now()}
	if err := j.Install(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func stopAt(n, cut int, cancel func()) {
	if n > cut {
		cancel()
	}
}
