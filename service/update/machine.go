package update

// Machine holds the hardware and system facts that [Preflight] checks. A zero OSVersion or RAM
// means unknown and passes, so that an old PC that cannot report them can still be updated.
type Machine struct {
	System    string // GOOS/GOARCH
	OSVersion string // "5.10.0", "10.0.19045"
	RAM       int64  // installed memory in bytes
}

// ThisMachine returns the facts of the machine on which this process runs.
func ThisMachine() Machine {
	return Machine{System: CurrentPlatform(), OSVersion: osVersion(), RAM: ramBytes()}
}
