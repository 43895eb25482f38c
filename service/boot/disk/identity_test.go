package disk_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"tramxa/service/boot/disk"
)

func TestTakeID(t *testing.T) {
	image, code := layout(t), []byte("boot code")
	write := func(volumeID uint32) *os.File {
		f, err := os.Create(filepath.Join(t.TempDir(), "drive"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		first := image.Marshal(code)
		_, err = f.Write(first[:])
		_, err2 := disk.FAT{Size: 160 * disk.MB, ID: volumeID, Label: "TRAMBOOT", Time: when}.Write(f, disk.MB)
		if err := errors.Join(err, err2); err != nil {
			t.Fatal(err)
		}
		return f
	}
	boot := func(f *os.File) uint32 {
		var first [disk.Sector]byte
		err := disk.TakeID(f)
		_, err2 := f.ReadAt(first[:], 0)
		got, err3 := disk.Parse(first[:])
		if err := errors.Join(err, err2, err3); err != nil || got.Parts != image.Parts || first != got.Marshal(code) {
			t.Fatalf("got sector %x, %v; want the image's but for the ID", first, err)
		}
		return got.ID
	}
	used, spare := write(1), write(1)
	if err := disk.TakeID(&cutDevice{File: used, unsaved: map[int64][]byte{}}); !errors.Is(err, errCut) {
		t.Fatalf("got %v, want a power cut", err)
	}
	id := boot(used)
	if other := boot(spare); id == image.ID || other == image.ID || id == other {
		t.Errorf("got IDs %x and %x from the image's %x, want three different ones", id, other, image.ID)
	}
	if got := boot(used); got != id {
		t.Errorf("second boot: got ID %x, want %x", got, id)
	}
	if got := boot(write(image.ID ^ 0x54524158)); got != image.ID { // as released installers write it
		t.Errorf("installed disk: got ID %x, want %x", got, image.ID)
	}
}
