package pack

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tramxa/images/sbom"
)

// TestSBOMListsEveryModule reads the SBOM of the test binary, which is linked like the product.
func TestSBOMListsEveryModule(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	v, err := ParseVersion("1.0.0")
	if err != nil {
		t.Fatal(err)
	}
	one, err := SBOM(self, v, Targets[0], day)
	if err != nil {
		t.Fatal(err)
	}
	two, err := SBOM(self, v, Targets[0], day)
	if err != nil || !bytes.Equal(one, two) {
		t.Errorf("two lists of one program differ, %v", err)
	}
	var b sbom.BOM
	dec := json.NewDecoder(bytes.NewReader(one))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&b); err != nil {
		t.Fatal(err)
	}
	if len(b.Components) != len(b.Dependencies[0].DependsOn) || b.Components[0].Ref == "" {
		t.Errorf("components and dependencies differ: %+v", b)
	}
	for _, c := range append(b.Components, b.Metadata.Component) {
		if len(c.Licenses) != 1 || c.Licenses[0].Expression == "" {
			t.Errorf("%s: got licenses %v, want one expression", c.Name, c.Licenses)
		}
	}
	if _, err := SBOM(filepath.Join("testdata", "none"), v, Targets[0], day); err == nil {
		t.Error("a list of no program")
	}
}

func TestStampRejectsSpecialCharacters(t *testing.T) {
	for _, v := range []string{"a b", "a'b", `a"b`, "a\nb"} {
		b := Build{Root: t.TempDir(), Set: map[string]string{"main.version": v}}
		if err := b.Program(t.Context(), Targets[0], filepath.Join(t.TempDir(), "x")); err == nil || !strings.Contains(err.Error(), "cannot be stamped") {
			t.Errorf("%q: %v", v, err)
		}
	}
}
