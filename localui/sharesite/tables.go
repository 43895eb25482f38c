package sharesite

import (
	"bytes"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"tramxa/appliance/lib/tablewriter"
	"tramxa/localui"
	"tramxa/localui/querypages"
	"tramxa/replication/province/questions"
)

// tablesPath is the URL path of the page that shows the published tables to the holder of a token.
const tablesPath = Path + "bang"

// HiddenMark stands for a hidden count in a published table.
const HiddenMark = "x"

type tableQuery struct {
	ID string `path:"id" pattern:"^[0-9a-f]{12}$"`
}

type tableFileResponse struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// addTables adds the page and the API operations for the tables that the province has published.
func (s *site) addTables() {
	get(s, "tables", "/tables", s.tables)
	get(s, "table", "/tables/{id}", s.table)
	xlsx := operation{"/tables/{id}/xlsx", "agency.op.table_xlsx"}
	s.operations = append(s.operations, xlsx)
	huma.Register(s.api, huma.Operation{OperationID: "table_xlsx", Method: http.MethodGet, Path: xlsx.Path, Description: s.both(xlsx.Key)}, s.tableFile)
	s.handle(tablesPath, func(w http.ResponseWriter, _ *http.Request, words localui.Localizer) error {
		return s.show(w, "agency-tables", page{Lang: words.Lang, Title: words.Text("ask.published")})
	})
}

func (s *site) tables(ctx context.Context, c *call, _ *struct{}) ([]questions.TableInfo, error) {
	return auditedRead(ctx, s, c, "tables", func() ([]questions.TableInfo, error) {
		all, err := questions.Tables(s.office.Hub)
		list := []questions.TableInfo{}
		for _, p := range all {
			if p.VisibleTo(c.Grant) {
				list = append(list, p.Info(c.Rule()))
			}
		}
		return list, err
	})
}

func (s *site) table(ctx context.Context, c *call, q *tableQuery) (questions.SharedTable, error) {
	return auditedRead(ctx, s, c, "table "+q.ID, func() (questions.SharedTable, error) {
		p, err := questions.Table(s.office.Hub, q.ID)
		if err != nil {
			return questions.SharedTable{}, err
		}
		return p.For(c.Grant)
	})
}

func (s *site) tableFile(ctx context.Context, q *tableQuery) (*tableFileResponse, error) {
	c := ctx.Value(callKey{}).(*call)
	var b bytes.Buffer
	t, err := s.table(ctx, c, q)
	if err == nil {
		err = TableFile(localui.Localizer{Locale: s.pages.Locales[c.lang], Lang: c.lang}, t).WriteXLSX(&b)
	}
	if err != nil {
		status, words, header := s.errorResponse(err, c.lang)
		return nil, huma.ErrorWithHeaders(huma.NewError(status, words), header)
	}
	return &tableFileResponse{tablewriter.ContentType("xlsx"), b.Bytes()}, nil
}

// TableFile returns a published table as a file to download.
func TableFile(w localui.Localizer, t questions.SharedTable) *querypages.File {
	f := &querypages.File{Name: "bang-" + t.To.String() + "-" + t.ID, Labels: len(t.RowFields), HasTotal: t.Total != nil, Footer: w.Text("ask.counted_on", "day", t.Published.Vi())}
	f.Title, f.Notes = t.Title, []string{t.Question.In(w.Lang), t.Coverage.In(w.Lang), w.Text("ask.hidden_note")}
	if t.ColumnField != nil {
		f.Notes = append(f.Notes, w.Text("ask.columns_are", "name", t.ColumnField.Name.In(w.Lang)))
	}
	for _, l := range append(t.RowFields, t.Columns...) {
		f.Heads = append(f.Heads, l.Name.In(w.Lang))
	}
	f.Heads = append(f.Heads, w.Text("col.total"))
	add := func(r questions.SharedRow) {
		cells := make([]tablewriter.Cell, len(t.RowFields))
		for i, l := range r.Values {
			cells[i].Text = l.Name.In(w.Lang)
		}
		if len(r.Values) < len(cells) {
			cells[0].Text = w.Text("col.total")
		}
		for _, c := range append(r.Cells, r.Total) {
			switch {
			case c.Hidden:
				cells = append(cells, tablewriter.Cell{Text: HiddenMark})
			case c.Count == nil:
				cells = append(cells, tablewriter.Cell{Text: "–"})
			default:
				cells = append(cells, tablewriter.Cell{Text: w.Num(*c.Count), Number: true, Value: float64(*c.Count)})
			}
		}
		f.Rows = append(f.Rows, cells)
	}
	for _, r := range t.Rows {
		add(r)
	}
	if t.Total != nil {
		add(*t.Total)
	}
	return f
}
