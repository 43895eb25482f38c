package restoresource

import "os"

// isMine returns true, because on Windows each user has a private temporary folder.
func isMine(os.FileInfo) bool { return true }
