package rules

import (
	"slices"

	"tramxa/appliance/population"
)

// officeRules check entries of the group population.Office.
var officeRules = []rule{ruleVerified, ruleUnitChanged, ruleFigures, ruleSigned, ruleAdopted, rulePhone, rulePost, ruleHandoverOnce, ruleNotice, ruleCase, ruleCompared, ruleRound}

func ruleOffice(x *Validation) {
	for _, r := range officeRules {
		r(x)
	}
}

func (x *Validation) need(given bool, field string) {
	if !given {
		x.add("G01", field, nil)
	}
}

// ruleVerified (V01) checks that a household visit belongs to a review.
func ruleVerified(x *Validation) {
	e, ok := x.e.(population.HouseholdVerified)
	if !ok {
		return
	}
	x.need(!e.Date.IsZero(), "date")
	x.need(e.Found != 0, "found")
	if begun, live := x.v.Entry(e.Round); begun == nil || !live || begun.Kind() != population.KindOperationBegun {
		x.add("V01", "round", nil)
	}
}

func ruleUnitChanged(x *Validation) {
	e, ok := x.e.(population.UnitChanged)
	if !ok {
		return
	}
	x.need(!e.Date.IsZero(), "date")
	x.need(e.Unit > 0 && e.Unit <= 99999, "unit")
	x.need(e.FromUnit <= 99999, "from_unit")
	x.some(len(e.Households), "households")
}

// ruleFigures (V02, A06) checks that no report figure occurs twice in an entry. It also warns before a
// figure of a closed month is changed, because it may have been reported.
func ruleFigures(x *Validation) {
	e, ok := x.e.(population.FiguresGiven)
	if !ok {
		return
	}
	x.need(e.Period != 0, "period")
	x.some(len(e.Figures), "figures")
	seen := make(map[population.Code]bool)
	for i, f := range e.Figures {
		at := "figures[" + itoa(i) + "].what"
		x.need(f.What != 0, at)
		if seen[f.What] {
			x.add("V02", at, nil)
		}
		seen[f.What] = true
	}
	if !e.Target && !x.amends() && x.v.PeriodClosed(e.Period) && x.replaces(e) {
		x.add("A06", "period", args("period", e.Period.String()))
	}
}

// replaces reports whether e changes a report figure that was entered before.
func (x *Validation) replaces(e population.FiguresGiven) bool {
	m := population.FoldMonth(e.Period, x.v.LiveEntries(population.Ref{Type: population.TypeMonth, ID: population.ID(e.Period)}))
	return slices.ContainsFunc(m.Figures, func(old population.GivenFigure) bool {
		return !old.Target && old.Hamlet == e.Hamlet && slices.ContainsFunc(e.Figures, func(f population.Figure) bool { return f.What == old.What && f.Value != old.Value })
	})
}

// ruleSigned (V03, V04) checks that a report is signed after its months have ended, and with
// the next issue number.
func ruleSigned(x *Validation) {
	e, ok := x.e.(population.ReportSigned)
	if !ok {
		return
	}
	x.need(e.Form != "", "form")
	x.need(!e.Date.IsZero(), "date")
	x.some(len(e.Rows), "rows")
	x.some(len(e.Signers), "signers")
	if e.From == 0 || e.To < e.From || !surelyBefore(e.To.Last(), e.Date) {
		x.add("V03", "to", nil)
		return
	}
	next := 1
	m := population.FoldMonth(e.To, x.v.LiveEntries(population.Ref{Type: population.TypeMonth, ID: population.ID(e.To)}))
	for _, r := range m.Reports {
		if r.Form == e.Form && r.From == e.From {
			next = max(next, int(r.Issue)+1)
		}
	}
	if int(e.Issue) != next {
		x.add("V04", "issue", args("next", itoa(next)))
	}
}

func ruleAdopted(x *Validation) {
	switch e := x.e.(type) {
	case population.LayoutAdopted:
		x.need(e.Name != "", "name")
		x.some(len(e.File), "file")
	case population.DocumentKept:
		x.need(len(e.Digest) > 0, "digest")
		if of, live := x.v.Entry(e.Of); of == nil || !live {
			x.add("G02", "of", nil)
		}
	}
}

// rulePhone (V05, V06) checks that a phone is paired for an enabled collaborator, or a browser
// for its post's user, and gets an unused number.
func rulePhone(x *Validation) {
	state := func(number uint32) (open, known bool) {
		live := x.v.LiveEntries(population.Ref{Type: population.TypePhone, ID: population.ID(number)})
		return len(live) > 0 && !population.FoldPhone(number, live).Closed, len(live) > 0
	}
	switch e := x.e.(type) {
	case population.PhonePaired:
		x.need(e.Number != 0, "number")
		x.some(len(e.Keys), "keys")
		if post := population.PostOfDevice(population.FoldPosts(x.v.LiveEntries(population.PostsRef)), e.Number); post.Number != 0 {
			x.need(e.User == post.User && !post.Closed, "user")
		} else if u := x.v.User(e.User); u == nil || u.Disabled || u.Role != population.RoleCollaborator {
			x.add("V05", "user", nil)
		}
		if _, known := state(e.Number); known {
			x.add("V06", "number", nil)
		}
	case population.PhoneClosed:
		if open, _ := state(e.Number); !open {
			x.add("G02", "number", nil)
		}
	}
}

// rulePost (V06, V09) checks that an open post has areas and an enabled head or officer, and that a
// post does not take over a paired device.
func rulePost(x *Validation) {
	e, ok := x.e.(population.PostDefined)
	if !ok {
		return
	}
	x.need(e.Number != 0, "number")
	x.need(e.Name != "", "name")
	if e.Device != 0 && len(x.v.LiveEntries(population.Ref{Type: population.TypePhone, ID: population.ID(e.Device)})) > 0 {
		x.add("V06", "device", nil)
	}
	if e.Closed {
		return
	}
	if !x.v.User(e.User).MayRunPost() {
		x.add("V09", "user", nil)
	}
	x.some(len(e.Areas), "areas")
	for i, id := range e.Areas {
		if x.v.Area(id) == nil {
			x.add("G02", "areas["+itoa(i)+"]", nil)
		}
	}
}

// ruleHandoverOnce (V07) checks that a handover slip is accepted only once.
func ruleHandoverOnce(x *Validation) {
	e, ok := x.e.(population.HandoverTaken)
	if !ok {
		return
	}
	x.need(e.Handover != 0, "handover")
	if PriorHandover(x.v, e, x.seq) != nil {
		x.add("V07", "handover", nil)
	}
}

// PriorHandover returns an entry other than seq that accepted the same handover slip as e, or
// nil. Stations of two provinces may issue the same slip id, so the digests must match too, or
// the communes if an entry has no digest.
func PriorHandover(v View, e population.HandoverTaken, seq uint64) *population.HandoverTaken {
	for _, l := range v.LiveEntries(population.Ref{Type: population.TypeHandover, ID: e.Handover}) {
		was, ok := l.Entry.(population.HandoverTaken)
		if !ok || l.Seq == seq {
			continue
		}
		same := was.FromUnit == e.FromUnit || was.FromUnit == 0 || e.FromUnit == 0
		if len(was.Digest) > 0 && len(e.Digest) > 0 {
			same = string(was.Digest) == string(e.Digest)
		}
		if same {
			return &was
		}
	}
	return nil
}

// ruleNotice (V08) checks that a notice from the province is answered only once.
func ruleNotice(x *Validation) {
	e, ok := x.e.(population.NoticeAnswered)
	if !ok {
		return
	}
	x.need(e.Notice != 0, "notice")
	x.need(e.Answer != 0, "answer")
	x.once(population.Ref{Type: population.TypeNotice, ID: population.ID(e.Notice)}, "V08", "notice")
}

func (x *Validation) once(ref population.Ref, rule, field string) {
	for _, l := range x.v.LiveEntries(ref) {
		if l.Entry.Kind() == x.e.Kind() && l.Seq != x.seq {
			x.add(rule, field, nil)
			return
		}
	}
}

func ruleCase(x *Validation) {
	e, ok := x.e.(population.CaseNoted)
	if !ok {
		return
	}
	x.need(e.Number != 0, "number")
	x.need(e.What != 0, "what")
	x.need(e.Step != 0, "step")
	x.need(!e.Date.IsZero(), "date")
}

// ruleCompared (G01) checks that a comparison has its source, event and span, and that its counts agree.
func ruleCompared(x *Validation) {
	e, ok := x.e.(population.ListCompared)
	if !ok {
		return
	}
	x.need(e.Source != 0, "source")
	x.need(e.Event != 0, "event")
	x.need(!e.Date.IsZero(), "date")
	x.need(!e.From.IsZero(), "from")
	x.need(!e.To.IsZero() && !surelyBefore(e.To, e.From), "to")
	x.need(e.Both >= e.Differ, "both")
}

// ruleRound (G01) checks that an entry of a round has the round's id and a day. Package round checks
// the rest, because only it can read a definition.
func ruleRound(x *Validation) {
	switch e := x.e.(type) {
	case population.RoundChanged:
		x.need(e.Round != "", "round")
		x.need(e.Step != 0, "step")
		x.need(e.Date.Exact(), "date")
	case population.RoundAnswered:
		x.need(e.Round != "", "round")
		x.need(e.Date.Exact(), "date")
	}
}
