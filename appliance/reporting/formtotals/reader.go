// Package formtotals reads and checks the totals of report forms that were filled in outside tramxa: a station's
// carried totals, and the reports of communes on paper.
//
// A file becomes values in four steps, which are the same at a station and at a hub:
//
//  1. [Reader.Open] finds each sheet's table by the forms' known rows, and chooses the columns that hold reports. Where
//     the sheet does not decide that, the [Form] has a question, which the user answers with a [Pointing].
//  2. [Form.Period] says which period a column names. The caller settles the period and the commune.
//  3. [Form.ReadColumn] returns the column's values, and each [Question] that they raise.
//  4. [Subtract] turns running totals into those of one period. The caller gives the earlier periods.
//
// The package stores nothing: the caller saves the values, and the layouts that the user has pointed at.
package formtotals

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"path"
	"slices"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/reporting/report"
)

// Limits of all that one Reader opens.
const (
	maxFiles    = 3000      // entries of archives
	maxUnpacked = 128 << 20 // bytes in archives, with their workbooks unpacked too
	maxCells    = 3_000_000
)

// maxLines is the length of the longest form, with some room. A longer sheet is a list of something else.
const maxLines = 1000

// ErrTooMuch means that an upload exceeds the limits of a Reader.
var ErrTooMuch = i18n.Errorf("Mỗi lần chỉ đọc được %d tệp, %d MB sau khi giải nén và %d triệu ô. Hãy chia làm nhiều lần.",
	"One upload takes at most %d files, %d MB unpacked and %d million cells. Send the files in several parts.",
	maxFiles, maxUnpacked>>20, maxCells/1_000_000)

// A Reader reads the files of one upload. All its fields are optional.
type Reader struct {
	Forms     []report.Layout           // in addition to the built-in ones
	IsCommune func(heading string) bool // reports whether the whole heading names a commune

	// Recall returns the Form.Memory that was stored under a Form.Key, or nil.
	Recall func(key string) (Memory, error)

	// Point returns what the user has said about a sheet, or the zero Pointing. It gets the sheet as read without that.
	Point func(*Form) Pointing

	opened    int               // the number of files so far
	learned   map[string]Memory // the layouts that the user has pointed at in this upload, by Form.Key
	recallErr error             // the first error of Recall

	layouts []report.Layout   // all known forms
	names   map[string]string // a formula for each short name of their rows

	usage
}

// usage is what counts against the limits of a Reader.
type usage struct{ files, unpacked, cells, archivedCells int }

// A BookID identifies a Workbook within an upload.
type BookID struct {
	File  int // counted from 0, over all calls of Reader.Open
	Entry int // counted from 0; only an archive has more than one
}

// A Workbook is a file, or a file in an archive.
type Workbook struct {
	ID     BookID
	Name   string // in an archive, with its folders
	Digest [sha256.Size]byte
	Forms  []*Form
	Notes  []i18n.Text // on what was not read
	Fault  i18n.Text   // why there are no Forms
}

// readFile reads a spreadsheet, or each file of a ZIP archive. number is its BookID.File.
func (r *Reader) readFile(number int, from File, pointed pointings) ([]*Workbook, error) {
	files, err := r.unpack(from.Name, from.Data)
	if err != nil {
		return nil, err
	}

	var books []*Workbook
	for i, f := range files {
		w := &Workbook{ID: BookID{number, i}, Name: f.name, Digest: sha256.Sum256(f.data), Fault: f.fault}
		books = append(books, w)
		if !w.Fault.IsZero() {
			continue
		}
		if err := r.readWorkbook(w, f, pointed); err != nil {
			return nil, err
		}
	}
	return books, nil
}

func (r *Reader) loadForms() error {
	if r.layouts != nil {
		return nil
	}
	builtIn, err := report.Layouts()
	if err != nil {
		return err
	}
	r.layouts = slices.DeleteFunc(slices.Concat(builtIn, r.Forms), func(l report.Layout) bool { return formMonths[l.Form] == 0 })

	r.names = make(map[string]string)
	for _, l := range linesOf(r.layouts) {
		r.names[l.name] = l.formula
		for _, name := range usualNames[l.formula] {
			r.names[name] = l.formula
		}
	}
	delete(r.names, "")
	return nil
}

func (r *Reader) readWorkbook(w *Workbook, from file, pointed pointings) error {
	t, err := tablereader.Read(bytes.NewReader(from.data))
	if bad, ok := errors.AsType[*tablereader.Error](err); ok {
		w.Fault = i18n.Text{Vi: bad.Text("vi"), En: bad.Text("en")}
		return nil
	} else if err != nil {
		return err
	}

	if from.folder != "" {
		r.archivedCells += t.CellCount()
	}
	if r.archivedCells > maxCells {
		return ErrTooMuch
	}

	for _, warning := range t.Warnings {
		w.Notes = append(w.Notes, i18n.Text{Vi: warning.Text("vi"), En: warning.Text("en")})
	}

	for i, sheet := range t.Sheets {
		if sheet.Hidden || sheet.Len() == 0 || sheet.Len() > maxLines {
			continue
		}
		g := gridOf(sheet)
		r.cells += len(g) * g.width()
		if r.cells > maxCells {
			return ErrTooMuch
		}

		base := Form{Index: i, File: strings.TrimSuffix(from.base, path.Ext(from.base)), Folder: from.folder, Sheet: sheet.Name, Source: sheet}
		base.Alone = len(t.Sheets) == 1
		base.Book = w.ID
		base.Pointing = pointed[sheetID{w.ID, i}]
		base.reader = r
		w.Forms = append(w.Forms, base.open(g, base.Pointing))
	}

	// Beside a report, covers and empty forms raise no question.
	if slices.ContainsFunc(w.Forms, (*Form).hasTotals) {
		w.Forms = slices.DeleteFunc(w.Forms, func(f *Form) bool { return !f.hasTotals() })
	}
	// Clerks keep the table from which they add up a form in the same workbook. It is no second report.
	if slices.ContainsFunc(w.Forms, func(f *Form) bool { return !f.table.across && f.Columns != nil && f.Columns[0].positive }) {
		w.Forms = slices.DeleteFunc(w.Forms, (*Form).isWorksheet)
	}

	used := make(map[int]bool)
	for _, f := range w.Forms {
		f.Alone = len(w.Forms) == 1
		used[f.Index] = true
	}
	for i, sheet := range t.Sheets {
		if !used[i] && sheet.Len() > 0 && len(t.Sheets) > 1 {
			w.Notes = append(w.Notes, i18n.Sprintf("Không dùng trang “%s”: bị ẩn hoặc không có số của biểu, hay là bảng phụ.",
				"Sheet “%s” is not used: it is hidden or has no totals, or only details the form.", sheet.Name))
		}
	}

	if len(w.Forms) == 0 {
		w.Fault = i18n.Sprintf("Không thấy số của biểu: các trang đều trống, bị ẩn hoặc dài hơn %d hàng.",
			"The file has no totals: its sheets are empty, hidden or longer than %d lines.", maxLines)
	}
	return nil
}
