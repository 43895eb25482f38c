package station

import "runtime"

// ImageSystem returns the platform name of root file system images for this machine.
func ImageSystem() string { return "image/" + runtime.GOARCH }
