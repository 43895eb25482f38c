package hubpages

// Figures is what the pages of this part need.
type Figures struct{}

func (h *hubPages) addFigures() {

}
