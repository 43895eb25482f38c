package size

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"tramxa/appliance/lib/ctxtime"
	"tramxa/replication/replicationtest"
)

// reboot stops the first node, calls prepare with its directory, and measures the start and the first pages.
func (c *cluster) reboot(ctx context.Context, step string, prepare func(dir string) error) error {
	n := c.nodes[0]
	n.stop()
	if err := prepare(n.dir); err != nil {
		return err
	}
	var b browser
	return c.measureEach(step,
		action{"until logged in", func() (err error) {
			if err = c.run(n); err != nil {
				return err
			}
			return retry(ctx, func() (err error) { b, err = c.signIn(ctx); return err })
		}},
		action{"/", func() error { return b.open(ctx, "/") }},
		action{"/thong-ke", func() error { return b.open(ctx, "/thong-ke") }},
		action{"until idle", func() error { return cmp.Or(c.hub(ctx, "movers"), c.waitIdle(ctx)) }})
}

// update restarts the first node with derived files that it reads and then rejects, like those of another version.
func (c *cluster) update(ctx context.Context) error {
	return c.reboot(ctx, "update", func(dir string) error {
		names, err := filepath.Glob(filepath.Join(dir, "data", "derived", "*"))
		for _, name := range names {
			if info, failed := os.Stat(name); failed == nil {
				err = cmp.Or(err, os.Truncate(name, info.Size()-1))
			}
		}
		return err
	})
}

// nightly restarts the first node with overdue jobs, and waits for its check and snapshot.
func (c *cluster) nightly(ctx context.Context) error {
	began := time.Now()
	if err := c.reboot(ctx, "nightly", func(dir string) error { return MarkNightlyDone(dir, began.AddDate(0, 0, -2)) }); err != nil {
		return err
	}
	return c.measure("nightly", func(r *Row) error {
		r.What = "check and snapshot"
		return retry(ctx, func() error {
			runs, err := ReadJobRuns(c.nodes[0].dir)
			if run := runs["check"]; !run.Done || run.Began.Before(began) {
				return cmp.Or(err, errors.New("the nightly check has not ended"))
			}
			snapshots, err := filepath.Glob(filepath.Join(c.nodes[0].dir, "data", "snapshots", "*"))
			for _, dir := range snapshots {
				r.Bytes = max(r.Bytes, diskBytes(dir))
			}
			return err
		})
	})
}

func (c *cluster) idle(ctx context.Context) error {
	return c.measureEach("idle", action{"a minute", func() error { ctxtime.Sleep(ctx, time.Minute); return ctx.Err() }})
}

func (c *cluster) backup(ctx context.Context) error {
	to, err := os.MkdirTemp(c.Dir, "backup")
	if err == nil {
		to, err = filepath.Abs(to)
	}
	if err != nil {
		return err
	}
	defer os.RemoveAll(to)
	_ = c.hub(ctx, "backup", "code", "--ca", c.caFile()) // fails if an earlier run has made the code
	return c.measure("backup", func(r *Row) error {
		err := c.hub(ctx, "backup", "--to", to)
		r.What, r.Bytes = "with its test restore", diskBytes(to)
		return err
	})
}

// join adds a temporary node to the hub, and measures that node until it has derived everything.
func (c *cluster) join(ctx context.Context) error {
	id := fmt.Sprint("n", time.Now().Unix()) // a removed node's id cannot be used again
	n := &node{dir: filepath.Join(c.Dir, id)}
	defer os.RemoveAll(n.dir)
	at, err := freeAddresses(3)
	if err != nil {
		return err
	}
	peer := fmt.Sprintf("%s=%s,%s", id, at[0], at[1])
	args := []string{"hub", "init", "--dir", n.dir, "--id", id, "--ca", c.caFile(), "--page", at[2], "--peer", peer}
	for _, p := range c.nodes[0].Peers {
		args = append(args, "--peer", fmt.Sprintf("%s=%s,%s", p.ID, p.Raft, p.Link))
	}
	if _, err := c.command(ctx, args...); err != nil {
		return err
	}
	if err := c.run(n); err != nil {
		return err
	}
	defer n.stop()
	joined := &cluster{Options: c.Options, nodes: []*node{n}}
	err = joined.measureEach("join",
		action{"the new node, until it votes", func() error { return retry(ctx, func() error { return c.hub(ctx, "member", "add", peer) }) }},
		action{"the new node, until idle", func() error { return cmp.Or(joined.hub(ctx, "movers"), joined.waitIdle(ctx)) }})
	n.pid.Store(0) // a removed node may exit
	return errors.Join(err, c.hub(context.WithoutCancel(ctx), "member", "remove", id))
}

// freeAddresses returns n loopback addresses that are not in use.
func freeAddresses(n int) (at []string, err error) {
	for range n {
		l, err := replicationtest.Listen()
		if err != nil {
			return nil, err
		}
		defer l.Close()
		at = append(at, l.Addr().String())
	}
	return at, nil
}
