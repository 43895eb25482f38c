package firstrun

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/store"
	"tramxa/service/machine"
	"tramxa/service/node/recovery/stationbackup"
)

func putFile(t *testing.T, name, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestSetupReadsFilesFromDrive(t *testing.T) {
	f, usb := emptyPC(t), filepath.Join(t.TempDir(), "USB [1]") // a desktop names the mount point after the label
	t.Cleanup(func() { stationbackup.Volumes = machine.RemovableVolumes })
	stationbackup.Volumes = func(context.Context) ([]machine.Volume, error) {
		return []machine.Volume{{Dir: usb, Label: "USB"}}, nil
	}
	keys, err1 := store.NewKeys(9, 1, rand.Reader)
	keyFile, err2 := keys.Marshal()
	if err := errors.Join(err1, err2, os.MkdirAll(filepath.Dir(f.Key), 0o700)); err != nil {
		t.Fatal(err)
	}
	const seed = "version = 1\nstation = 7\nunit = \"23764\"\n"
	for name, text := range map[string]string{"seed.toml.txt": seed, "tramxa/station.key": string(keyFile), "other/seed.toml": seed,
		"broken.toml": seed + "hub =", "printer.toml": "paper = 'A4'"} {
		putFile(t, filepath.Join(usb, name), text)
	}
	var labels []string
	for _, file := range f.usbFiles(t.Context()) {
		labels = append(labels, filepath.ToSlash(file.Label.Vi))
	}
	if want := []string{"broken.toml (USB)", "printer.toml (USB)", "seed.toml.txt (USB)", "tramxa/station.key (USB)"}; !slices.Equal(labels, want) {
		t.Fatalf("got files %q, want %q", labels, want)
	}
	for name, want := range map[string]uint32{"seed.toml.txt": 7, "tramxa/station.key": 9} {
		if got, err := f.importUSBFile(t.Context(), filepath.Join(usb, name)); err != nil || got.Prefill.Station != want {
			t.Errorf("%s: got %+v and error %v, want station %d", name, got, err, want)
		}
	}
	if got, err := os.ReadFile(ImportedKeyFile(f.Process)); !bytes.Equal(got, keyFile) {
		t.Errorf("got %d bytes and error %v, want the drive's key file", len(got), err)
	}
	for name, want := range map[string]string{"broken.toml": "has an error", "printer.toml": "neither", "other/seed.toml": "cannot be read"} {
		if _, err := f.importUSBFile(t.Context(), filepath.Join(usb, name)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", name, err, want)
		}
	}
}

func TestSetupUsesOnlyValidListOfCommunes(t *testing.T) {
	t.Parallel()
	const list = "province_code,province,commune_code,kind,name\n52,Gia Lai,23764,Xã,Ia Grai\n"
	const builtIn = 3321
	for text, want := range map[string]int{list: 1, list + "52,Gia Lai,x,Xã,Ia Hrung\n": builtIn, "a,b\n1,2\n": builtIn, "": builtIn} {
		f := emptyPC(t)
		if text != "" {
			putFile(t, filepath.Join(string(f.Base), unitsFile), text)
		}
		units, err := f.units()
		if err != nil {
			t.Fatal(err)
		}
		if got := units.Len(); got != want {
			t.Errorf("%q: got %d communes, want %d", text, got, want)
		}
	}
}
