package localui_test

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// fixedPlural matches a placeholder and a plural noun. It lists the nouns, because verbs end in s too.
	fixedPlural = regexp.MustCompile(`\{(\w+)\}(?: (?:` +
		`more|such|other|saved|signed|reported|working|health|comparable|unclear|whole|single|missed|clear|undecided|possible|temporary|new` + `))* (?:\w+\(s\)|(?:` +
		`addresses|areas|arrivals|backups|births|books|boundaries|bytes|cells|certificates|changes|characters|checks|children|collaborators|` +
		`columns|commands|communes|copies|days|deaths|departures|duplicates|entries|events|figures|files|forms|hamlets|hours|households|` +
		`incidents|invitations|items|lines|messages|minutes|months|moves|pairs|persons|phones|points|proposals|provinces|records|regions|` +
		`relations|reports|requests|residents|rounds|rows|seconds|segments|servers|services|sheets|slips|stations|times|values|warnings|` +
		`years` + `)\b)`)
	pluralForm = regexp.MustCompile(`\{(\w+)\|`)

	// neverOne lists the placeholders that hold a name or a limit.
	neverOne = []string{"code", "form", "kind", "login", "max", "min", "name", "period", "place", "source", "what", "who", "year"}

	// released lists the texts that a command also prints, and that scripts match as released.
	released = []string{"hubrounds.covers"}
)

func TestEnglishCountsHaveASingular(t *testing.T) {
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(filepath.ToSlash(path), "locale/en.json") {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		var texts map[string]string
		if err := json.Unmarshal(data, &texts); err != nil {
			return err
		}
		for key, text := range texts {
			for _, m := range fixedPlural.FindAllStringSubmatch(text, -1) {
				if !slices.Contains(neverOne, m[1]) && !slices.Contains(released, key) {
					t.Errorf("%s: %s: got %q, want the noun as {%s|singular|plural}", path, key, m[0], m[1])
				}
			}
			for _, m := range pluralForm.FindAllStringSubmatch(text, -1) {
				if !strings.Contains(text, "{"+m[1]+"}") {
					t.Errorf("%s: %s: got a plural that depends on %q, want one of the text's placeholders", path, key, m[1])
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
