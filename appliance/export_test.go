package appliance

// WritePages is writePages, which a timer calls.
var WritePages = (*Station).writePages
