package forms

// brought does nothing on a phone. Only a station reads moving slips, and signature
// verification would enlarge the download.
func (rd *Parser) brought() {}
