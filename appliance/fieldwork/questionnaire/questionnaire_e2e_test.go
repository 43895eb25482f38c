//go:build e2e

package questionnaire

import (
	"slices"
	"strings"
	"testing"
)

func TestPublicForms(t *testing.T) {
	// The numbers include the questions that or_other adds.
	for name, want := range map[string]int{"ramOP": 89, "s3_anthropometry": 14, "s4_missing_houses": 6, "s5_swab": 14,
		"health_care_worker_generic_updated": 77, "household_ext": 7, "death_ext": 6} {
		if f := readShared(t, name); !f.Runs() || len(f.Questions()) != want {
			t.Errorf("%s: got %d questions and the reasons %v, want %d and none", name, len(f.Questions()), f.FileOnly, want)
		}
	}
	for name, want := range map[string]string{"s1_household": "format-date()", "exitinterview_generic_updated": "repeats", "inventory_generic_updated": "geopoint",
		"liberiaStdForm": "position()", "liberiaCoverage": "repeats", "liberiaCoverageVillageForm": "pulldata()", "FQ": "image", "eREC_Examination_Form": "external"} {
		f := readShared(t, name)
		if !slices.ContainsFunc(f.FileOnly, func(r Reason) bool { return r.Row > 1 && strings.Contains(r.Text.En, want) }) {
			t.Errorf("%s: got the reasons %v, want a row with %q", name, f.FileOnly, want)
		}
	}
}
