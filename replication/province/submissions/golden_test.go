package submissions

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"

	"tramxa/appliance/reporting/calendar"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

func TestStoredDocumentFormats(t *testing.T) {
	file, err := os.ReadFile("testdata/desk.jsonl")
	must(t, err)
	lines := bytes.Split(file, []byte("\n"))
	for i, doc := range []any{new(calendar.Calendar), new(hub.Health), new(reminder), new(borders.Change)} {
		must(t, json.Unmarshal(lines[i], doc))
		if again, err := json.Marshal(doc); err != nil || !bytes.Equal(again, bytes.TrimSpace(lines[i])) {
			t.Errorf("%s, %v", again, err)
		}
	}
}
