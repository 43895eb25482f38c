package hubnode

// BecomeOwner changes nothing: on Windows rights come from the directory.
func BecomeOwner(string) error { return nil }
