package hubpages

// Staff is what the pages of this part need.
type Staff struct{}

func (h *hubPages) addStaff() {
	h.User, h.Found = h.operator, h.foundOperator
	h.handle("GET /trang-thai", seeWork, h.cluster)
	h.handle("GET /nguoi-dung", manage, h.operators)
	h.handle("POST /nguoi-dung", manage, h.operatorSet)
	h.offer("/trang-thai", "menu.cluster", seeWork)
	h.offer("/nguoi-dung", "menu.operators", manage)
}
