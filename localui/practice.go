package localui

import "net/http"

// practiceField is the hidden field that marks forms of the practice register. A cookie switches all
// tabs between that and the real register, and a form opened before a switch must not be saved in the
// wrong one.
const practiceField = "_tap"

// ownForm reports whether a posted form was opened in the register, real or practice, that this site
// serves. Autocomplete and validation requests write nothing and always pass.
func (s *Site) ownForm(r *http.Request) bool {
	if r.Method != http.MethodPost || r.URL.Path == "/goi-y" || r.URL.Path == "/kiem-tra" {
		return true
	}
	return r.PostForm.Has(practiceField) == s.InPractice
}
