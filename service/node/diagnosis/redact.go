package diagnosis

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// An error may quote a person, a file that a user has named, or a password. So a bundle keeps only
// the parts of a text that look like the program's own words.

var (
	quoted = regexp.MustCompile(`"(\\.|[^"\\])*("|$)|“[^”]*(”|$)`)
	// safeWord matches a lower-case word, a known abbreviation, a short number or duration, a version, an IP address or a host and port.
	safeWord = regexp.MustCompile(`^[('\[]?(-*[a-z][a-z_'-]{0,23}|…|i/o|I/O|EOF|TLS|HTTPS?|DNS|USB|PC|ID|JSON|PDF|SMART|MB|GET|POST|CONNECT|x509|\d{1,5}|(\d{1,4}(\.\d+)?(h|m|s|ms))+|` +
		`v?\d+\.\d\d?\.\d\d?|(\d{1,3}(\.\d{1,3}){3}(:\d+)?(->)?)+|[a-z0-9.-]+:\d{2,5})[)'\]]?[.,;]?$`)
	sentence = regexp.MustCompile(`^[A-Z][a-z]*( [a-z]+){2,}\.$`) // as in the errors of Windows

	attribute = regexp.MustCompile(`(?:^| )([a-z_.]+)=("(?:\\.|[^"\\])*"|\S*)`)
	plainKey  = regexp.MustCompile(`^(time|level|page|version|sequence|bytes|size|free|reserve|records|offset)$`)
	freeKey   = regexp.MustCompile(`^(errors?|problems?|failed|reasons?|why|dir|place|label|path|mount)$`)
)

// Redact returns a message without its quotations, and without each part between colons that has a
// name, a path, a date, a long number or any other unusual word.
func Redact(message string) string {
	parts := strings.Split(quoted.ReplaceAllString(strings.ReplaceAll(message, "\n", ": "), "…"), ": ")
	for i, part := range parts {
		for word := range strings.FieldsSeq(part) {
			if !safeWord.MatchString(word) && !sentence.MatchString(part) {
				parts[i] = "…"
			}
		}
	}
	return strings.Join(parts, ": ")
}

// redactLog redacts the output of slog's text handler, and drops other lines.
func redactLog(log []byte) (out []byte) {
	for line := range strings.Lines(string(log)) {
		if !strings.HasPrefix(line, "time=") {
			continue
		}
		for _, m := range attribute.FindAllStringSubmatch(line, -1) {
			key, value := m[1], m[2]
			if key == "name" { // the station's directory
				continue
			}
			if text, err := strconv.Unquote(value); !plainKey.MatchString(key) {
				if err != nil {
					text = value
				}
				value = strconv.Quote(Redact(text))
			}
			out = fmt.Appendf(out, "%s=%s ", key, value)
		}
		out = append(bytes.TrimSuffix(out, []byte(" ")), '\n')
	}
	return out
}

// maxList bounds the lists in a bundle's JSON files. The last items are kept.
const maxList = 120

// redactJSON encodes value with its free texts redacted.
func redactJSON(value any) ([]byte, error) {
	b, err := json.Marshal(value)
	var tree any
	if err == nil {
		d := json.NewDecoder(bytes.NewReader(b))
		d.UseNumber()
		err = d.Decode(&tree)
	}
	if err != nil {
		return nil, err
	}
	return json.MarshalIndent(redactTree(tree, false), "", "  ")
}

func redactTree(tree any, free bool) any {
	switch t := tree.(type) {
	case string:
		if free {
			return Redact(t)
		}
	case []any:
		for i := range t {
			t[i] = redactTree(t[i], free)
		}
		return t[max(0, len(t)-maxList):]
	case map[string]any:
		for key := range t {
			t[key] = redactTree(t[key], freeKey.MatchString(key))
		}
	}
	return tree
}
