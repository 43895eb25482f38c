package localui

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"path"
	"sync"

	"tramxa/localui/formguard"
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
	Tabs                      []MenuItem // see Frame
	More                      bool       // phones need the page for the rest of the menu
	AtMore                    bool       // this is that page
	Search                    bool
	Query                     string
	Pill                      Pill
	Alert                     Link   // a warning above the page; the zero value is none
	Live                      bool   // the script keeps the pill up to date
	Guide                     string // URL of the guide's section on this page, if the site has a guide
	Scope                     Scope
	Crumbs                    []Link // the pages above this one in the site map
	Picker                    *PeriodPicker
	Body                      any

	draftSecret []byte    // see DraftKey
	renderer    *Renderer // set by Visit.Reword
}

type userView struct {
	Number  uint32
	Login   string
	Name    string
	Session string // the login as the session spells it
}

// Renderer renders the registered templates in each language.
type Renderer struct {
	Locales map[string]Locale
	Assets  *assets
	files   *templateFiles

	mu       sync.Mutex
	parts    map[templateKey]renderFunc
	reworded map[string]*Renderer // the results of Reworded
}

// A renderFunc renders one part of a page in one language.
type renderFunc func(w io.Writer, data any) error

type templateKey struct{ lang, page, part string }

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
	r := &Renderer{Locales: locales, Assets: a, parts: make(map[templateKey]renderFunc), reworded: make(map[string]*Renderer)}
	r.files, err = readTemplates(r.funcs(Languages[0]))
	return r, err
}

func (r *Renderer) funcs(lang string) template.FuncMap {
	funcs := r.Locales[lang].funcs(lang)
	funcs["asset"] = r.Assets.url
	return funcs
}

// part returns the function that renders k. It prepares its templates on first use.
func (r *Renderer) part(k templateKey) (renderFunc, error) {
	if r.Locales[k.lang] == nil {
		return nil, fmt.Errorf("no language %q", k.lang)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.parts[k] == nil {
		load := sync.OnceValues(func() (*template.Template, error) { return templateSet(r.files, k.page, k.part, r.funcs(k.lang)) })
		r.parts[k] = func(w io.Writer, data any) error {
			t, err := load()
			if err != nil {
				return err
			}
			return t.ExecuteTemplate(w, k.part, data)
		}
	}
	return r.parts[k], nil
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
	b, err := r.render(templateKey{lang, name, part}, data)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = b.WriteTo(w)
	return nil
}

func (r *Renderer) render(k templateKey, data any) (*bytes.Buffer, error) {
	var b bytes.Buffer
	render, err := r.part(k)
	if err == nil {
		err = render(&b, data)
	}
	if err != nil {
		return nil, fmt.Errorf("page %s: %w", k.page, err)
	}
	return &b, nil
}

// unsavedNotice renders the notice above a page that holds unsaved input.
func unsavedNotice(lang string, n formguard.Notice) (string, error) {
	r, err := SharedRenderer()
	if err != nil {
		return "", err
	}
	lang = cmp.Or(SupportedLanguage(lang), Languages[0])
	if bytes.Contains(n.Refusal, []byte(r.Locales[lang].Text("unsaved.verdict"))) {
		return "", nil
	}
	b, err := r.render(templateKey{lang, "unsaved", "unsaved"}, n)
	if err != nil {
		return "", err
	}
	return b.String(), nil
}
