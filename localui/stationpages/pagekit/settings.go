package pagekit

import (
	"context"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
)

// SignerSetting is the name of the setting that holds the job title of the reports' signer.
const SignerSetting = "signer_title"

// StepSetting is the name prefix of the settings that store the marks on a new station's checklist.
const StepSetting = "step."

// States of a step in a home page checklist. Each has a label with the locale key "step.is.STATE".
const (
	StepOpen     = "open"
	StepDone     = "done"
	StepSkipped  = "skipped"
	StepChecking = "checking" // its count is being computed in the background
)

// StepMarks maps each checklist step that the user can mark by hand to its state once marked.
var StepMarks = map[string]string{"health": StepSkipped, "opening": StepSkipped, "collaborators": StepSkipped,
	"duplicates": StepSkipped, "visitors": StepSkipped, "sheets": StepDone}

// SetSetting records a setting unless it has that value already.
func (s *Station) SetSetting(ctx context.Context, user uint32, name, value string) error {
	var same bool
	err := s.View(ctx, func(book *register.View) error { same = book.Settings(book.NewestSeq())[name] == value; return nil })
	if err != nil || same {
		return err
	}
	return s.recordSetting(ctx, user, name, value)
}

func (s *Station) recordSetting(ctx context.Context, user uint32, name, value string) error {
	a, err := s.Registrar.Record(ctx, user, registrar.Command{Entries: []population.Entry{population.Normalize(population.SettingChanged{Name: name, Value: value})}})
	if err == nil && a.Status != registrar.StatusRecorded {
		return localui.ErrBadInput
	}
	return err
}
