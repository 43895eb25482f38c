// Package licenses holds the license and notice texts of the third-party works in the program.
//
// The program embeds them, because an update may bring a machine nothing but the program.
package licenses

import (
	_ "embed"
	"fmt"
	"strings"
)

//go:generate go test -run TestTextMatchesBuild -update

// FileName is the name of Text in packages and images.
const FileName = "THIRD-PARTY.txt"

// Text lists the works with their licenses and sources, followed by the texts.
//
//go:embed THIRD-PARTY.txt
var Text string

// SPDX identifiers of the licenses of tramxa and of Go.
const (
	Program = "Apache-2.0"
	Go      = "BSD-3-Clause"
)

// Of returns a module's licenses as an SPDX expression. It fails if Text lacks that version of the module.
func Of(module, version string) (string, error) {
	_, rest, ok := strings.Cut(Text, "\n"+module+" "+version+"\n  License: ")
	if !ok {
		return "", fmt.Errorf("no license text for %s %s; run 'go generate ./service/licenses'", module, version)
	}
	expression, _, _ := strings.Cut(rest, "\n")
	return expression, nil
}
