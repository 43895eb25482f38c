package hubpages

// Stations is what the pages of this part need.
type Stations struct{}

func (h *hubPages) addStations() {

}
