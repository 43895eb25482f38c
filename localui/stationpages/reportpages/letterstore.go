package reportpages

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"net/url"
	"strings"
	"sync"

	"tramxa/appliance/lib/cryptfile"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/store/inventory"
	"tramxa/localui/reports"
)

// storedLetter is the JSON of a cover letter in Pages.Documents. It holds only the sections
// that the officer changed, so that the others follow the report.
type storedLetter struct {
	Version  int                      `json:"version"` // 1
	Sections map[string]editedSection `json:"sections"`
}

type editedSection struct {
	Text string `json:"text"`
	Base string `json:"base"` // textDigest of the draft that was edited
}

// isOutdated reports whether the draft has changed since e was edited.
func (e editedSection) isOutdated(draft reports.Section) bool {
	return draft.Text != "" && e.Base != textDigest(draft.Text)
}

func letterName(m report.Months) string {
	return inventory.LetterPrefix + m.From.String() + "_" + m.To.String()
}

func normalText(s string) string { return strings.TrimSpace(strings.ReplaceAll(s, "\r\n", "\n")) }

func textDigest(s string) string {
	sum := sha256.Sum256([]byte(normalText(s)))
	return hex.EncodeToString(sum[:8])
}

// editedSections returns the saved sections of a letter by name. A letter that cannot be read
// has none; the page reports that.
func (s *Pages) editedSections(m report.Months) map[string]editedSection {
	if s.Documents == nil {
		return nil
	}
	var l storedLetter
	file, err := s.Documents.Get(letterName(m))
	if err == nil {
		defer file.Close()
		err = json.NewDecoder(file).Decode(&l)
	}
	if err != nil && !errors.Is(err, cryptfile.ErrNotFound) {
		s.Log.Error("localui: cannot read a cover letter", "months", m.String(), "error", err)
	}
	return l.Sections
}

// letterMu serializes the saves of letters.
var letterMu sync.Mutex

// saveLetter stores the sections in form that differ from the draft that the page showed.
// A section that form lacks stays as it was saved.
func (s *Pages) saveLetter(m report.Months, draft []reports.Section, form url.Values) error {
	letterMu.Lock()
	defer letterMu.Unlock()
	old, edited := s.editedSections(m), make(map[string]editedSection)
	maps.Copy(edited, old)
	for _, d := range draft {
		if form.Get("viec") == "bo" {
			delete(edited, d.Name)
			continue
		}
		if !form.Has(d.Name) {
			continue
		}
		e := editedSection{Text: normalText(form.Get(d.Name)), Base: textDigest(d.Text)}
		if seen := form.Get("goc." + d.Name); len(seen) == len(e.Base) {
			e.Base = seen
		}
		switch {
		case textDigest(e.Text) == form.Get("thay."+d.Name): // untouched; a colleague may have saved it since
		case textDigest(e.Text) == e.Base:
			delete(edited, d.Name)
		case e.Text != old[d.Name].Text || old[d.Name].Base == "":
			edited[d.Name] = e
		}
	}
	if maps.Equal(edited, old) {
		return nil
	}
	b, err := json.Marshal(storedLetter{Version: 1, Sections: edited})
	if err != nil {
		return err
	}
	return s.Documents.Put(letterName(m), bytes.NewReader(b), maxDocument)
}
