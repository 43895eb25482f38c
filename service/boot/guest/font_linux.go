package guest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

const fontFile = "/usr/share/consolefonts/Vietnamese-Fixed16.psf.gz"

// Framebuffer returns the console's graphics driver and resolution, or "" in text mode.
func Framebuffer() string {
	name, err := os.ReadFile("/sys/class/graphics/fb0/name")
	if err != nil {
		return ""
	}
	size, _ := os.ReadFile("/sys/class/graphics/fb0/virtual_size")
	return strings.TrimSpace(string(name)) + " " + strings.TrimSpace(string(size))
}

// SetFont loads a Vietnamese font on the first console, at double size if 80 columns still fit.
func SetFont(ctx context.Context) error {
	args := []string{"-C", "/dev/tty1", fontFile}
	if fitsDoubleFont(Framebuffer()) {
		args = append([]string{"-d"}, args...)
	}
	if out, err := exec.CommandContext(ctx, "setfont", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("setfont: %w: %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}
