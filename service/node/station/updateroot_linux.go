package station

import "runtime"

// ImagePlatform returns the platform name of root file system images for this machine.
func ImagePlatform() string { return "image/" + runtime.GOARCH }
