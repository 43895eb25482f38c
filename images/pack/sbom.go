package pack

import (
	"crypto/sha256"
	"debug/buildinfo"
	"fmt"
	"os"
	"strings"
	"time"

	"tramxa/images/sbom"
	"tramxa/service/licenses"
)

// SBOM returns the bill of materials of the Go binary in file, as CycloneDX 1.5 JSON. It lists
// each module with its version, licenses and go.sum hash, the Go version and the build settings. The data
// comes from the binary, so it shows what was actually linked. A module without a license text is an error.
func SBOM(file string, v Version, t Target, at time.Time) ([]byte, error) {
	info, err := buildinfo.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read build info of %s: %w", file, err)
	}
	program, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(program)
	self := sbom.Program(v.String(), t.OS, t.Arch, fmt.Sprintf("%x", sum))
	self.Licenses = []sbom.LicenseChoice{{Expression: licenses.Program}}
	for _, s := range info.Settings {
		if strings.HasPrefix(s.Key, "-") || s.Key == "CGO_ENABLED" || strings.HasPrefix(s.Key, "GO") {
			self.Properties = append(self.Properties, sbom.Property{Name: "go:build:" + s.Key, Value: s.Value})
		}
	}
	parts := []sbom.Component{module("std", strings.TrimPrefix(info.GoVersion, "go"), licenses.Go)}
	for _, m := range info.Deps {
		if m.Replace != nil {
			m = m.Replace
		}
		license, err := licenses.Of(m.Path, m.Version)
		if err != nil {
			return nil, err
		}
		c := module(m.Path, m.Version, license)
		c.Properties = []sbom.Property{{Name: "go:sum", Value: m.Sum}}
		parts = append(parts, c)
	}
	list := sbom.New(self, parts, at)
	list.Serial = sbom.Serial(sum) // the same binary gets the same serial number
	return list.JSON()
}

func module(path, version, license string) sbom.Component {
	c := sbom.Part("library", path, version, sbom.Purl("golang", path, version, nil))
	c.Licenses = []sbom.LicenseChoice{{Expression: license}}
	return c
}
