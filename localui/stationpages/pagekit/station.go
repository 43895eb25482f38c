// Package pagekit holds what the station's page packages share: the Station that their handlers
// embed, roles and the access log, paths, lists and downloads, and the wording of entries and
// findings. It serves no page of its own.
package pagekit

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"net/http"
	"unicode/utf8"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/round"
	"tramxa/appliance/fieldwork/worklist"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/replication/stationstatus"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// Station holds the site, the book and the other dependencies that all page handlers share. The
// fields are those of stationpages.Options; only Access, HeadCode and Communes may be nil.
type Station struct {
	*localui.Site
	Book          Book
	Registrar     *registrar.Registrar
	Worklists     *worklist.Keeper
	Rolls         *round.Rolls
	Forms         map[string]*forms.Form // by slug
	Place         string
	Status        func() stationstatus.Status
	Access        func(ctx context.Context, actor uint32, look string, ref population.ID) error
	HeadCode      func(seq uint64) (string, error)
	Province      Province
	FinalizeState func() FinalizeState
	Communes      Communes

	// LevelErrorPage responds to a request whose handler returned a *registrar.LevelError.
	LevelErrorPage localui.Handler
	// DamagedSlipPage responds to a request whose handler returned slip.ErrDamaged.
	DamagedSlipPage localui.Handler

	sortKeys sortKeyCache
}

// Book is read access to a station's register. *appliance.Station implements it.
type Book interface {
	View(ctx context.Context, fn func(*register.View) error) error
}

// View calls fn with a snapshot of the book that is limited to what the request's user may read; see Handle.
// It returns fn's error, or else the first read error. If fn finds nothing because of the limit,
// localui.ErrNotFound becomes localui.ErrForbidden.
func (s *Station) View(ctx context.Context, fn func(v *register.View) error) error {
	return s.Book.View(ctx, func(v *register.View) error {
		v = access.Limit(ctx, v)
		err := fn(v)
		if errors.Is(err, localui.ErrNotFound) && v.Refused() {
			return localui.ErrForbidden
		}
		return cmp.Or(err, v.Err())
	})
}

// Today returns the date by the station's clock.
func (s *Station) Today() population.Date { return s.Status().Today }

// ThisMonth returns the month of Today.
func (s *Station) ThisMonth() population.Period { return population.PeriodOf(s.Today()) }

// SearchPersons returns up to limit matches for text, starting at from, among the persons whom the user
// may see.
func (s *Station) SearchPersons(r *http.Request, v *localui.Visit, text string, from, limit int, active bool) (lines []localui.PersonLine, more bool, err error) {
	if text == "" || utf8.RuneCountInString(text) > MaxSearchText {
		return nil, false, nil
	}
	today := s.Status().Today
	err = s.View(r.Context(), func(book *register.View) error {
		hits, rest, err := book.Search(register.Query{Text: text, Active: active, Limit: limit, Offset: from})
		more = rest
		for _, h := range hits {
			lines = append(lines, v.PersonLineWithHousehold(book, h.Person, today))
		}
		return err
	})
	return lines, more, err
}

// MaxSearchText is the length limit of a search, in characters.
const MaxSearchText = 80
