package localui

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
)

//go:embed templates/*.html locale
var files embed.FS

// registered holds the templates and texts of this package and of those that called RegisterTemplates.
var registered = []fs.FS{files}

// RegisterTemplates adds a package's templates (templates/*.html) and texts (locale/vi.json, locale/en.json).
// Call it from an init function. Template names and text keys are global and must be unique.
func RegisterTemplates(fsys fs.FS) { registered = append(registered, fsys) }

// eachFile calls fn with the base name and content of every registered file that matches pattern.
func eachFile(pattern string, fn func(name string, data []byte) error) error {
	for _, fsys := range registered {
		names, err := fs.Glob(fsys, pattern)
		if err != nil {
			return err
		}
		for _, name := range names {
			data, err := fs.ReadFile(fsys, name)
			if err == nil {
				err = fn(path.Base(name), data)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return nil
}

// Page is the data passed to every template. Body holds the page-specific data.
type Page struct {
	Lang, OtherLang, LangHref string
	Title                     string
	Place, Office             string
	Practice                  bool
	Entered                   bool // in the practice commune, with a link back to the real register
	User                      userView
	Menu                      []MenuItem
	More                      bool // phones need the page for the rest of the menu
	Search                    bool
	Query                     string
	Pill                      Pill
	Alert                     Link   // a warning above the page; the zero value is none
	Live                      bool   // the script keeps the pill up to date
	Guide                     string // URL of the guide's section on this page, if the site has a guide
	Scope                     Scope
	Body                      any

	renderer *Renderer // set by Visit.Reword
}

type userView struct {
	Number uint32
	Login  string
	Name   string
}

// Renderer holds the parsed templates of each language.
type Renderer struct {
	Locales map[string]Locale
	Assets  *assets
	sets    map[string]pageSet // by language

	mu       sync.Mutex
	reworded map[string]*Renderer // the results of Reworded
}

// A pageSet maps a page's name to a function that returns its templates. Each page needs its own
// copy of the shared templates. Copying them for all pages takes 80 MB, so it is done on first use.
type pageSet map[string]func() (*template.Template, error)

// SharedRenderer returns the process's Renderer, which is safe for concurrent use.
var SharedRenderer = sync.OnceValues(newRenderer)

func newRenderer() (*Renderer, error) {
	locales, err := LoadLocales()
	if err != nil {
		return nil, err
	}
	a, err := loadAssets()
	if err != nil {
		return nil, err
	}
	return rendererOf(locales, a)
}

func rendererOf(locales map[string]Locale, a *assets) (r *Renderer, err error) {
	r = &Renderer{reworded: make(map[string]*Renderer), Locales: locales, Assets: a, sets: make(map[string]pageSet)}
	for lang, l := range locales {
		if r.sets[lang], err = parsePages(lang, l, a); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// parsePages parses the registered templates. The layout and the files whose names begin with an
// underscore are shared; every other file is a page.
func parsePages(lang string, l Locale, a *assets) (pageSet, error) {
	funcs := l.funcs(lang)
	funcs["asset"] = a.url
	base := template.New("").Funcs(funcs)
	pages := make(map[string]string)
	err := eachFile("templates/*.html", func(name string, data []byte) (err error) {
		switch {
		case base.Lookup(name) != nil || pages[name] != "":
			err = errors.New("duplicate template name")
		case name == "layout.html" || strings.HasPrefix(name, "_"):
			_, err = base.New(name).Parse(string(data))
		default:
			pages[name] = string(data)
			_, err = template.New(name).Funcs(funcs).Parse(pages[name]) // report syntax errors at start-up
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	set := make(pageSet)
	for name, text := range pages {
		set[strings.TrimSuffix(name, ".html")] = sync.OnceValues(func() (*template.Template, error) {
			t, err := base.Clone()
			if err == nil {
				_, err = t.New(name).Parse(text)
			}
			return t, err
		})
	}
	return set, nil
}

// Write renders a page and sends it. If rendering fails, nothing is sent.
func (r *Renderer) Write(w http.ResponseWriter, status int, name string, p Page) error {
	if status >= http.StatusBadRequest { // beside a refusal, a green pill would read as "saved"
		p.Live = false
		if p.Pill.Class == "good" {
			p.Pill.Class, p.Pill.Sign = "off", "○"
		}
	}
	return cmp.Or(p.renderer, r).WritePart(w, status, name, "layout", p.Lang, p)
}

// WritePart is like Write but renders only the template named part.
func (r *Renderer) WritePart(w http.ResponseWriter, status int, name, part, lang string, data any) error {
	load := r.sets[lang][name]
	if load == nil {
		return fmt.Errorf("no page %q in %q", name, lang)
	}
	var b bytes.Buffer
	t, err := load()
	if err == nil {
		err = t.ExecuteTemplate(&b, part, data)
	}
	if err != nil {
		return fmt.Errorf("page %s: %w", name, err)
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = b.WriteTo(w)
	return nil
}
