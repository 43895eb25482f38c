package localui

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Languages lists the supported languages. The first is the default.
var Languages = []string{"vi", "en"}

// Locale maps keys to the texts of one language.
type Locale map[string]string

// LoadLocales returns the texts of every language, or an error if a language lacks a key.
// All callers share the result and must not change it.
var LoadLocales = sync.OnceValues(readLocales)

func readLocales() (map[string]Locale, error) {
	all := make(map[string]Locale, len(Languages))
	for _, lang := range Languages {
		l := make(Locale)
		if err := eachFile("locale/"+lang+".json", l.add); err != nil {
			return nil, err
		}
		all[lang] = l
	}
	first := all[Languages[0]]
	for _, lang := range Languages[1:] {
		for key := range first {
			if all[lang][key] == "" {
				return nil, fmt.Errorf("locale %s has no %q", lang, key)
			}
		}
		for key := range all[lang] {
			if first[key] == "" {
				return nil, fmt.Errorf("locale %s has no %q", Languages[0], key)
			}
		}
	}
	return all, nil
}

// add adds the texts of a JSON file. A duplicate key is an error.
func (l Locale) add(_ string, data []byte) error {
	more := make(Locale)
	if err := json.Unmarshal(data, &more); err != nil {
		return err
	}
	for key, text := range more {
		if _, twice := l[key]; twice {
			return fmt.Errorf("duplicate key %q", key)
		}
		l[key] = text
	}
	return nil
}

// Text returns the text for key with each {name} replaced from args, which alternate names and
// values. It replaces {name|slip|slips} with "slip" if that value is 1, and otherwise with "slips".
// If key is missing it returns key.
func (l Locale) Text(key string, args ...any) string {
	s, ok := l[key]
	if !ok {
		return key
	}
	if strings.Contains(s, "|") { // first, because a value may be a user's text
		s = choosePlurals(s, args)
	}
	for i := 0; i+1 < len(args); i += 2 {
		s = strings.ReplaceAll(s, "{"+fmt.Sprint(args[i])+"}", fmt.Sprint(args[i+1]))
	}
	return s
}

var pluralForms = regexp.MustCompile(`\{(\w+)\|([^{|}]*)\|([^{|}]*)\}`)

// choosePlurals replaces each {name|singular|plural} in s. A name that args lacks is left for a script
// to fill in, and gets the plural.
func choosePlurals(s string, args []any) string {
	return pluralForms.ReplaceAllStringFunc(s, func(forms string) string {
		m := pluralForms.FindStringSubmatch(forms)
		for i := 0; i+1 < len(args); i += 2 {
			if args[i] == m[1] && fmt.Sprint(args[i+1]) == "1" {
				return m[2]
			}
		}
		return m[3]
	})
}

// LangCookie is the cookie that stores the user's language.
const LangCookie = "lang"

// Language returns the request's language: from the lang query parameter, which it stores in a
// cookie, else from the cookie, else Vietnamese. It ignores Accept-Language because commune PCs
// are often set to English.
func Language(w http.ResponseWriter, r *http.Request) string {
	if lang := SupportedLanguage(r.URL.Query().Get("lang")); lang != "" {
		http.SetCookie(w, &http.Cookie{Name: LangCookie, Value: lang, Path: "/", MaxAge: 365 * 24 * 3600,
			HttpOnly: true, SameSite: http.SameSiteStrictMode})
		return lang
	}
	if c, err := r.Cookie(LangCookie); err == nil {
		if lang := SupportedLanguage(c.Value); lang != "" {
			return lang
		}
	}
	return Languages[0]
}

// SupportedLanguage returns lang if it is in Languages, and "" otherwise.
func SupportedLanguage(lang string) string {
	if slices.Contains(Languages, lang) {
		return lang
	}
	return ""
}
