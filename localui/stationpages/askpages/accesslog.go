package askpages

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"tramxa/appliance"
	"tramxa/appliance/access"
	"tramxa/appliance/clock"
	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
	"tramxa/localui/querypages"
)

// LogPath is the URL path of the page on which the head reads who asked what.
const LogPath = querypages.Path + "/nhat-ky"

// Log is a station's access log. It is implemented by *appliance.Station.
type Log interface {
	LogAccesses(ctx context.Context, actor uint32, events []appliance.AccessEvent) error
	AccessHistory(ctx context.Context, of ...population.ID) ([]appliance.AccessRecord, error)
}

// An Access describes an answer that a user is about to get.
type Access struct {
	Question query.Question
	Download bool

	List    bool
	Purpose string          // of a downloaded list
	Columns []*query.Field  // of a list
	Details []string        // the codes of a list's columns that are not fields, such as the name
	Persons []population.ID // on a list; zeros are ignored
}

// Health reports whether the answer has health data.
func (a Access) Health() bool { return revealsHealth(a.Question, a.Columns) }

// kind returns the kind of access, or "" for viewing a table.
func (a Access) kind() string {
	switch {
	case a.List && a.Download:
		return access.KindExport + ":query:" + a.Purpose
	case a.List:
		return access.KindList
	case a.Download:
		return access.KindExport + ":query"
	}
	return ""
}

// Events returns the events to log: the question, its fields, the kinds of access and, for a list with health
// data, one event for each person. Viewing a bare total logs nothing.
func (a Access) Events() (events []appliance.AccessEvent) {
	var codes []string
	for _, f := range slices.Concat(a.Question.Fields(), a.Columns) {
		if !slices.Contains(codes, f.Code) {
			codes = append(codes, f.Code)
		}
	}
	kind, health := a.kind(), a.Health()
	if codes == nil && kind == "" && !health {
		return nil
	}
	// logRow parses this text. A question that is too long is left out.
	text := kind + " " + string(a.Question.Subject) + " " + strings.Join(slices.Concat(codes, a.Details), ",") + " "
	if encoded := a.Question.Encode(); len(text)+len(encoded) <= appliance.MaxQuestionText {
		text += encoded
	}
	whats := append(appliance.QuestionAccesses(text), appliance.QueryAccesses(codes)...)
	if health {
		whats = append(whats, access.KindHealth)
	}
	if kind != "" {
		whats = append(whats, kind)
	}
	for _, what := range whats {
		events = append(events, appliance.AccessEvent{What: what})
	}
	if !health {
		return events
	}
	what := access.KindHealthList
	if a.Download {
		what = access.KindHealthExport
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(a.Persons))) {
		if id != 0 {
			events = append(events, appliance.AccessEvent{What: what, Of: id})
		}
	}
	return events
}

// logPage lists the logged questions, searches, lists and downloads, newest first.
func (s *Pages) logPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	history, err := s.QueryLog.AccessHistory(r.Context(), 0)
	if err != nil {
		return err
	}
	names := make(map[uint32]string)
	err = s.View(r.Context(), func(book *register.View) error {
		for _, u := range book.Users() {
			names[u.Number] = u.Name
		}
		return nil
	})
	if err != nil {
		return err
	}
	asked := appliance.Questions(history)
	questions := make(map[[2]int64]bool)
	for _, q := range asked {
		questions[[2]int64{q.At.Unix(), int64(q.Actor)}] = true
	}
	for _, e := range history {
		_, _, page := access.ParsePage(e.What)
		// A question has its own entry for its list or download.
		if page || readText(v.Localizer, e.What) != "" && !questions[[2]int64{e.At.Unix(), int64(e.Actor)}] {
			asked = append(asked, e)
		}
	}
	slices.SortStableFunc(asked, func(a, b appliance.AccessRecord) int { return a.At.Compare(b.At) })
	slices.Reverse(asked)
	list := localui.List{Count: len(asked),
		Columns: []localui.Column{{Label: "asklog.when", Class: "mono"}, {Label: "asklog.who", Class: "lead"}, {Label: "asklog.action"}, {Label: "asklog.question"}, {Label: "asklog.fields"}},
		Row: func(i int) []localui.Cell {
			return logRow(v.Localizer, asked[i], cmp.Or(names[asked[i].Actor], v.Text("asklog.command")))
		}}
	return s.Show(w, v, http.StatusOK, "ask-log", v.Text("asklog.title"), list.View(v.Localizer, LogPath, url.Values{}, r.URL.Query(), ""))
}

// pageLabels maps the name of an access.Page to the locale key for what its user did.
var pageLabels = map[string]string{"tim": "asklog.search", "goi-y": "asklog.suggestions", "dia-ban": "asklog.area", "bien-dong": "asklog.events",
	"da-luu": "asklog.entry", "huy": "asklog.entry", "dinh-chinh": "asklog.entry", "ghi": "asklog.form", "kiem-tra": "asklog.form", "": "asklog.home",
	"them-nguoi": "asklog.form", "nguoi-tro-lai": "asklog.search", "tinh-hai-lan": "asklog.events"}

// readText describes an entry for a page, list or download. It returns "" for other entries and for questions.
func readText(w localui.Localizer, kind string) string {
	if name, _, ok := access.ParsePage(kind); ok {
		return w.Text(cmp.Or(pageLabels[name], "asklog.page"), "path", "/"+name)
	}
	switch parts := strings.Split(kind, ":"); {
	case strings.Contains(kind, " "): // only a question's text has spaces
		return ""
	case parts[0] == access.KindList:
		return w.Text("asklog.list")
	case parts[0] != access.KindExport:
		return ""
	case len(parts) == 3 && w.Locale["purpose."+parts[2]] != "":
		return w.Text("asklog.download_for", "purpose", w.Text("purpose."+parts[2]))
	}
	return w.Text("asklog.download")
}

// listName returns the title of the list that an entry names, or "" if it has none.
func listName(w localui.Localizer, name string) string {
	if l, ok := agencylist.Lookup(name); ok {
		return i18n.Text{Vi: l.Vi, En: l.En}.In(w.Lang)
	}
	return w.Locale["asklog.name."+name]
}

// logRow returns the cells of an access record: the time, the user, the action, its detail or question, and the columns read.
func logRow(w localui.Localizer, r appliance.AccessRecord, who string) []localui.Cell {
	if text := readText(w, r.What); text != "" {
		var detail string
		if _, views, ok := access.ParsePage(r.What); ok {
			detail = w.Text("asklog.times", "n", w.Num(max(views, 1)))
		} else if parts := strings.Split(r.What, ":"); len(parts) > 1 {
			detail = listName(w, parts[1])
		} else if r.What == access.KindList {
			detail = w.Text("asklog.named_list")
		}
		return []localui.Cell{{Text: w.Clock(r.At, time.Time{})}, {Text: who}, {Text: text}, {Text: detail}, {}}
	}
	// The remaining records are questions.
	var parts [4]string
	copy(parts[:], strings.SplitN(r.What, " ", len(parts)))
	kind, subject, codes, encoded := parts[0], query.Subject(parts[1]), parts[2], parts[3]

	action := w.Text("asklog.table")
	if purpose, ok := strings.CutPrefix(kind, access.KindExport+":query:"); ok {
		action = w.Text("asklog.list_download", "purpose", w.Text("purpose."+purpose))
	} else if kind == access.KindList {
		action = w.Text("asklog.list")
	} else if kind != "" {
		action = w.Text("asklog.table_download")
	}
	question := localui.Cell{Text: "–"}
	if q, err := query.ParseQuery(encoded); err == nil && encoded != "" {
		if day, err := population.ParseDate(r.At.In(clock.Country).Format(time.DateOnly)); err == nil {
			question.Text = q.Sentence(day).In(w.Lang)
		}
	}
	details := make(map[string]string)
	for _, c := range query.RegisterColumns() {
		details[c.Key] = c.Label.In(w.Lang)
	}
	var labels []string
	for code := range strings.SplitSeq(codes, ",") {
		if f := query.FieldOf(subject, code); f != nil {
			code = f.Label.In(w.Lang)
		} else if details[code] == "" && code != "" {
			for _, c := range (&registerColumns{Localizer: w}).all(subject) {
				details[c.code] = c.label
			}
		}
		labels = append(labels, cmp.Or(details[code], code))
	}
	return []localui.Cell{{Text: w.Clock(r.At, time.Time{})}, {Text: who}, {Text: action}, question, {Text: strings.Join(labels, "; ")}}
}
