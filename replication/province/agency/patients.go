package agency

import (
	"cmp"
	"slices"

	"tramxa/appliance/exchange/agencylist"
	"tramxa/appliance/journal"
	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/borders"
)

// A Patient is what a health record system may know of a usual resident, current or former.
type Patient struct {
	ID        population.ID
	Name      string
	Sex       population.Sex
	Born      population.Date
	Number    string
	Insurance string // without the prefix of an old card, which can reveal ethnicity or poverty

	Active     bool // lives in the commune
	Dead       bool
	Died, Left population.Date
	ReplacedBy population.ID   // set if the record is a merged duplicate
	Replaces   []population.ID // the duplicates that were merged into it

	Address  string // within the commune; "" unless Active
	Commune  borders.Unit
	Province borders.Province
}

// A PatientQuery selects the patients that match all of its nonzero fields. It needs an ID, a number or a commune.
type PatientQuery struct {
	ID                population.ID
	Number, Insurance string // if both are set, either may match
	Commune           string
	Active            *bool

	After population.ID // the last patient of the previous page
	Limit int
}

// A PatientPage is a page of patients in order of ID. An ID never changes, so changes to a register between two
// pages neither repeat nor skip a patient who matches throughout.
type PatientPage struct {
	Patients []Patient
	Total    int  // of all pages
	More     bool // there is another page
	Annulled bool // the queried ID existed, but all its entries were annulled
}

// ErrPatientQuery means that a PatientQuery would select all persons.
var ErrPatientQuery = i18n.Errorf("Hãy tìm theo identifier, _id hoặc commune.", "search by identifier, _id or commune")

// A candidate is a person's entry in the index of a register.
type candidate struct {
	member
	commune string
	active  bool
}

// FindPatients returns the matching persons of the token's communes. It returns ErrScope if the token is not for FHIR
// or does not cover q.Commune. The caller must call RecordAccess before disclosing the result.
func (o Service) FindPatients(t Token, q PatientQuery) (page PatientPage, err error) {
	if !t.FHIR || q.Commune != "" && !t.Covers(q.Commune) {
		return page, ErrScope
	}
	if q.ID == 0 && q.Number+q.Insurance+q.Commune == "" {
		return page, ErrPatientQuery
	}
	err = o.Hub.View(func(v *fsm.View) error {
		land, err := borders.MapOn(o.Hub, v, o.Today())
		if err != nil {
			return err
		}
		if now, err := t.bordersStamp(v, land.Day); err != nil || now != t.Borders {
			return cmp.Or[error](err, ErrBordersChanged)
		}
		if _, ok := land.Commune(q.Commune); q.Commune != "" && !ok { // an empty page would say that all have left
			return ErrBordersChanged
		}
		var all []candidate
		for _, commune := range land.Communes {
			if !t.Covers(commune.Code) || q.Commune != "" && q.Commune != commune.Code {
				continue
			}
			for _, s := range commune.Stations {
				found, err := o.candidates(v, s, land.Of(s), q)
				if err != nil {
					return err
				}
				for _, c := range found {
					if c.commune == commune.Code && (q.Active == nil || *q.Active == c.active) {
						all = append(all, c)
					}
				}
				page.Annulled = page.Annulled || q.ID != 0 && land.Of(s).Commune == commune.Code && isAnnulled(v.Register(s), q.ID)
			}
		}
		page.Total = len(all)
		all = slices.DeleteFunc(all, func(c candidate) bool { return c.id <= q.After })
		slices.SortFunc(all, func(a, b candidate) int { return cmp.Compare(a.id, b.id) })
		page.More = 0 < q.Limit && q.Limit < len(all)
		books := make(map[journal.Station]*register.View)
		for _, c := range all[:min(q.Limit, len(all))] {
			if books[c.station] == nil {
				books[c.station] = v.Register(c.station)
			}
			p, err := t.patientOf(books[c.station], c, land)
			if err != nil {
				return err
			}
			page.Patients = append(page.Patients, p)
		}
		return nil
	})
	return page, err
}

func isAnnulled(book *register.View, id population.ID) bool {
	p := book.Person(id)
	return (p == nil || !p.Exists()) && len(book.Revisions(population.Ref{Type: population.TypePerson, ID: id})) > 0
}

type candidatesKey struct{ share string }

// candidates returns the persons of a register that have q's ID and numbers. The result must not be modified.
func (o Service) candidates(v *fsm.View, s journal.Station, share borders.Assignment, q PatientQuery) ([]candidate, error) {
	var list []candidate
	add := func(p *population.Person) bool {
		if p != nil && p.Exists() && !p.IsVisitor() && (q.ID == 0 || q.ID == p.ID) {
			list = append(list, candidate{member{s, p.ID}, share.Household(p.LastStay().Household), p.Active()})
		}
		return true
	}
	book := v.Register(s)
	switch {
	case q.Number+q.Insurance != "":
		var ids []population.ID
		if q.Number != "" {
			ids = book.ByPersonalNumber(q.Number)
		}
		if q.Insurance != "" {
			ids = slices.Concat(ids, book.ByInsurance(q.Insurance))
		}
		for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
			add(book.Person(id))
		}
	case q.ID != 0:
		add(book.Person(q.ID))
	default:
		row, _, err := v.Station(s)
		if err != nil {
			return nil, err
		}
		return hub.CachedResult(o.Hub, v, row, candidatesKey{share.Stamp}, func(book *register.View) ([]candidate, error) {
			err := book.PersonSummaries(add)
			return list, err
		})
	}
	return list, book.Err()
}

func (g Grant) patientOf(book *register.View, c candidate, land *borders.Map) (Patient, error) {
	p := book.Person(c.id)
	if p == nil {
		return Patient{}, cmp.Or(book.Err(), register.ErrRow)
	}
	commune, _ := land.Commune(c.commune)
	insurance, _ := population.NormalizeInsurance(p.Insurance)
	out := Patient{ID: p.ID, Name: p.Name, Sex: p.Sex, Born: p.Born, Number: p.Number, Insurance: population.InsuranceCore(insurance),
		Active: p.Active(), Dead: p.Dead, Died: p.Died, Left: p.LastStay().To, Commune: commune.Unit, Province: land.Province}
	unreadable := func(id population.ID) bool { // in a divided book, the other record may be in another commune
		other := book.Person(id)
		return other == nil || other.IsVisitor() || !g.Covers(land.Of(c.station).Household(other.LastStay().Household))
	}
	if out.Replaces = slices.DeleteFunc(slices.Clone(book.Duplicates(p.ID)), unreadable); p.Same != 0 && !unreadable(p.Same) {
		out.ReplacedBy = p.Same
	}
	if h := book.Household(p.Household()); h != nil {
		out.Address = agencylist.Address(h, book.Area(h.Area))
	}
	return out, book.Err()
}
