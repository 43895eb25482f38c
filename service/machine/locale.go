package machine

import (
	"embed"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
)

//go:embed locale/*.json
var localeFiles embed.FS

// Languages lists the languages that have a locale file.
var Languages = []string{"vi", "en"}

var locales = sync.OnceValue(func() map[string]map[string]string {
	all := map[string]map[string]string{}
	for _, lang := range Languages {
		b, err := localeFiles.ReadFile("locale/" + lang + ".json")
		if err == nil {
			var words map[string]string
			err = json.Unmarshal(b, &words)
			all[lang] = words
		}
		if err != nil {
			panic("machine: internal error: locale " + lang + ": " + err.Error())
		}
	}
	return all
})

// Localize returns the text for key in lang, with its {placeholders} replaced by values. An
// unknown language falls back to Vietnamese, and an unknown key is returned unchanged. A value
// that is itself a key is translated, and a decimal number ("1.5", "1.9 GB") gets the
// language's decimal mark.
func Localize(lang, key string, values map[string]string) string {
	words, ok := locales()[lang]
	if !ok {
		words = locales()["vi"]
	}
	text, ok := words[key]
	if !ok {
		return key
	}
	var pairs []string
	for _, name := range sortedKeys(values) {
		v := values[name]
		if w, ok := words[v]; ok {
			v = withoutBraces(w)
		} else {
			v = decimal.ReplaceAllString(v, "${1}"+words["sheet.point"]+"${2}")
		}
		pairs = append(pairs, "{"+name+"}", v)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

var decimal = regexp.MustCompile(`^(\d+)\.(\d+(?: [A-Za-z/]+)?)$`)

// withoutBraces removes the {placeholders} from a text that is inserted into another and has no values.
func withoutBraces(s string) string {
	var b strings.Builder
	for {
		i := strings.IndexByte(s, '{')
		j := strings.IndexByte(s, '}')
		if i < 0 || j < i {
			b.WriteString(s)
			return strings.TrimSpace(b.String())
		}
		b.WriteString(s[:i])
		s = s[j+1:]
	}
}

func sortedKeys(m map[string]string) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// Text returns the warning's message in lang.
func (w Warning) Text(lang string) string { return Localize(lang, w.Key, w.Values) }

// Text returns the reason's message in lang.
func (r Reason) Text(lang string) string { return Localize(lang, r.Key, r.Values) }

// Text returns the tuning setting and its explanation in the language lang.
func (c SettingExplanation) Text(lang string) string {
	return Localize(lang, c.Key, c.Values) + ": " + Localize(lang, c.Why, c.Values)
}

// A LocalizedSection is a section of the machine's health report in one language.
type LocalizedSection struct {
	Title string         `json:"title"`
	Lines []LocalizedRow `json:"lines"`
}

// A LocalizedRow is one translated row of the health report. An empty Label continues the previous row.
type LocalizedRow struct {
	Label string   `json:"label,omitempty"`
	Text  string   `json:"text"`
	Level Severity `json:"level,omitempty"`
}

// Lines translates the health report into lang, for web pages and PDF.
func (s Sheet) Lines(lang string) []LocalizedSection {
	var out []LocalizedSection
	for _, sec := range s.Sections {
		b := LocalizedSection{Title: Localize(lang, sec.Key, nil)}
		for _, r := range sec.Rows {
			l := LocalizedRow{Text: r.Value, Level: r.Level}
			if r.Key != "" {
				l.Label = Localize(lang, r.Key, r.Values)
			}
			if r.Text != "" {
				l.Text = Localize(lang, r.Text, r.Values)
			}
			b.Lines = append(b.Lines, l)
		}
		out = append(out, b)
	}
	return out
}

// Write writes the health report as text for a terminal.
func (s Sheet) Write(w io.Writer, lang string) error {
	for _, b := range s.Lines(lang) {
		if _, err := fmt.Fprintf(w, "%s\n", b.Title); err != nil {
			return err
		}
		for _, l := range b.Lines {
			mark := " "
			if l.Level == Warn || l.Level == Alarm {
				mark = "!"
			}
			text := l.Text
			if l.Label != "" {
				text = l.Label + ": " + text
			}
			if _, err := fmt.Fprintf(w, " %s %s\n", mark, text); err != nil {
				return err
			}
		}
	}
	return nil
}
