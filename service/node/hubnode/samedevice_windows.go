package hubnode

// sameDevice always returns false on Windows; production hubs run on Linux.
func sameDevice(string, string) bool { return false }
