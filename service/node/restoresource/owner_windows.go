package restoresource

import "os"

// isMine is true: on Windows the temporary folder is that of the user alone.
func isMine(os.FileInfo) bool { return true }
