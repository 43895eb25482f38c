package demo

import (
	"fmt"
	"io"

	"tramxa/appliance/population"
	"tramxa/localui/dashboard"
	"tramxa/localui/querypages"
)

// TestDemoInEnglish follows stationSteps, and clicks the labels that are in quotation marks.
const (
	stationSteps = `
Three things to try:
  1. At the station, click "Read the waiting slips", then "Approve and record in the book".
     http://%[1]s/phieu-thu-tin?lang=en
  2. At the hub, the births in the monthly report (01-DSX) for %02[3]d/%[4]d go from %[5]d to %[6]d.
     http://%[2]s/tong-hop?ky=%[7]s&lang=en
  3. Open the province's dashboard.
     http://%[2]s%[8]s?lang=en

The phone app is in Vietnamese only. To try it, invite a collaborator and type the code into the app.
     http://%[1]s/dien-thoai?lang=en
`
	provinceSteps = `
Three things to try:
  1. On the board, see who has sent the monthly report (01-DSX), and click the date of a signed one.
     http://%[1]s/?lang=en
  2. On the dashboard, choose a commune and compare it with the others.
     http://%[1]s%[2]s?lang=en
  3. Ask a question: count the persons of each commune by age.
     http://%[1]s%[3]s?lang=en
`
	lastHint = "\nThese links open the pages in English; the last line of each page switches the language. Ctrl-C ends the demo.\n"
)

// showSteps prints what to try in the demo of one station. station and hub are the addresses of their pages.
func showSteps(w io.Writer, station, hub string, month population.Period, births slipBirths) {
	fmt.Fprintf(w, stationSteps+lastHint, station, hub, month.Month(), month.Year(), births.approved, births.all, month, dashboard.Path)
}

// showLogin prints the account and, unless the demo is about to exit, what to try in the province.
func (d *Province) showLogin() {
	fmt.Fprintf(d.out, "\neverywhere: login %s, password %s\n", Login, Password)
	if !d.Options.Once {
		fmt.Fprintf(d.out, provinceSteps+lastHint, d.hubPages[0].Addr, dashboard.Path, querypages.Path)
	}
}
