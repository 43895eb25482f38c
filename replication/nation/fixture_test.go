//go:build e2e

package nation_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tramxa/replication/nation"
	"tramxa/replication/postgres"
	"tramxa/replication/postgres/pgtemp"
)

// The tests share one server. A worker is another database on it.
var (
	server    *pgtemp.Server
	databases atomic.Int32
	start     = sync.OnceValue(func() (err error) {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
		defer cancel()
		server, err = pgtemp.Start(ctx, pgtemp.Options{Passwords: true, Settings: []string{"fsync=off", "log_statement=ddl"}})
		return err
	})
)

func TestMain(m *testing.M) {
	m.Run()
	if server != nil {
		if err := server.Stop(); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newDatabase returns the administrator's URL of an empty database.
func newDatabase(t *testing.T) string {
	t.Helper()
	if errors.Is(start(), pgtemp.ErrNotInstalled) {
		t.Skip("skipped:", pgtemp.ErrNotInstalled)
	}
	must(t, start())
	name := fmt.Sprint("db", databases.Add(1))
	ask(t, server.URL("postgres"), "CREATE DATABASE "+name)
	return server.URL(name)
}

// try runs statements on a new connection and returns all values that they select, separated by spaces.
func try(t *testing.T, url, sql string) (string, error) {
	config, err := postgres.Config(url, "test")
	must(t, err)
	c, err := postgres.Connect(t.Context(), config)
	if err != nil {
		return "", err
	}
	defer c.Close()
	results, err := c.Exec(t.Context(), sql).ReadAll()
	var values []string
	for _, r := range results {
		for _, row := range r.Rows {
			for _, v := range row {
				values = append(values, string(v))
			}
		}
	}
	return strings.Join(values, " "), err
}

func ask(t *testing.T, url, sql string) string {
	t.Helper()
	got, err := try(t, url, sql)
	must(t, err)
	return got
}

// A country is a national database and the feed URLs that Init has issued.
type country struct {
	t     *testing.T
	admin string
	urls  map[string]string
	last  nation.InitResult
}

func newCountry(t *testing.T) *country {
	return &country{t: t, admin: newDatabase(t), urls: make(map[string]string)}
}

const nodePassword = "NODEPASSWORD"

func (c *country) deliver(code, url string) error {
	c.urls[code] = url
	return nil
}

func (c *country) tryInit(o nation.InitOptions) (err error) {
	o.URL, o.NodePassword = c.admin, nodePassword
	if o.Deliver == nil {
		o.Deliver = c.deliver
	}
	c.last, err = nation.Init(c.t.Context(), o)
	return err
}

func (c *country) init(o nation.InitOptions) *nation.Store {
	c.t.Helper()
	must(c.t, c.tryInit(o))
	s, err := nation.Open(c.last.NodeURL)
	must(c.t, err)
	c.t.Cleanup(s.Close)
	return s
}

func on(url, provinces string) []nation.Worker {
	return []nation.Worker{{URL: url, Provinces: strings.Fields(provinces)}}
}
