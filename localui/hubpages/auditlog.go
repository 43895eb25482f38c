package hubpages

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"tramxa/appliance/clock"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/replication/province/staff"
)

const (
	auditPageLines  = 50  // lines
	auditAboutRunes = 160 // runes of About on the page; the file has all
)

type auditBody struct {
	Form   url.Values
	Lines  []auditLine
	Pager  localui.Pager
	File   string
	Error  string
	Shared bool
}

type auditLine struct {
	staff.Entry
	When, Act string
}

func auditLineOf(w localui.Localizer, e staff.Entry) auditLine {
	if e.Who == staff.Console {
		e.Who = w.Text("trail.console")
	}
	if e.Who == staff.Unknown {
		e.Who = w.Text("audit.unknown")
	}
	if strings.HasSuffix(e.What, ".refused") {
		e.About = cmp.Or(w.Locale["audit.reason."+e.About], e.About)
	}
	return auditLine{e, e.At.In(clock.Country).Format("02/01/2006 15:04:05"), cmp.Or(w.Locale["audit."+e.What], e.What)}
}

// aboutFormats maps an action, or the first word of several, to the format of its stored About. The locale has a text for the submatches.
var aboutFormats = map[string]*regexp.Regexp{
	"courier.import":  regexp.MustCompile(`^(\d+) \((\d+)/(\d+)\)$`),
	"district.import": regexp.MustCompile(`^(\d+) \((\d+)/(\d+)\)$`),
	"district.assign": regexp.MustCompile(`^\[([\d ]+)\] → ([1-9]\d*)$`),
	"station.add":     regexp.MustCompile(`^(\d+) (\d+)$`),
	"station.dismiss": regexp.MustCompile(`^(\d+) `),
	"station.request": regexp.MustCompile(`^(\d+) `),
	"station":         regexp.MustCompile(`^0*(\d+)$`),
	"release.ring":    regexp.MustCompile(`^(\d+) → (\d+)$`),
	"release":         regexp.MustCompile(`^(\d+)\b`),
	"month.remind":    regexp.MustCompile(`^(\d{4})-(\d\d) \[([\d ]+)\]$`),
	"dhis2.push":      regexp.MustCompile(`^(\S+) (\d+)/(\d+) (\S+)$`),
	"deadline.set":    regexp.MustCompile(`(\d+) \((\d{4})-(\d\d)\)`),
}

// aboutNumbers maps an action whose About is a bare number to the locale's name for what it counts or identifies.
var aboutNumbers = map[string]string{
	"district.invite": "district", "district.replace": "district", "district.edit": "district", "district.remove": "district",
	"district.join": "district", "district.return": "district", "district.withdraw": "district",
	"district.backup_withdraw": "station", "district.backup_delete": "station",
	"district.export": "files", "district.export_refused": "files", "district.reply": "files",
	"units.import": "units.import",
}

var bareNumber = regexp.MustCompile(`^(\d+)$`)

var codeWord = regexp.MustCompile(`[a-z_]+|#`)

// describeAbout puts the numbers of e.About into words. It leaves an unknown format unchanged.
func describeAbout(w localui.Localizer, e staff.Entry) string {
	if e.What == "station.request" || e.What == "station.dismiss" || e.What == "station.defaults" {
		e.About = codeWord.ReplaceAllStringFunc(e.About, func(code string) string { return cmp.Or(w.Locale["audit.word."+code], code) })
	}
	if name := aboutNumbers[e.What]; name != "" {
		return bareNumber.ReplaceAllString(e.About, w.Text("audit.about."+name))
	}
	group, _, _ := strings.Cut(e.What, ".")
	for _, key := range []string{e.What, group} {
		if format := aboutFormats[key]; format != nil {
			return format.ReplaceAllString(e.About, w.Text("audit.about."+key))
		}
	}
	return e.About
}

func auditQuery(v *localui.Visit, f url.Values) (staff.Query, error) {
	q := staff.Query{Who: strings.TrimSpace(f.Get("ai")), Text: strings.TrimSpace(f.Get("tim")), Persons: f.Has("nguoi"), Before: f.Get("truoc"),
		Translate: func(what string) string { return v.Locale["audit."+what] }}
	if q.Who == v.Text("trail.console") {
		q.Who = staff.Console
	}
	err := q.SetDays(f.Get("tu"), f.Get("den"), clock.Country)
	return q, err
}

func (h *hubPages) auditPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := auditBody{Form: r.URL.Query(), Shared: h.o.Staff.Office.HasDocumentStore()}
	q, err := auditQuery(v, b.Form)
	if err != nil {
		b.Error = v.Text("trail.days")
		return h.Show(w, v, http.StatusUnprocessableEntity, "trail", v.Text("trail.title"), b)
	}
	b.Form.Del("truoc")
	b.File = auditPath + ".csv?" + b.Form.Encode()
	err = staff.WalkAuditLog(r.Context(), h.store, q, func(key string, e staff.Entry) bool {
		if len(b.Lines) == auditPageLines {
			b.Pager.Next = auditPath + "?" + b.Form.Encode()
			return false
		}
		if about := []rune(e.About); len(about) > auditAboutRunes {
			e.About = string(about[:auditAboutRunes]) + "…"
		}
		b.Form.Set("truoc", key)
		e.About = describeAbout(v.Localizer, e)
		b.Lines = append(b.Lines, auditLineOf(v.Localizer, e))
		return true
	})
	if err != nil {
		return err
	}
	return h.Show(w, v, http.StatusOK, "trail", v.Text("trail.title"), b)
}

func (h *hubPages) auditFile(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q, err := auditQuery(v, r.URL.Query())
	if err != nil {
		return localui.ErrBadInput
	}
	h.o.Staff.Office.Log(r.Context(), h.auditEntry(r, v, "trail.file", ""))
	localui.SetAttachment(w, tablewriter.ContentType("csv"), "nhat-ky-"+h.o.Now().In(clock.Country).Format("2006-01-02")+".csv")
	out, err := tablewriter.New("csv", w, "")
	if err != nil {
		return err
	}
	err = out.Row(v.Text("trail.when"), v.Text("trail.who"), v.Text("trail.from"), v.Text("trail.what"), v.Text("trail.person"), v.Text("trail.about"), v.Text("trail.why"))
	walked := staff.WalkAuditLog(r.Context(), h.store, q, func(_ string, e staff.Entry) bool {
		l, mark := auditLineOf(v.Localizer, e), ""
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
