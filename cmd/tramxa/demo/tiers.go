package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/replication/postgres/pgtemp"
	"tramxa/service/node/nationnode"
	"tramxa/service/node/process/cliout"
)

// Tiers is a demo with district servers, a nation, or both.
type Tiers struct {
	Options   Options
	Provinces []*Province
	Nation    *nationnode.Node // nil without Options.Provinces
	Postgres  *pgtemp.Server

	out     io.Writer
	started time.Time
	matched matchResult
}

// NewTiers returns a demo that has not started. It writes progress to out.
func NewTiers(o Options, out io.Writer) *Tiers {
	return &Tiers{Options: o, out: out, started: time.Now()}
}

func runTiers(ctx context.Context, o Options, std cliout.Stdio, asJSON bool) (err error) {
	t := NewTiers(o, std.Err)
	defer func() { err = errors.Join(err, t.Close()) }()
	err = t.Start(ctx)
	switch {
	case o.Once && err == nil:
		return t.PrintResult(ctx, std.Out, asJSON)
	case o.Once:
		return err
	case err == nil:
		<-ctx.Done()
	}
	return ignoreCancel(ctx, err)
}

// Start starts all levels and prints their addresses. It returns when each level has the stations' data.
// The caller must call Close, even after an error.
func (t *Tiers) Start(ctx context.Context) (err error) {
	if t.Options.Provinces > 0 {
		if err := t.startPostgres(ctx); err != nil {
			return err
		}
	}
	if t.Options.Dir, err = newRunDir(t.Options.Dir); err != nil {
		return err
	}
	t.generate()
	for _, p := range t.Provinces {
		if err := p.Start(ctx); err != nil {
			return err
		}
	}
	if t.Options.Provinces > 0 {
		if err := t.plantMoves(ctx); err != nil {
			return err
		}
		if err := t.startNation(ctx); err != nil {
			return err
		}
	}
	for _, p := range t.Provinces {
		if err := p.Serve(ctx); err != nil {
			return err
		}
	}
	if t.Nation != nil {
		t.showNation()
	}
	t.Provinces[0].showLogin()
	return nil
}

// newRunDir creates the first of dir/run-1, dir/run-2 … that does not exist. The nation's database is
// temporary and all ports change, so a demo cannot continue an earlier run.
func newRunDir(dir string) (string, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	for n := 1; ; n++ {
		run := filepath.Join(dir, fmt.Sprint("run-", n))
		if err := os.Mkdir(run, 0o700); !errors.Is(err, fs.ErrExist) {
			return run, err
		}
	}
}

// generate creates the provinces' data. Only the first province gets the addresses in the options.
func (t *Tiers) generate() {
	for i := range cmp.Or(t.Options.Provinces, 1) {
		p := &Province{Demo: New(t.Options, t.out), tiers: t}
		if i > 0 {
			p.Options.Page, p.Options.HubPage = anyPort, anyPort
		}
		if t.Options.Provinces > 0 {
			p.real, p.hubSize = &realProvinces[i], 1
			p.Options.Dir, p.Options.Seed = filepath.Join(t.Options.Dir, "province-"+p.real.code), t.Options.Seed+int64(i)
		}
		p.generate()
		t.Provinces = append(t.Provinces, p)
	}
}

// Close stops all levels and removes the database.
func (t *Tiers) Close() error {
	var errs []error
	for _, p := range slices.Backward(t.Provinces) {
		errs = append(errs, p.Close())
	}
	if t.Nation != nil {
		t.Nation.Close()
	}
	if t.Postgres != nil {
		errs = append(errs, t.Postgres.Stop())
	}
	return errors.Join(errs...)
}

// waitFor calls done until it returns nil. After a timeout it returns done's last error.
func waitFor(ctx context.Context, done func() error) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		err := done()
		if err == nil {
			return nil
		}
		if !ctxtime.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}
