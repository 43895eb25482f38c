package population

import (
	"bytes"
	"encoding/json"
	"slices"
	"unicode/utf8"
)

// Limits on the JSON form of one entry.
const (
	MaxJSON      = 1 << 20 // bytes
	maxJSONDepth = 8
)

// node is a fully parsed JSON value, so that the fields of an entry can be read in encoding order.
type node struct {
	kind  byte // '{', '[', '"', '0' a number, 't' a boolean, 'n' null
	text  string
	yes   bool
	items []node
	keys  []string // object keys, parallel to items
	used  []bool   // whether the visitor has read each key
}

// parseNode parses exactly one JSON value. reason describes the error, or is "". It never
// includes the input.
func parseNode(b []byte) (n node, reason string) {
	switch {
	case len(b) > MaxJSON:
		return n, "larger than 1 MiB"
	case !utf8.Valid(b):
		return n, "not UTF-8"
	case !json.Valid(b):
		return n, "not one JSON value"
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return readNode(d, 0)
}

func readNode(d *json.Decoder, depth int) (n node, reason string) {
	if depth > maxJSONDepth {
		return n, "nested too deep"
	}
	t, err := d.Token()
	if err != nil {
		return n, "not one JSON value"
	}
	switch t := t.(type) {
	case string:
		return node{kind: '"', text: t}, ""
	case json.Number:
		return node{kind: '0', text: t.String()}, ""
	case bool:
		return node{kind: 't', yes: t}, ""
	case json.Delim:
		n.kind = byte(t)
		for d.More() {
			if reason := n.readItem(d, depth); reason != "" {
				return n, reason
			}
		}
		if _, err := d.Token(); err != nil {
			return n, "not one JSON value"
		}
		n.used = make([]bool, len(n.keys))
		return n, ""
	}
	return node{kind: 'n'}, ""
}

func (n *node) readItem(d *json.Decoder, depth int) (reason string) {
	if n.kind == '{' {
		t, err := d.Token()
		key, ok := t.(string)
		if err != nil || !ok {
			return "not one JSON value"
		}
		if slices.Contains(n.keys, key) {
			return "duplicate field"
		}
		n.keys = append(n.keys, key)
		if len(n.keys) > maxJSONFields {
			return "too many fields"
		}
	}
	item, reason := readNode(d, depth+1)
	n.items = append(n.items, item)
	return reason
}

const maxJSONFields = 64

// field returns the named field of an object and marks it as used. It returns nil if the field
// is missing.
func (n *node) field(name string) *node {
	for i, key := range n.keys {
		if key == name {
			n.used[i] = true
			return &n.items[i]
		}
	}
	return nil
}

func (n *node) unusedField() (name string, ok bool) {
	for i, taken := range n.used {
		if !taken {
			return n.keys[i], true
		}
	}
	return "", false
}
