package pagekit

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
)

// ChangesField names the hidden input with the Digest of the SignedChanges that the user has seen.
const ChangesField = "da-xem"

// SignedChanges holds the figures of signed reports that a save would change. The template "signed-changes"
// displays it.
type SignedChanges struct {
	Reports []ChangedReport // in signing order; never empty
	Digest  string          // lets a form show that the user has seen these figures
}

// A ChangedReport is a signed report with its changed figures.
type ChangedReport struct {
	Period  string
	Figures []report.ChangedFigure
	English bool
}

// SignedChanges returns the signed figures that would be wrong after save, or nil if there are none. It omits
// figures that earlier corrections have made wrong and that save leaves alone.
func (s *Station) SignedChanges(ctx context.Context, v *localui.Visit, save func(registrar.Trial) error) (*SignedChanges, error) {
	var known *facts.Facts
	var cache *facts.Cache
	var before, after []report.DueEdition
	level := s.Registrar.Level()
	err := s.View(ctx, func(book *register.View) (err error) {
		if len(report.LatestEditions(book)) == 0 {
			return nil
		}
		if before, err = report.DueEditionsAt(book, level); err == nil {
			known, err = facts.Of(book)
			cache = facts.CacheOf(book.Whole())
		}
		return err
	})
	if err != nil || known == nil {
		return nil, err
	}
	err = s.Registrar.Preview(ctx, v.User.Number, func(t registrar.Trial) (err error) {
		if err := save(t); err != nil {
			return err
		}
		return CountTrial(t, cache.Fork(known), func(book *register.View) (err error) {
			after, err = report.DueEditionsAt(book, level)
			return err
		})
	})
	var c SignedChanges
	hash := sha256.New()
	for _, d := range after {
		figures := d.Changes()
		if i := slices.IndexFunc(before, func(b report.DueEdition) bool { return b.Months == d.Months }); i >= 0 {
			old := before[i].Changes()
			figures = slices.DeleteFunc(figures, func(f report.ChangedFigure) bool { return slices.Contains(old, f) })
		}
		if len(figures) > 0 {
			c.Reports = append(c.Reports, ChangedReport{v.PeriodName(d.Months), figures, v.Lang == "en"})
			fmt.Fprint(hash, d.Months, figures)
		}
	}
	if err != nil || c.Reports == nil {
		return nil, err
	}
	c.Digest = fmt.Sprintf("%.8x", hash.Sum(nil))
	return &c, nil
}

// CountTrial calls count with a view of t in which reports can be counted. fork is a new cache with the facts before the
// trial. It saves deriving the whole book, and keeps the trial out of the station's facts.
func CountTrial(t registrar.Trial, fork *facts.Cache, count func(*register.View) error) error {
	facts.Attach(t.View(), fork)
	defer t.View().UseSlot(nil)
	return count(t.View())
}

// AskAboutChanges serves buttons that save at once. If save would change signed figures that the user has not seen,
// AskAboutChanges shows them with a button that posts the form again, and returns true. A form without ChangesField
// comes from a program, which is not asked. If save returns registrar.ErrLargeTrial, the page says that the figures are unknown.
func (s *Station) AskAboutChanges(w http.ResponseWriter, r *http.Request, v *localui.Visit, title string, save func(registrar.Trial) error) (bool, error) {
	return s.AskAboutChangesIn(ChangesField, w, r, v, title, save)
}

// AskAboutChangesIn is like AskAboutChanges for a form that has the digest in another field.
func (s *Station) AskAboutChangesIn(field string, w http.ResponseWriter, r *http.Request, v *localui.Visit, title string, save func(registrar.Trial) error) (bool, error) {
	if !r.PostForm.Has(field) {
		return false, nil
	}
	c, err := s.SignedChanges(r.Context(), v, save)
	outlook, digest := Outlook{Changes: c, Unknown: errors.Is(err, registrar.ErrLargeTrial)}, "unknown"
	if c != nil {
		digest = c.Digest
	} else if !outlook.Unknown {
		return false, err
	}
	if digest == r.PostForm.Get(field) {
		return false, nil
	}
	fields, at := maps.Clone(r.PostForm), r.URL.RequestURI()
	fields.Set(field, digest)
	return true, s.Show(w, v, http.StatusOK, "undo", title, confirmBody{UndoPage: UndoPage{Title: title, Back: at, Action: at}, Fields: fields, Outlook: outlook})
}

// TryCommands returns a save function that records each list of entries as one command, and confirms its soft findings.
func TryCommands(commands ...[]population.Entry) func(registrar.Trial) error {
	return func(t registrar.Trial) error {
		if len(commands) > registrar.MaxTrial {
			return registrar.ErrLargeTrial
		}
		for _, entries := range commands {
			if _, err := t.Record(registrar.Command{Entries: entries, ConfirmAll: SameFigures}); err != nil {
				return err
			}
		}
		return nil
	}
}

// confirmBody is the data of the page that shows the effect of a button before it saves.
type confirmBody struct {
	UndoPage
	Fields  url.Values
	Outlook Outlook
	Events  UndoEvents
}
