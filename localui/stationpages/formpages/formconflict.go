package formpages

import (
	"net/url"
	"slices"
	"strconv"
	"sync"

	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// seenField names the hidden input with the sequence number up to which the user has seen concurrent
// changes. The input "base" holds the newest sequence number at the time the form was opened.
const seenField = "seen"

// overwriting serializes the forms that replace values, so that no other such form is
// recorded between the check for conflicts and the write.
var overwriting sync.Mutex

// overwrites reports whether a form replaces values that another user may be editing too.
func overwrites(f *forms.Form, target uint64) bool {
	return target != 0 || slices.Contains([]population.Kind{population.KindInformationChanged, population.KindHouseholdChanged,
		population.KindHeadChanged, population.KindAreaDefined}, f.Kind)
}

// A conflict is another user's change that saving an open form would overwrite.
type conflict struct {
	input, value string           // the field and its current value, or
	entry        population.Entry // the current version of an entry that the form replaces entirely
}

// postedSubject loads the person or household that a posted form is about. For an amendment it resolves
// the subject in values and, unless that is another one, reads it as it was just before the amended entry.
func (s *Pages) postedSubject(book *register.View, f *forms.Form, values url.Values, target uint64) (*forms.Subject, error) {
	if target <= 1 {
		return s.subject(book, f, values)
	}
	e, _ := book.Entry(target)
	if e == nil {
		return nil, localui.ErrNotFound
	}
	about := forms.SubjectOf(e)
	about.Set("base", strconv.FormatUint(target-1, 10))
	was, err := s.subject(book, f, about)
	if err != nil {
		return nil, err
	}
	forms.ResolveSubject(f, was, values)

	right := was
	if name := string(f.About); values.Has(name) && values.Get(name) != about.Get(name) {
		right, err = s.subject(book, f, values)
		if err != nil {
			return nil, err
		}
	}
	forms.FollowPartner(f, e, was, right, values)
	return right, nil
}

// conflicts returns the changes that e would overwrite without the user having seen them.
func conflicts(book *register.View, e population.Entry, values url.Values) ([]conflict, error) {
	base, _ := strconv.ParseUint(values.Get("base"), 10, 64)
	seen, _ := strconv.ParseUint(values.Get(seenField), 10, 64)
	key, _ := registrar.ParseKey(values.Get("key"))
	since := max(base, seen) // the last record that the user knows
	if _, resent := book.LookupKey(key.Device, key.Seq); since == 0 || resent {
		return nil, nil
	}
	var inputs []string            // inputs that e sets
	var then, now population.Entry // the subject's state at since and at present, as entries of e's kind
	switch e := e.(type) {
	case population.Amendment:
		p, err := book.HistoryEntry(e.Target)
		if err != nil || p.AmendedBy <= since {
			return nil, err
		}
		return []conflict{{entry: p.Entry}}, nil
	case population.AreaDefined:
		if seq := book.Territory().LastChangeSeq(e.ID); seq > since {
			last, _ := book.Entry(seq)
			return []conflict{{entry: last}}, nil
		}
		return nil, nil
	case population.InformationChanged:
		was, err := book.PersonAsOf(e.Person, population.Date{}, since)
		if err != nil || was == nil {
			return nil, err
		}
		state := func(p *population.Person) population.Entry {
			return population.InformationChanged{Person: p.ID, Changed: e.Changed, To: p.Facts, Relation: p.Relation}
		}
		if is := book.Person(e.Person); is != nil {
			then, now = population.Normalize(state(was)), population.Normalize(state(is))
		}
		for _, f := range e.Changed {
			inputs = append(inputs, f.Path())
		}
	case population.HouseholdChanged, population.HeadChanged:
		id := pagekit.HouseholdOf(e)
		was, err := book.HouseholdAsOf(id, population.Date{}, since)
		if err != nil || was == nil {
			return nil, err
		}
		state := func(h *population.Household) population.Entry {
			if e.Kind() == population.KindHeadChanged {
				return population.HeadChanged{Household: id, Head: h.Head}
			}
			return population.HouseholdChanged{Household: id, Area: h.Area, Number: h.Number, Type: h.Type, Address: h.Address}
		}
		if is := book.Household(id); is != nil {
			then, now = state(was), state(is)
		}
		set := forms.ValuesOf(e)
		inputs = slices.DeleteFunc([]string{"head", "area", "number", "type", "address"}, func(name string) bool { return set[name] == "" })
	}
	if now == nil {
		return nil, nil
	}
	var list []conflict
	before, current, wanted := forms.ValuesOf(then), forms.ValuesOf(now), forms.ValuesOf(e)
	for _, name := range inputs {
		if current[name] != before[name] && current[name] != wanted[name] {
			list = append(list, conflict{input: name, value: current[name]})
		}
	}
	return list, nil
}

func (sh *formRenderer) showConflicts(book *register.View, list []conflict) {
	for _, c := range list {
		fv := pagekit.Finding{Name: c.input, ID: pagekit.ElementID(c.input), Label: sh.labels()[c.input]}
		if c.entry != nil {
			fv.Text = sh.Text("form.conflict_entry", "entry", pagekit.KindName(sh.Localizer, c.entry)+" "+c.entry.When().Vi()+" "+pagekit.EntryDetails(sh.Localizer, book, c.entry))
		} else {
			fv.Text = sh.Text("form.conflict", "value", sh.valueText(c.input, c.value))
		}
		sh.findings = append(sh.findings, fv)
	}
}

// valueText returns a value of an input as the form displays it.
func (sh *formRenderer) valueText(input, value string) string {
	if id, err := population.ParseID(value); err == nil && sh.sub.V.Person(id) != nil {
		return sh.sub.V.Person(id).Name
	}
	for _, fd := range sh.form.Fields {
		if fd.Path != input {
			continue
		}
		for _, o := range sh.view(fd, input).Options {
			if o.Value == value {
				return o.Label
			}
		}
	}
	return value
}
