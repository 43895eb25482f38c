package images

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"tramxa/images/sbom"
	"tramxa/service/licenses"
)

// copyrightPath matches the copyright file of a Debian package, whether the build installed the
// package or only unpacked it for a signed loader.
var copyrightPath = regexp.MustCompile(`^(?:` + buildDir + `/signed/)?usr/share/doc/([^/]+/copyright)$`)

// packages returns the packages of the root, and those of the loaders, which are not installed in it.
func (o outputs) packages() ([]Package, error) {
	return parsePackages(slices.Concat(o["packages.tsv"], o["loader.tsv"]))
}

// copyright returns p's copyright file, or nil. Debian lets the packages of one source share a file.
func (o outputs) copyright(p Package, all []Package) []byte {
	text := o[p.Name+"/copyright"]
	for _, other := range all {
		if text == nil && other.Source == p.Source {
			text = o[other.Name+"/copyright"]
		}
	}
	return text
}

var licenseField = regexp.MustCompile(`(?m)^License: *(\S.*?)[ \t]*$`)

// debianLicenses returns the licenses that a copyright file names in fields. A file in free form has none.
func debianLicenses(copyright []byte) []sbom.LicenseChoice {
	var list []sbom.LicenseChoice
	for _, m := range licenseField.FindAllSubmatch(copyright, -1) {
		if l := (sbom.LicenseChoice{License: sbom.License{Name: string(m[1])}}); !slices.Contains(list, l) {
			list = append(list, l)
		}
	}
	return list
}

const sourcesPreface = `Mã nguồn các gói Debian / Sources of the Debian packages

This system contains the packages below. The source code of each is at the address given.
Its terms are in /usr/share/doc/PACKAGE/copyright or, for the boot loaders, in loaders/.
tramxa is under /usr/share/common-licenses/Apache-2.0; see also THIRD-PARTY.txt.

`

// licenseEntries returns the root's license texts, apart from those that Debian installs, and its list of sources.
func licenseEntries(o outputs) ([]overlayEntry, error) {
	const dir = "usr/share/doc/tramxa/"
	all, err := o.packages()
	if err != nil {
		return nil, err
	}
	list := []overlayEntry{{path: dir + licenses.FileName, data: []byte(licenses.Text), mode: 0o644}}
	sources := []byte(sourcesPreface)
	for _, p := range all {
		sources = fmt.Appendf(sources, "%s %s https://snapshot.debian.org/package/%s/%s/\n", p.Name, p.Version, p.Source, url.QueryEscape(p.SourceVersion))
		isLoader := strings.Contains("\n"+string(o["loader.tsv"]), "\n"+p.Name+"\t")
		if text := o.copyright(p, all); isLoader && text != nil {
			list = append(list, overlayEntry{path: dir + "loaders/" + p.Name + ".copyright", data: text, mode: 0o644})
		}
	}
	return append(list, overlayEntry{path: dir + "SOURCES.txt", data: sources, mode: 0o644}), nil
}
