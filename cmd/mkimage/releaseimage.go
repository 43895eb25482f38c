package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"tramxa/images"
	"tramxa/images/pack"
	"tramxa/service/update"
)

// imageDirs names, for each kind of root, the directory of a release that holds its bootable image
// and its files. Later releases compute patches from them.
var imageDirs = map[string]string{update.SmallRoot: "image", update.ScreenRoot: "image-screen"}

// imageTarget is the platform of bootable images.
var imageTarget = pack.Target{OS: "linux", Arch: "amd64"}

func (r *release) readPlan() (images.Plan, error) {
	return images.ReadReleasePlan(r.plan, images.ReleaseInfo{
		Version: r.version.String(), At: r.at, Sequence: r.sequence, Program: r.program(imageTarget)})
}

// image builds the bootable image with the release's binary. If the plan has a screen, it also
// builds the image without one, whose root the machines with small slots need.
func (r *release) image(ctx context.Context) error {
	if r.plan == "" {
		return nil
	}
	p, err := r.readPlan()
	if err != nil {
		return err
	}
	if p.Screen {
		if err := r.buildImage(ctx, p, imageDirs[update.ScreenRoot]); err != nil {
			return err
		}
		p.Screen, p.Name = false, p.Name+"-small"
	}
	return r.buildImage(ctx, p, imageDirs[update.SmallRoot])
}

// buildImage builds one image in imageDir. Only the compressed images are kept.
func (r *release) buildImage(ctx context.Context, p images.Plan, imageDir string) error {
	if err := os.Mkdir(r.path(imageDir), 0o755); err != nil {
		return err
	}
	log, err := os.CreateTemp("", "mkimage-*.log")
	if err != nil {
		return err
	}
	defer os.Remove(log.Name())
	defer log.Close()
	progress := func(step string) { fmt.Fprintf(r.stdout, "%s: %s\n", imageDir, step) }
	if _, err := images.BuildDisk(ctx, p, images.Options{Out: r.path(imageDir), Log: log, Progress: progress}); err != nil {
		return err
	}
	for _, name := range []string{p.Name + ".img", pack.SumsFile} {
		if err := os.Remove(r.path(imageDir, name)); err != nil {
			return err
		}
	}
	return errors.Join(r.printSize(filepath.Join(imageDir, p.Name+".img.gz")), r.printSize(filepath.Join(imageDir, images.RootFile)))
}

// rootFiles returns a platform's root file system, kernel and initrd for the update bundle, or nil
// if the release has no such image.
func (r *release) rootFiles(system string) []update.DraftFile {
	imageDir := imageDirs[system]
	if _, err := os.Stat(r.path(imageDir)); err != nil {
		return nil
	}
	var list []update.DraftFile
	for _, f := range []struct{ kind, name string }{
		{update.KindRoot, images.RootFile}, {update.KindKernel, images.KernelFile}, {update.KindInitrd, images.RamdiskFile},
	} {
		d := update.DraftFile{System: system, Kind: f.kind, Path: r.path(imageDir, f.name)}
		for _, dir := range r.older {
			old := filepath.Join(dir, imageDir, f.name)
			if _, err := os.Stat(old); f.kind == update.KindRoot && err == nil { // an older release may have had no image
				d.Older = append(d.Older, old)
			}
		}
		list = append(list, d)
	}
	return list
}
