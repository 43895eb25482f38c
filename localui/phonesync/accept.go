package phonesync

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/phones"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// An AnswerGroup holds the answers that the officer accepts or discards together.
type AnswerGroup struct {
	Round    string
	Area     population.ID
	User     uint32 // the sender
	Doubt    phones.Reason
	Rejected bool
	Answers  []phones.HeldAnswer
}

// Key identifies the group.
func (g AnswerGroup) Key() string {
	return fmt.Sprintf("%s.%s.%d.%s.%t", g.Round, g.Area, g.User, g.Doubt, g.Rejected)
}

func groupOf(file phones.Phone, part phones.AnswerPart, h phones.HeldAnswer) AnswerGroup {
	return AnswerGroup{Round: part.Round, Area: h.Area, User: file.User, Doubt: h.Doubt, Rejected: h.IsRejected()}
}

// HeldAnswers returns the devices' waiting and rejected answers. A caller that shows their values must write the access log.
func (p *Syncer) HeldAnswers(by access.Caller) ([]*AnswerGroup, error) {
	if err := by.Require(access.Write); err != nil {
		return nil, err
	}
	groups := make(map[string]*AnswerGroup)
	for _, file := range p.o.Phones.List() {
		for _, part := range file.Answers {
			for _, h := range part.Held {
				if g := groupOf(file, part, h); !h.Discarded {
					key := g.Key()
					groups[key] = cmp.Or(groups[key], &g)
					groups[key].Answers = append(groups[key].Answers, h)
				}
			}
		}
	}
	return slices.SortedFunc(maps.Values(groups), func(a, b *AnswerGroup) int {
		return cmp.Or(cmp.Compare(a.Round, b.Round), cmp.Compare(a.Area, b.Area), cmp.Compare(a.Key(), b.Key()))
	}), nil
}

// updateGroup takes a group's answers out of each part, passes them to fn, and saves the part. The caller holds applyMu.
func (p *Syncer) updateGroup(key string, fn func(*phones.AnswerPart, []phones.HeldAnswer) error) error {
	for _, file := range slices.Backward(p.o.Phones.List()) { // within a day, the newer device's answer counts
		for _, part := range file.Answers {
			var chosen, rest []phones.HeldAnswer
			for _, h := range part.Held {
				if !h.Discarded && groupOf(file, part, h).Key() == key {
					chosen = append(chosen, h)
				} else {
					rest = append(rest, h)
				}
			}
			if part.Held = rest; chosen == nil {
				continue
			}
			if err := fn(&part, chosen); err != nil {
				return err
			}
			if _, err := p.o.Phones.Update(file.ID(), func(f *phones.Phone) error { f.SetAnswers(part); return nil }); err != nil {
				return err
			}
		}
	}
	return nil
}

// AcceptAnswers checks and records the answers of the group with the given key, and counts their outcomes. Rejected
// answers stay, with their reasons. After an error, such as [round.ErrClosed], the remaining answers still wait.
func (p *Syncer) AcceptAnswers(ctx context.Context, rounds round.Actions, by access.Caller, key string) (map[round.Status]int, error) {
	if err := by.Require(access.Write); err != nil {
		return nil, err
	}
	p.applyMu.Lock()
	defer p.applyMu.Unlock()
	counts := make(map[round.Status]int)
	return counts, p.updateGroup(key, func(part *phones.AnswerPart, list []phones.HeldAnswer) error {
		a, superseded := acceptance{p, rounds, by, part, counts}, counts[round.Superseded]
		first, corrections, err := a.classify(ctx, list)
		if err == nil {
			err = a.record(ctx, first, true)
		}
		if err == nil {
			err = a.record(ctx, corrections, false) // a correction may return to an earlier answer
		}
		if err == nil && counts[round.Superseded] > superseded { // a device shows its own answer until its next extract
			err = p.queueBook(part.Device)
		}
		return err
	})
}

// queueBook makes the next exchange with a device include a register extract.
func (p *Syncer) queueBook(device uint32) error {
	for _, phone := range p.o.Phones.List() {
		if phone.Number == device && !phone.Closed {
			_, err := p.o.Phones.Update(phone.ID(), func(f *phones.Phone) error { f.Wants = true; return nil })
			return err
		}
	}
	return nil
}

// An acceptance records answers of one part.
type acceptance struct {
	*Syncer
	rounds round.Actions
	by     access.Caller
	part   *phones.AnswerPart
	counts map[round.Status]int
}

// classify separates corrections of the part's own answers from the rest. A visit without an answer must not erase what
// another source may have recorded, because the device was offline. An absence contradicts nothing, so it is not rejected.
func (a acceptance) classify(ctx context.Context, list []phones.HeldAnswer) (first, corrections []phones.HeldAnswer, err error) {
	err = a.view(ctx, func(v *register.View) error {
		*a.part = verified(v, *a.part)
		for _, h := range list {
			var current round.Trace
			if traces := round.Traces(v, a.part.Round, h.Subject); len(traces) > 0 {
				current = traces[len(traces)-1]
			}
			switch sum, ok := a.part.Recorded[h.Subject]; {
			case ok && sum == current.Sum:
				if h.Day.Days() < current.Day.Days() { // the device's clock was set back
					h.Day = current.Day
				}
				corrections = append(corrections, h)
			case h.State == round.Open && (current.State == round.Open || h.AfterConflict):
				a.counts[round.Unchanged]++
			case h.State == round.Absent && current.State == round.Answered:
				a.counts[round.Superseded]++
			case h.State == round.Open, h.State != round.Answered && current.State == round.Answered:
				a.reject(h, answerConflict)
			default:
				first = append(first, h)
			}
		}
		return nil
	})
	return first, corrections, err
}

var answerConflict = i18n.Text{
	Vi: "Sổ đã có câu trả lời khác và giữ nguyên. Nếu sổ sai, cán bộ sửa ở trạm.",
	En: "The register has another answer, and keeps it. If it is wrong, the officer corrects it at the station.",
}

func (a acceptance) reject(h phones.HeldAnswer, why i18n.Text) {
	h.Rejection = why
	a.part.Held = append(a.part.Held, h)
	a.counts[round.Rejected]++
}

func (a acceptance) record(ctx context.Context, list []phones.HeldAnswer, resent bool) error {
	if len(list) == 0 {
		return nil
	}
	batch := round.Batch{Round: a.part.Round, Resent: resent}
	for _, h := range list {
		batch.Answers = append(batch.Answers, round.Answer{Subject: h.Subject, State: h.State, Day: h.Day, Values: h.Values})
	}
	outcomes, err := a.rounds.Record(ctx, a.by, batch)
	if err != nil {
		return err
	}
	// A repeat of a replaced answer may be an old message or a deliberate return to it. Only the users can tell.
	ifNew := outcomes
	if resent && slices.ContainsFunc(outcomes, func(o round.Outcome) bool { return o.Status == round.Unchanged }) {
		batch.Resent, batch.DryRun = false, true
		if ifNew, err = a.rounds.Record(ctx, a.by, batch); err != nil {
			return err
		}
	}
	return a.view(ctx, func(v *register.View) error {
		r, err := round.Find(v, a.part.Round)
		if err != nil {
			return err
		}
		recorded := make(map[population.ID]string)
		maps.Copy(recorded, a.part.Recorded)
		for i, h := range list {
			out := outcomes[i]
			switch repeat := out.Status == round.Unchanged; {
			case repeat && ifNew[i].Status == round.Superseded:
				a.counts[round.Superseded]++
				continue
			case repeat && ifNew[i].Status != round.Unchanged:
				a.reject(h, answerConflict)
				continue
			case out.Status == round.Rejected:
				label := ""
				if it := r.Form.Item(out.Problems[0].Question); it != nil {
					label = fmt.Sprintf("“%.60s”: ", it.PlainLabel())
				}
				a.reject(h, i18n.Sprintf("%s%.200s", "%s%.200s", label, out.Problems[0].Text))
				continue
			}
			a.counts[out.Status]++
			a.part.Held = slices.DeleteFunc(a.part.Held, func(old phones.HeldAnswer) bool { return old.Subject == h.Subject && old.N < h.N })
			for _, t := range round.Traces(v, r.ID, h.Subject) {
				if t.State == h.State && t.Day == h.Day {
					recorded[h.Subject] = t.Sum
				}
			}
			if out.Status != round.Unchanged || a.part.Latest == 0 {
				a.part.Latest = h.Subject
			}
		}
		a.part.Recorded = recorded
		return nil
	})
}

var errGroupChanged = i18n.NewError("Danh sách vừa thay đổi. Hãy xem lại.", "The list has just changed. Review it again.")

// DiscardAnswers deletes the values of a group's answers, which their devices then show as rejected. The group must
// have n answers, so that none is discarded unseen.
func (p *Syncer) DiscardAnswers(by access.Caller, key string, n int) error {
	p.applyMu.Lock()
	defer p.applyMu.Unlock()
	groups, err := p.HeldAnswers(by)
	if err != nil {
		return err
	} else if slices.ContainsFunc(groups, func(g *AnswerGroup) bool { return g.Key() == key && len(g.Answers) != n }) {
		return errGroupChanged
	}
	return p.updateGroup(key, func(part *phones.AnswerPart, list []phones.HeldAnswer) error {
		for _, h := range list {
			h.Values, h.Discarded = nil, true
			h.Rejection = cmp.Or(h.Rejection, i18n.Text{Vi: "Cán bộ đã bỏ câu trả lời này.", En: "The officer has discarded this answer."})
			part.Held = append(part.Held, h)
		}
		return nil
	})
}
