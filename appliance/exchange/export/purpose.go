package export

// Purposes returns what a list of persons may be taken out of the book for; the
// access log keeps which. The first is what a list is mostly wanted for.
func Purposes() []string { return []string{"work", "check", "report", "office", "move"} }
