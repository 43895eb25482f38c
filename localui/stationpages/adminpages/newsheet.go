package adminpages

import (
	"net/http"

	"tramxa/localui"
	"tramxa/localui/rekeyform"
)

// NewSheetPath is the page on which the head replaces the station's recovery sheet.
const NewSheetPath = "/phieu-khoi-phuc"

func (s *Pages) newSheetPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.Lock == nil {
		return localui.ErrNotFound
	}
	f := rekeyform.Read(r)
	err := f.SheetStep(w, r, s.Lock.SheetFacts())
	if f.Printed {
		return nil
	}
	if f.Confirmed {
		if err = s.checkPassword(r, v); err == nil {
			err = s.Lock.ReplaceSheet(r.Context(), v.Caller(), f.NewCode)
		}
		if err == nil {
			return localui.Redirect(w, r, NewSheetPath+"?xong=1")
		}
	}
	if err != nil {
		f.Failed = s.refusalText(v, err)
	}
	return s.Show(w, v, localui.FormStatus(f.Failed), "newsheet", v.Text("newsheet.title"), map[string]any{"Form": f, "Done": r.URL.Query().Has("xong")})
}
