package hubpages

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"tramxa/appliance/lib/runner"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/geo"
	"tramxa/localui"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/figures"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

type outlinesBody struct {
	Day, Wrong, Missing string
	Done, Total         int
	Dated               bool   // outlines are stored for the borders of a day
	Borders             string // the day for which the outlines were stored
	Skipped             []skippedOutlines
	Matches             []geo.Match // by name; they await confirmation
	Upload              string      // the key of the pending upload
	Preview             localui.Preview
}

// A heldFile is a file of a request, held in memory.
type heldFile struct {
	name string
	data []byte
}

// pendingTimeout is how long an upload awaits confirmation.
const pendingTimeout = 30 * time.Minute

// pendingUpload holds the latest upload that awaits confirmation, so that the user need not send it again.
type pendingUpload struct {
	mu    sync.Mutex
	key   string
	files []heldFile
}

// put replaces the pending upload and returns its key.
func (p *pendingUpload) put(files []heldFile) string {
	key := rand.Text()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.key, p.files = key, files
	runner.AfterFunc(pendingTimeout, func() { p.take(key) })
	return key
}

// take removes and returns the pending upload, or returns nil if it has another key.
func (p *pendingUpload) take(key string) (files []heldFile) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if key == p.key {
		files, p.files = p.files, nil
	}
	return files
}

// skippedOutlines lists the files that were not used for one reason.
type skippedOutlines struct {
	Reason string
	Names  []string
}

func (h *hubPages) outlines(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := outlinesBody{Day: submissions.VietnamDate(h.o.Now()).Vi(), Dated: h.tier == nil}
	if r.Method == http.MethodPost {
		if err := h.importOutlines(r, v, &b); err != nil {
			return err
		}
	}
	b.Preview = localui.Preview{Accepted: v.Text("outlines.by_name", "n", len(b.Matches)), Rows: b.Matches, Verb: v.Text("outlines.confirm"), Back: localui.OutlinesPath}
	return h.Show(w, v, localui.FormStatus(b.Wrong), "outlines", v.Text("atlas.outlines"), b)
}

var outlineFaults = map[error]string{
	geo.ErrFormat: "outlines.format", geo.ErrLarge: "outlines.large", geo.ErrCodes: "outlines.codes", geo.ErrDegrees: "outlines.degrees",
	figures.ErrNoCommunes: "outlines.no_communes", figures.ErrProvinces: "outlines.provinces",
}

// outlineFault returns the message for an error that the user's files caused, or "".
func outlineFault(w localui.Localizer, err error) string {
	for fault, key := range outlineFaults {
		if errors.Is(err, fault) {
			return w.Text(key, "size", w.Size(geo.MaxFile), "points", w.Num(geo.MaxPoints))
		}
	}
	return ""
}

// importOutlines stores the uploaded outlines, and puts the result or the user's mistake in b. If some match
// only by name, it keeps the files until the user confirms those matches.
func (h *hubPages) importOutlines(r *http.Request, v *localui.Visit, b *outlinesBody) error {
	files, err := uploadedOutlines(r)
	if localui.BodyError(err) == localui.ErrTooLarge {
		return err
	}
	confirmed := err == nil && r.FormValue("theo-ten") != ""
	if confirmed {
		files = h.pendingOutlines.take(r.FormValue("theo-ten"))
	}
	if err != nil || len(files) == 0 {
		b.Wrong = v.Text("outlines.none")
		return nil
	}
	if b.Dated {
		b.Day = r.FormValue("ngay")
	}
	day, err := borders.ParseDay(b.Day)
	if err != nil {
		b.Wrong = v.Text("atlas.wrong_day", "text", b.Day)
		return nil
	}
	done, err := h.storeOutlines(r.Context(), actorOf(r, v), day, confirmed, files)
	if b.Wrong = outlineFault(v.Localizer, err); b.Wrong != "" {
		return nil
	}
	if err != nil {
		return err
	}
	b.Done, b.Total = done.Outlines, done.Total
	b.Borders = done.Borders.Vi()
	b.Missing = someNames(done.Missing)
	for _, s := range done.Skipped {
		reason := outlineFault(v.Localizer, s.Err)
		i := slices.IndexFunc(b.Skipped, func(o skippedOutlines) bool { return o.Reason == reason })
		if i < 0 {
			i = len(b.Skipped)
			b.Skipped = append(b.Skipped, skippedOutlines{Reason: reason})
		}
		b.Skipped[i].Names = append(b.Skipped[i].Names, s.Name)
	}
	if len(done.ByName) > 0 && !confirmed {
		b.Matches = done.ByName
		b.Upload = h.pendingOutlines.put(files)
		b.Missing = ""
	}
	// At a hub the action writes the entry. The nation counts provinces, but may have stored communes.
	nothingStored := done.Outlines == 0 && b.Matches != nil && h.nation == nil
	if h.tier == nil || nothingStored {
		return nil
	}
	return h.record(r, v, "outlines.import", done.Borders.String())
}

func (h *hubPages) storeOutlines(ctx context.Context, by staff.Actor, day population.Date, byName bool, upload []heldFile) (figures.ImportResult, error) {
	var files []figures.OutlineFile
	for _, f := range upload {
		files = append(files, figures.OutlineFile{Name: f.name, Reader: bytes.NewReader(f.data)})
	}
	if h.tier == nil {
		return figures.ImportOutlineFiles(ctx, h.o.Hub, by, day, figures.OutlineOptions{ByName: byName}, files...)
	}
	all, err := h.scopes(ctx)
	if err != nil {
		return figures.ImportResult{}, err
	}
	return figures.ImportScopeOutlines(ctx, h.store, all, day, byName, files...)
}

// List returns the first of the names.
func (s skippedOutlines) List() string { return someNames(s.Names) }

func someNames(names []string) string {
	const most = 30
	if len(names) > most {
		return fmt.Sprintf("%s … (+%d)", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// uploadedOutlines returns the chosen files, and the map files of a chosen folder. The size limit of the
// request bounds them all.
func uploadedOutlines(r *http.Request) (files []heldFile, err error) {
	if err := r.ParseMultipartForm(geo.MaxFile); errors.Is(err, http.ErrNotMultipart) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	for _, field := range []string{"tep", "thu-muc"} {
		for _, header := range r.MultipartForm.File[field] {
			if field == "thu-muc" && !geo.IsMapFile(header.Filename) {
				continue
			}
			f, err := header.Open()
			if err != nil {
				return nil, err
			}
			data, err := io.ReadAll(f)
			if err := errors.Join(err, f.Close()); err != nil {
				return nil, err
			}
			files = append(files, heldFile{header.Filename, data})
		}
	}
	return files, nil
}
