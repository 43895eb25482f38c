package formpages

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/localui/stationpages/slippages"
)

// target parses the sequence number in the path. It returns the number, its entry, the form
// that amends the entry (nil if none), and whether the entry is in force.
func (s *Pages) target(r *http.Request, book *register.View) (uint64, population.Entry, *forms.Form, bool) {
	seq, err := strconv.ParseUint(r.PathValue("so"), 10, 64)
	if err != nil {
		return 0, nil, nil, false
	}
	e, live := book.Entry(seq)
	if e == nil {
		return 0, nil, nil, false
	}
	access.MarkRead(r.Context(), pagekit.HomeOf(book.Whole(), e))
	f := forms.ForEntry(e)
	if f != nil {
		f = s.Forms[f.Slug]
	}
	if e.Kind() == population.KindHouseholdOpened {
		f = s.Forms["mo-ho"] // "ho-den" would add separate arrivals
	}
	if f != nil {
		f = f.ForCorrection()
	}
	return seq, e, f, live
}

func (s *Pages) amendPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.View(r.Context(), func(book *register.View) error {
		seq, e, f, live := s.target(r, book)
		if f == nil || f.Slug == "dia-ban" {
			return localui.ErrNotFound
		}
		if err := s.authorizeEntry(r.Context(), v, book, seq); err != nil {
			return err
		}
		if !live { // the link is from an older page; that of the annulment says what became of the entry
			return localui.Redirect(w, r, "/huy/"+strconv.FormatUint(seq, 10))
		}
		about := url.Values{}
		sub, err := s.postedSubject(book, f, about, seq)
		if err != nil {
			return err
		}
		values := forms.AmendmentValues(f, e, sub)
		maps.Copy(values, about)
		if kept := r.URL.Query()["persons"]; kept != nil && f.Kind == population.KindDeparture { // see slippages.DepartureLink
			values["persons"] = kept
			values.Del("whole")
		}
		values.Set("base", strconv.FormatUint(book.NewestSeq(), 10))
		if err := s.logFormAccess(r.Context(), v, f, sub, values, pagekit.HouseholdOf(e)); err != nil {
			return err
		}
		rows, _ := strconv.Atoi(r.URL.Query().Get("_rows"))
		forms.EnsureRows(f, values, rows)
		sh := &formRenderer{Localizer: v.Localizer, sub: sub, form: f, values: values, amends: true}
		listed := s.ImportPages.FillAmendment(v.Localizer, r.URL.Query().Get("dong"), seq, values)
		return s.showForm(w, v, http.StatusOK, sh, formBody{Action: r.URL.Path, Amends: seq, Listed: listed})
	})
}

func (s *Pages) amendPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	var f *forms.Form
	var seq uint64
	err := s.View(r.Context(), func(book *register.View) error {
		seq, _, f, _ = s.target(r, book)
		return nil
	})
	if err != nil {
		return err
	}
	if f == nil {
		return localui.ErrNotFound
	}
	return s.submit(w, r, v, f, seq)
}

// annulBody is the data of the page that asks for the reason to annul or restore a command's entries.
type annulBody struct {
	Seq       uint64
	Restore   bool // the target is an annulment
	Entry     pagekit.EntryLine
	Key       string
	Reason    string
	Reasons   []localui.OptionView // fixed choices, where free text is not allowed
	Findings  []pagekit.Finding
	Error     string
	Changes   *pagekit.SignedChanges
	Unchecked bool // Changes could not be computed
	Others    []slippages.OtherReport
	Then      string // see slippages.DepartureLink
}

func (s *Pages) annulPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.annulShow(w, r, v, http.StatusOK, annulBody{}, nil)
}

// annulShow renders the form that annuls an entry or, if the entry is an annulment, restores its target.
func (s *Pages) annulShow(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, body annulBody, findings []rules.Finding) error {
	if body.Key == "" {
		var err error
		if body.Key, err = s.NewFormKey(v); err != nil {
			return err
		}
	}
	if seq, err := strconv.ParseUint(r.PathValue("so"), 10, 64); err == nil && findings == nil {
		body.Changes, err = s.SignedChanges(r.Context(), v, func(t registrar.Trial) error { return t.Annul(t.View().CommandSeqs(seq)) })
		body.Unchecked = err != nil // as on a full disk, where saving says what to do
	}
	return s.View(r.Context(), func(book *register.View) error {
		seq, e, _, live := s.target(r, book)
		if e == nil {
			return localui.ErrNotFound
		}
		if err := s.authorizeEntry(r.Context(), v, book, seq); err != nil {
			return err
		}
		body.Restore = e.Kind() == population.KindAnnulment
		if _, sensitive := pagekit.IsSensitive(book, seq); sensitive {
			body.Reasons = reasons(v.Localizer, body.Restore, body.Reason)
		}
		var err error
		if body.Entry, err = pagekit.DescribeCommand(v.Localizer, book, pagekit.OriginalSeq(book, seq)); err != nil {
			return err
		}
		if body.Restore && body.Entry.ReplacedBy != 0 {
			return localui.Redirect(w, r, "/dinh-chinh/"+strconv.FormatUint(body.Entry.ReplacedBy, 10))
		}
		rejected := body.Error != "" || findings != nil // the submitted form is shown again
		if !live && !body.Entry.Half && !rejected {
			if body.Entry.Annulled == 0 && !body.Restore {
				return localui.ErrNotFound
			}
			title := "restore.already"
			if body.Entry.Annulled != 0 {
				title = "annul.already"
			}
			return s.Show(w, v, status, "annulled", v.Text(title), body.Entry)
		}
		body.Seq, body.Then = seq, r.FormValue(slippages.MoveParam)
		if body.Others, err = s.SlipPages.OtherReports(v.Localizer, book, seq, r.Form); err != nil {
			return err
		}
		for _, f := range findings {
			body.Findings = append(body.Findings, pagekit.DescribeFinding(v.Localizer, book, f, "", 0, s.Status().Today))
		}
		title := "annul.title"
		if body.Restore {
			title = "restore.title"
		}
		return s.Show(w, v, status, "annul", v.Text(title), body)
	})
}

// annulReasons and restoreReasons hold the locale keys of the fixed reasons for annulling and
// restoring a health entry. Free text could reveal data that the book must not store.
var (
	annulReasons   = []string{"annul.other_person", "annul.twice", "annul.wrong", "annul.untrue"}
	restoreReasons = []string{"annul.by_mistake"}
)

func reasons(w localui.Localizer, restore bool, chosen string) (out []localui.OptionView) {
	list := annulReasons
	if restore {
		list = restoreReasons
	}
	for _, key := range list {
		out = append(out, localui.OptionView{Value: key, Label: w.Text(key), On: chosen == key || restore})
	}
	return out
}

// reasonFor returns the reason to record: the user's input or, for a sensitive entry, the text
// of the chosen fixed reason. It returns "" if the choice is invalid.
func (s *Pages) reasonFor(ctx context.Context, seq uint64, given string) (reason string, err error) {
	err = s.View(ctx, func(book *register.View) error {
		if _, yes := pagekit.IsSensitive(book, seq); !yes {
			reason = given
		} else if slices.Contains(annulReasons, given) || slices.Contains(restoreReasons, given) {
			reason = s.Locales[localui.Languages[0]].Text(given)
		}
		return nil
	})
	return reason, err
}

func (s *Pages) annulPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	body := annulBody{Key: r.PostForm.Get("key"), Reason: strings.TrimSpace(r.PostForm.Get("reason"))}
	key, err := registrar.ParseKey(body.Key)
	seq, err2 := strconv.ParseUint(r.PathValue("so"), 10, 64)
	if err != nil || err2 != nil {
		return localui.ErrBadInput
	}
	if body.Reason, err = s.reasonFor(r.Context(), seq, body.Reason); err != nil {
		return err
	}
	if body.Reason == "" {
		body.Error = v.Text("annul.reason_missing")
		return s.annulShow(w, r, v, http.StatusUnprocessableEntity, body, nil)
	}
	var a registrar.Result
	reopened, err := s.SlipPages.KeepReports(r.Context(), v.User.Number, seq, slippages.StandsIn(r.PostForm), func() (err error) {
		a, err = s.Registrar.AnnulAct(r.Context(), v.User.Number, key, seq, body.Reason)
		return err
	})
	switch {
	case a.Status == registrar.StatusRecorded:
		q := s.reopenedQuery(reopened, err)
		if then := r.PostForm.Get(slippages.MoveParam); then != "" {
			q.Set(slippages.MoveParam, then)
		}
		return localui.Redirect(w, r, savedURL(a.Seqs[0], q))
	case localui.IsForbidden(err):
		return localui.ErrForbidden
	case errors.Is(err, registrar.ErrBadCommand):
		body.Error = v.Text("form.bad")
		if saved, err := s.SeqForKey(r.Context(), key); err != nil {
			return err
		} else if saved != 0 { // the user went back and resubmitted with another reason
			body.Error, body.Key = v.Text("form.used", "n", saved), ""
		}
		return s.annulShow(w, r, v, http.StatusUnprocessableEntity, body, nil)
	case err != nil:
		s.Log.Error("localui: cannot record an annulment", "error", err)
		var status int
		body.Error, status = v.NotSaved(err, "form.not_saved")
		return s.annulShow(w, r, v, status, body, nil)
	}
	return s.annulShow(w, r, v, http.StatusUnprocessableEntity, body, a.Findings)
}

// authorizeEntry checks that the user may read entry seq. A sensitive entry requires write
// access, and reading it is logged.
func (s *Pages) authorizeEntry(ctx context.Context, v *localui.Visit, book *register.View, seq uint64) error {
	who, yes := pagekit.IsSensitive(book, seq)
	if !yes {
		return nil
	}
	if !pagekit.MayWrite(v.User) {
		return localui.ErrForbidden
	}
	return s.LogAccess(ctx, v, access.KindHealth, who)
}
