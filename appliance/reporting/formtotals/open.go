package formtotals

import "cmp"

// A File is a spreadsheet with one or more reports, or a ZIP archive of such.
type File struct {
	Name string `json:"name"`
	Data []byte `json:"data"`
}

type sheetID struct {
	book  BookID
	index int
}

// pointings holds what the user has said about the sheets of an upload.
type pointings map[sheetID]Pointing

// Open reads the files as the user has pointed, now or in an earlier upload.
//
// What she says about one sheet holds for every sheet with the same headings, in these files and in those of later
// calls. A clerk who uploads January to June in her office's own layout therefore points at one month only.
func (r *Reader) Open(files ...File) ([]*Workbook, error) {
	if err := r.loadForms(); err != nil {
		return nil, err
	}
	first := r.opened
	r.opened += len(files)

	// However often the files are read, they count against the limits once.
	before := r.usage
	read := func(pointed pointings) ([]*Workbook, error) {
		r.usage = before
		return r.readFiles(first, files, pointed)
	}

	books, err := read(nil)
	if err != nil {
		return nil, err
	}
	pointed := r.collectPointings(books)
	if len(pointed) == 0 {
		return books, nil
	}

	// The second reading learns the layouts, and the third applies them to the other sheets.
	books, err = read(pointed)
	if err != nil {
		return nil, err
	}
	r.learn(books)
	return read(pointed)
}

// readFiles reads each file once. first is the BookID.File of the first.
func (r *Reader) readFiles(first int, files []File, pointed pointings) ([]*Workbook, error) {
	var books []*Workbook
	for i, file := range files {
		more, err := r.readFile(first+i, file, pointed)
		if err != nil {
			return nil, err
		}
		if r.recallErr != nil {
			return nil, r.recallErr
		}
		books = append(books, more...)
	}
	return books, nil
}

func (r *Reader) collectPointings(books []*Workbook) pointings {
	if r.Point == nil {
		return nil
	}

	pointed := make(pointings)
	for _, book := range books {
		for _, f := range book.Forms {
			if p := r.Point(f); !p.IsZero() {
				pointed[sheetID{f.Book, f.Index}] = p
			}
		}
	}
	return pointed
}

func (r *Reader) learn(books []*Workbook) {
	if r.learned == nil {
		r.learned = make(map[string]Memory)
	}

	for _, book := range books {
		for _, f := range book.Forms {
			if f.Memory != nil {
				r.learned[f.Key] = f.Memory
			}
		}
	}
}

// Learned returns the layouts that the user has pointed at in this upload, by Form.Key.
func (r *Reader) Learned() map[string]Memory { return r.learned }

// recall returns the memory of a layout, or nil. What the user says in this upload replaces what is stored.
// An error of r.Recall ends Open after the present file.
func (r *Reader) recall(key string) Memory {
	if m := r.learned[key]; m != nil {
		return m
	}
	if r.Recall == nil {
		return nil
	}

	m, err := r.Recall(key)
	r.recallErr = cmp.Or(r.recallErr, err)
	return m
}
