package match

import (
	_ "embed"
	"encoding/json"
	"sync"

	"tramxa/appliance/lib/i18n"
)

// Reason is a code for what speaks for or against one person.
type Reason string

// What speaks for one person.
const (
	NameSame       Reason = "name_same"       // as written, but for the place of the tone mark
	NameTones      Reason = "name_tones"      // but for tones, or the H' and Y of highland names
	NameClose      Reason = "name_close"      // a word differs by a letter, or is left out
	NameOrder      Reason = "name_order"      // the same words in another order
	NameRare       Reason = "name_rare"       // few have it
	Unnamed        Reason = "unnamed"         // "Trai", "Gái": no name yet
	BornSame       Reason = "born_same"       //
	BornPart       Reason = "born_part"       // as far as both are known
	BornSwapped    Reason = "born_swapped"    // day and month exchanged
	BornClose      Reason = "born_close"      // one of day, month and year differs, or some weeks
	NumberSame     Reason = "number_same"     //
	NumberClose    Reason = "number_close"    // a digit wrong, or two exchanged
	InsuranceSame  Reason = "insurance_same"  //
	InsuranceClose Reason = "insurance_close" // a digit wrong, or two exchanged
	MotherSame     Reason = "mother_same"     //
	FatherSame     Reason = "father_same"     //
	SpouseSame     Reason = "spouse_same"     //
	HouseholdSame  Reason = "household_same"  // both stand in one household
	HouseholdTwice Reason = "household_twice" // others of the two households are alike too
)

// What speaks against it.
const (
	NameDiffers   Reason = "name_differs"
	SexDiffers    Reason = "sex_differs"
	BornDiffers   Reason = "born_differs"
	NumberDiffers Reason = "number_differs"
	MotherDiffers Reason = "mother_differs" // of Weigh only
)

// Against reports whether the reason speaks against one person.
func (r Reason) Against() bool {
	switch r {
	case NameDiffers, SexDiffers, BornDiffers, NumberDiffers, MotherDiffers:
		return true
	}
	return false
}

//go:embed reasons.json
var reasonsJSON []byte

var wordings = sync.OnceValue(func() map[Reason]i18n.Text {
	m := make(map[Reason]i18n.Text)
	if err := json.Unmarshal(reasonsJSON, &m); err != nil {
		panic("match: internal error: reasons.json: " + err.Error())
	}
	return m
})

// Text words the reason in a language ("en", otherwise Vietnamese).
func (r Reason) Text(lang string) string {
	if t, ok := wordings()[r]; ok {
		return t.In(lang)
	}
	return string(r)
}
