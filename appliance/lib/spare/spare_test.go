package spare

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/lib/vfs/crashfs"
)

func endsLine(b []byte) error {
	if !bytes.HasSuffix(b, []byte("\n")) {
		return errors.New("incomplete")
	}
	return nil
}

// TestExactFileNeverGoesBack mixes writes, writes of a version without copies, power cuts and damage.
// Healing must yield the content before the damage or nothing, and must succeed after a complete write.
func TestExactFileNeverGoesBack(t *testing.T) {
	for seed := range uint64(300) {
		rng, disk := rand.New(rand.NewPCG(seed, 1)), crashfs.New(crashfs.Options{Seed: seed})
		f := File{FS: disk, Name: "accounts.json", Verify: endsLine, Exact: true}
		for step := range 20 {
			content, released, cut := fmt.Appendf(nil, "%d\n", step), rng.IntN(3) == 0, rng.IntN(2) == 0
			if cut {
				disk.CutPowerAt(1 + rng.IntN(18))
			}
			if released {
				_ = vfs.WriteFileAtomic(disk, f.Name, content, 0o600)
			} else {
				_ = f.Write(content)
			}
			disk.Crash(rng)
			want, err := vfs.ReadFile(disk, f.Name, 100)
			if err != nil {
				continue
			}
			damaged := f
			damaged.FS = disk.Clone()
			if err := damaged.FS.Remove(f.Name); err != nil {
				t.Fatal(err)
			}
			healed, err := damaged.Heal()
			got, _ := vfs.ReadFile(damaged.FS, f.Name, 100)
			if err != nil || healed && !bytes.Equal(got, want) || !healed && !released && !cut {
				t.Fatalf("seed %d, step %d: got %q, %v, %v, want %q", seed, step, got, healed, err, want)
			}
		}
	}
}

func TestInterruptedHealIsRepeated(t *testing.T) {
	for cut := 1; cut < 8; cut++ {
		disk := crashfs.New(crashfs.Options{})
		f := File{FS: disk, Name: "accounts.json", Verify: endsLine, Exact: true}
		if err := errors.Join(f.Write([]byte("lan\n")), disk.Remove(f.Name)); err != nil {
			t.Fatal(err)
		}
		disk.CutPowerAt(cut)
		_, _ = f.Heal()
		disk.Crash(rand.New(rand.NewPCG(uint64(cut), 1)))
		_, err := f.Heal()
		if got, _ := vfs.ReadFile(disk, f.Name, 100); string(got) != "lan\n" {
			t.Errorf("power cut at call %d: got %q, %v, want the content", cut, got, err)
		}
	}
}
