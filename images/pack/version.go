package pack

import (
	"fmt"
	"regexp"
	"strings"
)

// Version is a release version: three numbers and an optional prerelease suffix such as rc.1.
type Version struct {
	numbers, pre string
}

var versionForm = regexp.MustCompile(`^((?:0|[1-9][0-9]{0,3})(?:\.(?:0|[1-9][0-9]{0,3})){2})(?:-([0-9a-z]+(?:\.[0-9a-z]+)*))?$`)

// ParseVersion parses a version such as 1.2.3 or 1.2.3-rc.1. The error wraps ErrInvalid.
func ParseVersion(s string) (Version, error) {
	m := versionForm.FindStringSubmatch(s)
	if m == nil {
		return Version{}, fmt.Errorf("%w: %q is not a version, write 1.2.3 or 1.2.3-rc.1", ErrInvalid, s)
	}
	return Version{numbers: m[1], pre: m[2]}, nil
}

func (v Version) String() string {
	if v.pre == "" {
		return v.numbers
	}
	return v.numbers + "-" + v.pre
}

// Debian returns the version in Debian's form, in which 1.2.3~rc.1 sorts before 1.2.3.
func (v Version) Debian() string { return strings.Replace(v.String(), "-", "~", 1) }

// Windows returns the four-number form for a Windows version resource.
func (v Version) Windows() string { return v.numbers + ".0" }
