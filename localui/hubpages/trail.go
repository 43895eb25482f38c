package hubpages

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/replication/province/staff"
)

const (
	trailPage  = 50  // lines
	trailAbout = 160 // runes of About on the page; the file has all
)

// auditBody is the template data of one page of the audit log.
type trailBody struct {
	Form        url.Values
	Lines       []trailLine
	Older, File string
	Error       string
	Shared      bool
}

type trailLine struct {
	staff.Entry
	When, Act string
}

func trailLineOf(w localui.Words, e staff.Entry) trailLine {
	if e.Who == staff.Console {
		e.Who = w.Text("trail.console")
	}
	if e.Who == staff.Unknown {
		e.Who = w.Text("audit.unknown")
	}
	if strings.HasSuffix(e.What, ".refused") {
		e.About = cmp.Or(w.Locale["audit.reason."+e.About], e.About)
	}
	return trailLine{e, e.At.In(clock.Country).Format("02/01/2006 15:04:05"), cmp.Or(w.Locale["audit."+e.What], e.What)}
}

func trailQuery(v *localui.Visit, f url.Values) (staff.Query, error) {
	q := staff.Query{Who: strings.TrimSpace(f.Get("ai")), Text: strings.TrimSpace(f.Get("tim")), Persons: f.Has("nguoi"), Before: f.Get("truoc"),
		Words: func(what string) string { return v.Locale["audit."+what] }}
	if q.Who == v.Text("trail.console") {
		q.Who = staff.Console
	}
	err := q.Days(f.Get("tu"), f.Get("den"), clock.Country)
	return q, err
}

func (h *hubPages) trail(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := trailBody{Form: r.URL.Query(), Shared: h.o.Staff.Office.Shared()}
	q, err := trailQuery(v, b.Form)
	if err != nil {
		b.Error = v.Text("trail.days")
		return h.Show(w, v, http.StatusUnprocessableEntity, "trail", v.Text("trail.title"), b)
	}
	b.Form.Del("truoc")
	b.File = trailAt + ".csv?" + b.Form.Encode()
	err = staff.Walk(r.Context(), h.o.Hub, q, func(key string, e staff.Entry) bool {
		if len(b.Lines) == trailPage {
			b.Older = trailAt + "?" + b.Form.Encode()
			return false
		}
		if about := []rune(e.About); len(about) > trailAbout {
			e.About = string(about[:trailAbout]) + "…"
		}
		b.Form.Set("truoc", key)
		b.Lines = append(b.Lines, trailLineOf(v.Words, e))
		return true
	})
	if err != nil {
		return err
	}
	return h.Show(w, v, http.StatusOK, "trail", v.Text("trail.title"), b)
}

func (h *hubPages) trailFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q, err := trailQuery(v, r.URL.Query())
	if err != nil {
		return localui.ErrBadInput
	}
	h.o.Staff.Office.Note(r.Context(), h.trailEntry(r, v, "trail.file", ""))
	w.Header().Set("Content-Type", tablewriter.Type("csv"))
	w.Header().Set("Content-Disposition", `attachment; filename="nhat-ky-`+h.o.Now().In(clock.Country).Format("2006-01-02")+`.csv"`)
	out, err := tablewriter.New("csv", w, "")
	if err != nil {
		return err
	}
	err = out.Row(v.Text("trail.when"), v.Text("trail.who"), v.Text("trail.from"), v.Text("trail.what"), v.Text("trail.person"), v.Text("trail.about"), v.Text("trail.why"))
	walked := staff.Walk(r.Context(), h.o.Hub, q, func(_ string, e staff.Entry) bool {
		l, mark := trailLineOf(v.Words, e), ""
		if l.Person {
			mark = "x"
		}
		err = errors.Join(err, out.Row(l.When, l.Who, l.From, l.Act, mark, l.About, l.Why))
		return err == nil
	})
	if err = errors.Join(walked, err, out.Close()); err != nil {
		h.Log.Warn("audit log export was truncated", "error", err)
		panic(http.ErrAbortHandler) // a truncated export must not look complete
	}
	return nil
}
