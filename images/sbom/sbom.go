package sbom

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// BOM is a bill of materials, in the subset of CycloneDX 1.5 that tramxa uses
// (https://cyclonedx.org/docs/1.5/json/).
type BOM struct {
	Format       string       `json:"bomFormat"`
	Spec         string       `json:"specVersion"`
	Serial       string       `json:"serialNumber,omitempty"`
	Version      int          `json:"version"`
	Metadata     Metadata     `json:"metadata"`
	Components   []Component  `json:"components"`
	Dependencies []Dependency `json:"dependencies"`
}

// Metadata gives the subject and timestamp of a BOM.
type Metadata struct {
	Timestamp string    `json:"timestamp"`
	Component Component `json:"component"`
}

// Component is a piece of software: the subject of a BOM or one of its parts.
type Component struct {
	Type       string          `json:"type"`    // application, library, operating-system …
	Ref        string          `json:"bom-ref"` // unique within a BOM
	Name       string          `json:"name"`
	Version    string          `json:"version"`
	Purl       string          `json:"purl,omitempty"`
	Hashes     []Hash          `json:"hashes,omitempty"`
	Licenses   []LicenseChoice `json:"licenses,omitempty"`
	Properties []Property      `json:"properties,omitempty"`
}

// LicenseChoice is either a named license or an SPDX expression, which must be alone in its list.
type LicenseChoice struct {
	License    License `json:"license,omitzero"`
	Expression string  `json:"expression,omitempty"`
}

// License is a license whose name need not be an SPDX identifier.
type License struct {
	Name string `json:"name"`
}

// Hash is a checksum in hexadecimal.
type Hash struct {
	Alg     string `json:"alg"`
	Content string `json:"content"`
}

// Property is a name and value for data that CycloneDX has no field for.
type Property struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Dependency lists the components on which the component Ref depends.
type Dependency struct {
	Ref       string   `json:"ref"`
	DependsOn []string `json:"dependsOn,omitempty"`
}

// Part returns a component that is identified by its package URL.
func Part(kind, name, version, purl string) Component {
	return Component{Type: kind, Ref: purl, Name: name, Version: version, Purl: purl}
}

// Program returns the component for the tramxa binary on one system. All SBOMs use the same
// reference, so an image's SBOM can be linked to the binary's.
func Program(version, os, arch, sha256 string) Component {
	c := Part("application", "tramxa", version, Purl("generic", "tramxa", version, map[string]string{"os": os, "arch": arch}))
	c.Hashes = SHA256(sha256)
	return c
}

// SHA256 returns a hash list that holds one SHA-256 given in hexadecimal.
func SHA256(hex string) []Hash { return []Hash{{"SHA-256", hex}} }

// New returns the BOM of the component of, with its parts sorted and the timestamp at.
func New(of Component, parts []Component, at time.Time) BOM {
	parts = slices.Clone(parts)
	slices.SortFunc(parts, func(a, b Component) int { return cmp.Compare(a.Ref, b.Ref) })
	needs := Dependency{Ref: of.Ref}
	for _, c := range parts {
		needs.DependsOn = append(needs.DependsOn, c.Ref)
	}
	return BOM{Format: "CycloneDX", Spec: "1.5", Version: 1,
		Metadata:   Metadata{Timestamp: at.UTC().Format(time.RFC3339), Component: of},
		Components: parts, Dependencies: []Dependency{needs}}
}

// JSON encodes the BOM. If Serial is empty, it is derived from the content.
func (b BOM) JSON() ([]byte, error) {
	if b.Serial == "" {
		text, err := b.text()
		if err != nil {
			return nil, err
		}
		b.Serial = Serial(sha256.Sum256(text))
	}
	return b.text()
}

// text encodes b without escaping &, so that package URLs can be searched for.
func (b BOM) text() ([]byte, error) {
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	err := enc.Encode(b)
	return out.Bytes(), err
}

// Serial derives a serial number from a hash, as a version 8 UUID (RFC 9562).
func Serial(sum [sha256.Size]byte) string {
	u := sum[:16]
	u[6] = u[6]&0x0f | 0x80
	u[8] = u[8]&0x3f | 0x80
	return fmt.Sprintf("urn:uuid:%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:])
}
