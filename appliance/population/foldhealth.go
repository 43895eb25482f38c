package population

// HealthState holds a person's contraception and pregnancy history, folded from the person's
// live health entries. HealthChecked entries are not folded; callers read them individually.
type HealthState struct {
	ID          ID
	Methods     []MethodUse // oldest first; at most the last is open
	Pregnancies []Pregnancy // oldest first; at most the last is open
	Children    uint8       // number of children as last reported; 0 if none or not reported
	Last        uint64      // sequence of the newest entry folded
}

// MethodUse is an interval in which a person used one method of contraception. It has both dates, for
// the person's history, and periods, for reports.
type MethodUse struct {
	Method, How, Place Code
	From               Date
	FromPer            Period
	FromSeq            uint64
	To                 Date
	ToPer              Period
	ToSeq              uint64 // 0: in use
	Reason             Code   // why it was stopped
}

// Pregnancy is a pregnancy as recorded in a woman's health entries. A birth also ends a
// pregnancy, but is not recorded here.
type Pregnancy struct {
	Order   uint8
	From    Date // when it was noticed
	FromPer Period
	FromSeq uint64 // 0 if only the end was recorded
	Due     Date
	To      Date
	ToPer   Period
	ToSeq   uint64 // 0: no entry ended it
	Outcome Code
}

// FoldHealth computes a person's HealthState from the live entries that refer to it, given in
// any order. It has no side effects and never fails.
//
//   - Starting a method stops the previous one, so methods never overlap.
//   - Stopping a method that is not in use has no effect.
//   - A pregnancy noticed while another has no recorded end is a new pregnancy; the earlier one
//     is over, with an unknown outcome.
//   - Periods never decrease, as in [FoldPerson].
func FoldHealth(id ID, live []LiveEntry) HealthState {
	h := HealthState{ID: id}
	for _, l := range inOrder(live) {
		switch e := l.Entry.(type) {
		case ContraceptionStarted:
			h.start(l, e)
		case ContraceptionStopped:
			if m := h.Method(); m != nil && (e.Method == 0 || e.Method == m.Method) {
				m.stop(l, e.Reason)
			}
		case PregnancyNoticed:
			p := Pregnancy{Order: e.Order, From: e.Date, FromPer: h.notBefore(periodOf(e)), FromSeq: l.Seq, Due: e.Due}
			h.Pregnancies = append(h.Pregnancies, p)
		case PregnancyEnded:
			h.end(l, e)
		}
		h.Last = max(h.Last, l.Seq)
	}
	return h
}

// HasHistory reports whether any method of contraception or pregnancy is recorded.
func (h *HealthState) HasHistory() bool { return len(h.Methods)+len(h.Pregnancies) > 0 }

// Method returns the contraceptive method in use, or nil.
func (h *HealthState) Method() *MethodUse {
	if n := len(h.Methods); n > 0 && h.Methods[n-1].ToSeq == 0 {
		return &h.Methods[n-1]
	}
	return nil
}

// Pregnancy returns the last pregnancy if no entry ended it, and otherwise nil. The caller must
// check whether a later birth ended it.
func (h *HealthState) Pregnancy() *Pregnancy {
	if n := len(h.Pregnancies); n > 0 && h.Pregnancies[n-1].ToSeq == 0 {
		return &h.Pregnancies[n-1]
	}
	return nil
}

func (h *HealthState) start(l LiveEntry, e ContraceptionStarted) {
	s := MethodUse{Method: e.Method, How: e.How, Place: e.Place, From: e.Date, FromPer: periodOf(e), FromSeq: l.Seq}
	if m := h.Method(); m != nil {
		m.stop(l, 0)
	}
	if n := len(h.Methods); n > 0 {
		s.FromPer = max(s.FromPer, h.Methods[n-1].ToPer)
	}
	h.Methods = append(h.Methods, s)
	if e.Children != 0 {
		h.Children = e.Children
	}
}

func (m *MethodUse) stop(l LiveEntry, reason Code) {
	m.To, m.ToPer, m.ToSeq, m.Reason = l.Entry.When(), max(periodOf(l.Entry), m.FromPer), l.Seq, reason
}

// end ends the current pregnancy. If none is recorded, it adds one.
func (h *HealthState) end(l LiveEntry, e PregnancyEnded) {
	if h.Pregnancy() == nil {
		h.Pregnancies = append(h.Pregnancies, Pregnancy{FromPer: h.notBefore(periodOf(e))})
	}
	p := &h.Pregnancies[len(h.Pregnancies)-1]
	p.To, p.ToPer, p.ToSeq, p.Outcome = e.Date, max(periodOf(e), p.FromPer), l.Seq, e.Outcome
	if e.Order != 0 {
		p.Order = e.Order
	}
}

// notBefore returns per, or the last period of the previous pregnancy if that is later.
func (h *HealthState) notBefore(per Period) Period {
	if n := len(h.Pregnancies); n > 0 {
		return max(per, h.Pregnancies[n-1].FromPer, h.Pregnancies[n-1].ToPer)
	}
	return per
}
