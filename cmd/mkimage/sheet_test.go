package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/images"
	"tramxa/service/boot/disk"
	"tramxa/service/seed"
)

// releaseImage writes a small image with the given seed as a release has it, and returns its directory.
func releaseImage(t *testing.T, seedText string) string {
	t.Helper()
	table, err := disk.Layout(1, disk.Sizes{Boot: 130, Root: 32, Data: 16})
	if err != nil {
		t.Fatal(err)
	}
	img, mbr := make([]byte, disk.MB), table.Marshal(nil)
	copy(img, mbr[:])
	seedText = "# tramxa seed, version 1. See docs: what the station should know before its first start.\r\n" + seedText
	img = append(img, seedText+strings.Repeat("\n", images.SeedSize-len(seedText))...)
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err1 := w.Write(img)
	manifest, err2 := json.Marshal(images.Manifest{Version: images.ManifestVersion, Name: "pc", SeedAt: disk.MB, SeedSize: images.SeedSize})
	if err := errors.Join(err1, err2, w.Close()); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, filepath.Join(dir, "pc.img.gz"), compressed.String())
	write(t, filepath.Join(dir, "pc.manifest.json"), string(manifest))
	return dir
}

func TestSheetFromRelease(t *testing.T) {
	sheet := write(t, filepath.Join(t.TempDir(), "communes.csv"), "station,unit,language\n7,23764,\n8,23767,vi\n")
	for seedText, language := range map[string]string{"": "", "version = 1\r\nlanguage = 'en'\r\n": "en"} {
		out := t.TempDir()
		try(t, "sheet", releaseImage(t, seedText), sheet, "--out", out)
		for name, want := range map[string]seed.Seed{
			"tramxa-7-23764.img": {Station: 7, Language: language},
			"tramxa-8-23767.img": {Station: 8, Language: "vi"},
		} {
			img, err := os.ReadFile(filepath.Join(out, name))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := seed.Parse(img[disk.MB:]); err != nil || got.Station != want.Station || got.Language != want.Language {
				t.Errorf("%s: got %+v and error %v, want %+v", name, got, err, want)
			}
		}
		if files, err := os.ReadDir(out); err != nil || len(files) != 2 {
			t.Errorf("got files %v and error %v, want two images", files, err)
		}
	}
	dir, out := releaseImage(t, ""), t.TempDir()
	refused(t, 1, "image-screen", "sheet", out, sheet, "--out", out)
	refused(t, 2, "goes with a plan", "sheet", dir, sheet, "--out", out, "--image", dir)
	write(t, filepath.Join(dir, "pc.img.gz"), "damaged")
	refused(t, 1, "decompress", "sheet", dir, sheet, "--out", out)
}
