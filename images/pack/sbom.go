package pack

import (
	"crypto/sha256"
	"debug/buildinfo"
	"fmt"
	"os"
	"strings"
	"time"

	"tramxa/images/sbom"
)

// SBOM returns the bill of materials of the Go binary in file, as CycloneDX 1.5 JSON. It lists
// each module with its version and go.sum hash, the Go version and the build settings. The data
// comes from the binary, so it shows what was actually linked.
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
	for _, s := range info.Settings {
		if strings.HasPrefix(s.Key, "-") || s.Key == "CGO_ENABLED" || strings.HasPrefix(s.Key, "GO") {
			self.Properties = append(self.Properties, sbom.Property{Name: "go:build:" + s.Key, Value: s.Value})
		}
	}
	parts := []sbom.Component{module("std", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, m := range info.Deps {
		if m.Replace != nil {
			m = m.Replace
		}
		c := module(m.Path, m.Version)
		c.Properties = []sbom.Property{{Name: "go:sum", Value: m.Sum}}
		parts = append(parts, c)
	}
	list := sbom.New(self, parts, at)
	list.Serial = sbom.Serial(sum) // the same binary gets the same serial number
	return list.JSON()
}

func module(path, version string) sbom.Component {
	return sbom.Part("library", path, version, sbom.Purl("golang", path, version, nil))
}
