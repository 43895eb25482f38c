package hubpages

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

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
	Upload              string      // the digest of the pending upload
	Preview             localui.Preview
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
	form, err := localui.ReadUploadForm(r)
	if errors.Is(err, localui.ErrTooLarge) {
		return err
	}
	if err != nil {
		b.Wrong = v.Text("outlines.none")
		return nil
	}

	// A script may give a field in the URL instead.
	field := func(name string) string { return cmp.Or(r.Form.Get(name), form.Fields.Get(name)) }

	upload := form
	confirmed := field("theo-ten") != ""
	if confirmed {
		upload, err = h.pendingOutlines.Find(v, field("theo-ten"))
		if err != nil && !errors.Is(err, localui.ErrUploadGone) {
			return err
		}
	}
	files := outlineFiles(upload)
	if len(files) == 0 {
		b.Wrong = v.Text("outlines.none")
		return nil
	}

	if b.Dated {
		b.Day = field("ngay")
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
	b.setResult(v.Localizer, done)

	if confirmed {
		h.pendingOutlines.Release(v, upload.Digest)
	} else if len(done.ByName) > 0 {
		if err := h.pendingOutlines.Keep(v, upload); err != nil {
			return err
		}
		b.Matches = done.ByName
		b.Upload = upload.Digest
		b.Missing = ""
	}

	// At a hub the action writes the entry. The nation counts provinces, but may have stored communes.
	nothingStored := done.Outlines == 0 && b.Matches != nil && h.nation == nil
	if h.tier == nil || nothingStored {
		return nil
	}
	return h.record(r, v, "outlines.import", done.Borders.String())
}

// setResult says what was stored, and which files were skipped for each reason.
func (b *outlinesBody) setResult(w localui.Localizer, done figures.ImportResult) {
	b.Done = done.Outlines
	b.Total = done.Total
	b.Borders = done.Borders.Vi()
	b.Missing = someNames(done.Missing)

	for _, s := range done.Skipped {
		reason := outlineFault(w, s.Err)
		i := slices.IndexFunc(b.Skipped, func(o skippedOutlines) bool { return o.Reason == reason })
		if i < 0 {
			i = len(b.Skipped)
			b.Skipped = append(b.Skipped, skippedOutlines{Reason: reason})
		}
		b.Skipped[i].Names = append(b.Skipped[i].Names, s.Name)
	}
}

func (h *hubPages) storeOutlines(ctx context.Context, by staff.Actor, day population.Date, byName bool, files []figures.OutlineFile) (figures.ImportResult, error) {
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

// outlineFiles returns the chosen files, and the map files of a chosen folder.
func outlineFiles(upload localui.UploadForm) (files []figures.OutlineFile) {
	for _, f := range upload.Files {
		inFolder := f.Field == "thu-muc"
		if inFolder && !geo.IsMapFile(f.Name) {
			continue
		}
		files = append(files, figures.OutlineFile{Name: f.Name, Reader: bytes.NewReader(f.Data)})
	}
	return files
}
