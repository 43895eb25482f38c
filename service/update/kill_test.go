package update_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"tramxa/service/update"
)

const churnEnv = "TRAMXA_TEST_CHURN" // the directory to churn in

func TestMain(m *testing.M) {
	if dir := os.Getenv(churnEnv); dir != "" {
		if err := churn(dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// churn stages, starts, confirms, fails and rolls back in an endless loop. It uses the next new
// bundle (2.tramup and up) in dir.
func churn(dir string) error {
	p, err := reopen(dir)
	if err != nil {
		return err
	}
	ctx := context.Background()
	for n := 2; ; n++ {
		s, err := update.Open(p)
		if err != nil {
			return err
		}
		b, closer, err := update.OpenBundleFile(filepath.Join(dir, fmt.Sprintf("v%d.tramup", n)), *p.Trust)
		if errors.Is(err, os.ErrNotExist) {
			n = 1
			continue
		}
		if err != nil {
			return err
		}
		err = s.StageBundle(ctx, b, update.InstallOptions{Manual: true, Again: true})
		closer.Close()
		if no := update.AsRefusal(err); no != nil && (no.Reason == update.ReasonDisk || no.Reason == update.ReasonDamaged) || err != nil && no == nil {
			return err
		}
		prog, err := s.Next(ctx)
		if err != nil {
			return err
		}
		switch {
		case prog.Trial && n%4 == 3:
			err = errors.Join(s.Failed(prog, "bad"), s.Failed(prog, "bad"))
		case prog.Trial:
			err = s.Confirmed(prog)
		}
		if err != nil {
			return err
		}
		if err := s.Rollback(); err != nil && update.AsRefusal(err) == nil {
			return err
		}
	}
}

// reopen reads the options that TestKilledAnywhere prepared for its child processes.
func reopen(dir string) (update.Options, error) {
	b, err := os.ReadFile(filepath.Join(dir, "keys.json"))
	if err != nil {
		return update.Options{}, err
	}
	set, err := update.ParseKeySet(b)
	if err != nil {
		return update.Options{}, err
	}
	path := filepath.Join(dir, "factory")
	sum, size, err := update.HashFile(path)
	trust := update.NewTrust(set)
	return update.Options{Dir: filepath.Join(dir, "app"), Trust: &trust,
		Self: update.Build{Version: "v1", Sequence: 1, System: update.CurrentPlatform(), SHA256: sum, Size: size, Formats: update.ThisFormats, Path: path}}, err
}
