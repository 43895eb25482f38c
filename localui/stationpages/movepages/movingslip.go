package movepages

import (
	"bytes"
	"context"
	"errors"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/exchange/handover"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/rules"
	"tramxa/localui"
	"tramxa/localui/printout"
	"tramxa/localui/stationpages/pagekit"
)

// levelOfSlips is the data level that moving slips require.
const levelOfSlips = 2

func (s *Pages) handoverRoutes() {
	if s.SignSlip == nil {
		return
	}
	s.Handle("GET "+pagekit.GiveSlipPath+"{so}", access.Write, s.givePage)
	s.Handle("POST "+pagekit.GiveSlipPath+"{so}", access.Write, s.givePost)
	s.Handle("GET "+pagekit.TakeSlipPath, access.Write, func(w http.ResponseWriter, _ *http.Request, v *localui.Visit) error {
		return s.Show(w, v, http.StatusOK, "take", v.Text("take.title"), takeBody{})
	})
	s.Handle("POST "+pagekit.TakeSlipPath, access.Write, s.takePost)
}

// SupportsMovingSlips reports whether the station can issue and accept moving slips.
func (s *Pages) SupportsMovingSlips() bool {
	return s.SignSlip != nil && s.Status().Level >= levelOfSlips
}

// giveBody is the template data of the moving slip that a departing family carries.
type giveBody struct {
	Seq     uint64 // of the departure
	Number  string // "" until the slip is issued
	Date    string
	To      string
	People  []localui.PersonLine
	Code    template.HTML
	Lines   []string // the QR code's text, for manual entry
	Key     string
	Changed bool // the book has changed since the slip was issued
	TooMany int  // capacity of a slip; set only if it is exceeded

	NoCommune bool // the departure names no commune of the national list
}

func loadDeparture(book *register.View, raw string) (seq uint64, d population.Departure, err error) {
	if seq, err = strconv.ParseUint(raw, 10, 64); err != nil {
		return 0, d, localui.ErrNotFound
	}
	e, live := book.Entry(seq)
	d, ok := e.(population.Departure)
	if !ok || !live {
		return 0, d, localui.ErrNotFound
	}
	return seq, d, nil
}

// slipOf builds the moving slip with the given number for a departure, from the current book.
func (s *Pages) slipOf(book *register.View, d population.Departure, number population.ID) (handover.Slip, error) {
	st := s.Status()
	unit, _ := strconv.ParseUint(st.Unit, 10, 32)
	of := handover.Slip{ID: number, Unit: uint32(unit), Place: s.Place, To: d.ToUnit, Date: d.Date}
	if h := book.Household(d.Household); h != nil {
		of.Kind = h.Type
	}
	var people []*population.Person
	for _, id := range d.Persons {
		if p := book.Person(id); p != nil {
			people = append(people, p)
		}
	}
	return handover.New(of, people, pagekit.FamilyReader(book, d.Persons).MethodLookup(d.Date))
}

func (s *Pages) givePage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if !s.SupportsMovingSlips() {
		return localui.ErrNotFound
	}
	return s.View(r.Context(), func(book *register.View) error {
		seq, d, err := loadDeparture(book, r.PathValue("so"))
		if err != nil {
			return err
		}
		if err := s.LogAccess(r.Context(), v, access.KindPrint, d.Household); err != nil {
			return err
		}
		b := giveBody{Seq: seq, Date: v.Date(d.Date), To: d.To}
		if c, ok := s.CommuneList().ByCode(d.ToUnit); ok && c.Title() != d.To {
			b.To = strings.TrimSpace(d.To + " (" + c.Title() + ")")
		}
		b.NoCommune = d.ToUnit == 0 && !s.CommuneList().Empty()
		for _, id := range d.Persons {
			if p := book.Person(id); p != nil {
				b.People = append(b.People, v.PersonLine(p, s.Today()))
			}
		}
		if len(b.People) > handover.MaxPersons {
			b.TooMany = handover.MaxPersons
		}
		if at, given := book.LastHandoverGiven(d.Persons); at > seq {
			if err := s.drawSlip(book, d, given, &b); err != nil {
				return err
			}
		}
		if b.Key, err = s.NewFormKey(v); err != nil {
			return err
		}
		return s.Show(w, v, http.StatusOK, "give", v.Text("give.title"), b)
	})
}

// drawSlip adds the QR code of an issued moving slip to b, unless the family's data has changed since.
func (s *Pages) drawSlip(book *register.View, d population.Departure, given population.HandoverGiven, b *giveBody) error {
	if given.ToUnit == 0 { // the slip was issued without the commune's code
		d.ToUnit = 0
	}
	of, err := s.slipOf(book, d, given.ID)
	if err != nil {
		return err
	}
	signed, err := s.SignSlip(of)
	if err != nil {
		return err
	}
	if b.Changed = string(handover.Digest(signed)) != string(given.Digest); b.Changed {
		return nil
	}
	b.Number, b.Lines = given.ID.String(), handover.FormatLines(handover.EncodeDigits(signed))
	b.Code, err = printout.QRSVG(handover.EncodeDigits(signed))
	return err
}

// givePost issues a moving slip: it assigns a number and records the handover.
func (s *Pages) givePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if !s.SupportsMovingSlips() {
		return localui.ErrNotFound
	}
	var seq uint64
	var d population.Departure
	err := s.View(r.Context(), func(book *register.View) (err error) {
		seq, d, err = loadDeparture(book, r.PathValue("so"))
		return err
	})
	if err != nil {
		return err
	}
	key, err := registrar.ParseKey(r.PostForm.Get("key"))
	if err != nil {
		return localui.ErrBadInput
	}
	if err := s.give(r.Context(), v.User.Number, key, d); err != nil {
		return err
	}
	return localui.Redirect(w, r, pagekit.GiveSlipPath+strconv.FormatUint(seq, 10))
}

// give records that a moving slip was issued.
func (s *Pages) give(ctx context.Context, user uint32, key registrar.Key, d population.Departure) error {
	e := population.HandoverGiven{Household: d.Household, Persons: d.Persons, ToUnit: d.ToUnit, Date: d.Date}
	a, err := s.Registrar.GiveHandover(ctx, user, key, e, func(number population.ID) (digest []byte, err error) {
		err = s.View(ctx, func(book *register.View) error {
			of, err := s.slipOf(book, d, number)
			if err != nil {
				return err
			}
			signed, err := s.SignSlip(of)
			digest = handover.Digest(signed)
			return err
		})
		return digest, err
	})
	if err == nil && a.Status != registrar.StatusRecorded {
		err = localui.ErrBadInput
	}
	return err
}

// takeBody is the data of the page that reads an arriving family's moving slip.
type takeBody struct {
	Message string
	Typed   string        // the lines entered so far
	There   *localui.Link // the household that already arrived with this slip
}

// takePost parses a moving slip and shows the prefilled form for the arriving household.
func (s *Pages) takePost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if !s.SupportsMovingSlips() || !s.OffersForm(s.Forms["ho-den"]) {
		return localui.ErrNotFound
	}
	typed := strings.TrimSpace(r.PostForm.Get("dong"))
	of, text, digest, err := parseMovingSlip(r.PostForm.Get(forms.SlipField), typed)
	if err != nil {
		return s.Show(w, v, http.StatusUnprocessableEntity, "take", v.Text("take.title"), takeBody{Message: takeProblem(v.Localizer, err, typed != ""), Typed: typed})
	}
	return s.View(r.Context(), func(book *register.View) error {
		if there := acceptedHousehold(v.Localizer, book, of, digest); there != nil {
			return s.Show(w, v, http.StatusConflict, "take", v.Text("take.title"), takeBody{Message: v.Text("take.before"), There: there})
		}
		access.MarkRead(r.Context(), 0)
		return s.ShowArrivalForm(w, v, book, of, text)
	})
}

// parseMovingSlip parses a scanned or typed moving slip, and also returns its text and digest.
func parseMovingSlip(scanned, typed string) (of handover.Slip, text string, digest []byte, err error) {
	text = strings.TrimSpace(scanned)
	if typed != "" {
		if text, err = handover.ParseLines(typed); err != nil {
			return of, "", nil, err
		}
	}
	of, signed, err := handover.Parse(text)
	return of, text, handover.Digest(signed), err
}

// SignerNote returns a note on whether the hub has confirmed a moving slip, or "" if text is not one. A
// moving slip carries its own public key, so its signature does not identify the signer.
func (s *Pages) SignerNote(w localui.Localizer, text string) string {
	_, signed, err := handover.Parse(text)
	if err != nil {
		return ""
	}
	if s.Unmatched != nil {
		items, _ := s.Unmatched.Items()
		if slices.ContainsFunc(items, func(it unmatched.Item) bool { return bytes.Equal(it.Digest, handover.Digest(signed)) }) {
			return w.Text("take.confirmed")
		}
	}
	return w.Text("take.unconfirmed")
}

func takeProblem(w localui.Localizer, err error, typed bool) string {
	var wrong *handover.LineError
	switch {
	case errors.As(err, &wrong):
		return w.Text("take.line", "n", wrong.Line)
	case errors.Is(err, handover.ErrNewer):
		return w.Text("take.newer")
	case typed:
		return w.Text("take.more")
	case errors.Is(err, handover.ErrSignature):
		return w.Text("take.changed")
	}
	return w.Text("take.unread")
}

// acceptedHousehold returns a link to the household that already arrived with the moving slip, or nil.
func acceptedHousehold(w localui.Localizer, book *register.View, slip handover.Slip, digest []byte) *localui.Link {
	taken := rules.PriorHandover(book, population.HandoverTaken{Handover: slip.ID, FromUnit: slip.Unit, Digest: digest}, 0)
	if taken == nil {
		return nil
	}
	home := taken.Household
	l := &localui.Link{Href: "/ho/" + home.String()}
	if h := book.Household(home); h != nil {
		l.Label = w.Text("household.title", "n", h.Number)
	}
	return l
}
