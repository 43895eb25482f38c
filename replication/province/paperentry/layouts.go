package paperentry

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strconv"

	"tramxa/appliance/reporting/formtotals"
	"tramxa/replication/docstore"
	"tramxa/replication/province/staff"
)

// layouts holds the columns that users have pointed at, by formtotals.Form.Key.
const layouts docstore.Collection[formtotals.Memory] = "paper-layout"

// A Sheet is a sheet of an upload, as it was read.
type Sheet struct {
	ID string // within the upload
	*formtotals.Form
}

func newSheet(book string, f *formtotals.Form) *Sheet {
	return &Sheet{ID: fmt.Sprint(book, ".", f.Index), Form: f}
}

// bookID identifies a workbook within an upload. Only a ZIP has more than one.
func bookID(file, book int) string {
	if book == 0 {
		return strconv.Itoa(file)
	}
	return fmt.Sprint(file, "-", book)
}

func (in *intake) newReader() formtotals.Reader {
	r := formtotals.Reader{Forms: in.adopted, IsCommune: in.index(in.thisMonth()).has, Recall: in.recallLayout}
	if in.ofProvinces() {
		r.IsCommune = newProvinceIndex(in.communes(in.thisMonth())).has
	}
	return r
}

func (in *intake) recallLayout(key string) formtotals.Memory {
	if m, ok := in.memories[key]; ok {
		return m
	}
	doc, err := layouts.Get(in.v, key)
	in.err = cmp.Or(in.err, err)
	return doc.Value
}

// open reads in.Files[index] as the user has pointed. Its layouts then apply to the later files.
func (in *intake) open(index int) ([]*formtotals.Workbook, error) {
	file := in.Files[index]
	name := cmp.Or(file.Name, "?")
	books, err := in.reader.Open(name, file.Data, nil)
	if err != nil || in.Point == nil {
		return books, err
	}
	pointed := make(map[[2]int]formtotals.Pointing)
	for i, book := range books {
		for _, f := range book.Forms {
			if p, ok := in.Point(newSheet(bookID(index, i), f)); ok {
				pointed[[2]int{i, f.Index}] = p
			}
		}
	}
	if len(pointed) == 0 {
		return books, nil
	}
	reopen := func() ([]*formtotals.Workbook, error) {
		r := in.newReader() // the file has already counted toward the upload's limits
		return r.Open(name, file.Data, func(book, sheet int) formtotals.Pointing { return pointed[[2]int{book, sheet}] })
	}
	if books, err = reopen(); err != nil {
		return nil, err
	}
	for _, book := range books {
		for _, f := range book.Forms {
			if f.Memory != nil {
				in.memories[f.Key] = f.Memory
			}
		}
	}
	return reopen() // the file's other sheets may have the same layout
}

// remember stores the layout of s, if the user has pointed at it.
func (s *Sheet) remember(ctx context.Context, o Office, by staff.Actor) error {
	if s.Memory == nil {
		return nil
	}
	doc, err := layouts.Read(o.Store, s.Key)
	if err != nil || maps.Equal(doc.Value, s.Memory) {
		return err
	}
	return docstore.Write(ctx, o.Store, layouts.Set(s.Key, s.Memory), by.Entry(o.Now().UTC(), "paper.layout", s.File).Edit())
}
