// Package rekeyform handles the form with which the setup and a working station prepare new access keys. The user
// gives an invitation, prints the new recovery sheet and types its code back. Its templates are in _rekeyform.html.
package rekeyform

import (
	"crypto/rand"
	"net/http"

	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/typedcode"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/backups"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/replication/enrolment"
)

// A Form is the template's data. The browser carries it between the steps, so that the code is never stored.
type Form struct {
	RekeyPath, Invitation, Hub string
	NewCode                    string // "" until the hub has confirmed the invitation
	Failed                     string
	AskHub                     bool
	Printed                    bool // the response was the sheet
	Confirmed                  bool // the user has typed NewCode
}

var errTyped = &i18n.Error{Text: typedcode.WithAdvice("Mã chưa đúng. Gõ lại đủ năm nhóm trên phiếu vừa in. Phiếu in ở lần mở trang trước không dùng được, phải in lại.",
	"That is not the code. Type all five groups from the new sheet. A sheet from an earlier visit to this page does not work; print it again.")}

// Read returns the form of a parsed request.
func Read(r *http.Request) Form {
	return Form{RekeyPath: r.URL.Path, Invitation: r.PostForm.Get("invitation"), Hub: r.PostForm.Get("hub"), NewCode: r.PostForm.Get("new_code")}
}

// Step performs the next step, once the hub has answered the invitation with info.
func (f *Form) Step(w http.ResponseWriter, r *http.Request, info enrolment.StationInfo, today population.Date) error {
	g, err := journal.ParseGenesis(info.Genesis)
	if err != nil {
		return err
	}
	return f.SheetStep(w, r, printout.RecoveryData{Place: info.Name, Unit: info.Commune, UnitCode: info.Unit, Station: uint32(info.Station),
		Hub: info.Hub, District: info.Via, Date: today, Fingerprint: printout.KeyFingerprint(g.Key)})
}

// SheetStep makes a code, prints its sheet with the given facts, or checks the typed code.
func (f *Form) SheetStep(w http.ResponseWriter, r *http.Request, facts printout.RecoveryData) error {
	code, err := backups.ParseRecoveryCode(f.NewCode)
	if err != nil {
		code, err = backups.NewRecoveryCode(rand.Reader)
		f.NewCode = code.Reveal()
		return err
	}
	if !r.PostForm.Has("print") {
		typed, _ := backups.ParseRecoveryCode(r.PostForm.Get("typed")) // an invalid one differs
		if f.Confirmed = typed == code; !f.Confirmed {
			return errTyped
		}
		return nil
	}
	facts.Code = code.Reveal()
	sheet, err := printout.RecoverySheet(facts)
	if f.Printed = err == nil; f.Printed {
		localui.ServePDF(w, "phieu-khoi-phuc.pdf", sheet)
	}
	return err
}
