package importer_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
	"tramxa/appliance/lib/crcjson"
)

var mappingKey = bytes.Repeat([]byte{3}, 32)

func TestFullMappingStoreUpdatesStoredShapes(t *testing.T) {
	m := importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
	save := func(shape, answer string) string {
		t.Helper()
		if err := m.Save(shape, columnmap.Mapping{Answers: map[string]string{"month-first": answer}}); err != nil {
			t.Fatal(err)
		}
		got, _, err := m.Load(shape)
		if err != nil {
			t.Fatal(err)
		}
		return got.Answers["month-first"]
	}
	for i := range 200 {
		save(fmt.Sprint("shape", i), "yes")
	}
	if got := save("another", "yes"); got != "" {
		t.Errorf("a full store accepted a new shape: answer = %q", got)
	}
	if got := save("shape0", "no"); got != "no" {
		t.Errorf("answer after an update = %q, want no", got)
	}
}

func TestMappingStoreEncrypts(t *testing.T) {
	const person = "con bà Nguyễn Thị A"
	const older = `{"old": {"Hộ bà Nguyễn Thị A": "name", "values": {"relation:` + person + `": "Con"}}}`
	said := columnmap.Mapping{Values: map[string]string{"relation:" + person: "Con"}}
	save := func(m *importer.MappingStore) error { return m.Save("new", said) }
	for _, c := range []struct {
		name   string
		file   []byte
		do     func(*importer.MappingStore) error
		shapes []string
	}{
		{"first save", nil, save, []string{"new"}},
		{"save to an older file", []byte(older + "\n"), save, []string{"old", "new"}},
		{"upgrade without checksum", []byte(older + "\n"), (*importer.MappingStore).Upgrade, []string{"old"}},
		{"upgrade with checksum", crcjson.AppendWhitespaceChecksum([]byte(older)), (*importer.MappingStore).Upgrade, []string{"old"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &importer.MappingStore{Dir: t.TempDir(), Key: mappingKey}
			name := filepath.Join(m.Dir, "imports.json")
			if c.file != nil {
				if err := os.WriteFile(name, c.file, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			write := func() []byte {
				t.Helper()
				if err := c.do(m); err != nil {
					t.Fatal(err)
				}
				b, err := os.ReadFile(name)
				if err != nil {
					t.Fatal(err)
				}
				return b
			}
			b := write()
			if bytes.Contains(b, []byte("Nguyễn")) {
				t.Errorf("got %s, want no name", b)
			}
			if again := write(); !bytes.Equal(again, b) {
				t.Errorf("second write: got %s, want %s", again, b)
			}
			other := &importer.MappingStore{Dir: m.Dir, Key: bytes.Repeat([]byte{4}, 32)}
			for _, shape := range c.shapes {
				if got, ok, err := m.Load(shape); !ok || err != nil || got.Values["relation:"+person] != "Con" {
					t.Errorf("Load(%q): got %v, %v, %v, want the saved value", shape, got, ok, err)
				}
				if got, ok, err := other.Load(shape); ok || err != nil {
					t.Errorf("Load(%q) with another key: got %v, %v, %v, want no mapping and no error", shape, got, ok, err)
				}
			}

			// Version 0.3.0 verifies the file, and treats it as empty if it cannot decode the mappings.
			if err := crcjson.CheckJSON(b); err != nil {
				t.Errorf("CheckJSON: got %v, want nil", err)
			}
			var released map[string]columnmap.Mapping
			if json.Unmarshal(b, &released) == nil {
				t.Errorf("decoding as 0.3.0 does: got %v, want an error", released)
			}
		})
	}
}
