package main

import (
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/internal/cli"
	"tramxa/images"
	"tramxa/service/seed"
)

func sheetCommand(out io.Writer) *cobra.Command {
	cmd, f := cli.New("sheet DIR|PLAN.toml SHEET.csv", "Write one image per commune in the sheet",
		"dist/0.7.0/image-screen communes.csv --out dist/usb", "images/plans/pc.toml communes.csv --out dist")
	cmd.Long = "DIR is a release's image-screen or image directory.\n" + planHelp
	dir := required(cmd, "out", "output directory")
	built := f.String("image", "", "with a plan: directory of the base image, which is built if missing (default: --out)")
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		if info, err := os.Stat(args[0]); err != nil || !info.IsDir() {
			return sheetFromPlan(ctx, args[0], cmp.Or(*built, *dir), args[1], *dir, out)
		}
		if *built != "" {
			return fmt.Errorf("%w: --image goes with a plan, not with a directory", errUsage)
		}
		return sheetFromRelease(ctx, args[0], args[1], *dir, out)
	})
}

// sheetFromPlan uses the plan's image in imageDir, and builds it if it is missing.
func sheetFromPlan(ctx context.Context, plan, imageDir, sheet, dir string, out io.Writer) error {
	p, err := images.ReadPlan(plan)
	if err != nil {
		return err
	}
	seeds, err := readSheet(sheet, p.Seed)
	if err != nil {
		return err
	}
	manifest := filepath.Join(imageDir, p.Name+".manifest.json")
	if _, err := os.Stat(manifest); os.IsNotExist(err) {
		if err := buildDisk(ctx, plan, imageDir, out); err != nil {
			return err
		}
	}
	m, err := images.ReadManifest(manifest)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return writeUSBImages(ctx, imageDir, m, seeds, dir, out)
}

// sheetFromRelease uses the compressed image in imageDir. The image's own seed fills empty cells.
func sheetFromRelease(ctx context.Context, imageDir, sheet, dir string, out io.Writer) error {
	manifests, _ := fs.Glob(os.DirFS(imageDir), "*.manifest.json") // the pattern is valid
	if len(manifests) != 1 {
		return hint.Wrap(fmt.Errorf("%s has %d images, want one", imageDir, len(manifests)), "name a release's image-screen or image directory")
	}
	m, err := images.ReadManifest(filepath.Join(imageDir, manifests[0]))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	temp, err := os.MkdirTemp(dir, ".image-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	img := filepath.Join(temp, m.Name+".img")
	if err := gunzip(img, filepath.Join(imageDir, m.Name+".img.gz")); err != nil {
		return err
	}
	base, err := imageSeed(img, m)
	if err != nil {
		return err
	}
	seeds, err := readSheet(sheet, &base)
	if err != nil {
		return err
	}
	return writeUSBImages(ctx, temp, m, seeds, dir, out)
}

func gunzip(dst, src string) error {
	f, err := os.Open(src)
	if err != nil {
		return err
	}
	defer f.Close()
	r, err := gzip.NewReader(f)
	if err == nil {
		err = vfs.WriteOutput(dst, 0o644, func(w io.Writer) error { _, err := io.Copy(w, r); return err })
	}
	if err != nil {
		return fmt.Errorf("decompress %s: %w", src, err)
	}
	return nil
}

// imageSeed returns the seed in the image file img. It is zero if the plan had none.
func imageSeed(img string, m images.Manifest) (s seed.Seed, err error) {
	f, err := os.Open(img)
	if err != nil {
		return s, err
	}
	defer f.Close()
	b := make([]byte, m.SeedSize)
	if _, err = f.ReadAt(b, m.SeedAt); err == nil {
		err = seed.DecodeStrict(b, &s)
	}
	if err != nil {
		return s, fmt.Errorf("read the seed of %s: %w", m.Name, err)
	}
	return s, nil
}

func readSheet(name string, base *seed.Seed) ([]seed.Seed, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return images.ReadSheet(f, base)
}

// writeUSBImages writes a copy of the image in imageDir to dir for each seed, and prints its name.
func writeUSBImages(ctx context.Context, imageDir string, m images.Manifest, seeds []seed.Seed, dir string, out io.Writer) error {
	for _, s := range seeds {
		if err := ctx.Err(); err != nil {
			return err
		}
		name := filepath.Join(dir, images.USBImageName(s))
		if err := images.WriteUSBImage(imageDir, m, s, name); err != nil {
			return err
		}
		fmt.Fprintln(out, name)
	}
	return nil
}
