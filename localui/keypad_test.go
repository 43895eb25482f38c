package localui

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
)

// keypadFields lists, as TEMPLATE:NAME, the fields that may ask for a keypad of digits. A field that needs a sign
// or a separator, or that would read the day 2012 as a year, needs the full keyboard: autocapitalize="none".
var keypadFields = slices.Concat(
	// Whole numbers and codes of digits.
	strings.Fields(`_reading:hoi.* _round:co-mau _round:neu _roundpreview:thu-tuoi account:code areamove:number ask:* backups:mb
		borders:tram deadline:ngay defaults:backup_days figures:so.* login:_code origins:paper.* print:so-to
		quality-order:so-doan quality-order:so-ho rollout:days setup-hub:mint setup-hub:station setup-restore:station
		setup-return:station setup-unit:unit sharing-open:year slip:giay stations:days stations:station take:giay
		paper-form:so.* targets:ct.* totals:*`),
	// Positive numbers with either decimal mark.
	strings.Fields(`year-plan:*`),
	// Days that population.ParseViDate reads, and whose handlers refuse a year alone.
	strings.Fields(`_territory:date cases:ngay opening:ngay paper-form:ngay-nhan paper-preview:ngay-nhan print:tu-ngay
		sector:ngay setup-clock:date sharing-grant:day sharing-grant:until users:date`),
	// Fields that package forms reads.
	strings.Fields(`_fields:* suspense:ngay`),
	// Times that ParseTimeOfDay reads.
	strings.Fields(`setup-clock:time`),
)

func TestKeypadOnlyWhereDigitsSuffice(t *testing.T) {
	var (
		input  = regexp.MustCompile(`<(?:input|textarea)\b[^>]*(?:inputmode="(?:numeric|decimal)"|type="number")[^>]*>`)
		action = regexp.MustCompile(`\{\{.*?\}\}`)
	)
	err := fs.WalkDir(os.DirFS("."), ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".html" {
			return err
		}
		b, err := os.ReadFile(file)
		for _, tag := range input.FindAllString(action.ReplaceAllString(string(b), "*"), -1) {
			_, name, _ := strings.Cut(tag, ` name="`)
			name, _, _ = strings.Cut(name, `"`)
			if field := strings.TrimSuffix(path.Base(file), ".html") + ":" + name; !slices.Contains(keypadFields, field) {
				t.Errorf("%s: got a keypad for %s, want one only for keypadFields", file, field)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// Telex and VNI leave digits unchanged unless they follow a vowel or D.
func TestReadersOfKeypadFields(t *testing.T) {
	today, want := population.Date{Year: 2027, Month: 1, Day: 4}, population.Date{Year: 2026, Month: 12, Day: 20}
	if got, err := population.ParseViDate("20122026"); got != want {
		t.Errorf("day: got %v, %v, want %v", got, err, want)
	}
	if got, err := forms.ParseDate("20122026", "date", 0, today); got != want {
		t.Errorf("event: got %v, %v, want %v", got, err, want)
	}
	for _, typed := range []string{"830", "0830"} {
		if hour, minute, _ := ParseTimeOfDay(typed); hour != 8 || minute != 30 {
			t.Errorf("%s: got %d:%02d, want 8:30", typed, hour, minute)
		}
	}
}
