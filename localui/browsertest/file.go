//go:build e2e

package browsertest

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/cdproto/storage"
	"github.com/chromedp/chromedp"
)

// Choose puts a file into an input for files, as the browser's own window does: a
// click opens it, another takes the file.
func (h *Hand) Choose(selector, file string) {
	h.t.Helper()
	input := run(h, chromedp.Evaluate[*runtime.RemoteObject](`document.querySelector(`+quote(selector)+`)`))
	call(h, dom.SetFileInputFiles, dom.SetFileInputFilesParams{ObjectID: input.ObjectID, Files: []string{file}})
	h.note("“"+filepath.Base(file)+"”", 0, 2, 0)
}

// Downloads has the browser put what is downloaded into a folder.
func (b *Browser) Downloads(dir string) {
	b.t.Helper()
	params := browser.SetDownloadBehaviorParams{Behavior: browser.SetDownloadBehaviorBehaviorAllow, DownloadPath: dir}
	if _, err := chromedp.CallBrowser(b.ctx, browser.SetDownloadBehavior, params); err != nil {
		b.t.Fatal(err)
	}
}

// Downloaded waits for a file in the folder, takes it away and returns what is in it.
func (b *Browser) Downloaded(dir string) []byte {
	b.t.Helper()
	for end := time.Now().Add(b.patience); time.Now().Before(end); time.Sleep(soon) {
		files, err := os.ReadDir(dir)
		if err != nil {
			b.t.Fatal(err)
		}
		if len(files) != 1 || strings.HasSuffix(files[0].Name(), ".crdownload") {
			continue // on its way: then two names stand for it
		}
		name := filepath.Join(dir, files[0].Name())
		content, err := os.ReadFile(name)
		if err != nil || len(content) == 0 {
			continue
		}
		if err := os.Remove(name); err != nil {
			b.t.Fatal(err)
		}
		return content
	}
	b.t.Fatal("nothing was downloaded")
	return nil
}

// Room bounds what pages of an address may keep, in bytes, above 0; below 0 nothing does.
// The tab has to be there already, and the browser looks at most every half minute.
func (h *Hand) Room(origin string, bytes int) {
	h.t.Helper()
	params := storage.OverrideQuotaForOriginParams{Origin: origin}
	if bytes >= 0 {
		params.QuotaSize = new(float64(bytes))
	}
	call(h, storage.OverrideQuotaForOrigin, params)
}
