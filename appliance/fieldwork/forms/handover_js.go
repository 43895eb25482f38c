package forms

// brought does nothing on a phone: only a station reads moving slips, and their signatures
// would add much to what a collaborator downloads.
func (rd *Reading) brought() {}
