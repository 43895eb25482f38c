package manual

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var e2eTag = regexp.MustCompile(`(?m)^//go:build (.*[ (])?e2e`)

// Tier returns the first tier of docs/testing.md in which CI runs a test of the package in dir:
// default, e2e, release or campaign. It returns "" if the package has no such test.
func Tier(t testing.TB, dir, test string) string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		before, _, found := bytes.Cut(source, []byte("\nfunc "+test+"("))
		if !found {
			continue
		}
		if !e2eTag.Match(before) {
			return "default"
		}
		comment := before[bytes.LastIndex(before, []byte("\n\n"))+1:]
		return markedTier(string(comment))
	}
	return ""
}

// markedTier returns the tier of a test that has the e2e tag and the given comment.
func markedTier(comment string) string {
	tier := "e2e"
	for line := range strings.SplitSeq(comment, "\n") {
		marker, ok := strings.CutPrefix(line, "//ci:")
		if !ok {
			continue
		}
		switch marker {
		case "e2e", "screenshots", "history", "long", "race", "norace": // these leave the test in a regular step
		case "campaigns", "boots":
			tier = "campaign"
		default:
			return "release"
		}
	}
	return tier
}
