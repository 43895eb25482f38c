// Command mkcommunes rewrites the built-in list of communes from a JSON file of
// github.com/thanglequoc/vietnamese-provinces-database. Run it at the module root:
//
//	go run ./cmd/mkcommunes vn_only_simplified_json_generated_data_vn_units.json
//
// docs/releasing.md says what to do if the list changes.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"tramxa/appliance/lib/vfs"
)

const listFile = "replication/province/communelist/communes.txt"

func main() {
	if len(os.Args) != 2 || strings.HasPrefix(os.Args[1], "-") {
		fmt.Fprintln(os.Stderr, "usage: go run ./cmd/mkcommunes FILE.json")
		os.Exit(2)
	}
	if err := run(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "mkcommunes:", err)
		os.Exit(1)
	}
}

func run(name string) error {
	source, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	list, err := convert(source)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return vfs.WriteOutputFile(listFile, []byte(list), 0o644)
}

type province struct {
	Code  string
	Wards []commune
}

type commune struct{ Code, FullName string }

// convert returns the source's communes in the format of package communelist.
func convert(source []byte) (string, error) {
	var provinces []province
	if err := json.Unmarshal(source, &provinces); err != nil {
		return "", err
	}
	if len(provinces) == 0 {
		return "", errors.New("no provinces")
	}
	slices.SortFunc(provinces, func(a, b province) int { return cmp.Compare(a.Code, b.Code) })
	var paragraphs []string
	seen := make(map[string]bool)
	for _, p := range provinces {
		if !isCode(p.Code, 2) || len(p.Wards) == 0 {
			return "", fmt.Errorf("province %q needs a code of two digits and a list of wards", p.Code)
		}
		slices.SortFunc(p.Wards, func(a, b commune) int { return cmp.Compare(a.Code, b.Code) })
		lines := []string{p.Code}
		for _, c := range p.Wards {
			kind, name := splitKind(c.FullName)
			if kind == "" || !isCode(c.Code, 5) || seen[c.Code] {
				return "", fmt.Errorf("commune %q, %q needs a unique code of five digits, and a name that begins with its kind", c.Code, c.FullName)
			}
			seen[c.Code] = true
			lines = append(lines, c.Code+" "+kind+" "+name)
		}
		paragraphs = append(paragraphs, strings.Join(lines, "\n")+"\n")
	}
	return strings.Join(paragraphs, "\n"), nil
}

func isCode(s string, digits int) bool {
	return len(s) == digits && strings.Trim(s, "0123456789") == ""
}

// finalTone matches a decomposed tone on the last vowel of "oa", "oe" or "uy". The source writes Hoà and Thuỷ,
// where the statistics office writes Hòa and Thủy.
var finalTone = regexp.MustCompile(`([oO]|(?:^|[^qQ])[uU])([aey])([\x{300}\x{301}\x{303}\x{309}\x{323}])($|[^\pL\pM])`)

// splitKind splits a name such as "Xã Ia Grai". The kind is "" if it is unknown.
func splitKind(fullName string) (kind, name string) {
	fullName = norm.NFD.String(strings.Join(strings.Fields(fullName), " "))
	fullName = norm.NFC.String(finalTone.ReplaceAllString(fullName, "$1$3$2$4"))
	for prefix, kind := range map[string]string{"Xã ": "xa", "Phường ": "phuong", "Đặc khu ": "dac-khu"} {
		if len(fullName) > len(prefix) && strings.EqualFold(fullName[:len(prefix)], prefix) {
			return kind, fullName[len(prefix):]
		}
	}
	return "", fullName
}
