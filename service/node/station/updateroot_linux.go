package station

import "runtime"

// ImageSystem is what roots of this machine are built for.
func ImageSystem() string { return "image/" + runtime.GOARCH }
