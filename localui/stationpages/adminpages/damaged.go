package adminpages

import (
	"encoding/hex"
	"net/http"
	"path"
	"slices"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/store/inventory"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

const damagedPath = "/tep-hong"

// maxDamagedLines limits how many damaged files the page lists, as when a whole folder is lost.
const maxDamagedLines = 200

type damagedBody struct {
	Note, NoteClass string
	Lines           []damagedLine
	More            int
}

type damagedLine struct {
	Name, Title, Href string
	Fault, Advice     string
	Accept            string // label of the button that accepts the loss; "" if there is none
}

// inventory returns nil if the station does not track damage.
func (s *Pages) inventory() *inventory.Inventory {
	if s.Maintenance.Backups == nil {
		return nil
	}
	return s.Maintenance.Backups.Inventory()
}

func (s *Pages) damagedRoutes() {
	if s.inventory() == nil {
		return
	}
	s.Handle("GET "+damagedPath, access.Operate, func(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
		return s.showDamaged(w, r, v, http.StatusOK, damagedBody{})
	})
	s.Handle("POST "+damagedPath, access.Operate, s.damagedPost)
}

// problems returns the stored items known to be damaged, missing or incomplete.
func (s *Pages) problems() inventory.Problems {
	if s.inventory() == nil {
		return nil
	}
	return s.inventory().Problems()
}

// IsDamaged verifies the named stored item and reports whether the inventory lists a problem with it.
func (s *Pages) IsDamaged(name string) bool {
	if s.inventory() != nil {
		s.inventory().Recheck(name)
	}
	return slices.ContainsFunc(s.problems(), func(p inventory.Problem) bool { return p.Name == name })
}

// ShowDamagedSlip shows the damaged-files page, with recovery advice, instead of a page that needs a damaged slip.
func (s *Pages) ShowDamagedSlip(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	if s.inventory() == nil {
		return slip.ErrDamaged
	}
	b := damagedBody{Note: v.Text("damaged.slip"), NoteClass: "bad"}
	if r.Method == http.MethodPost {
		b.Note = v.Text("damaged.slip_post")
	}
	return s.showDamaged(w, r, v, http.StatusConflict, b)
}

func (s *Pages) damagedPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	before := len(s.problems())
	switch name := r.PostForm.Get("tep"); r.PostForm.Get("viec") {
	case "lay-lai":
		if err := s.Maintenance.Backups.RepairItems(r.Context()); err != nil {
			return err
		}
		left := len(s.problems())
		b := damagedBody{Note: v.Text("damaged.repaired", "n", max(before-left, 0)), NoteClass: "good"}
		if left > 0 {
			b.Note, b.NoteClass = v.Text("damaged.not_repaired", "n", max(before-left, 0), "left", left), "warn"
		}
		return s.showDamaged(w, r, v, http.StatusOK, b)
	case "chap-nhan":
		if k := inventory.KindOf(name); !k.Managed() || !k.Backup {
			return localui.ErrBadInput
		}
		if !pagekit.MayWrite(v.User) {
			return localui.ErrForbidden
		}
		if err := s.inventory().AcceptLoss(name); err != nil {
			return err
		}
		s.Log.Warn("localui: user accepted the loss of a stored item", "item", name, "user", v.User.Number)
		to := damagedPath
		if k, ok := slip.ParseName(path.Base(name)); ok {
			to = pagekit.SlipURL(k)
		}
		return localui.Redirect(w, r, to)
	}
	return localui.ErrBadInput
}

func (s *Pages) showDamaged(w http.ResponseWriter, r *http.Request, v *localui.Visit, status int, b damagedBody) error {
	list := s.problems()
	slices.Reverse(list) // the newest slips first
	b.More = max(len(list)-maxDamagedLines, 0)
	err := s.View(r.Context(), func(book *register.View) error {
		for _, p := range list[:len(list)-b.More] {
			b.Lines = append(b.Lines, s.damagedLine(v, book, p))
		}
		return book.Err()
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "damaged", v.Text("damaged.title"), b)
}

// damagedKinds maps an inventory kind ID to the locale keys of its name and of the advice for a
// loss that no backup can repair.
var damagedKinds = map[string][2]string{
	inventory.Slip:         {"damaged.kind.slip", "damaged.advice.slip"},
	inventory.SignedPDF:    {"damaged.kind.pdf", "damaged.advice.pdf"},
	inventory.CoverLetter:  {"damaged.kind.letter", "damaged.advice.letter"},
	inventory.HamletPoints: {"damaged.kind.points", "damaged.advice.points"},
	inventory.Phone:        {"damaged.kind.phone", "damaged.advice.phone"},
	inventory.Questions:    {"damaged.kind.questions", "damaged.advice.questions"},
	inventory.OpenBranch:   {"damaged.kind.branch", "damaged.advice.branch"},
	"notices":              {"damaged.kind.notices", "damaged.advice.notices"},
	"import-mappings":      {"damaged.kind.imports", "damaged.advice.imports"},
	"accounts":             {"damaged.kind.accounts", "damaged.advice.technician"},
	"sealed-keys":          {"damaged.kind.keys", "damaged.advice.keys"},
}

var damagedFaults = map[inventory.Fault]string{
	inventory.Damaged: "damaged.fault.damaged", inventory.Missing: "damaged.fault.missing", inventory.Incomplete: "damaged.fault.incomplete",
}

func (s *Pages) damagedLine(v *localui.Visit, book *register.View, p inventory.Problem) damagedLine {
	keys, ok := damagedKinds[p.Kind]
	if !ok {
		keys = [2]string{"damaged.kind.other", "damaged.advice.technician"}
	}
	l := damagedLine{Name: p.Name, Title: v.Text(keys[0]), Advice: v.Text(keys[1]), Fault: v.Text(damagedFaults[p.Fault])}
	if pagekit.MayWrite(v.User) && inventory.KindOf(p.Name).Backup {
		l.Accept = v.Text("damaged.accept")
	}
	base := path.Base(p.Name)
	switch p.Kind {
	case inventory.Slip:
		if k, ok := slip.ParseName(base); ok {
			l.Title += ": " + v.Period(k.Month) + ", " + pagekit.AreaNameOn(v.Localizer, book, k.Area, k.Month.Last())
			if p.Fault == inventory.Incomplete {
				l.Href = pagekit.SlipURL(k)
			}
		}
	case inventory.SignedPDF:
		if d, ok := documentOf(book, base, s.ThisMonth()); ok {
			l.Title += ": " + v.Period(d.Period) + ", " + d.Name
			l.Href = pagekit.ReportURL(report.Months{From: d.Period, To: d.Period}, "") + "#ban-ky"
		}
	case inventory.CoverLetter:
		var m report.Months
		from, to, _ := strings.Cut(strings.TrimPrefix(base, inventory.LetterPrefix), "_")
		if m.From.UnmarshalText([]byte(from)) == nil && m.To.UnmarshalText([]byte(to)) == nil {
			l.Title, l.Href = l.Title+": "+v.PeriodName(m), pagekit.LetterURL(m)
		}
	case inventory.HamletPoints:
		l.Href = pagekit.PointsPath
	}
	if !pagekit.MayWrite(v.User) {
		l.Href = ""
	}
	return l
}

// documentOf finds the stored document with the given digest, searching the last thirty years of the book.
func documentOf(book *register.View, digest string, now population.Period) (population.StoredDocument, bool) {
	for p := now; p > now-30*12; p-- {
		for _, d := range book.Month(p).Documents {
			if hex.EncodeToString(d.Digest) == digest {
				return d, true
			}
		}
	}
	return population.StoredDocument{}, false
}

// ShowDamagedPDF responds to a request for a damaged signed PDF with the damaged-files page.
func (s *Pages) ShowDamagedPDF(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showDamaged(w, r, v, http.StatusConflict, damagedBody{Note: v.Text("damaged.pdf"), NoteClass: "bad"})
}
