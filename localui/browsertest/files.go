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

// ChooseFile selects file in a file input. It counts two clicks, as the file dialog needs.
func (h *Tab) ChooseFile(selector, file string) {
	h.t.Helper()
	input := run(h, chromedp.Evaluate[*runtime.RemoteObject](`document.querySelector(`+quote(selector)+`)`))
	call(h, dom.SetFileInputFiles, dom.SetFileInputFilesParams{ObjectID: input.ObjectID, Files: []string{file}})
	h.record("“"+filepath.Base(file)+"”", 0, 2, 0)
}

// SetDownloadDir makes the browser save downloads in dir.
func (b *Browser) SetDownloadDir(dir string) {
	b.t.Helper()
	params := browser.SetDownloadBehaviorParams{Behavior: browser.SetDownloadBehaviorBehaviorAllow, DownloadPath: dir}
	if _, err := chromedp.CallBrowser(b.ctx, browser.SetDownloadBehavior, params); err != nil {
		b.t.Fatal(err)
	}
}

// WaitDownload waits for a download to complete in dir, removes the file and returns its
// contents.
func (b *Browser) WaitDownload(dir string) []byte {
	b.t.Helper()
	for end := time.Now().Add(b.timeout); time.Now().Before(end); time.Sleep(minPollInterval) {
		files, err := os.ReadDir(dir)
		if err != nil {
			b.t.Fatal(err)
		}
		if len(files) != 1 || strings.HasSuffix(files[0].Name(), ".crdownload") {
			continue // in progress: the final and the temporary name may both exist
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
	b.t.Fatal("timed out waiting for a download")
	return nil
}

// SetStorageQuota limits the storage of origin to a positive number of bytes. A negative value
// removes the limit. The tab must already be at origin, and the browser may take 30
// seconds to notice the change.
func (h *Tab) SetStorageQuota(origin string, bytes int) {
	h.t.Helper()
	params := storage.OverrideQuotaForOriginParams{Origin: origin}
	if bytes >= 0 {
		params.QuotaSize = new(float64(bytes))
	}
	call(h, storage.OverrideQuotaForOrigin, params)
}
