package adminpages

import (
	"log/slog"
	"net/http"
	"time"

	"tramxa/appliance/lib/check"
	"tramxa/localui"
)

// MachinePages are the maintenance pages of a PC that has no register, such as a district server.
// Its methods are the handlers of GET /ky-thuat, GET /ky-thuat/may and POST /ky-thuat/cap-nhat.
type MachinePages struct {
	Maintenance Maintenance // Machine is required
	Checks      func() check.List
	Show        func(w http.ResponseWriter, v *localui.Visit, status int, name, title string, body any) error
	Now         func() time.Time
	Log         *slog.Logger
}

// Overview shows the checks, the addresses and the installed version.
func (p MachinePages) Overview(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return p.show(w, r, v, http.StatusOK, maintenanceBody{Done: doneText(v, r.URL.Query().Get("xong"))})
}

func (p MachinePages) show(w http.ResponseWriter, _ *http.Request, v *localui.Visit, status int, b maintenanceBody) error {
	b.Checks.Lines = v.CheckLines(problemsFirst(p.Checks()), p.Now(), func(string) bool { return true })
	b.fill(v, p.Maintenance)
	return p.Show(w, v, status, "care", v.Text("care.title"), b)
}

// Hardware shows the machine's health sheet.
func (p MachinePages) Hardware(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return p.Show(w, v, http.StatusOK, "machine", v.Text("machine.title"), newMachineBody(r, v, p.Maintenance, p.Checks(), p.Now()))
}

// Update checks for, applies or rolls back an update.
func (p MachinePages) Update(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return runUpdateAction(w, r, v, p.Maintenance.Updates, p.Log, p.show)
}
