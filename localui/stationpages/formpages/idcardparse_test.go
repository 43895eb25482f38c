package formpages

import (
	"strings"
	"testing"

	"tramxa/appliance/population"
)

var cardTests = []struct{ text, want string }{
	{"064190000123|230000123|Lê Thị Mai|02011990|Nữ|Thôn 1, Ia Grai, Gia Lai|15042021", "Lê Thị Mai,female,02/01/1990,064190000123"},
	{"064090000123||Lê Văn Ba|02011990|Nam|Thôn 1|15042021\r\n", "Lê Văn Ba,male,02/01/1990,064090000123"},
	{"064320000123||Lê Thị Na|05062020|Nữ|Thôn 1|04102024|||Lê Văn Ba|Lê Thị Mai", "Lê Thị Na,female,05/06/2020,064320000123"},
	{"064190000123|Le Thi Mai|02/01/1990|N?|Thon 1|15042021", "Le Thi Mai,female,02/01/1990,064190000123"},
	{"064050000123||Siu Blih|00001950|Nam||", "Siu Blih,male,1950,064050000123"},
	{"064190000123|230000123|Lê Thị Mai|31021990|Nữ||", ""},
	{"064190000123|230000123|Lê Thị Mai|0201", ""},
	{"064190000123|||02011990|Nữ||", ""},
	{"064190000123|", ""},
	{"", ""},
}

func TestParseCard(t *testing.T) {
	for _, tt := range cardTests {
		got := ""
		if v, ok := parseCard(tt.text); ok {
			got = strings.Join([]string{v["name"], v["sex"], v["born"], v["number"]}, ",")
		}
		if got != tt.want {
			t.Errorf("parseCard(%q) = %q, want %q", tt.text, got, tt.want)
		}
	}
}

func FuzzParseCard(f *testing.F) {
	for _, tt := range cardTests {
		f.Add(tt.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		v, ok := parseCard(text)
		if _, err := population.ParseViDate(v["born"]); ok && (err != nil || len(v["number"]) != 12 || v["name"] == "") {
			t.Errorf("parseCard(%q) = %v", text, v)
		}
	})
}
