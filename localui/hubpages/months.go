package hubpages

// Months is what the pages of this part need.
type Months struct{}

func (h *hubPages) addMonths() {
	h.handle("GET /{$}", seeWork, h.board)
	h.handle("GET /tong-hop", seeFigures, h.rollUp)
	h.handle("GET /tong-hop.csv", seeFigures, h.rollUpCSV)
	h.offer("/", "menu.board", seeWork)
	h.offer("/tong-hop", "menu.rollup", seeFigures)
}
