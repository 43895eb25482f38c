// Package program has the forms of routes and JSON that TestRead expects.
package program

import "time"

type common struct {
	At time.Time `json:"at"`
}

type status struct {
	common
	Trusted bool                  `json:"trusted,omitempty"`
	Rows    []struct{ Count int } `json:"rows"`
	Next    *status               `json:"next"`
	Secret  string                `json:"-"`
}

func output() any {
	out := map[string]any{"seconds": 1.5}
	out["key"] = []byte{}
	return out
}

const root = "/ho"

func Handle(pattern string, handler any) {}

func get[T any](path string, handler T) { Handle("GET "+path, handler) }

func routes() {
	Handle("/live", nil)
	Handle("POST "+root+"/{id}", nil)
	for _, format := range []string{"csv", "pdf"} {
		get(root+"."+format, output)
	}
}
