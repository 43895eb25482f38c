package hubpages

import (
	"cmp"
	"errors"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/replication/province/submissions"
)

const contactsPath = "/lien-he"

// contactsBody is the template data of the form for the communes' contacts.
type contactsBody struct {
	Lines         []contactLine
	Pasted, Error string
	Commune       string // the only commune shown; "" for all
	Month         population.Period
}

type contactLine struct {
	Code, Title string
	submissions.Contact
	Wrong bool
}

// telLink returns the tel: URL of c, or "" if it has no valid phone number.
func telLink(c submissions.Contact) template.URL {
	if c, err := submissions.NewContact("", c.Phone); err == nil && c.Phone != "" {
		return template.URL("tel:" + c.Phone)
	}
	return ""
}

func (h *hubPages) contacts(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	period, err := h.requestedPeriod(r)
	if err != nil {
		return err
	}
	b := contactsBody{Commune: r.FormValue("xa"), Month: period.To, Pasted: r.PostFormValue("danh-sach")}
	// The board links to the communes of its month, and the list of stations to those of today.
	listed := make(map[string]bool)
	for _, m := range []population.Period{population.PeriodOf(submissions.VietnamDate(h.o.Now())), b.Month} {
		board, err := submissions.ReadBoard(r.Context(), submissions.FromHub(h.o.Hub), report.Months{From: m, To: m}, h.o.Now())
		if err != nil {
			return err
		}
		for _, row := range board.Rows {
			if !listed[row.Code] && (b.Commune == "" || b.Commune == row.Code) {
				listed[row.Code] = true
				b.Lines = append(b.Lines, contactLine{Code: row.Code, Title: row.Title(), Contact: row.Contact})
			}
		}
	}
	if b.Commune != "" && b.Lines == nil {
		return localui.ErrNotFound
	}
	smallsort.Func(b.Lines, func(a, b contactLine) int {
		return cmp.Compare(localui.SortKey(a.Title), localui.SortKey(b.Title))
	})
	status := http.StatusOK
	if r.Method == http.MethodPost {
		changed := b.read(r, v.Localizer)
		status = http.StatusUnprocessableEntity
		if b.Error == "" {
			if err = submissions.SetContacts(r.Context(), h.o.Hub, changed); err == nil {
				err = h.record(r, v, "contacts.set", strconv.Itoa(len(changed)))
			}
			if err == nil {
				return localui.Redirect(w, r, "/?lien-he&ky="+period.String())
			}
			b.Error, status = h.formError(v, err)
		}
	}
	return h.Show(w, v, status, "contacts", v.Text("contacts.title"), b)
}

// read puts the posted values into b and returns the contacts that have changed. It sets b.Error
// for the first invalid one.
func (b *contactsBody) read(r *http.Request, w localui.Localizer) map[string]submissions.Contact {
	pasted := b.readPasted(w)
	changed := make(map[string]submissions.Contact)
	for i := range b.Lines {
		l := &b.Lines[i]
		typed, ok := pasted[l.Code]
		if !ok && !r.PostForm.Has("so."+l.Code) {
			continue
		} else if !ok {
			typed = submissions.Contact{Name: r.PostFormValue("ten." + l.Code), Phone: r.PostFormValue("so." + l.Code)}
		}
		c, err := submissions.NewContact(typed.Name, typed.Phone)
		switch {
		case errors.Is(err, submissions.ErrPhone):
			l.Wrong, b.Error = true, cmp.Or(b.Error, w.Text("contacts.wrong_phone", "commune", l.Title))
		case err != nil:
			l.Wrong, b.Error = true, cmp.Or(b.Error, w.Text("contacts.wrong_name", "commune", l.Title))
		case c != l.Contact:
			changed[l.Code] = c
		}
		l.Contact = typed
	}
	return changed
}

// readPasted parses lines of a commune's code or name, a person's name and a phone number.
func (b *contactsBody) readPasted(w localui.Localizer) map[string]submissions.Contact {
	pasted := make(map[string]submissions.Contact)
	for line := range strings.Lines(b.Pasted) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		fields := strings.FieldsFunc(line, func(r rune) bool { return r == '\t' || r == ';' || r == ',' })
		var codes []string
		for _, l := range b.Lines {
			if len(fields) == 3 && l.matches(strings.TrimSpace(fields[0])) {
				codes = append(codes, l.Code)
			}
		}
		if len(codes) != 1 {
			b.Error = cmp.Or(b.Error, w.Text("contacts.wrong_line", "line", line))
			continue
		}
		pasted[codes[0]] = submissions.Contact{Name: fields[1], Phone: fields[2]}
	}
	return pasted
}

// matches reports whether text is the commune's code, or its name with or without its kind.
func (l contactLine) matches(text string) bool {
	key, title := population.PlainNameKey(text), population.PlainNameKey(l.Title)
	return strings.TrimLeft(text, "0") == strings.TrimLeft(l.Code, "0") || key != "" && slices.Contains([]string{key, "xa " + key, "phuong " + key, "dac khu " + key}, title)
}
