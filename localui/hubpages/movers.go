package hubpages

// Movers is what the pages of this part need.
type Movers struct{}

func (h *hubPages) addMovers() {
	h.handle("GET /chuyen-ho", seeWork, h.moves)
	h.offer("/chuyen-ho", "menu.moves", seeWork)
}
