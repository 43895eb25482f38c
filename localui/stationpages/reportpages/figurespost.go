package reportpages

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

const maxTyped = 1_000_000_000_000

// closedRule asks for the reason for changing the figures of a closed period.
const closedRule = "A06"

// figuresPost records all changed hand-entered report figures in one entry.
func (s *Pages) figuresPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	quarter, err := s.requestedQuarter(r)
	if err != nil {
		return err
	}
	b := figuresBody{Key: r.PostForm.Get("key"), Again: true}
	cmd := registrar.Command{}
	if cmd.Key, err = registrar.ParseKey(b.Key); err != nil {
		return localui.ErrBadInput
	}
	entry, faults := population.FiguresGiven{Period: quarter.To}, make(map[population.Code]string)
	err = s.View(r.Context(), func(book *register.View) error {
		parts, err := figuresOf(book, quarter)
		for _, p := range parts {
			for _, wanted := range p.wanted {
				f, fault := typedFigure(v.Localizer, wanted, r)
				faults[wanted.What] = fault
				if f != nil {
					entry.Figures = append(entry.Figures, *f)
				}
			}
		}
		return err
	})
	if err != nil {
		return s.noForm(w, v, v.PeriodName(quarter), err)
	}
	for _, fault := range faults {
		if fault != "" {
			b.Message = v.Text("form.refused")
		}
	}
	if b.Message == "" && len(entry.Figures) == 0 {
		b.Message = v.Text("fault.unchanged")
	}
	if b.Message != "" {
		return s.figuresShow(w, r, v, http.StatusUnprocessableEntity, b, faults)
	}
	if reason := strings.TrimSpace(r.PostForm.Get("reason." + closedRule)); reason != "" {
		cmd.Confirm = []population.Confirmation{{Rule: closedRule, Reason: reason}}
	}
	cmd.Entries = []population.Entry{population.Normalize(entry)}
	return s.figuresRecord(w, r, v, quarter, cmd, b)
}

// typedFigure parses the input for a figure and returns nil if it is unchanged. A total over
// several months is recorded in the last month, minus the other months' values.
func typedFigure(w localui.Localizer, f report.ManualFigure, r *http.Request) (*population.Figure, string) {
	code := strconv.Itoa(int(f.What))
	typed, was := strings.TrimSpace(r.PostForm.Get("so."+code)), r.PostForm.Get("cu."+code)
	if typed == was {
		return nil, ""
	}
	if typed == "" {
		return nil, w.Text("figures.emptied", "n", was)
	}
	n, err := strconv.ParseUint(forms.PlainDigits(typed), 10, 64)
	if err != nil || n > maxTyped {
		return nil, w.Text("figures.bad")
	}
	if int(n) < f.Rest {
		return nil, w.Text("figures.less", "n", w.Num(f.Rest))
	}
	return &population.Figure{What: f.What, Value: n - uint64(f.Rest)}, ""
}

func (s *Pages) figuresRecord(w http.ResponseWriter, r *http.Request, v *localui.Visit, quarter report.Months, cmd registrar.Command, b figuresBody) error {
	asked, err := s.AskAboutChanges(w, r, v, v.Text("form.save"), func(t registrar.Trial) error { _, err := t.Record(cmd); return err })
	if asked {
		return err
	}
	var a registrar.Result
	if err == nil {
		a, err = s.Registrar.Record(r.Context(), v.User.Number, cmd)
	}
	status := http.StatusUnprocessableEntity
	switch {
	case errors.Is(err, registrar.ErrForbidden):
		return localui.ErrForbidden
	case errors.Is(err, registrar.ErrBadCommand):
		b.Message = v.Text("form.bad")
		if saved, err := s.SeqForKey(r.Context(), cmd.Key); err != nil {
			return err
		} else if saved != 0 { // the user went back and resubmitted with other values
			b.Message, b.Key = v.Text("form.used", "n", saved), ""
		}
	case err != nil:
		s.Log.Error("localui: cannot record figures", "error", err)
		b.Message, status = v.NotSaved(err, "form.not_saved")
	case a.Status == registrar.StatusRecorded:
		return localui.Redirect(w, r, pagekit.FiguresURL(quarter)+"&saved="+strconv.FormatUint(a.Seqs[0], 10))
	default:
		for _, f := range a.Findings {
			b.Findings = append(b.Findings, pagekit.Finding{Rule: f.Rule, Hard: f.Hard, Text: pagekit.FindingText(f, v.Lang), Asks: !f.Hard, Reason: pagekit.TypedReason(r.PostForm, f.Rule)})
		}
		b.Message = v.Text("form.ask")
		if a.Status == registrar.StatusRefused {
			b.Message = v.Text("form.refused")
		} else if len(a.Findings) == 1 && a.Findings[0].Rule == closedRule {
			// Showing the figures with the question saves a second warning.
			if b.Changes, err = s.SignedChanges(r.Context(), v, pagekit.TryCommands(cmd.Entries)); err != nil {
				return err
			}
		}
	}
	return s.figuresShow(w, r, v, status, b, nil)
}
