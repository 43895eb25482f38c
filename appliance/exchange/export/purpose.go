package export

// Purposes returns the purposes that a user can state when exporting personal data, the most
// common first. The access log records the choice.
func Purposes() []string { return []string{"work", "check", "report", "office", "move"} }
