package localui

import "net/http"

// practiceField marks forms of the practice commune. Cookies switch all tabs between the
// practice and the real register at once, and a form opened before a switch must not be saved
// in the wrong one.
const practiceField = "_tap"

// ownForm reports whether a posted form was opened in this site's register. Suggestions and
// checks write nothing and always pass.
func (s *Site) ownForm(r *http.Request) bool {
	if r.Method != http.MethodPost || r.URL.Path == "/goi-y" || r.URL.Path == "/kiem-tra" {
		return true
	}
	return r.PostForm.Has(practiceField) == s.InPractice
}
