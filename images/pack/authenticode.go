package pack

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

// Authenticode signs Windows executables, with either PEM files or a command. It needs osslsigncode.
// Windows still shows a warning unless the certificate is from a public authority or its root
// is installed. Paths must be absolute, because makensis runs in another directory.
type Authenticode struct {
	Cert, Key string    // PEM files
	At        time.Time // signing time with PEM files, so that an RSA key gives reproducible output
	Command   string    // program that signs its one argument in place, for a key in hardware
	Timestamp string    // URL of an RFC 3161 server; "" adds no timestamp
}

// script returns a shell script that signs the file $1 in place. Only makensis can pass the
// uninstaller to a signer, and a script lets it take the same steps as Sign.
func (a Authenticode) script() string {
	const inPlace = ` -in "$1" -out "$1.signed"` + "\n" + `mv "$1.signed" "$1"`
	lines := []string{"set -e", `trap 'rm -f "$1.signed" "$1.signature"' EXIT`}
	if a.Command != "" {
		lines = append(lines, shellQuote(a.Command)+` "$1"`,
			`osslsigncode extract-signature -in "$1" -out "$1.signature" || { echo "the signing command left the file unsigned"; exit 1; }`)
	} else {
		lines = append(lines, fmt.Sprintf("osslsigncode sign -certs %s -key %s -h sha256 -n tramxa -time %d", shellQuote(a.Cert), shellQuote(a.Key), a.At.Unix())+inPlace)
	}
	if a.Timestamp != "" {
		lines = append(lines, "osslsigncode add -h sha256 -ts "+shellQuote(a.Timestamp)+inPlace)
	}
	return strings.Join(lines, "\n") + "\n"
}

func shellQuote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// Sign signs the file in place.
func (a Authenticode) Sign(ctx context.Context, file string) error {
	if out, err := exec.CommandContext(ctx, "sh", "-c", a.script(), "sign", file).CombinedOutput(); err != nil {
		return fmt.Errorf("sign %s: %w\n%s", file, err, out)
	}
	return nil
}
