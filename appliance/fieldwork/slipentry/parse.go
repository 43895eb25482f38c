package slipentry

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/codelist"
	"tramxa/appliance/fieldwork/forms"
	"tramxa/appliance/fieldwork/slip"
	"tramxa/appliance/population"
	"tramxa/appliance/rules"
)

// Fault is a problem that prevents a row from being converted to entries.
type Fault struct {
	Column string // "" for the whole row
	Key    string // locale key of the message
	Label  string // locale key of the form field, if it has no column
	Waits  bool   // not an error: another row must be recorded first

	// A fault with Choices is a question. The row is not recorded until Book.ApplyAnswer stores one
	// of them in the column Asks.
	Asks    string
	Choices []population.ID
}

// ParsedRow is the result of converting a row to entries.
type ParsedRow struct {
	Household   *population.Household
	Person      *population.Person
	Entries     []population.Entry // empty if there are faults
	Faults      []Fault
	Spouse      *population.Person // the person matched to a spouse's name
	Recorded    bool               // the register already has the event, for all the row's persons
	Repeat      *rules.Repeat      // if not nil, approval records this instead of Entries
	Possible    *rules.Repeat      // would be Repeat if the officer said that the row is about that baby
	Another     bool               // the row resembles a recorded event, but is declared to be another
	Twin        bool               // the row's newborn, if it has one, is declared to be no recorded baby
	NumberTaken bool               // the row opens a household under a free number, because another has the requested one

	key      slip.Key
	resolved slip.Row
	table    Table
	form     *forms.Form
	rd       *forms.Parser
}

type row struct {
	Book
	key    slip.Key
	typed  map[string][]string
	values url.Values // for the form
	out    *ParsedRow
	stale  bool // see resolver
}

func (r *row) get(name string) string { return strings.TrimSpace(strings.Join(r.typed[name], " ")) }

func (r *row) fail(column, key string) {
	r.out.Faults = append(r.out.Faults, Fault{Column: column, Key: key})
}

func (r *row) waits(column, key string) {
	r.out.Faults = append(r.out.Faults, Fault{Column: column, Key: key, Waits: true})
}

func (r *row) ask(column, key, asks string, choices []population.ID) {
	r.out.Faults = append(r.out.Faults, Fault{Column: column, Key: key, Asks: asks, Choices: choices})
}

// missing records that a column names a person who is not on the household's sheet.
func (r *row) missing(column string) {
	raw := r.get(column)
	n, _, numbered := onSheet(raw)
	arrivals, born := r.arrivals(r.get(ColHome)), r.born(r.get(ColHome))
	named := func(name string) bool {
		return slices.ContainsFunc(strings.Split(raw, ","), func(one string) bool { return population.NameHasWords(name, one) })
	}
	added := func(a slip.Row) bool { return named(cell(a, colName)) }
	var lines int
	if r.out.Household != nil {
		lines = len(r.lines(r.out.Household.ID))
	}
	switch next := numbered && n > lines && n <= lines+len(arrivals)+len(born); {
	case r.stale:
		r.fail(column, "p0.no_line")
	case next && len(arrivals) == 0, slices.ContainsFunc(born, named):
		r.waits(column, "p0.after_birth")
	case next, slices.ContainsFunc(arrivals, added):
		r.waits(column, "p0.after_arrival")
	case slices.ContainsFunc(r.newcomers(r.get(ColHome)), added):
		r.waits(column, afterReport)
	default:
		r.fail(column, "p0.no_person")
	}
}

// ApplyAnswer returns the row with the officer's choice of household, spouse or returning resident
// stored in column, which is ColHome, ColSpouse or ColReturns.
func (b Book) ApplyAnswer(k slip.Key, r slip.Row, column, value string) slip.Row {
	r.Values = maps.Clone(r.Values)
	r.Values[column] = []string{value}
	return b.Resolve(k, r)
}

// Parse converts a row into entries, using its table's form. Fields that the slip has no column
// for get the form's defaults.
func (b Book) Parse(k slip.Key, typed slip.Row) *ParsedRow {
	out := &ParsedRow{}
	t, ok := TableByNumber(typed.Table)
	if !ok {
		out.Faults = []Fault{{Key: "p0.no_table"}}
		return out
	}
	b = b.forRow(k, typed)
	s := resolver{Book: b, keyed: len(typed.Values[colKeyed]) > 0}
	r := &row{Book: b, key: k, typed: s.resolve(k, typed).Values, values: url.Values{}, out: out}
	r.stale, out.key, out.resolved = s.stale, k, typed
	out.resolved.Values = r.typed
	out.table, out.form = t, forms.BySlug()[t.Form]
	r.about()
	if len(out.Faults) > 0 {
		return out
	}
	if t.IsReport() {
		r.checkReport()
		return out
	}
	if t.No == Arrivals {
		r.joinFamily(typed)
	}
	r.checkDays()
	if len(out.Faults) > 0 {
		return out
	}
	r.read()
	r.findRepeat(typed)
	return out
}

// checkDays rejects a partial date that is impossible near the slip's month, such as 31 in November.
// The form knows only today, and would move it to another month. It reports other bad dates itself.
func (r *row) checkDays() {
	for _, c := range r.out.table.Columns {
		if c.Kind != Day {
			continue
		}
		value := r.get(c.Name)
		_, slipErr := forms.ParseDate(value, c.Name, r.key.Month, r.Today)
		if _, formErr := forms.ParseDate(value, c.Name, 0, r.Today); slipErr != nil && formErr == nil {
			r.fail(c.Name, forms.DateFault(value, c.Name))
		}
	}
}

// joinFamily completes the arrival of a new household's member from the other members' rows.
func (r *row) joinFamily(typed slip.Row) {
	family := r.arrivals(cell(typed, ColHome))
	i := slices.IndexFunc(family, isHead)
	if i < 0 {
		return
	}
	if !isHead(typed) && r.family.id == 0 && slices.ContainsFunc(Book{V: r.V, Rows: r.refused}.arrivals(r.get(ColHome)), isHead) {
		r.waits(ColHome, "p0.after_head") // another family may have taken the number
	}
	if r.get("date") == "" {
		if r.get("from") == "" && family[i].Values[ColOutside] != nil {
			r.typed[ColOutside] = family[i].Values[ColOutside]
		}
		r.typed["date"], r.typed["from"] = family[i].Values["date"], []string{cmp.Or(r.get("from"), cell(family[i], "from"))}
	}
	r.typed[colAddress] = []string{cmp.Or(r.get(colAddress), firstCell(family, colAddress))}
}

// checkReport checks that a report is complete. It has no entries, because the officer's form makes them.
func (r *row) checkReport() {
	notID := func(raw string) bool { _, err := population.ParseID(raw); return err != nil }
	for _, c := range r.out.table.Columns {
		switch value := r.get(c.Name); {
		case value == "":
			if c.Must {
				r.fail(c.Name, "fault.must")
			}
		case c.Kind == Day:
			if _, err := forms.ParseDate(value, c.Name, r.key.Month, r.Today); err != nil {
				r.fail(c.Name, forms.DateFault(value, c.Name))
			}
		case c.Kind == Person, c.Kind == Persons && value != All:
			if slices.ContainsFunc(strings.Fields(value), notID) {
				r.missing(c.Name)
			}
		}
	}
	if r.out.table.No != Split || len(r.out.Faults) > 0 {
		return
	}
	// The new household's head must be among those who leave.
	if who := r.get(colWho); who != All && !slices.Contains(strings.Fields(who), r.get(colSplitHead)) {
		r.fail(colSplitHead, "p0.no_stayer")
	}
}

// about resolves the row's household and person.
func (r *row) about() {
	out := r.out
	if id, err := population.ParseID(r.get(ColHome)); err == nil {
		out.Household = r.V.Household(id)
		r.values.Set("ho", id.String())
	}
	home := r.get(ColHome)
	var had []population.ID // the households that had the number
	if out.Household == nil {
		had, _ = r.homes(r.key, home)
	}
	free := !slices.ContainsFunc(had, func(id population.ID) bool {
		h := r.V.Household(id)
		return h.Area == r.key.Area && h.Number.String() == home && !h.Closed
	})
	_, adds := out.table.Column(colName)
	switch {
	case out.Household != nil, out.table.No == Note:
	case home == "":
		r.fail(ColHome, "fault.must")
	case adds && r.get(colRelation) == forms.FormatCode(population.RelHead) && free:
		r.opens(home)
	case home == r.doubted:
		r.ask(ColHome, "p0.ask_home", ColHome, had)
		return
	case slices.ContainsFunc(r.arrivals(home), isHead):
		r.waits(ColHome, "p0.after_head")
	case r.arrives(home):
		r.waits(ColHome, afterReport)
	case home == r.family.number: // the head is on another slip
		r.fail(ColHome, "p0.after_head")
	case len(had) > 0:
		r.ask(ColHome, "p0.ask_home", ColHome, had)
		return
	case adds:
		r.fail(ColHome, "p0.no_home_yet")
	default:
		r.fail(ColHome, "p0.no_home")
	}
	c, has := out.table.Column(ColPerson)
	raw := r.get(ColPerson)
	if !has || raw == "" && !c.Must {
		return
	}
	id, err := population.ParseID(raw)
	_, _, numbered := onSheet(raw)
	switch {
	case err == nil && r.V.Person(id) != nil:
		out.Person = r.V.Person(id)
		r.values.Set("nguoi", id.String())
	case raw == "":
		r.fail(ColPerson, "fault.must")
	case r.isSharedInHousehold(raw):
		r.fail(ColPerson, "p0.no_single")
	case out.table.Form == "sinh" && !numbered && !r.adds(home, raw):
		r.values.Set("mother_name", raw) // the mother is not in the register
	default:
		r.missing(ColPerson)
	}
}

// isSharedInHousehold reports whether a name fits several members of the row's household.
func (r *row) isSharedInHousehold(name string) bool {
	s := resolver{Book: r.Book, exact: r.fromDevice}
	return r.out.Household != nil && len(s.membersNamed(r.out.Household.ID, name)) > 1
}

// opens switches to the form for a new household, whose head arrives in this row.
func (r *row) opens(number string) {
	r.out.form = forms.BySlug()["ho-den"]
	r.values.Set("diaban", r.key.Area.String())
	r.values.Set("area", r.key.Area.String())
	r.values.Set("number", r.freeNumber(r.key.Area, number))
	r.out.NumberTaken = r.values.Get("number") != number
	r.values.Set("_rows", "1")
	r.values.Set("members[0].residence", forms.FormatCode(population.ResPresent))
}

// read copies the row's values into the matching form and parses the form into entries.
func (r *row) read() {
	out := r.out
	switch out.table.Form {
	case information:
		r.change()
	case pregnant:
		if event := r.get(colEvent); event != pregnant && event != "" {
			out.form = forms.BySlug()[notPregnant]
		}
	}
	sub, err := forms.LoadSubject(r.V, out.form, r.values, r.Today)
	if err != nil || sub.IsMissingFor(out.form) {
		r.fail("", "p0.no_home")
		return
	}
	sub.Numbered = true
	if out.form.Fill != nil {
		out.form.Fill(sub, func(path, value string) {
			if r.values.Get(path) == "" {
				r.values.Set(path, value)
			}
		})
	}
	for _, c := range out.table.Columns {
		r.put(c, sub)
	}
	if out.table.Form == information {
		r.changed(sub)
	}
	if id := r.get(ColReturns); id != "" {
		r.values.Set(r.input(ColReturns), id)
	}
	if len(out.Faults) > 0 {
		return
	}
	entries, rd := forms.Parse(out.form, sub, r.values, 0)
	out.rd = rd
	for _, f := range rd.Faults {
		out.Faults = append(out.Faults, out.fault(f.Name, f.Key))
	}
	if len(out.Faults) == 0 {
		out.Entries = entries
	}
}

// put copies a column to the form. An empty column clears the form's default, so that missing
// data is not guessed.
func (r *row) put(c Column, sub *forms.Subject) {
	value := r.get(c.Name)
	switch c.Name {
	case ColHome, colWhat, colValue:
		return
	case ColPerson:
		if r.out.form.Slug == "sinh" {
			order := r.values["order"] // the slip has a column for it
			sub.FillParents(population.Date{}, "", r.values.Set)
			r.values["order"] = order
		}
		return
	case colResidence, colHomeType:
		if value == "" {
			return // the form's default: a usual resident, a family
		}
	case colKin, colCounselled, colFollowUp:
		switch {
		case value == "" || value == no:
			return
		case value != yes:
			r.fail(c.Name, "p0.no_word")
		case c.Name != colFollowUp && r.out.form.Slug != marriage:
			r.fail(c.Name, "p0.no_marriage")
		}
	case colWho:
		r.leaving(value, sub)
		return
	case colHead:
		value = cmp.Or(value, r.values.Get(colHead)) // the form's default
		if _, err := population.ParseID(value); err != nil && value != "" {
			r.missing(colHead)
		}
	case colEvent:
		if value == pregnant {
			return
		}
		if value == "" {
			r.fail(colEvent, "fault.must")
		}
	}
	name := r.input(c.Name)
	r.values.Del(name)
	if value != "" {
		r.values.Set(name, value)
	}
}

// input returns the name of the form's input for a column.
func (r *row) input(column string) string {
	if of, ok := strings.CutPrefix(column, "member."); ok && r.out.form.Slug == "ho-den" {
		return "members[0]." + of
	}
	return column
}

// leaving copies the list of departing persons from the row to the departure form.
func (r *row) leaving(value string, sub *forms.Subject) {
	r.values.Del(colWho)
	for _, p := range sub.Members {
		r.values.Add(colWho+".all", p.ID.String())
	}
	if value == All {
		r.values.Set("whole", "1")
		if len(sub.Members) == 0 { // the row may repeat the household's departure
			r.values[colWho+".all"] = r.lastToLeave()
		}
		return
	}
	for _, raw := range strings.Fields(value) {
		if _, err := population.ParseID(raw); err != nil {
			r.missing(colWho)
			return
		}
		r.values.Add(colWho, raw)
	}
}

// change selects the form for a row of the slip's table of changes, such as a marriage or a new head.
func (r *row) change() {
	switch what := r.get(colWhat); what {
	case "":
		r.fail(colWhat, "fault.must")
	case marriage, divorce, newHead:
		r.out.form = forms.BySlug()[what]
	}
}

// changed copies the new value from a row of the slip's table of changes to the form.
func (r *row) changed(sub *forms.Subject) {
	what, value := r.get(colWhat), r.get(colValue)
	switch what {
	case divorce:
		return
	case newHead:
		r.values.Set("head", r.get(ColPerson))
		return
	case marriage:
		r.marry(value, sub)
		return
	}
	if value == "" {
		r.fail(colValue, "fault.must")
		return
	}
	if list := NewValueColumn(what).List; list != "" {
		value = codeOf(list, value)
	}
	if what == "sex" {
		value = map[string]string{"nam": "male", "nu": "female", "1": "male", "2": "female", "male": "male", "female": "female"}[population.PlainNameKey(value)]
	}
	if value == "" {
		r.fail(colValue, "p0.no_word")
		return
	}
	r.values.Set("to."+what, value)
}

// codeOf parses a code or its label. It returns "" if raw is neither.
func codeOf(list codelist.List, raw string) string {
	if n, err := strconv.ParseUint(raw, 10, 8); err == nil {
		if _, ok := codelist.Lookup(list, population.Code(n)); ok {
			return forms.FormatCode(population.Code(n))
		}
		return ""
	}
	if found := codelist.Match(list, raw); len(found) == 1 {
		return forms.FormatCode(found[0].Code)
	}
	return ""
}

// Table returns the row's table.
func (o *ParsedRow) Table() Table { return o.table }

// ColumnOf returns the column next to which a finding about field is shown, or "" for the whole row.
func (o *ParsedRow) ColumnOf(field string) string {
	if o.rd == nil { // the finding is about the annulment of a row
		return ""
	}
	return o.fault(o.rd.InputOf(field, len(o.Entries)), "").Column
}

// fault converts an error in a form input to a Fault in the matching column.
func (o *ParsedRow) fault(input, key string) Fault {
	name := input
	if column, ok := strings.CutPrefix(name, "members[0]."); ok {
		name = "member." + column
	}
	switch {
	case name == "child.mother", name == "mother_name", name == "person", name == "nguoi", name == "a", name == "head":
		name = ColPerson
	case strings.HasPrefix(name, "to."), name == "b", name == "other_name":
		name = colValue
	case name == "number":
		name = ColHome
	}
	if _, ok := o.table.Column(name); ok {
		return Fault{Column: name, Key: key}
	}
	f := Fault{Key: key}
	for _, fd := range o.form.Fields {
		if fd.Path == input {
			f.Label = fd.Label
		}
	}
	return f
}
