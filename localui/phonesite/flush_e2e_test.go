//go:build e2e

package phonesite_test

import (
	"bytes"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"tramxa/localui/browsertest"
)

// TestOldFirefoxFlushesEachCommit looks for each commit in the database's main file, which SQLite writes only after
// it has flushed its log. A second connection reads all the time, as another tab may.
//
//ci:browsers
func TestOldFirefoxFlushesEachCommit(t *testing.T) {
	srv := httptest.NewServer(newSite(t))
	defer srv.Close()
	h := browsertest.StartFirefox(t, 360, 740)
	t.Logf("version %s", h.Version)
	h.Go(srv.URL)
	h.Until(`import("/store.js").then(async (s) => {
		const transaction = IDBDatabase.prototype.transaction; // a newer Firefox must behave like 115
		IDBDatabase.prototype.transaction = function (stores, mode) { return transaction.call(this, stores, mode); };
		delete IDBTransaction.prototype.durability;
		const db = await s.openDB(), other = await s.openDB();
		(async () => { for (;;) await s.keys(other, "book"); })();
		window.save = (text) => s.write(db, [["changes", 1, text]]).then(() => "saved");
		return "ready";
	})`, "ready")

	for i := range 10 {
		text := fmt.Sprintf("abcdefghijklmnop%d", i) // Firefox compresses repeated bytes
		if got := h.Eval(`save("` + text + `")`); got != "saved" {
			t.Fatalf("commit %d: got %q, want saved", i, got)
		}
		files, _ := filepath.Glob(filepath.Join(h.Profile, "storage", "default", "http*", "idb", "*.sqlite"))
		if len(files) != 1 {
			t.Fatalf("got the databases %q, want one", files)
		}
		if b, err := os.ReadFile(files[0]); !bytes.Contains(b, []byte(text)) {
			t.Errorf("commit %d: got a database file without it (%v), want it flushed", i, err)
		}
	}
}
