package hubnode

// BecomeOwner does nothing on Windows, where files inherit the directory's permissions.
func BecomeOwner(string) error { return nil }
