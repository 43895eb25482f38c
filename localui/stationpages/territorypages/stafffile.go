package territorypages

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/sheetshape"
	"tramxa/appliance/exchange/stafflist"
	"tramxa/appliance/lib/tablereader"
	"tramxa/localui"
	"tramxa/localui/sheetgrid"
	"tramxa/localui/stationpages/pagekit"
)

// staffFileField holds the digest of the file that a form shows, so that its grid never describes another.
const staffFileField = "ma-tep"

// A staffFile is an uploaded list of collaborators.
type staffFile struct {
	table  *tablereader.Table
	digest string // finds it in Pages.staffFiles
}

// readStaffFile sets b.List and b.Grid from the uploaded or stored file. It returns a message for the user if
// there is no list to preview.
func (s *Pages) readStaffFile(r *http.Request, v *localui.Visit, b *staffListBody) (problem string, err error) {
	var file staffFile
	switch form := b.Form.Values; {
	case form.Has(staffFileField):
		file, err = s.storedStaffFile(v, form.Get(staffFileField))
	case b.List != "":
		return "", nil
	default:
		file, err = s.receiveStaffFile(r, v)
	}

	if bad, ok := errors.AsType[*tablereader.Error](err); ok {
		return bad.Text(v.Lang), nil
	}
	gone := errors.Is(err, localui.ErrUploadGone)
	switch {
	case gone && b.List != "":
		b.Warnings = append(b.Warnings, v.Text("stafflist.gone"))
		b.unseen = true // she may have changed the grid
		return "", nil
	case gone:
		return v.Text("stafflist.no_file"), nil
	case errors.Is(err, stafflist.ErrTooLong):
		return v.Text("stafflist.too_long"), nil
	case err != nil:
		return "", err
	}

	access.MarkRead(r.Context(), 0)
	list, err := s.pointAtStaff(v.Localizer, file, b)
	if errors.Is(err, stafflist.ErrNoHeading) {
		return v.Text("stafflist.no_heading"), nil
	} else if err != nil {
		return "", err
	}

	text, _ := json.Marshal(list) // strings and numbers only
	packed := pagekit.EncodeHiddenFile(text)
	if _, err := pagekit.DecodeHiddenFile(packed); err != nil || len(packed) > localui.MaxBody*3/4 {
		return v.Text("stafflist.too_long"), nil
	}
	b.unseen = packed != b.List
	b.List = packed
	for _, warning := range file.table.Warnings {
		b.Warnings = append(b.Warnings, warning.Text(v.Lang))
	}
	return "", nil
}

// receiveStaffFile decodes the uploaded file, and stores it for the following forms. It stays until it expires,
// because the user may go back after saving, to correct the rows that were left out.
func (s *Pages) receiveStaffFile(r *http.Request, v *localui.Visit) (staffFile, error) {
	form, err := localui.ReadUploadForm(r)
	if errors.Is(err, localui.ErrTooLarge) {
		return staffFile{}, &tablereader.Error{Reason: tablereader.TooLarge}
	}
	if err != nil {
		return staffFile{}, localui.ErrUploadGone
	}

	file, err := decodeStaffFile(form)
	if err != nil {
		return staffFile{}, err
	}
	if s.Uploads == nil {
		return file, nil
	}
	return file, s.staffFiles.Keep(v, form)
}

func (s *Pages) storedStaffFile(v *localui.Visit, digest string) (staffFile, error) {
	if _, err := hex.DecodeString(digest); err != nil || s.Uploads == nil {
		return staffFile{}, localui.ErrBadInput
	}

	form, err := s.staffFiles.Find(v, digest)
	if err != nil {
		return staffFile{}, err
	}
	return decodeStaffFile(form)
}

func decodeStaffFile(form localui.UploadForm) (staffFile, error) {
	if len(form.Files) == 0 {
		return staffFile{}, localui.ErrUploadGone
	}

	t, err := tablereader.Read(bytes.NewReader(form.Files[0].Data))
	if err != nil {
		return staffFile{}, err
	}
	if t.RowCount() > stafflist.MaxRows {
		return staffFile{}, stafflist.ErrTooLong
	}
	return staffFile{table: t, digest: form.Digest}, nil
}

// pointAtStaff reads file as the form's grid says, remembers that layout, and sets b.Grid.
func (s *Pages) pointAtStaff(w localui.Localizer, file staffFile, b *staffListBody) (*stafflist.List, error) {
	t := file.table
	if s.Uploads == nil {
		return stafflist.Read(t, stafflist.Layouts{}, nil)
	}

	s.staffMu.Lock()
	defer s.staffMu.Unlock()
	layouts, err := stafflist.LoadLayouts(s.Layouts)
	if err != nil {
		return nil, err
	}

	g := staffGrid(w, t)
	c, posted := g.Parse(b.Form.Values)
	if !posted {
		c.Sheet = slices.IndexFunc(t.Sheets, func(sheet *tablereader.Sheet) bool { return layouts.Of(sheet).Usable() })
	}
	if c.Sheet < 0 {
		c.Sheet = sheetshape.Main(t)
	}
	sheet := t.Sheets[c.Sheet]

	known := layouts.Of(sheet)
	shown := stafflist.Layout{HeaderRow: c.HeaderRow, Columns: c.Columns}
	switch {
	case c.HeaderRow == 0: // she has not seen this sheet yet
		b.GridOpen = posted
		shown = known
		if known.HeaderRow == 0 {
			shown = stafflist.Guess(sheet)
		}
	case shown.HeaderRow != known.HeaderRow || !maps.Equal(shown.Columns, known.Columns):
		layouts.Point(sheet, shown)
		if err := layouts.Save(s.Layouts); err != nil {
			s.Log.Warn("localui: cannot save the column mapping", "error", err)
		}
	}

	b.File = file.digest
	b.Grid = g.View(sheetgrid.Choice{Sheet: c.Sheet, HeaderRow: shown.HeaderRow, Columns: shown.Columns, Fill: c.Fill})
	return stafflist.Read(t, layouts, c.Fill)
}

// staffGrid returns the grid of t. It has no fill for the first day, because the preview asks for that.
func staffGrid(w localui.Localizer, t *tablereader.Table) sheetgrid.Grid {
	g := sheetgrid.Grid{Sheets: t.Sheets, Mask: func(_, _ int, text string) string { return sheetgrid.MaskNumbers(text) }}
	yesNo := []sheetgrid.Meaning{{Value: "Có", Label: w.Text("stafflist.yes")}, {Value: "Không", Label: w.Text("stafflist.no")}}
	for _, meaning := range stafflist.Meanings() {
		label := w.Text("stafflist.col." + meaning)
		g.Meanings = append(g.Meanings, sheetgrid.Meaning{Value: meaning, Label: label})
		switch meaning {
		case "hamlet":
			g.Fills = append(g.Fills, sheetgrid.Fill{Meaning: meaning, Label: label})
		case "health_worker", "family_worker":
			g.Fills = append(g.Fills, sheetgrid.Fill{Meaning: meaning, Label: label, Choices: yesNo})
		}
	}
	return g
}
