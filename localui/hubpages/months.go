package hubpages

func (h *hubPages) addMonths() {
	h.handle("GET /bang-tram", seeWork, h.board)
	for _, p := range FleetExports(h.readFleet, h.o.Now) {
		h.handle(p.Pattern, p.Need, p.Handler)
	}
	if h.o.Hub == nil { // Options.Board has stations but no communes
		h.handle("GET /{$}", seeWork, h.board)
		h.handle("GET /tong-hop", seeWork, h.rollUp)
		h.handle("GET /tong-hop.csv", seeWork, h.rollUpCSV)
		return
	}
	h.addReports()
	h.handle("POST /nhac", manage, h.remind)
	h.handle("GET "+contactsPath, manage, h.contacts)
	h.handle("POST "+contactsPath, manage, h.contacts)
	h.handle("GET /han-nop", seeWork, h.deadline)
	h.handle("POST /han-nop", manage, h.deadlineSet)
	h.handle("GET /dia-gioi", seeWork, h.borderPage)
	h.handle("POST /dia-gioi", manage, h.borderPost)
	h.handle("GET /ke-hoach", seeWork, h.yearPlan)
	h.handle("POST /ke-hoach", manage, h.yearPlan)
	h.handle("GET /da-ky/{n}", seeWork, h.signedRows)
	h.handle("GET /da-ky/{n}/nguoi", seePersons, h.signedPersons)
}

// addReports adds the month board and the summed forms.
func (h *hubPages) addReports() {
	h.handleScoped("GET /{$}", seeWork, orLastMonth(h.monthBoard))
	h.handleScoped("GET /tong-hop", seeWork, h.sumPage)
	for _, ending := range []string{"csv", "xlsx", "pdf"} {
		h.handleScoped("GET /tong-hop."+ending, seeWork, h.sumFile)
	}
	h.handleScoped("GET /tong-hop.docx", seeWork, h.sumDOCX)
	h.addEditions()
}
