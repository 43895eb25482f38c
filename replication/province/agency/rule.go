package agency

import (
	"cmp"
	"context"
	"strings"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/reporting/disclosure"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/province/staff"
)

// These collections hold each token's rule, by its id. They are separate from the tokens because earlier
// releases drop unknown fields when they rewrite one.
const (
	// exactness has no document for a token from a release that hid nothing.
	exactness docstore.Collection[bool] = "agency-token-exact"
	// rounding has no document for a token from a release without rounding, until an operator has reviewed it.
	rounding docstore.Collection[bool] = "agency-token-rounded"
)

// Rule returns the rule for the counts that g gets.
func (g Grant) Rule() disclosure.Rule {
	switch {
	case g.Rounded:
		return disclosure.Public
	case g.Exact:
		return disclosure.None
	}
	return disclosure.Agency
}

// readRule sets t.Exact, t.Rounded and t.Review. t.State must be set.
func (t *Token) readRule(v *fsm.View) error {
	exact, err1 := exactness.Get(v, t.ID)
	rounded, err2 := rounding.Get(v, t.ID)
	t.Exact, t.Rounded = exact.Value || !exact.Found(), rounded.Value
	t.Review = !rounded.Found() && !t.FHIR && (t.State == Valid || t.State == Suspended)
	return cmp.Or(err1, err2)
}

// ruleEdits returns the edits that store the rule of t.
func (t Token) ruleEdits() []docstore.Edit {
	return []docstore.Edit{exactness.Set(t.ID, t.Exact), rounding.Set(t.ID, t.Rounded)}
}

var errLooserRule = i18n.Errorf("Mã này đang ẩn hoặc làm tròn số. Muốn cho xem rõ hơn, hãy cấp mã mới.",
	"this token hides or rounds counts and cannot be given more; issue a new one, with --exact for small counts")

// ruleActions holds the audit log's name for setting each rule.
var ruleActions = [...]string{disclosure.None: "token.keep_exact", disclosure.Agency: "token.hide_small", disclosure.Public: "token.round"}

// SetRule confirms a token's rule or gives it a stricter one, and so ends its review.
func (o Service) SetRule(ctx context.Context, by, id string, rule disclosure.Rule) (t Token, err error) {
	o.Hub.CatchUp(ctx)
	err = docstore.Change(ctx, o.Hub, func(v *fsm.View) ([]docstore.Edit, error) {
		d, err := tokens.Get(v, strings.ToUpper(id))
		if !d.Found() {
			return nil, cmp.Or[error](err, errNoToken)
		}
		t = d.Value.on(o.Today())
		if err := t.readRule(v); err != nil {
			return nil, err
		}
		if rule < t.Rule() {
			return nil, errLooserRule
		}
		t.Exact, t.Rounded, t.Review = rule == disclosure.None, rule == disclosure.Public, false
		line := staff.Entry{At: o.Now().UTC(), Who: by, What: ruleActions[rule], About: t.ID + " " + t.Agency}
		// Rewriting the token makes a concurrent change of its rule start again.
		return append(t.ruleEdits(), tokens.Put(d), line.Edit()), nil
	})
	return t, err
}
