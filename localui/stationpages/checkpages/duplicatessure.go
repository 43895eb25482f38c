package checkpages

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/match"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

const (
	acceptSureField = "nhan"    // lists the IDs of proposals
	undoSureField   = "rut"     // lists a sequence number of each decision
	acceptedParam   = "da-nhan" // like undoSureField

	maxSure = 200 // proposals for one button; accepting them reveals the next ones
)

func pairID(d match.Duplicate) string { return d.A.String() + "_" + d.B.String() }

// sureProposals returns the likely pairs of lists that are evidently two persons. No merge is sure, because
// only a number proves one, and the rules let no two residents share a number.
func sureProposals(book *register.View, lists *worklist.Lists) []match.Duplicate {
	list := lists.Namesakes()
	return match.UnresolvedDuplicates(book, list[:min(len(list), maxSure)]) // the lists may be newer than book
}

// sureView holds the proposals of the page, and the decisions that the user has just accepted.
type sureView struct {
	Lines    []sureLine
	IDs      string
	Accepted int
	Seqs     string
}

type sureLine struct {
	Name, BornA, BornB string
	Rows               []pagekit.PairRow
}

func viewOfSure(w localui.Localizer, book *register.View, list []match.Duplicate, accepted string) sureView {
	v := sureView{Accepted: len(marksIn(book, accepted)), Seqs: accepted}
	if len(list) < 2 { // the pair's own card is as quick
		return v
	}
	var ids []string
	for _, p := range list {
		a, b := book.Person(p.A), book.Person(p.B)
		v.Lines = append(v.Lines, sureLine{a.Name, w.Date(a.Born), w.Date(b.Born), pagekit.SideBySide(w, book, a, b)})
		ids = append(ids, pairID(p))
	}
	v.IDs = strings.Join(ids, " ")
	return v
}

// marksIn returns the sequence numbers in list that still mark a pair as distinct.
func marksIn(book *register.View, list string) (seqs []uint64) {
	fields := strings.Fields(list)
	for _, f := range fields[:min(len(fields), maxSure)] {
		seq, err := strconv.ParseUint(f, 10, 64)
		if err != nil || slices.Contains(seqs, seq) {
			continue
		}
		e, _ := book.Entry(seq)
		if link, ok := e.(population.SamePerson); ok && match.MarkedDistinct(book, link.Canonical, link.Other) == seq {
			seqs = append(seqs, seq)
		}
	}
	return seqs
}

// acceptSure records the proposals that the form lists and that still hold. Each is a command of its own, so
// that it can also be undone alone.
func (s *Pages) acceptSure(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s.deciding.Lock()
	defer s.deciding.Unlock()
	ids := strings.Fields(r.PostForm.Get(acceptSureField))
	if len(ids) > maxSure {
		return localui.ErrBadInput
	}
	var pairs []match.Duplicate
	err := s.View(r.Context(), func(book *register.View) error {
		lists, err := s.Worklists.Lists(book)
		if err == nil {
			pairs = slices.DeleteFunc(sureProposals(book, lists), func(d match.Duplicate) bool { return !slices.Contains(ids, pairID(d)) })
		}
		return err
	})
	if err != nil {
		return err
	}
	seqs, err := s.recordEach(v, len(pairs), func(i int, key registrar.Key) (registrar.Result, error) {
		return s.Registrar.MarkDistinct(r.Context(), v.User.Number, key, pairs[i].A, pairs[i].B, "nhận đề xuất của trạm")
	})
	return finishSure(w, r, v, strings.Join(seqs, " "), len(ids)-len(seqs), err)
}

// undoSure annuls the decisions that the form lists.
func (s *Pages) undoSure(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	s.deciding.Lock()
	defer s.deciding.Unlock()
	var marks []uint64
	err := s.View(r.Context(), func(book *register.View) error {
		marks = marksIn(book, r.PostForm.Get(undoSureField))
		return nil
	})
	if err != nil {
		return err
	}
	slices.Reverse(marks) // newest first, since a person may be in two pairs
	undone, err := s.recordEach(v, len(marks), func(i int, key registrar.Key) (registrar.Result, error) {
		return s.Registrar.AnnulAct(r.Context(), v.User.Number, key, marks[i], "hỏi lại")
	})
	return finishSure(w, r, v, "", len(marks)-len(undone), err)
}

// recordEach runs n commands, and returns the first sequence number of each that was recorded. Each gets a
// key, without which its entries would not form one act.
func (s *Pages) recordEach(v *localui.Visit, n int, record func(int, registrar.Key) (registrar.Result, error)) (seqs []string, err error) {
	for i := range n {
		var key registrar.Key
		if key.Device, key.Seq, err = s.Auth.NextCommandKey(v.Token); err != nil {
			return nil, err
		}
		a, err := record(i, key)
		if err != nil {
			return nil, err
		}
		if a.Status == registrar.StatusRecorded {
			seqs = append(seqs, strconv.FormatUint(a.Seqs[0], 10))
		}
	}
	return seqs, nil
}

// finishSure returns to the page, which reports the accepted decisions and the number of skipped pairs.
func finishSure(w http.ResponseWriter, r *http.Request, v *localui.Visit, accepted string, skipped int, err error) error {
	if errors.Is(err, registrar.ErrForbidden) {
		return localui.ErrForbidden
	}
	if err != nil {
		return err
	}
	q := url.Values{acceptedParam: {accepted}}
	if skipped > 0 {
		q.Set("loi", v.Text("doubles.skipped", "n", skipped))
	}
	return localui.Redirect(w, r, "/nguoi-trung?"+q.Encode())
}
