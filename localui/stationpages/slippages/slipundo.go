package slippages

import (
	"cmp"
	"context"
	"net/http"

	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/fieldwork/slipentry"
	"tramxa/appliance/register"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// undoPage shows the signed figures that undoing a slip would change, or the corrections that prevent it.
// After the undo, it shows the events that stayed in the book.
func (s *Pages) undoPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	k, current, err := s.requestedSlip(r)
	if err != nil {
		return err
	}
	v.KeepMonth(k.Month)
	at := pagekit.SlipURL(k)
	p := pagekit.UndoPage{Title: v.Text("slip.undo"), Back: at, Action: at, Name: "viec", Value: "go"}
	var corrected, kept []pagekit.EntryLine
	err = s.View(r.Context(), func(book *register.View) error {
		p.Op = cmp.Or(slipentry.UntrackedOp(book, current), slipentry.TrackedOp(book, current))
		if p.Op == 0 {
			seqs, err := slipentry.Kept(book, current)
			if len(seqs) > 0 && err == nil {
				kept, err = s.describeEntries(r.Context(), v, book, seqs)
			}
			return err
		}
		p.About = v.Text("slip.of", "area", pagekit.AreaNameOn(v.Localizer, book, k.Area, k.Month.Last()), "month", v.Period(k.Month)) + ". " + v.Text("slip.undo_closed")
		if p.Keep, err = s.slips.Shared(book, current, p.Op); err != nil {
			return err
		}
		seqs, err := slipentry.Corrections(book, p.Op)
		if len(seqs) > 0 && err == nil {
			corrected, err = s.describeEntries(r.Context(), v, book, seqs)
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case kept != nil:
		return s.Show(w, v, http.StatusOK, "slipkept", p.Title, entriesBody{at, kept})
	case p.Op == 0:
		return localui.Redirect(w, r, at)
	case corrected == nil:
		return s.ShowUndo(w, r, v, p)
	}
	return s.Show(w, v, http.StatusConflict, "slipcorrected", p.Title, entriesBody{at, corrected})
}

// entriesBody is the data of the pages that list the entries which an undo cannot annul.
type entriesBody struct {
	Back    string
	Entries []pagekit.EntryLine
}

// undo undoes a slip, and reports whether some of its events stay in the book.
func (s *Pages) undo(ctx context.Context, user uint32, k slip.Key) (kept bool, err error) {
	now, err := s.slips.Undo(ctx, user, k)
	if err != nil {
		return false, err
	}
	err = s.View(ctx, func(book *register.View) error {
		seqs, err := slipentry.Kept(book, now)
		kept = len(seqs) > 0
		return err
	})
	return kept, err
}

// removedEvents describes the events that left the book with the last approval, if the slip is undone.
func (s *Pages) removedEvents(ctx context.Context, v *localui.Visit, now slip.Slip) (pagekit.UndoEvents, error) {
	if now.State() != slip.Undone {
		return pagekit.UndoEvents{}, nil
	}
	var op uint64
	err := s.View(ctx, func(book *register.View) error {
		for _, o := range book.OperationsFrom(slipentry.Operation, now.Source()) {
			if book.IsOperationUndone(o.ID) {
				op = max(op, o.ID)
			}
		}
		return book.Err()
	})
	if err != nil {
		return pagekit.UndoEvents{}, err
	}
	return s.DescribeUndo(ctx, v, op)
}
