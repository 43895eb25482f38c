package importapi

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/exchange/importer"
)

// unread describes the sheets, rows and columns of a file that the import skipped.
type unread struct {
	Aside    []asideLine    `json:"aside,omitempty"`    // rows that are not persons, and skipped sheets
	Unused   []columnLine   `json:"unused,omitempty"`   // columns that have values and are not read
	Warnings []string       `json:"warnings,omitempty"` // about cells that could not be read exactly
	Defaults []questionLine `json:"defaults,omitempty"`
	Blocks   []blockLine    `json:"blocks,omitempty"`
	Losses   []lossLine     `json:"losses,omitempty"`

	NameWarning string `json:"name_warning,omitempty"` // set if most names have one word
	TitleDate   string `json:"title_date,omitempty"`   // the date that the title of the file states
}

type asideLine struct {
	refusalLine
	Rows     int    `json:"rows"` // 1, or those of the whole sheet if line is 0
	Written  string `json:"written,omitempty"`
	Doubtful bool   `json:"doubtful,omitempty"`
}

func unreadOf(p *columnmap.Plan, lang string) unread {
	u := unread{Defaults: questionLines(p.Defaults, lang), NameWarning: p.NameWarning(lang), TitleDate: p.TitleDate.String()}
	u.Blocks, u.Losses = blockLines(p), lossLines(p, lang)
	places := p.Locator()
	for _, a := range p.Aside {
		l := asideLine{refusalLine{Reason: string(a.Reason), Text: a.Reason.Text(lang)}, a.Rows, a.Text, a.Doubtful()}
		l.Sheet, l.Line = places.Locate(a.At)
		u.Aside = append(u.Aside, l)
	}
	for _, c := range p.UnusedColumns() {
		u.Unused = append(u.Unused, columnLine{Header: c.Header, Filled: c.Filled})
	}
	for _, w := range p.Warnings {
		u.Warnings = append(u.Warnings, w.Text(lang))
	}
	return u
}

// show prints what the import skipped. It omits the columns in a preview, which has printed them already.
func (u unread) show(w io.Writer, in Language, preview bool) {
	for i := 0; i < len(u.Unused) && !preview; i++ {
		c := u.Unused[i]
		fmt.Fprintln(w, in.sprintf("column %q: not read (values: %d)", "cột %q: không đọc (%d giá trị)", c.Header, c.Filled))
	}
	for _, text := range u.Warnings {
		fmt.Fprintln(w, in.sprintf("warning: %s", "lưu ý: %s", text))
	}
	var plain []refusalLine
	for _, a := range u.Aside {
		switch {
		case a.Line == 0:
			fmt.Fprintln(w, in.sprintf("sheet %q: not read (rows: %d): %s", "trang tính %q: không đọc (%d dòng): %s", a.Sheet, a.Rows, a.Text))
		case a.Doubtful:
			fmt.Fprintln(w, in.sprintf("not read: %s %q: %s", "không đọc: %s %q: %s", a.where(in), a.Written, a.Text))
		default:
			plain = append(plain, a.refusalLine)
		}
	}
	if len(plain) > 1 || len(plain) == 1 && plain[0].Reason != string(columnmap.Header) { // do not mention a single header row
		showGrouped(w, in.sprintf("no person", "không phải người"), plain, in)
	}
	ShowBlocks(w, u.Blocks, in)
	showLosses(w, u.Losses, in)
	for _, q := range u.Defaults {
		if q.ID == columnmap.AskFormer {
			showFormer(w, q, in)
			continue
		}
		fmt.Fprintln(w, in.sprintf("assumed: %s %s; hint: --answer %s=%s", "tạm hiểu: %s %s; gợi ý: --answer %s=%s",
			q.Text, q.Meanings[slices.Index(q.Answers, q.Default)], q.ID, strings.Join(q.Answers, "|")))
		if q.Rows > 0 {
			fmt.Fprintln(w, in.sprintf("  rows (%d): %s", "  %d dòng: %s", q.Rows, joinFirst(q.Examples)))
		}
		if len(q.Columns) > 0 {
			fmt.Fprintln(w, in.sprintf("  columns: %s", "  cột: %s", joinFirst(q.Columns)))
		}
		if len(q.Values) > 0 {
			fmt.Fprintln(w, in.sprintf("  values: %s; hint: --value \"%s=…\" for each", "  các giá trị: %s; gợi ý: --value \"%s=…\" cho từng giá trị", joinFirst(q.Values), q.Values[0]))
		}
		if q.ID == columnmap.AskTemporary {
			fmt.Fprintln(w, in.sprintf("  the page /tam-tru lists them for the officer", "  trang /tam-tru liệt kê những người này để xác định"))
		}
	}
}

// WarnOfNames prints a warning if most names have one word.
func (u unread) WarnOfNames(w io.Writer, in Language) {
	if u.NameWarning != "" {
		fmt.Fprintln(w, in.sprintf("warning: %s", "lưu ý: %s", u.NameWarning))
	}
}

func joinFirst(list []string) string {
	if len(list) > maxLines {
		return strings.Join(list[:maxLines], ", ") + ", …"
	}
	return strings.Join(list, ", ")
}

// doubtLine is a row that could not be matched to exactly one person.
type doubtLine struct {
	refusalLine
	Question   string          `json:"question"` // answer it with the ref of a candidate, or skip
	Chosen     string          `json:"chosen,omitempty"`
	MayAdd     bool            `json:"may_add,omitempty"` // the answer "new" adds the row as another person
	Candidates []candidateLine `json:"candidates,omitempty"`
}

type candidateLine struct {
	Ref       string `json:"ref"`
	Name      string `json:"name"`
	Born      string `json:"born,omitempty"`
	Hamlet    string `json:"hamlet,omitempty"`
	Household string `json:"household,omitempty"`
}

func doubtLines(p columnmap.Lines, list []importer.UncertainMatch, lang string) []doubtLine {
	var out []doubtLine
	for _, d := range list {
		l := doubtLine{Question: columnmap.AskLine + strconv.Itoa(d.Line), Chosen: d.Chosen, MayAdd: d.MayAdd}
		l.Sheet, l.Line = p.Locate(d.Line)
		l.Reason, l.Text = string(d.Reason), importer.ReasonText(d.Reason, lang)
		for _, c := range d.Candidates {
			l.Candidates = append(l.Candidates, candidateLine{c.Ref, c.Name, c.Born.Vi(), c.Hamlet, c.Number.String()})
		}
		out = append(out, l)
	}
	return out
}

func showDoubts(w io.Writer, list []doubtLine, in Language) {
	list = slices.DeleteFunc(slices.Clone(list), func(d doubtLine) bool {
		return d.Reason == string(importer.Chosen) || d.Reason == string(importer.Skipped)
	})
	for i, d := range list {
		if i == maxShown {
			fmt.Fprintln(w, in.sprintf("… and %d more uncertain lines; --json lists all", "… và %d dòng chưa chắc là ai nữa; --json liệt kê hết", len(list)-i))
			break
		}
		switch d.Chosen {
		case "":
		case importer.NewRow:
			fmt.Fprintln(w, in.sprintf("%s: taken as a new person: %s", "%s: ghi là người mới: %s", d.where(in), d.Text))
		default:
			fmt.Fprintln(w, in.sprintf("%s: taken for %s: %s", "%s: ghi cho %s: %s", d.where(in), d.Chosen, d.Text))
		}
		answers := in.sprintf("ID|NUMBER|NAME|skip", "MÃ|SỐ|TÊN|skip")
		if d.MayAdd {
			answers = in.sprintf("ID|new|later|skip", "MÃ|new|later|skip")
		}
		fmt.Fprintln(w, in.sprintf("hint: to name the person of %s, add --answer %s=%s", "gợi ý: để chọn người cho %s, thêm --answer %s=%s", d.where(in), d.Question, answers))
		for _, c := range d.Candidates {
			fmt.Fprintf(w, "  %s  %s, %s, %s %s\n", c.Ref, c.Name, c.Born, c.Hamlet, c.Household)
		}
	}
}
