package importer

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"slices"
	"sync"

	"tramxa/appliance/exchange/columnmap"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Reason says why a line or a value is not taken: one of roster or of these, the
// keys of reasons.json.
type Reason = columnmap.Reason

// The reasons. RuleRefused stands for a finding.
const (
	SameNumber     Reason = "same_number"
	SamePerson     Reason = "same_person"
	UnknownArea    Reason = "unknown_area"
	OtherArea      Reason = "other_area"
	OtherHamlet    Reason = "other_hamlet"
	NoHead         Reason = "no_head"
	NumberAgain    Reason = "number_again"
	RuleRefused    Reason = "rule"
	RefusedEarlier Reason = "refused_earlier" // by the run that was broken off
	LeftBook       Reason = "left_book"
	BookDiffers    Reason = "book_differs"
	NotUnderstood  Reason = "not_understood" // by the registrar; a fault of this program
	NewHead        Reason = "new_head"
	NoMatch        Reason = "no_match"
	Ambiguous      Reason = "ambiguous"
	Similar        Reason = "similar"
	Chosen         Reason = "chosen"
	Skipped        Reason = "skipped"
	NeedsUpdate    Reason = "needs_update"
	BeforeBirth    Reason = "before_birth"
	NotForMen      Reason = "not_for_men"
	StoppedBefore  Reason = "stopped_before"
	PregnantUser   Reason = "pregnant_user"
	OtherInBook    Reason = "other_in_book"
	AfterOpening   Reason = "after_opening"
	NotMarried     Reason = "not_married"
	StillInBook    Reason = "still_in_book"
	AlreadyIn      Reason = "already_in" // of the whole file: ErrAlreadyIn
)

// Refusal is one line of the file that does not go in.
type Refusal struct {
	Line    int              // see roster.Plan.Where
	Column  columnmap.Column // "" the line as a whole
	Reason  Reason           //
	Finding *rules.Finding   // of RuleRefused
	Person  population.ID    // of StillInBook
}

//go:embed reasons.json
var reasonsJSON []byte

var wordings = sync.OnceValue(func() map[Reason]i18n.Text {
	m := make(map[Reason]i18n.Text)
	if err := json.Unmarshal(reasonsJSON, &m); err != nil {
		panic("importer: internal error: reasons.json: " + err.Error())
	}
	return m
})

// Text words the reason in a language ("en", otherwise Vietnamese).
func (r Refusal) Text(lang string) string {
	if r.Finding != nil {
		return rules.Text(*r.Finding, lang)
	}
	return ReasonText(r.Reason, lang)
}

// Text words the reason in a language ("en", otherwise Vietnamese).
func (l Lost) Text(lang string) string {
	if l.Finding != "" {
		return rules.Asked(l.Finding, lang)
	}
	return ReasonText(l.Reason, lang)
}

// ReasonText words a reason of this package or of roster.
func ReasonText(r Reason, lang string) string {
	if t, ok := wordings()[r]; ok {
		return t.In(lang)
	}
	return r.Text(lang)
}

func sortRefused(list []Refusal) {
	slices.SortStableFunc(list, func(a, b Refusal) int { return cmp.Compare(a.Line, b.Line) })
}

func sortLost(list []Lost) {
	slices.SortStableFunc(list, func(a, b Lost) int { return cmp.Compare(a.Line, b.Line) })
}
