package rescuedialog

import (
	"context"
	"os/exec"
)

// RestartMachine starts the machine again or turns it off: how is reboot or poweroff.
func RestartMachine(ctx context.Context, how string) error {
	// Not "systemctl poweroff": that asks the login manager, which an image has not.
	return exec.CommandContext(ctx, "systemctl", "--no-block", "start", how+".target").Run()
}
