package match

import (
	_ "embed"

	"tramxa/appliance/lib/i18n"
)

// Reason identifies a piece of evidence for or against two persons being the same.
type Reason string

// Reasons that support a match.
const (
	NameSame       Reason = "name_same"       // equal except for the position of a tone mark
	NameTones      Reason = "name_tones"      // equal except for tones, or the H' and Y of highland names
	NameClose      Reason = "name_close"      // a word differs by a letter, or is left out
	NameOrder      Reason = "name_order"      // the same words in another order
	NameRare       Reason = "name_rare"       // few persons have the name
	Unnamed        Reason = "unnamed"         // "Trai", "Gái": no name yet
	BornSame       Reason = "born_same"       //
	BornPart       Reason = "born_part"       // the known parts of the dates agree
	BornSwapped    Reason = "born_swapped"    // day and month exchanged
	BornClose      Reason = "born_close"      // the day, month or year differs, or the dates are weeks apart
	NumberSame     Reason = "number_same"     //
	NumberClose    Reason = "number_close"    // a digit wrong, or two exchanged
	InsuranceSame  Reason = "insurance_same"  //
	InsuranceClose Reason = "insurance_close" // a digit wrong, or two exchanged
	MotherSame     Reason = "mother_same"     //
	FatherSame     Reason = "father_same"     //
	SpouseSame     Reason = "spouse_same"     //
	HouseholdSame  Reason = "household_same"  // both are in the same household
	HouseholdTwice Reason = "household_twice" // other members of the two households are similar too
)

// Reasons against a match.
const (
	NameDiffers   Reason = "name_differs"
	SexDiffers    Reason = "sex_differs"
	BornDiffers   Reason = "born_differs"
	NumberDiffers Reason = "number_differs"
	MotherDiffers Reason = "mother_differs" // returned only by WeighPair
)

// Against reports whether r is evidence against a match.
func (r Reason) Against() bool {
	switch r {
	case NameDiffers, SexDiffers, BornDiffers, NumberDiffers, MotherDiffers:
		return true
	}
	return false
}

//go:embed reasons.json
var reasonsJSON []byte

var wordings = i18n.Table[Reason](reasonsJSON)

// Text returns a description of r in English if lang is "en", and otherwise in Vietnamese.
func (r Reason) Text(lang string) string {
	if t, ok := wordings()[r]; ok {
		return t.In(lang)
	}
	return string(r)
}
