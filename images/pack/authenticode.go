package pack

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"time"
)

// Authenticode signs Windows executables with a code-signing certificate, using osslsigncode.
// Windows still shows a warning unless the certificate is from a public authority or its root
// is installed.
type Authenticode struct {
	Cert, Key string // PEM files
	At        time.Time
}

// args returns the arguments that sign the file in and write out. The signing time is At, so
// that a deterministic key (RSA) gives reproducible output.
func (a Authenticode) args(in, out string) []string {
	return []string{"sign", "-certs", a.Cert, "-key", a.Key, "-h", "sha256", "-n", "tramxa", "-time", strconv.FormatInt(a.At.Unix(), 10), "-in", in, "-out", out}
}

// Sign signs the file in place.
func (a Authenticode) Sign(ctx context.Context, file string) error {
	out := file + ".signed"
	if said, err := exec.CommandContext(ctx, "osslsigncode", a.args(file, out)...).CombinedOutput(); err != nil {
		_ = os.Remove(out)
		return fmt.Errorf("sign %s: %w\n%s", file, err, said)
	}
	return os.Rename(out, file)
}
