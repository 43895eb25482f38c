//go:build e2e

package boottest

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/service/boot/disk"
	"tramxa/service/boot/grubenv"
)

// putFile writes a file to an image's boot partition.
func putFile(t *testing.T, img, name string, data []byte) {
	t.Helper()
	from := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(from, data, 0o600); err != nil {
		t.Fatal(err)
	}
	mtool(t, nil, "mcopy", "-o", "-i", boot(img), from, "::"+name)
}

// bootPartition is the boot partition of an image, as a disk.Device.
type bootPartition struct{ *os.File }

func (p bootPartition) ReadAt(b []byte, at int64) (int, error)  { return p.File.ReadAt(b, at+disk.MB) }
func (p bootPartition) WriteAt(b []byte, at int64) (int, error) { return p.File.WriteAt(b, at+disk.MB) }

// replaceLoader updates an image's loader to one whose menu lets the kernel log to the console,
// and erases the old BIOS core.
func replaceLoader(t *testing.T, img string) {
	t.Helper()
	var files []disk.File
	for _, name := range strings.Fields(string(mtool(t, nil, "mdir", "-/", "-b", "-i", boot(img), "::EFI"))) {
		if strings.HasSuffix(name, "/") {
			continue
		}
		data := mtool(t, nil, "mtype", "-i", boot(img), name)
		if strings.HasSuffix(name, ".cfg") {
			data = bytes.Replace(data, []byte("quiet loglevel=4"), []byte("earlyprintk=ttyS0"), 1)
		}
		files = append(files, disk.File{Path: strings.TrimPrefix(name, "::/"), Data: data})
	}
	f, err := os.OpenFile(img, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	code := make([]byte, disk.MB/2)
	if _, err := f.ReadAt(code, 0); err != nil {
		t.Fatal(err)
	}
	err = errors.Join(disk.WriteBootCode(f, code[:disk.Sector], code[disk.Sector:]), disk.ReplaceDir(bootPartition{f}, files, info.ModTime()))
	_, err2 := f.WriteAt(make([]byte, len(code)-disk.Sector), disk.Sector)
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
}

// TestEachFirmwareStartsTheKernel boots a USB drive with a replaced loader, a slot on trial and
// safe graphics, until the kernel's first messages.
//
//ci:image
func TestEachFirmwareStartsTheKernel(t *testing.T) {
	img, _ := image(t)
	for firmware, want := range map[string]string{
		"bios":       `SMBIOS \S+ present`,
		"uefi":       `Secure boot disabled`,
		"uefi32":     `efi: EFI v`,
		"secureboot": `Secure boot enabled`,
	} {
		t.Run(firmware, func(t *testing.T) {
			file := copyOf(t, img)
			replaceLoader(t, file)
			putFile(t, file, "grub/grubenv", grubenv.Env{Slot: grubenv.A, Tries: 3}.Marshal())
			putFile(t, file, "grub/graphics", bytes.Replace(grubenv.Empty(), []byte("\n###############"), []byte("\nsafe=nomodeset\n"), 1))
			v := start(t, PC{BootUSB: file, Firmware: firmware})
			if _, err := v.Await(`(?s)Command line: [^\n]* tramxa.slot=A nomodeset .*`+want, bootTimeout); err != nil {
				t.Fatal(err)
			}
			v.PowerOff()
			if strings.Contains(v.Console(), "error: ") {
				t.Errorf("got an error from the loader, want none:\n%s", v.Console())
			}
			if got, err := grubenv.Parse(mtool(t, nil, "mtype", "-i", boot(file), "::grub/grubenv")); err != nil || got.Tries != 2 {
				t.Errorf("got boot state %+v, %v, want 2 tries", got, err)
			}
		})
	}
}

// TestInstallUnderSecureBoot installs from a USB drive whose loader is older than its root's.
// The loader must be replaced, the firmware must get a boot entry, and the installed disk must
// boot under each firmware.
//
//ci:boots
func TestInstallUnderSecureBoot(t *testing.T) {
	img, key := image(t)
	if !long() {
		t.Skip("skipped: five starts; TRAMXA_LONG=1 runs it")
	}
	usb, internal, dir := copyOf(t, img), filepath.Join(t.TempDir(), "internal.img"), t.TempDir()
	putFile(t, usb, "tramxa/seed.toml", []byte("\ufeffversion = 1\r\nunattended = true\r\nerase_disk = \"only\"\r\n"))
	putFile(t, usb, disk.LoaderVersion, []byte("1\n1\n1\n"))
	if err := errors.Join(os.WriteFile(internal, nil, 0o600), os.Truncate(internal, 8<<30)); err != nil {
		t.Fatal(err)
	}
	v := start(t, PC{BootUSB: usb, Disks: []string{internal}, Firmware: "secureboot", Dir: dir, Key: key})
	if err := v.Wait(bootTimeout); err != nil {
		t.Fatal(err, v.Console())
	}
	want := mtool(t, nil, "mtype", "-i", boot(img), "::"+disk.LoaderVersion)
	for _, file := range []string{usb, internal} {
		if got := mtool(t, nil, "mtype", "-i", boot(file), "::"+disk.LoaderVersion); !bytes.Equal(got, want) {
			t.Errorf("%s: got loader version %q, want %q", filepath.Base(file), got, want)
		}
	}
	for _, firmware := range []string{"secureboot", "bios", "uefi32", "uefi"} {
		t.Run(firmware, func(t *testing.T) {
			v := start(t, PC{Disks: []string{internal}, Firmware: firmware, Dir: dir, Key: key})
			if _, err := v.Await(`tramxa: stage=setup`, bootTimeout); err != nil {
				t.Fatal(err)
			}
			if firmware == "secureboot" && !strings.Contains(v.Console(), `"tramxa" from HD(1,MBR`) {
				t.Errorf("got %.400q, want a boot from the entry tramxa", v.Console())
			}
		})
	}
}
