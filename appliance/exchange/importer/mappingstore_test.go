package importer_test

import (
	"fmt"
	"testing"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
)

func TestFullMappingStoreUpdatesStoredShapes(t *testing.T) {
	m := importer.MappingStore{Dir: t.TempDir()}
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
