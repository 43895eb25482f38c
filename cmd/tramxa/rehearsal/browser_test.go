//go:build e2e

package rehearsal_test

import (
	"testing"

	web "tramxa/cmd/internal/browser"
)

// A browser is a session that belongs to a test.
type browser struct {
	*web.Browser
	t testing.TB
}

func newBrowser(t testing.TB, addr string) *browser { return &browser{web.New(t, addr), t} }

type matcher = web.Matcher

var (
	tag, attr, says = web.Tag, web.Attr, web.Says
	get, textOf     = web.Get, web.TextOf
	findAll, fields = web.FindAll, web.Fields
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
