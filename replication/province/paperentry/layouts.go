package paperentry

import (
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

func newSheet(f *formtotals.Form) *Sheet {
	return &Sheet{ID: fmt.Sprint(bookID(f.Book), ".", f.Index), Form: f}
}

// bookID returns the text that begins the IDs of a workbook's sheets and reports: "3" for the file with that index,
// and "3-1" for the second workbook in it, if it is a ZIP.
func bookID(id formtotals.BookID) string {
	if id.Entry == 0 {
		return strconv.Itoa(id.File)
	}
	return fmt.Sprint(id.File, "-", id.Entry)
}

// newReader returns a reader that knows the office's forms, senders and stored layouts.
func (in *intake) newReader() *formtotals.Reader {
	r := &formtotals.Reader{Forms: in.adopted, IsCommune: in.index(in.thisMonth()).has}
	if in.ofProvinces() {
		r.IsCommune = newProvinceIndex(in.communes(in.thisMonth())).has
	}

	r.Recall = func(key string) (formtotals.Memory, error) {
		doc, err := layouts.Get(in.v, key)
		return doc.Value, err
	}
	if in.Point != nil {
		r.Point = func(f *formtotals.Form) formtotals.Pointing { return in.Point(newSheet(f)) }
	}
	return r
}

// remember stores the layout of s, if the user has pointed at it.
func (s *Sheet) remember(ctx context.Context, o Office, by staff.Actor) error {
	if s.Memory == nil {
		return nil
	}

	doc, err := layouts.Read(o.Store, s.Key)
	if err != nil {
		return err
	}
	if maps.Equal(doc.Value, s.Memory) {
		return nil
	}
	return docstore.Write(ctx, o.Store, layouts.Set(s.Key, s.Memory), by.Entry(o.Now().UTC(), "paper.layout", s.File).Edit())
}
