package importer

import (
	"cmp"
	_ "embed"
	"slices"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Reason identifies why a row or value was not imported. It is one of package columnmap's
// reasons or a key in reasons.json.
type Reason = columnmap.Reason

// The importer's own reasons. RuleRefused comes with a rule's finding.
const (
	SameNumber    Reason = "same_number"
	SamePerson    Reason = "same_person"
	UnknownArea   Reason = "unknown_area"
	OtherArea     Reason = "other_area"
	OtherHamlet   Reason = "other_hamlet"
	NoHead        Reason = "no_head"
	NoHousehold   Reason = "no_household"
	WhichHead     Reason = "which_head"
	HeadNotListed Reason = "head_not_listed"
	Contradicts   Reason = "contradicts_household"
	OutOfOrder    Reason = "out_of_order"
	NumberAgain   Reason = "number_again"
	NumberTaken   Reason = "number_taken"
	NumberHeld    Reason = "number_held" // the holder's own change of number is not accepted
	RuleRefused   Reason = "rule"
	LeftBook      Reason = "left_book"
	BookDiffers   Reason = "book_differs"
	NotUnderstood Reason = "not_understood" // the registrar found the command malformed, which is a bug
	NewHead       Reason = "new_head"
	NoMatch       Reason = "no_match"
	Ambiguous     Reason = "ambiguous"
	Similar       Reason = "similar"
	NameOnly      Reason = "name_only"
	MaybeOutsider Reason = "maybe_outsider"
	NamesakeAdded Reason = "namesake_added"
	NamesakeHeld  Reason = "namesake_held"
	NamesakeTaken Reason = "namesake_taken"
	Chosen        Reason = "chosen"
	Skipped       Reason = "skipped"
	NeedsUpdate   Reason = "needs_update"
	BeforeBirth   Reason = "before_birth"
	NotForMen     Reason = "not_for_men"
	StoppedBefore Reason = "stopped_before"
	PregnantUser  Reason = "pregnant_user"
	OtherInBook   Reason = "other_in_book"
	AfterOpening  Reason = "after_opening"
	NotMarried    Reason = "not_married"
	StillInBook   Reason = "still_in_book"
	JoinedAbove   Reason = "joined_above"
	OwnAddress    Reason = "own_address"
	OtherHead     Reason = "other_head"
	NewBirth      Reason = "birth"
	Waiting       Reason = "waiting"
	Rejected      Reason = "rejected"
	MergedRecord  Reason = "merged_record"
	AlreadyIn     Reason = "already_in"   // for the whole file; see ErrAlreadyImported
	OriginsLost   Reason = "origins_lost" // for the whole file; see Result.OriginsLost
)

// Refusal describes a row that was not imported, with the reason.
type Refusal struct {
	Line    int              // see columnmap.Plan.Locate
	Column  columnmap.Column // "" for the whole row
	Reason  Reason           //
	Finding *rules.Finding   // set for RuleRefused
	Person  population.ID    // set for StillInBook
	dead    bool             // for LeftBook

	HeadName  string // for WhichHead and HeadNotListed, the head whom the row names, if any
	HeadLines []int  // for WhichHead, the lines of the heads who fit the row
	MoreHeads bool   // HeadLines has only the first of them
}

// Held reports whether the row waits for a decision, or was left out by one.
func (r Refusal) Held() bool {
	return slices.Contains([]Reason{NewBirth, Waiting, Rejected, Similar, NameOnly, MaybeOutsider, NamesakeHeld, Ambiguous, Skipped}, r.Reason)
}

//go:embed reasons.json
var reasonsJSON []byte

var wordings = i18n.Table[Reason](reasonsJSON)

// Text returns the reason in English if lang is "en", and in Vietnamese otherwise.
func (r Refusal) Text(lang string) string {
	if r.Finding != nil {
		return rules.FindingText(*r.Finding, lang)
	}
	if r.dead {
		return ReasonText("dead_in_book", lang)
	}
	return ReasonText(r.Reason, lang)
}

// Text returns the reason in English if lang is "en", and in Vietnamese otherwise.
func (l DroppedValue) Text(lang string) string {
	if l.Finding != "" {
		return rules.RuleSummary(l.Finding, lang)
	}
	return ReasonText(l.Reason, lang)
}

// ReasonText returns the text of a reason from this package or columnmap in the given language.
func ReasonText(r Reason, lang string) string {
	if t, ok := wordings()[r]; ok {
		return t.In(lang)
	}
	return r.Text(lang)
}

func sortRefused(list []Refusal) {
	smallsort.StableFunc(list, func(a, b Refusal) int { return cmp.Compare(a.Line, b.Line) })
}

func sortLost(list []DroppedValue) {
	smallsort.StableFunc(list, func(a, b DroppedValue) int { return cmp.Compare(a.Line, b.Line) })
}
