package images

import (
	"fmt"

	"tramxa/images/sbom"
	"tramxa/service/licenses"
)

// imageArch is the image's architecture, as both Debian and Go name it.
const imageArch = "amd64"

// programFile is the path of the binary in the root.
const programFile = "usr/lib/tramxa/tramxa"

// contents returns the image's SBOM in CycloneDX 1.5, for vulnerability scanners. It lists the
// Debian packages and the binary from the manifest.
func contents(m Manifest, o outputs) ([]byte, error) {
	image, err := m.file(m.Name + ".img")
	if err != nil {
		return nil, err
	}
	program, err := m.file(programFile)
	if err != nil {
		return nil, err
	}
	parts := []sbom.Component{sbom.Program(m.Release, "linux", imageArch, program.SHA256)}
	parts[0].Licenses = []sbom.LicenseChoice{{Expression: licenses.Program}}
	for _, p := range m.Packages {
		c := sbom.Part("library", p.Name, p.Version, sbom.Debian(p.Name, p.Version, p.Architecture, m.Suite))
		c.Licenses = debianLicenses(o.copyright(p, m.Packages))
		// Debian tracks vulnerabilities by source package.
		c.Properties = []sbom.Property{{Name: "deb:architecture", Value: p.Architecture}, {Name: "deb:source", Value: p.Source}, {Name: "deb:source-version", Value: p.SourceVersion}}
		parts = append(parts, c)
	}
	self := sbom.Component{Type: "operating-system", Ref: "image:" + m.Name + "@" + m.Release, Name: m.Name, Version: m.Release, Hashes: sbom.SHA256(image.SHA256)}
	return sbom.New(self, parts, m.Time).JSON()
}

func (m Manifest) file(name string) (Sum, error) {
	for _, f := range m.Files {
		if f.Name == name {
			return f, nil
		}
	}
	return Sum{}, fmt.Errorf("the manifest of %s has no %s", m.Name, name)
}
