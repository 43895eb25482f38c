package sbom

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Purl returns a canonical package URL (ECMA-427, https://github.com/package-url/purl-spec) for
// a package type such as deb or golang. Slashes in name separate the namespace. Qualifiers with
// empty values are omitted.
func Purl(kind, name, version string, qualifiers map[string]string) string {
	var b strings.Builder
	b.WriteString("pkg:" + kind)
	for _, segment := range strings.Split(name, "/") {
		b.WriteString("/" + encoded(segment))
	}
	if version != "" {
		b.WriteString("@" + encoded(version))
	}
	sign := "?"
	for _, key := range slices.Sorted(maps.Keys(qualifiers)) {
		if qualifiers[key] != "" {
			b.WriteString(sign + key + "=" + encoded(qualifiers[key]))
			sign = "&"
		}
	}
	return b.String()
}

// Debian returns the package URL of a Debian binary package.
func Debian(name, version, arch, suite string) string {
	return Purl("deb", "debian/"+name, version, map[string]string{"arch": arch, "distro": suite})
}

// encoded percent-encodes all bytes except letters, digits, -._~ and the colon, which the
// standard never encodes, as in the Debian version 1:2.34.
func encoded(s string) string {
	var b strings.Builder
	for i := range len(s) {
		c := s[i]
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', strings.IndexByte("-._~:", c) >= 0:
			b.WriteByte(c)
		default:
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}
