package report

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/circular"
)

//go:embed layouts/*.json
var layouts embed.FS

// ErrLayout says that no layout of a form is in force, or that one makes no
// sense.
var ErrLayout = errors.New("report layout")

// Forms that the program asks for by name.
const (
	Form01DSX = "01-DSX"   // the commune's monthly report
	Form02DSX = "02-DSX"   // its quarterly report
	Form03DSX = "03-DSX"   // its yearly report
	Overview  = "overview" // what happened in a month, on no paper
	Targets   = "targets"  // what was reached of what is set each year, on no paper
)

// Forms are the forms of the commune.
func Forms() []string { return []string{Form01DSX, Form02DSX, Form03DSX} }

// IsForm reports whether name is one of Forms, or has the shape of the id of one of their
// layouts, such as "01-DSX/2022-03".
func IsForm(name string) bool {
	form, _, _ := strings.Cut(name, "/")
	return slices.Contains(Forms(), form)
}

// Layout is a form as dated data: in force from From on, until Until (0: open).
type Layout struct {
	Form        string            `json:"form"`
	ID          string            `json:"id"`
	From        population.Period `json:"from"`
	Until       population.Period `json:"until,omitempty"` // the last month
	Source      string            `json:"source"`
	TitleVi     string            `json:"title_vi"`
	TitleEn     string            `json:"title_en"`
	Provisional bool              `json:"provisional"`
	Level       uint8             `json:"level,omitempty"` // of the entries that it counts; 0: 1
	Rows        []LayoutRow       `json:"rows"`
}

// LayoutRow is one row of a form.
type LayoutRow struct {
	Code        string `json:"code"`
	Vi          string `json:"vi"`
	En          string `json:"en"`
	UnitVi      string `json:"unit_vi"`
	UnitEn      string `json:"unit_en"`
	Formula     string `json:"formula"` // what is counted: the name of a term, or see formula
	Heading     bool   `json:"heading,omitempty"`
	Provisional bool   `json:"provisional"`
}

// Layouts returns the layouts built in. They are read once: nobody may change them.
func Layouts() ([]Layout, error) { return builtIn() }

var builtIn = sync.OnceValues(func() ([]Layout, error) {
	names, err := fs.Glob(layouts, "layouts/*.json")
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLayout, err)
	}
	var list []Layout
	for _, name := range names {
		data, err := layouts.ReadFile(name)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrLayout, err)
		}
		l, err := ParseLayout(data)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		list = append(list, l)
	}
	return list, nil
})

// ParseLayout reads a layout strictly: unknown fields, a formula this program
// cannot count or a code used twice are errors that wrap ErrLayout.
func ParseLayout(data []byte) (Layout, error) {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	var l Layout
	if err := d.Decode(&l); err != nil {
		return Layout{}, fmt.Errorf("%w: %w", ErrLayout, err)
	}
	if _, err := d.Token(); err != io.EOF { // More takes a bracket too many for an end
		return Layout{}, fmt.Errorf("%w: data after the layout", ErrLayout)
	}
	if l.Form == "" || l.ID == "" || l.From == 0 || len(l.Rows) == 0 {
		return Layout{}, fmt.Errorf("%w: form, id, from and rows are needed", ErrLayout)
	}
	seen := make(map[string]bool)
	for i, r := range l.Rows {
		list, ok := Layout{Rows: l.Rows[i : i+1]}.formulas()
		if !ok {
			return Layout{}, fmt.Errorf("%w %s, row %s: no formula %q", ErrLayout, l.ID, r.Code, r.Formula)
		}
		for _, f := range list {
			if f.level() > max(1, int(l.Level)) {
				return Layout{}, fmt.Errorf("%w %s, row %s: it counts entries of level %d, and the layout does not say so", ErrLayout, l.ID, r.Code, f.level())
			}
		}
		if r.Heading && r.Formula == "" && r.Code == "" {
			continue
		}
		if r.Code == "" || seen[r.Code] {
			return Layout{}, fmt.Errorf("%w %s: code %q is empty or used twice", ErrLayout, l.ID, r.Code)
		}
		seen[r.Code] = true
	}
	return l, nil
}

// Known returns the layouts of the circulars that the station adopted behind those built
// in. A circular that this program cannot read is left out of the list, and err says so.
func Known(v *register.View) ([]Layout, error) {
	list, err := builtIn()
	if err != nil {
		return nil, err
	}
	adopted, unread := circular.Adopted(v)
	list = slices.Clip(list)
	for _, c := range adopted {
		more, err := LayoutsOf(c)
		if err != nil {
			unread = errors.Join(unread, err)
			continue
		}
		list = append(list, more...)
	}
	return list, unread
}

// LayoutsOf reads the forms of a circular. Errors wrap ErrLayout.
func LayoutsOf(c circular.Circular) ([]Layout, error) {
	list := make([]Layout, len(c.Layouts))
	for i, data := range c.Layouts {
		var err error
		if list[i], err = ParseLayout(data); err != nil {
			return nil, fmt.Errorf("%s: %w", c.Name, err)
		}
	}
	return list, nil
}

// layoutFor returns the layout of a form in force at the end of a span: the one that
// began last, of those the one adopted last. One that counts entries which this program
// does not fold is none. While a circular cannot be read no form of the paper is certain.
func layoutFor(v *register.View, form string, at population.Period) (Layout, error) {
	if form == "" {
		form = Form01DSX
	}
	list, err := Known(v)
	if err != nil && form != Overview {
		return Layout{}, err
	}
	return InForce(list, form, at)
}

// InForce returns the layout of a form for a month: the one that began last, and of those the
// last in the list. If form is the id of a layout, InForce returns that layout for any month.
// An error wraps ErrLayout.
func InForce(list []Layout, form string, at population.Period) (Layout, error) {
	var best Layout
	for _, l := range list {
		if l.Level > register.Newest() {
			continue
		}
		if l.Form == form && l.From <= at && (l.Until == 0 || at <= l.Until) && l.From >= best.From {
			best = l
		}
	}
	if best.ID != "" {
		return best, nil
	}
	if !strings.Contains(form, "/") {
		return Layout{}, fmt.Errorf("%w: form %q has none in force in %s", ErrLayout, form, at)
	}
	var ids []string
	for _, l := range list {
		if l.Level > register.Newest() || !IsForm(l.Form) {
			continue
		}
		if l.ID == form {
			return l, nil
		}
		ids = append(ids, l.ID)
	}
	slices.Sort(ids)
	return Layout{}, hint.Wrap(fmt.Errorf("%w: there is no layout %q", ErrLayout, form), fmt.Sprintf("choose one of %s", strings.Join(slices.Compact(ids), ", ")))
}

// layoutNamed returns the layout with an id, in force or not.
func layoutNamed(v *register.View, id string) (Layout, error) {
	list, err := Known(v)
	i := slices.IndexFunc(list, func(l Layout) bool { return l.ID == id })
	if i < 0 {
		return Layout{}, errors.Join(fmt.Errorf("%w: %s is not known here", ErrLayout, id), err)
	}
	return list[i], nil
}
