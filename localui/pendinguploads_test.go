package localui_test

import (
	"bytes"
	"errors"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/localui"
)

// uploadRequest returns a form with the field "ngay", and with files whose names and contents alternate.
func uploadRequest(t *testing.T, path string, files ...string) *http.Request {
	t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	if err := form.WriteField("ngay", "01/07/2025"); err != nil {
		t.Fatal(err)
	}
	for file := range slices.Chunk(files, 2) {
		w, err := form.CreateFormFile("tep", file[0])
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, file[1])
	}
	if err := form.Close(); err != nil {
		t.Fatal(err)
	}

	r := httptest.NewRequest(http.MethodPost, path, &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	return r
}

func uploadOf(t *testing.T, files ...string) localui.UploadForm {
	t.Helper()
	form, err := localui.ReadUploadForm(uploadRequest(t, localui.OutlinesPath, files...))
	if err != nil {
		t.Fatal(err)
	}
	return form
}

func visitOf(login string) *localui.Visit {
	v := new(localui.Visit)
	v.User.Login = login
	return v
}

func TestReadUploadForm(t *testing.T) {
	form := uploadOf(t, `C:\Bao cao\a.csv`, "1", "", "", "b.csv", "2")
	if got, want := fmt.Sprintf("%s %s", form.Files, form.Fields.Get("ngay")), "[{tep a.csv 1} {tep b.csv 2}] 01/07/2025"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if swapped := uploadOf(t, "b.csv", "2", "a.csv", "1"); swapped.Digest == form.Digest {
		t.Error("got one digest for two orders of the files, want two")
	}

	half := string(make([]byte, localui.UploadLimit(localui.SignersPath)/2+1))
	_, err := localui.ReadUploadForm(uploadRequest(t, localui.SignersPath, "a", half, "b", half))
	if !errors.Is(err, localui.ErrTooLarge) {
		t.Errorf("files that are too large together: got %v, want ErrTooLarge", err)
	}
}

func TestPendingUploadsBelongToTheirUser(t *testing.T) {
	folder := t.TempDir()
	disk, err := cryptfile.Open(folder, make([]byte, 32), nil)
	if err != nil {
		t.Fatal(err)
	}

	form := uploadOf(t, "a.csv", "Siu Hoa")
	for name, store := range map[string]*localui.PendingUploads{"memory": {}, "disk": {Encrypted: disk}} {
		if err := store.Keep(visitOf("lan"), form); err != nil {
			t.Fatal(err)
		}
		got, err := store.Find(visitOf("lan"), form.Digest)
		if err != nil || string(got.Files[0].Data) != "Siu Hoa" {
			t.Errorf("%s: got %v, %v, want the file", name, got, err)
		}
		if _, err := store.Find(visitOf("nam"), form.Digest); !errors.Is(err, localui.ErrUploadGone) {
			t.Errorf("%s, another user: got %v, want ErrUploadGone", name, err)
		}
	}

	names, err := disk.Names()
	if err != nil || len(names) != 1 {
		t.Fatalf("got the files %v, %v, want one", names, err)
	}
	stored, err := os.ReadFile(filepath.Join(folder, names[0]))
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(stored, []byte("a.csv")) {
		t.Error("got a readable file, want an encrypted one")
	}
}

func TestPendingUploadsAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var store localui.PendingUploads
		lan := visitOf("lan")
		var digests []string
		for i := range 17 {
			form := uploadOf(t, "a.csv", fmt.Sprint(i))
			if err := store.Keep(lan, form); err != nil {
				t.Fatal(err)
			}
			digests = append(digests, form.Digest)
		}
		wantKept := func(when string, i int, want bool) {
			t.Helper()
			if _, err := store.Find(lan, digests[i]); (err == nil) != want {
				t.Errorf("upload %d, %s: got %v, want kept %v", i, when, err, want)
			}
		}

		wantKept("after 16 newer ones", 0, false)
		wantKept("after 15 newer ones", 1, true)

		store.Release(lan, digests[1])
		wantKept("after saving", 1, false)

		time.Sleep(23 * time.Hour)
		wantKept("the next morning", 2, true)
		time.Sleep(2 * time.Hour)
		wantKept("after a day", 2, false)
	})
}

func TestPendingUploadsHoldAtMost64MB(t *testing.T) {
	var store localui.PendingUploads
	lan := visitOf("lan")
	data := make([]byte, 64<<20)
	for _, step := range []struct {
		digest   string
		size     int
		wantKept string
	}{
		{"a", 32 << 20, "a"},
		{"b", 32 << 20, "ab"},
		{"c", 1 << 20, "bc"},
		{"d", 64 << 20, "d"}, // the largest upload fits alone
	} {
		form := localui.UploadForm{Digest: step.digest, Files: []localui.UploadedFile{{Data: data[:step.size]}}}
		form.Fields = url.Values{"ngay": {"01/07/2025"}}
		if err := store.Keep(lan, form); err != nil {
			t.Fatal(err)
		}

		kept := ""
		for _, digest := range []string{"a", "b", "c", "d"} {
			if _, err := store.Find(lan, digest); err == nil {
				kept += digest
			}
		}
		if kept != step.wantKept {
			t.Errorf("after upload %s: got %q kept, want %q", step.digest, kept, step.wantKept)
		}
	}
}
