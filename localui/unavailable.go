package localui

import "net/http"

// Unavailable returns a handler that answers every request with status 503 and an error page. It reads no
// account. title and hint are locale keys.
func (s *Site) Unavailable(title, hint string) http.Handler {
	return WithRequestChecks(s.hosts, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		lang := Language(w, r)
		body := ErrorPageData{Title: s.Locales[lang].Text(title), Hint: s.Locales[lang].Text(hint)}
		if err := s.Write(w, http.StatusServiceUnavailable, "problem", s.anonymousPage(r, lang, body.Title, body)); err != nil {
			http.Error(w, body.Title, http.StatusServiceUnavailable)
		}
	}))
}
