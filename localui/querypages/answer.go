package querypages

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/reporting/query"
	"tramxa/localui"
	"tramxa/localui/chart"
)

// answer is the part of the page that shows the result.
type answer struct {
	Question             string
	Before, Total, After string // the answer in words, split at its total
	Verdict              string // replaces Total if the answer has none
	Brief                string // the start of the answer, for the top of a phone's screen
	AtLeast              bool
	Wide                 bool         // the table does not fit beside a drawing
	List, Undecided      localui.Link // zero at a hub
	Views, Shares        []chip
	MapColumns           []chip
	ShareNote            string
	Drawing              *chart.Drawing
	IsMap                bool
	DrawingNote          string
	Grid                 *Grid
	Notes                []string
	Partial              bool
	Download             *localui.Download
}

// maxColumnsBeside is the number of columns, without the total, of the widest table that fits beside a drawing.
const maxColumnsBeside = 3

// answerer presents a table as the state asks.
type answerer struct {
	Options
	localui.Localizer
	state
	table *query.Table
}

// answer returns the result in words and, if the question has groups and a total above 0, as a table and a drawing.
func (a *answerer) answer(ctx context.Context) (*answer, error) {
	t := a.table
	b := &answer{
		Question:  t.Sentence.In(a.Lang),
		ShareNote: a.shareNote(),
		Partial:   t.Coverage.Partial+t.Coverage.NotJoined > 0,
		IsMap:     a.view == mapView,
		Download: &localui.Download{Files: []localui.DownloadFile{
			{Format: "xlsx", Href: a.href(formatParam, "xlsx")},
			{Format: "pdf", Href: a.href(formatParam, "pdf")},
		}},
	}
	text := t.Answer.In(a.Lang)
	total := a.Num(int(t.Total))
	if before, after, ok := strings.Cut(text, " "+total+" "); ok {
		b.Before, b.Total, b.After = before+" ", total, " "+after
		b.Brief, _, _ = strings.Cut(text, ". ")
	} else if verdict, reason, ok := strings.Cut(text, ": "); ok {
		b.Verdict, b.After, b.Brief = verdict, ": "+reason, verdict
	} else {
		b.Before, b.Brief = text, text
	}
	b.Brief = strings.TrimSuffix(b.Brief, ".")
	for _, note := range t.Notes {
		b.Notes = append(b.Notes, note.In(a.Lang))
	}
	b.List = localui.Link{Href: a.listHref(query.Cell{}, t.Total), Label: a.Text("ask.list")}
	if !a.AtHub && t.Undecided > 0 {
		b.Undecided = UndecidedLink(a.Localizer, t)
	}
	b.AtLeast = t.AtLeast
	b.Wide = len(t.Question.Rows)+len(t.Columns) > maxColumnsBeside
	if len(a.groups()) == 0 || t.Total <= 0 {
		return b, nil
	}
	b.Grid = NewGrid(a.Localizer, t, a.share, func(row, column int, c *GridCell) {
		c.Href = a.listHref(t.Cell(row, column), t.At(row, column))
	})
	b.Views, b.Shares = a.viewChips(), a.shareChips()
	if a.view == mapView && a.mappable(a.placeField()) && len(t.Columns) > 0 {
		b.MapColumns = a.mapColumnChips()
	}
	var err error
	b.Drawing, b.DrawingNote, err = a.drawing(ctx)
	return b, err
}

// The URL parameters of ListPath that select a cell.
const (
	rowParam       = "o-hang"
	columnParam    = "o-cot"
	undecidedParam = "o-chua-ro"
)

// CellParams lists the URL parameters that ParseCell reads.
var CellParams = []string{rowParam, columnParam, undecidedParam}

// ParseCell returns the cell that the URL of a list selects.
func ParseCell(params url.Values) query.Cell {
	return query.Cell{Row: params[rowParam], Column: params.Get(columnParam), Undecided: params.Has(undecidedParam)}
}

// UndecidedLink returns the link to a station's list of the rows that t could not decide.
func UndecidedLink(w localui.Localizer, t *query.Table) localui.Link {
	params := t.Question.Params()
	params.Set(undecidedParam, "1")
	return localui.Link{Href: ListPath + "?" + params.Encode(), Label: w.Text("ask.list_undecided", "amount", t.Question.Amount(t.Undecided).In(w.Lang))}
}

// listHref returns the URL of the list behind a cell with the count n, or "" if there is none.
func (a *answerer) listHref(c query.Cell, n query.Count) string {
	if a.AtHub || n <= 0 {
		return ""
	}
	params := a.Params()
	params[rowParam] = c.Row
	if c.Column != "" {
		params.Set(columnParam, c.Column)
	}
	return ListPath + "?" + params.Encode()
}

func (a *answerer) viewChips() []chip {
	table, bars := a.state, a.state
	table.view, bars.view = "", chartView
	return []chip{
		{Label: a.Text("ask.table"), Href: table.href(), On: a.view == ""},
		{Label: a.Text("ask.chart"), Href: bars.href(), On: a.view == chartView},
		{Label: a.Text("ask.map"), Href: a.withMap(a.placeField()).href(), On: a.view == mapView},
	}
}

func (a *answerer) shareChips() (chips []chip) {
	labels := map[query.Base]string{"": "ask.counts", query.OfTotal: "ask.of_total", query.OfRow: "ask.of_row", query.OfColumn: "ask.of_column"}
	for _, base := range slices.Insert(a.bases(), 0, "") {
		s := a.state
		s.share = base
		chips = append(chips, chip{Label: a.Text(labels[base]), Href: s.href(), On: base == a.share})
	}
	return chips
}

func (a *answerer) mapColumnChips() (chips []chip) {
	first := query.All
	if a.share == query.OfRow { // every total would be 100%
		first = 0
	}
	for column := first; column < len(a.table.Columns); column++ {
		s, label := a.state, a.Text("col.total")
		s.mapColumn = ""
		if column != query.All {
			s.mapColumn, label = a.table.Columns[column].Key, a.table.Columns[column].Label.In(a.Lang)
		}
		chips = append(chips, chip{Label: label, Href: s.href(), On: column == a.mappedColumn()})
	}
	return chips
}

// shareNote says what the percentages are shares of.
func (a *answerer) shareNote() string {
	switch a.share {
	case query.OfTotal:
		return a.Text("ask.of_total_note", "n", formatCount(a.Localizer, a.table.Total))
	case query.OfRow:
		return a.Text("ask.of_row_note")
	case query.OfColumn:
		return a.Text("ask.of_column_note")
	}
	return ""
}

func (a *answerer) download(ctx context.Context, w http.ResponseWriter, format string) (err error) {
	f := &File{Table: a.table.Sheet(a.Lang, a.share), Name: "so-lieu-" + a.table.To.String(), Labels: len(a.Rows), HasTotal: true,
		Footer: a.Text("ask.footer", "place", a.table.Place.In(a.Lang), "day", a.Today().Vi())}
	if a.table.AtLeast { // the counts must not be read without the answer, which is the first note
		f.Title, f.Notes = f.Title+" "+f.Notes[0], f.Notes[1:]
	}
	if a.Column != "" {
		f.Notes = append(f.Notes, a.Text("ask.columns_are", "name", columnLabel(a.Localizer, a.Question)))
	}
	if note := a.shareNote(); note != "" {
		f.Notes = append(f.Notes, note)
	}
	for _, row := range f.Rows {
		for i, c := range row {
			if c.Number {
				row[i].Text = a.Decimal(c.Value, c.Decimals)
			}
		}
	}
	if len(a.groups()) > 0 && a.table.Total > 0 {
		var note string
		if f.Drawing, note, err = a.drawing(ctx); err != nil {
			return err
		}
		if note != "" && format == "pdf" {
			f.Notes = append(f.Notes, note)
		}
	}
	return f.Send(w, format)
}
