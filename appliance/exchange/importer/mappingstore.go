package importer

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/crcjson"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/lib/vfs"
	"tramxa/appliance/store/inventory"
)

// MappingStore saves column mappings in the station's directory, keyed by Plan.Shape, for reuse
// with files that have the same header. Mappings hold headings, code list labels and answers,
// but no personal data.
type MappingStore struct {
	Dir string // the station's directory
	// Inventory, if not nil, records each save.
	Inventory *inventory.Inventory

	mu sync.Mutex
}

// maxShapes is the maximum number of saved column mappings.
const maxShapes = 200

func (m *MappingStore) name() string { return filepath.Join(m.Dir, inventory.ImportsName) }

func (m *MappingStore) read() (map[string]columnmap.Mapping, error) {
	all := make(map[string]columnmap.Mapping)
	b, err := os.ReadFile(m.name())
	if errors.Is(err, fs.ErrNotExist) {
		return all, nil
	}
	if err != nil {
		return nil, err
	}
	if crcjson.CheckJSON(b) != nil || json.Unmarshal(b, &all) != nil {
		return make(map[string]columnmap.Mapping), nil // treat a damaged file as empty
	}
	return all, nil
}

// Load returns the column mapping saved under shape, a header's hash, and reports whether there is one.
func (m *MappingStore) Load(shape string) (got columnmap.Mapping, ok bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	all, err := m.read()
	got, ok = all[shape]
	return got, ok, err
}

// Analyze is like columnmap.Analyze but merges the Mapping now over the one saved for the file's
// header. remembered reports whether a saved mapping was used.
func (m *MappingStore) Analyze(t *tablereader.Table, now columnmap.Mapping, o columnmap.Options) (p *columnmap.Plan, remembered bool, err error) {
	defer limitMemory(t.RowCount())()
	p, err = columnmap.Analyze(t, now, o)
	if err == nil {
		was, ok, err := m.Load(p.Shape)
		if !ok || err != nil {
			return p, false, err
		}
		p, err = columnmap.Analyze(t, was.With(now), o)
		return p, err == nil, err
	}
	m.mu.Lock()
	all, bad := m.read()
	m.mu.Unlock()
	if bad != nil {
		return nil, false, bad
	}
	for shape, was := range all { // the header may be recognizable only with a saved mapping
		if again, err := columnmap.Analyze(t, was.With(now), o); err == nil && again.Shape == shape {
			return again, true, nil
		}
	}
	return nil, false, err
}

// Save stores a column mapping under shape, a header's hash. It omits answers that apply to one file
// only, such as the hamlet and the date.
func (m *MappingStore) Save(shape string, what columnmap.Mapping) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	all, err := m.read()
	if err != nil {
		return err
	}
	what = what.With(columnmap.Mapping{})
	maps.DeleteFunc(what.Answers, func(id, _ string) bool { return columnmap.IsPerFileQuestion(id) })
	_, stored := all[shape]
	if len(what.Columns)+len(what.Values)+len(what.Answers) == 0 || !stored && len(all) >= maxShapes {
		return nil
	}
	all[shape] = what
	b, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	if b = crcjson.AppendWhitespaceChecksum(b); len(b) > inventory.MaxSize {
		return nil // like maxShapes: the questions are asked again next time
	}
	write := func() error { return vfs.WriteFileAtomic(vfs.OS, m.name(), b, 0o600) }
	if m.Inventory == nil {
		return write()
	}
	return m.Inventory.Update(inventory.ImportsName, write)
}
