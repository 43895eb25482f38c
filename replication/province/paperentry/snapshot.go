package paperentry

import (
	"slices"
	"strings"

	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
)

// A snapshot is a docstore.Reader of the collections about paper reports, in memory and sorted by name. The nation needs
// it, because reading an upload takes longer than a transaction may, and reading the figures takes another connection.
type snapshot []fsm.Document

func readSnapshot(store docstore.Store) (s snapshot, _ error) {
	err := store.ViewDocuments(func(v docstore.Reader) error {
		return v.Documents("paper-", "", false, func(d fsm.Document) bool {
			s = append(s, d)
			return true
		})
	})
	return s, err
}

func (s snapshot) search(name string) (int, bool) {
	return slices.BinarySearchFunc(s, name, func(d fsm.Document, name string) int { return strings.Compare(d.Name, name) })
}

func (s snapshot) Document(name string) (fsm.Document, error) {
	if i, ok := s.search(name); ok {
		return s[i], nil
	}
	return fsm.Document{}, nil
}

func (s snapshot) Documents(prefix, from string, backward bool, fn func(fsm.Document) bool) error {
	start, _ := s.search(prefix)
	end, _ := s.search(prefix + "\xff")
	docs := slices.All(s[start:end])
	if backward {
		docs = slices.Backward(s[start:end])
	}
	for _, d := range docs {
		skipped := from != "" && d.Name != from && (d.Name > from) == backward
		if !skipped && !fn(d) {
			break
		}
	}
	return nil
}
