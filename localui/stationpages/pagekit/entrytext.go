package pagekit

import (
	"cmp"
	"strconv"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/exchange/unmatched"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/review"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
	"tramxa/appliance/reporting/coverage"
	"tramxa/appliance/reporting/pay"
	"tramxa/localui"
	"tramxa/localui/printout/dsx"
)

// EntryDetails describes e apart from its persons, date and household.
func EntryDetails(w localui.Localizer, v *register.View, e population.Entry) string {
	var parts []string
	add := func(s string) {
		if s != "" {
			parts = append(parts, s)
		}
	}
	named := func(key string, id population.ID) {
		if p := v.Person(id); id != 0 && p != nil {
			add(w.Text(key, "name", p.Name))
		}
	}
	home := func(key string, id population.ID) {
		if h := v.Household(id); h != nil {
			add(w.Text(key, "n", localui.HouseholdLabel(v, h)))
		}
	}
	switch e := e.(type) {
	case population.HouseholdOpened:
		if len(e.Members) > 0 {
			add(w.Text("says.persons", "n", len(e.Members)))
		}
	case population.Birth:
		if e.Order != 0 {
			add(w.Text("says.order", "n", e.Order))
		}
		if p := v.Person(e.Child.Mother); e.Child.Mother != 0 && p != nil {
			add(w.Text("says.mother", "name", p.Name+w.AgeSuffix(p, e.When())))
		}
		if e.MotherName != "" {
			add(w.Text("says.mother", "name", e.MotherName))
		}
		if e.Child.IsVisitor() { // explains why the reports omit the birth
			add(w.Code("residence", e.Child.Residence))
		}
		add(w.Code("birth_place", e.Place))
		if e.Weight != 0 {
			add(w.Text("says.weight", "n", w.Num(int(e.Weight))))
		}
	case population.NoticeAnswered:
		if key := answerKeys[[2]population.Code{e.What, e.Answer}]; key != "" {
			add(w.Text(key, "place", e.Text))
		}
	case population.Death:
		add(w.Code("death_place", e.Place))
	case population.Arrival:
		if e.From != "" {
			add(w.Text("says.from", "place", e.From))
		}
		add(w.Code("move_reason", e.Reason))
	case population.Departure:
		if e.Whole {
			add(w.Text("says.whole"))
		}
		if e.To != "" {
			add(w.Text("says.to", "place", e.To))
		}
		add(w.Code("move_reason", e.Reason))
	case population.MoveInside:
		home("says.from_home", e.From)
		home("says.into_home", e.Into)
	case population.HouseholdSplit:
		home("says.from_home", e.From)
	case population.HouseholdJoined:
		home("says.from_home", e.From)
		home("says.into_home", e.Into)
	case population.Marriage:
		if e.OtherName != "" {
			add(w.Text("says.with", "name", e.OtherName))
		}
		if e.Counselled {
			add(w.Text("says.counselled"))
		}
		if e.Kin {
			add(w.Text("says.kin"))
		}
	default:
		describeOther(w, v, e, add, named)
	}
	return strings.Join(parts, " · ")
}

// describeOther continues EntryDetails for the remaining kinds. It passes each detail of e to add, and each person
// whom e mentions to named.
func describeOther(w localui.Localizer, v *register.View, e population.Entry, add func(string), named func(string, population.ID)) {
	switch e := e.(type) {
	case population.InformationChanged:
		for _, f := range e.Changed {
			add(FieldLabel(w, f) + ": " + cmp.Or(FieldText(w, v, e.AsMember(), f), "–"))
		}
	case population.HouseholdChanged:
		if a := v.Area(e.Area); e.Area != 0 && a != nil {
			add(w.AreaName(a))
		}
		if !e.Number.IsZero() {
			add(w.Text("f.household_number") + ": " + e.Number.String())
		}
		add(e.Address)
		if e.Closed {
			add(w.Text("says.closed"))
		}
		if review.MarkOf(e) == review.InBulk {
			add(w.Text("review.said_in_bulk"))
		} else if review.IsConfirmation(e) {
			add(w.Text("review.said"))
		}
	case population.ScopeCorrection:
		named("says.canonical", e.Canonical)
	case population.SamePerson:
		named("says.canonical", e.Canonical)
	case population.Amendment:
		add(w.Text("says.amends", "n", e.Target))
	case population.Annulment:
		if e.First == e.Last {
			add(w.Text("says.annuls", "n", e.First))
		} else {
			add(w.Text("says.annuls_many", "first", e.First, "last", e.Last))
		}
	case population.AreaDefined:
		add(w.Text("area.name", "n", e.Number))
		add(e.Hamlet)
	case population.AreaOriginSet:
		describeAreas(w, v, []population.ID{e.Area}, add)
		add(e.Former)
		if e.PaperNumber != 0 {
			add(w.Text("area.paper", "n", e.PaperNumber))
		}
	case population.HamletDefined:
		add(e.Name)
		describeAreas(w, v, e.Areas, add)
	case population.PostDefined:
		add(e.Name)
		describeAreas(w, v, e.Areas, add)
	case population.RoundChanged:
		add(e.Round)
	case population.RoundAnswered: // only the round's pages show answers
		add(e.Round)
	case population.CollaboratorDefined:
		add(e.Name)
	case population.AreasAssigned:
		add(cmp.Or(v.Territory().Collaborator(e.Collaborator, territory.Now).Name, w.Text("collaborators.nobody")))
		describeAreas(w, v, e.Areas, add)
	case population.UserCreated:
		add(e.Name)
		add(RoleName(w, e.Role))
	case population.UserChanged:
		add(e.Name)
		add(RoleName(w, e.Role))
		if e.Disabled {
			add(w.Text("users.disabled"))
		}
	case population.OperationBegun:
		if fields := strings.Fields(e.Source); len(fields) == 3 && fields[0] == "P0" { // "P0 month area" names a slip
			add(w.Text("slip.title"))
			if month, err := population.ParsePeriod(fields[1]); err == nil {
				add(w.Period(month))
			}
			if area, err := population.ParseID(fields[2]); err == nil {
				describeAreas(w, v, []population.ID{area}, add)
			}
		} else {
			add(e.Source)
		}
	case population.SettingChanged:
		if e.Name == SignerSetting {
			add(w.Text("signer.title") + ": " + cmp.Or(e.Value, dsx.DefaultTitle))
		} else if strings.HasPrefix(e.Name, SuccessionSetting) {
			add(w.Text("succession.title") + ": " + e.Value)
		} else if value, ok := pay.ValueOf(e); ok {
			describePayValue(w, v.Territory(), value, e.Value == "", add)
		} else if area, ok := coverage.MethodsSettingArea(e.Name); ok {
			describeAreas(w, v, []population.ID{area}, add)
			add(methodsSettingText(w, e))
		} else if communepart.IsSetting(e) {
			add(w.Text("place.parts"))
		} else if name := strings.TrimPrefix(e.Name, StepSetting); StepMarks[name] != "" {
			add(w.Text("step."+name) + ": " + w.Text("step.is."+StepMarks[name]))
		}
	case population.PeriodClosed:
		add(w.Period(e.Period))
	case population.FiguresGiven:
		add(w.Period(e.Period))
		add(e.Hamlet)
		for _, f := range e.Figures {
			add(w.Code("figure", f.What) + ": " + w.Num(f.Value))
		}
	default:
		describeHealth(w, e, add)
	}
}

// describeFields describes an entry as the labels and values of its form's fields.
func describeFields(w localui.Localizer, e population.Entry, add func(string)) {
	f, values := forms.ForEntry(e), forms.ValuesOf(e)
	if f == nil {
		return
	}
	for _, fd := range f.Fields {
		switch v := values[fd.Path]; {
		case v == "":
		case fd.Type == forms.TypeCode:
			n, _ := strconv.Atoi(v)
			add(w.Text(fd.Label) + ": " + w.Code(string(fd.List), population.Code(n)))
		case fd.Type == forms.TypeWord:
			for _, word := range fd.Words {
				if word.Value == v {
					add(w.Text(fd.Label) + ": " + w.Text(word.Label))
				}
			}
		case fd.Type == forms.TypeFlag:
			add(w.Text(fd.Label))
		case fd.Type == forms.TypeDigits || fd.Type == forms.TypeText || fd.Type == forms.TypeName:
			add(w.Text(fd.Label) + ": " + v)
		}
	}
}

// FieldLabel returns the label of a person's field.
func FieldLabel(w localui.Localizer, f population.Field) string { return w.Text("f." + f.Key()) }

// FieldText returns field f of m as a list shows it, with numbers masked. It returns "" for an unknown value.
// v is read only for the name of a relative.
func FieldText(w localui.Localizer, v *register.View, m *population.Member, f population.Field) string {
	switch value := m.Get(f).(type) {
	case population.Sex:
		return w.Sex(value)
	case population.ID:
		if p := v.Person(value); value != 0 && p != nil {
			return p.Name
		}
	case string:
		if f.IsIdentifier() {
			return localui.Mask(value)
		}
	}
	return codelist.FieldText(m, f, w.Lang)
}

// RoleName returns the translated name of r, or "" for an unknown role.
func RoleName(w localui.Localizer, r population.Role) string {
	if r < population.RoleCollaborator || r > population.RoleAuditor {
		return ""
	}
	return w.Text("role." + strconv.Itoa(int(r)))
}

func methodsSettingText(w localui.Localizer, e population.SettingChanged) string {
	if e.Value == "" {
		return w.Text("says.methods_withdrawn")
	}
	return w.Text("says.methods_confirmed")
}

func describeAreas(w localui.Localizer, v *register.View, ids []population.ID, add func(string)) {
	for _, id := range ids {
		if a := v.Area(id); a != nil {
			add(w.Text("area.name", "n", a.Number))
		}
	}
}

// answerKeys maps the subject and the code of an answer to the province to its locale key.
var answerKeys = map[[2]population.Code]string{
	{unmatched.AboutPair, unmatched.LivesHere}: "says.one_person",
	{unmatched.AboutPair, unmatched.Denied}:    "says.two_persons",
	{unmatched.AboutPair, unmatched.Unknown}:   "says.not_here",
	{unmatched.AboutMove, unmatched.Denied}:    "says.no_move",
	{unmatched.AboutMove, unmatched.Unknown}:   "says.stop_waiting",

	{unmatched.AboutCorrection, unmatched.Denied}: "says.no_correction",
}
