package station

import (
	"bytes"
	"io"
	"net/http"
	"strconv"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/export"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/service/node/cliout"
)

// PersonsHeader is the HTTP response header with the number of persons in an exported table.
const PersonsHeader = "Tramxa-Persons"

// HealthHeader is the HTTP response header that is set if an exported table has health data.
const HealthHeader = "Tramxa-Health"

// handleExport serves the register as a table. The table is buffered, so that a failure cannot
// yield a partial export that looks complete.
func (n *Node) handleExport(w http.ResponseWriter, r *http.Request) error {
	var b bytes.Buffer
	table, err := tablewriter.New(r.URL.Query().Get("format"), &b, "Sổ A0")
	if err != nil {
		return cliout.Usagef("%v", err)
	}
	if err := n.logAccess(r.Context(), 0, access.KindExport, 0); err != nil {
		return err
	}
	persons, health, reader := 0, r.URL.Query().Get("health") != "false", uint32(0)
	err = n.View(r.Context(), func(v *register.View) error {
		if login := r.URL.Query().Get("as"); login != "" {
			u := v.User(v.UserByLogin(login))
			if u == nil || u.Disabled {
				return cliout.Usagef("no user %q in the book", login)
			}
			reader, health = u.Number, health && (u.Role == population.RoleHead || u.Role == population.RoleOfficer)
		}
		if today, _ := n.Clock().Today(); health {
			persons, health, err = export.WriteRegisterWithHealth(v, table, today)
		} else {
			persons, err = export.WriteRegister(v, table)
		}
		return err
	})
	if err == nil && health {
		err = n.logAccess(r.Context(), reader, access.KindHealth, 0)
		w.Header().Set(HealthHeader, "true")
	}
	if err == nil {
		err = table.Close()
	}
	if err != nil {
		return err
	}
	w.Header().Set(PersonsHeader, strconv.Itoa(persons))
	w.Header().Set("Content-Length", strconv.Itoa(b.Len()))
	_, _ = io.Copy(w, &b)
	return nil
}
