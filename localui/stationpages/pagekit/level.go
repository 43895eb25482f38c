package pagekit

import (
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/registrar"
	"tramxa/localui"
)

// FinalizeState tells what the station is waiting for before it can finalize an update.
type FinalizeState string

// Values of FinalizeState.
const (
	FinalizeDone    FinalizeState = ""        // the station writes the newest level
	FinalizeTrial   FinalizeState = "trial"   // a version is on trial, or a restart is pending
	FinalizeContact FinalizeState = "contact" // the station does not know its hub's level yet
	FinalizeHub     FinalizeState = "hub"     // the hub must be finalized first
	FinalizeReady   FinalizeState = "ready"   // the head or a technician can finalize now
)

var finalizeTexts = map[FinalizeState]string{
	FinalizeDone:    "finalize.wait", // only if the caller gives no state, as in a practice commune
	FinalizeTrial:   "finalize.wait_trial",
	FinalizeContact: "finalize.wait_contact",
	FinalizeHub:     "finalize.wait_hub",
	FinalizeReady:   "finalize.wait_ready",
}

// CanRecord reports whether the station's data level includes the kind.
func (s *Station) CanRecord(kind population.Kind) bool { return s.RequireDataLevel(kind) == nil }

// RequireDataLevel returns a *registrar.LevelError if the station cannot write the kind yet.
func (s *Station) RequireDataLevel(kind population.Kind) error {
	if level := max(1, s.Status().Level); kind.Level() > int(level) {
		return &registrar.LevelError{Kind: kind, Needs: uint8(kind.Level()), InForce: level}
	}
	return nil
}

// DataLevelMessage returns a message that explains why features above the station's data level are
// unavailable, and who can enable them.
func (s *Station) DataLevelMessage(w localui.Localizer) string {
	return w.Text(finalizeTexts[s.FinalizeState()])
}

// OffersForm reports whether f exists and the station's data level includes its kind.
func (s *Station) OffersForm(f *forms.Form) bool {
	return f != nil && s.CanRecord(f.Kind)
}

// SupportsHealthData reports whether the station's data level includes the health section (mục II).
func (s *Station) SupportsHealthData() bool { return s.OffersForm(s.Forms["tranh-thai"]) }
