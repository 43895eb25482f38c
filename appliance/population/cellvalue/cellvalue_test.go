package cellvalue_test

import (
	"strings"
	"testing"

	"tramxa/appliance/lib/tablereader"
	"tramxa/appliance/population"
	"tramxa/appliance/population/cellvalue"
)

func TestText(t *testing.T) {
	for in, want := range map[string]string{
		"Số 5\r\nđường  Hùng Vương": "Số 5 đường Hùng Vương", "Xã\u00a0Ia\u202fGrai ": "Xã Ia Grai", "\ufeff1\u200b2": "12", "a\x7f\x01b\xff": "a b", " ": "",
	} {
		if got := cellvalue.Text(in); got != want {
			t.Errorf("Text(%q): got %q, want %q", in, got, want)
		}
	}
}

func TestNumber(t *testing.T) {
	for in, want := range map[string]int{
		"0": 0, "28": 28, "28.0": 28, "28,00": 28, "1.000": 1000, "1,234.00": 1234, "12\u00a0345": 12345,
		"": -1, "-3": -1, "2,5": -1, "0.500": -1, "28 người": -1, "99999999999": -1,
	} {
		if got, ok := cellvalue.Number(in); ok != (want >= 0) || ok && got != want {
			t.Errorf("Number(%q): got %d, %t, want %d", in, got, ok, want)
		}
	}
}

func TestName(t *testing.T) {
	for _, tt := range []struct {
		in, want string
		whole    bool
	}{
		{"Kpă H'Bia", "Kpă H'Bia", true},
		{"Lê Văn An (A)", "Lê Văn An A", true},
		{"Lê Văn An[b]", "Lê Văn An b", true},
		{"Lê Văn\x01An\u200e", "Lê Văn An", true},
		{"Lê Văn An 2", "Lê Văn An", false},
		{"1. Lê Văn An - 2", "Lê Văn An", false},
		{"Lê Văn An2*", "Lê Văn An", false},
		{"Lê Văn An\n(tên gọi khác: Tí", "Lê Văn An", false},
		{"<b>Lê Văn An</b>&nbsp;", "Lê Văn An", false},
		{"(Lê Văn An)", "Lê Văn An", false},
		{strings.Repeat("An ", 40), strings.Repeat("An ", 26) + "An", false},
		{strings.Repeat("a", 99), strings.Repeat("a", 80), false},
		{"#REF!", "", false},
		{"12345", "", false},
	} {
		if got, whole := cellvalue.Name(tt.in); got != tt.want || whole != tt.whole {
			t.Errorf("Name(%q): got %q, %t, want %q, %t", tt.in, got, whole, tt.want, tt.whole)
		}
	}
}

// The rules accept every name and date that a cell yields.
func FuzzCell(f *testing.F) {
	for _, s := range []string{"An (A) 2", "\u0301An \u0301", "0198", "46106.0", "31/2/80"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		name, _ := cellvalue.Name(s)
		if clean, _ := population.CleanName(name); clean != name {
			t.Errorf("Name(%q): got %q, want %q", s, name, clean)
		}
		if d, _, _ := (cellvalue.DateFormat{Serial: true}).Parse(tablereader.Cell{Text: s}, population.Date{Year: 2027}); !d.Valid() {
			t.Errorf("Parse(%q): got %+v, want a valid date", s, d)
		}
	})
}
