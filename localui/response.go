package localui

import "net/http"

// Redirect sends the browser to url with the status 303 See Other. It returns nil, so that a
// Handler can return its result.
func Redirect(w http.ResponseWriter, r *http.Request, url string) error {
	http.Redirect(w, r, url, http.StatusSeeOther)
	return nil
}

// SetAttachment sets the headers that make the browser save the response as the named file.
// The name must not contain quotes.
func SetAttachment(w http.ResponseWriter, contentType, name string) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
}

// FormStatus returns the HTTP status of a form page: 422 if there is an error text, and otherwise 200.
func FormStatus(fault string) int {
	if fault != "" {
		return http.StatusUnprocessableEntity
	}
	return http.StatusOK
}
