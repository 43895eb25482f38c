package reportpages

import (
	"cmp"
	"fmt"
	"net/url"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/reporting/formtotals"
	"tramxa/appliance/reporting/report"
	"tramxa/localui/sheetgrid"
)

// maxFileReports limits the reports of one upload. A year has 17.
const maxFileReports = 60

var errTooManyReports = i18n.Errorf("Mỗi lần chỉ nhận %d báo cáo. Hãy chọn ít tệp, ít trang hơn.",
	"One upload takes at most %d reports. Choose fewer files or sheets.", maxFileReports)

// totalsShape begins the keys of report forms in the station's store of layouts.
const totalsShape = "totals-"

// totalsSheets holds the sheets of an upload, read as the user has pointed.
type totalsSheets struct {
	store   columnmap.Store // nil if the station takes no lists
	books   []*formtotals.Workbook
	sheets  []totalsSheet
	learned map[string]formtotals.Memory // by layout; stored when the user saves
}

type totalsSheet struct {
	*formtotals.Form
	prefix string // of its form fields
	name   string
}

func fieldPrefix(f *formtotals.Form) string {
	return fmt.Sprintf("t%d-%d-%d.", f.Book.File, f.Book.Entry, f.Index)
}

// openTotals reads the files of u. answers has the grids of the last preview, if any.
func (s *Pages) openTotals(u *totalsUpload, forms []report.Layout, answers url.Values) (*totalsSheets, error) {
	t := new(totalsSheets)
	reader := formtotals.Reader{Forms: forms, Point: func(f *formtotals.Form) formtotals.Pointing { return pointingAt(f, answers) }}
	if lists := s.ImportPages.Lists; lists != nil && lists.Memory != nil {
		t.store = lists.Memory
		reader.Recall = t.recall
	}

	// The files are opened together, because they are one office's: a layout holds for all, whichever the user points at.
	books, err := reader.Open(u.files...)
	if err != nil {
		return nil, err
	}
	t.books = books
	t.learned = reader.Learned()

	reports := 0
	for _, book := range books {
		for _, f := range book.Forms {
			sheet := totalsSheet{Form: f, prefix: fieldPrefix(f), name: book.Name}
			if !f.Alone {
				sheet.name += ", " + f.Sheet
			}
			t.sheets = append(t.sheets, sheet)
			reports += max(1, len(f.Columns)+len(f.Comparisons))
		}
	}
	if max(reports, len(books)) > maxFileReports {
		return nil, errTooManyReports
	}
	return t, nil
}

// pointingAt returns what answers say about the columns and lines of f.
func pointingAt(f *formtotals.Form, answers url.Values) formtotals.Pointing {
	sheet := totalsSheet{Form: f, prefix: fieldPrefix(f)}
	choice, posted := sheet.grid("", f.AllMeanings()).Parse(answers)
	p := formtotals.PointAt(choice.HeaderRow, choice.Columns)

	// A browser also submits a folded grid, which has the reader's own choice.
	isUntouched := fmt.Sprint(p) == answers.Get(sheet.prefix+"tu-doc")
	if !posted || isUntouched {
		p = formtotals.Pointing{}
	}

	p.Lines = sheetgrid.ParseLines(sheet.prefix, answers)
	return p
}

// recall returns a layout that remember has stored, or nil.
func (t *totalsSheets) recall(key string) (formtotals.Memory, error) {
	m, _, err := t.store.Load(totalsShape + key)
	return m.Answers, err
}

// remember stores the layouts that the user has pointed at.
func (t *totalsSheets) remember() error {
	if t.store == nil {
		return nil
	}

	for key, m := range t.learned {
		if err := t.store.Save(totalsShape+key, columnmap.Mapping{Answers: m}); err != nil {
			return err
		}
	}
	return nil
}

func (s totalsSheet) grid(lang string, meanings []formtotals.Meaning) sheetgrid.Grid {
	g := sheetgrid.Grid{Prefix: s.prefix, Sheets: []*tablereader.Sheet{s.Source}, Rows: 10}
	for _, m := range meanings {
		g.Meanings = append(g.Meanings, sheetgrid.Meaning{Value: m.ID, Label: m.Name.In(lang)})
	}
	return g
}

type totalsSheetView struct {
	Name, Question, Prefix string
	Unaided                string // the reader's own choice; "" once the user has pointed
	Grid                   *sheetgrid.View
}

// views returns the grids of the sheets in question, and those of the others.
func (t *totalsSheets) views(lang string) (unclear, understood []totalsSheetView) {
	for _, sheet := range t.sheets {
		v := totalsSheetView{Name: sheet.name, Question: sheet.Question.In(lang), Prefix: sheet.prefix}
		v.Grid = sheet.grid(lang, sheet.Meanings()).View(sheetgrid.Choice{HeaderRow: sheet.Read.HeaderRow, Columns: sheet.ColumnMeanings()})
		if sheet.Pointing.Columns == nil {
			v.Unaided = fmt.Sprint(sheet.Read)
		}

		if v.Question != "" {
			unclear = append(unclear, v)
		} else {
			understood = append(understood, v)
		}
	}
	return unclear, understood
}

type totalsLinesView struct {
	Name  string
	Lines []sheetgrid.Line
}

// lineViews returns the unclear lines of the sheets, once for sheets that are alike.
func (t *totalsSheets) lineViews(lang string, answers url.Values) (views []totalsLinesView) {
	shown := make(map[string]bool)
	for _, sheet := range t.sheets {
		unclear := sheet.UnclearLines()
		layout := fmt.Sprint(cmp.Or(sheet.Key, sheet.prefix), unclear)
		isAnswered := len(sheet.Pointing.Lines) > 0
		isNew := unclear != nil && !shown[layout]
		if isAnswered || isNew {
			views = append(views, totalsLinesView{sheet.name, sheetgrid.Lines(sheet.Form, sheet.prefix, lang, answers)})
		}
		shown[layout] = true
	}
	return views
}
