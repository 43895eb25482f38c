package hubpages

// Sharing is what the pages of this part need.
type Sharing struct{}

func (h *hubPages) addSharing() {

}
