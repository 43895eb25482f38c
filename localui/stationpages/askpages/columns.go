package askpages

import (
	"slices"
	"strings"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
	"tramxa/appliance/reporting/query"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// A column of a list is a field of the question's subject, or else comes from today's register.
type column struct {
	code, label, class string
	field              *query.Field
	cell               func(query.Item) localui.Cell // if field is nil
	by                 pagekit.PersonKey             // sorts the column, if it is not 0
	order              func(query.Item) string       // likewise; without either, the cell's text does
}

// dueColumn is the code of the due date. It is no field, so only a question that has passed the checks for
// health data may show it.
const dueColumn = "due"

// registerColumns makes the columns that come from the register.
type registerColumns struct {
	localui.Localizer
	book   *register.View
	mask   bool              // abbreviate names
	month  population.Period // of the question
	health *timeline.Reader  // nil until it is needed
}

func (c *registerColumns) name(id population.ID) localui.Cell {
	p := c.book.Person(id)
	switch {
	case p == nil:
		return localui.Cell{Text: "–"}
	case c.mask:
		return localui.Cell{Text: localui.MaskName(p.Name), Href: "/nguoi/" + id.String()}
	}
	return localui.Cell{Text: p.Name, Href: "/nguoi/" + id.String()}
}

func (c *registerColumns) mother(it query.Item) localui.Cell {
	id, name := query.Mother(c.book, c.book.Person(it.Person))
	switch {
	case id != 0 || name == "":
		return c.name(id)
	case c.mask:
		name = localui.MaskName(name)
	}
	return localui.Cell{Text: name}
}

// pregnancy returns the pregnancy of a person in the month of the question, or nil.
func (c *registerColumns) pregnancy(it query.Item) *timeline.Pregnancy {
	p := c.book.PersonInPeriod(it.Person, c.month)
	if p == nil {
		return nil
	}
	if c.health == nil {
		c.health = timeline.NewReader(c.book.Whole())
	}
	return c.health.StatusIn(p, c.month).Pregnancy
}

func (c *registerColumns) due(it query.Item) localui.Cell {
	switch g := c.pregnancy(it); {
	case g == nil:
		return localui.Cell{}
	case g.Due.IsZero():
		return localui.Cell{Text: c.Text("asklist.no_due")}
	default:
		return localui.Cell{Text: g.Due.Vi()}
	}
}

func (c *registerColumns) dueOrder(it query.Item) string {
	if g := c.pregnancy(it); g != nil && !g.Due.IsZero() {
		return g.Due.String()
	}
	return "9999" // after every date
}

func (c *registerColumns) ofPerson(text func(*population.Person) string) func(query.Item) localui.Cell {
	return func(it query.Item) (cell localui.Cell) {
		if p := c.book.Person(it.Person); p != nil {
			cell.Text = text(p)
		}
		return cell
	}
}

func (c *registerColumns) ofHousehold(cell func(*population.Household) localui.Cell) func(query.Item) localui.Cell {
	return func(it query.Item) localui.Cell {
		if h := c.book.Household(it.Household); h != nil {
			return cell(h)
		}
		return localui.Cell{}
	}
}

// all returns every column of a subject's list. The first is always shown.
func (c *registerColumns) all(subject query.Subject) []column {
	name := column{code: "name", label: c.Text("f.name"), class: "lead", cell: func(it query.Item) localui.Cell { return c.name(it.Person) }, by: pagekit.ByName}
	if subject == query.Households {
		name.label = c.Text("asklist.head")
	}
	columns := []column{name,
		{code: "born", label: c.Text("f.born"), class: "mono", cell: c.ofPerson(func(p *population.Person) string { return p.Born.Vi() }),
			by: pagekit.ByBirth},
		{code: "household", label: c.Text("f.household_number"), class: "mono", cell: c.ofHousehold(func(h *population.Household) localui.Cell {
			return localui.Cell{Text: localui.HouseholdLabel(c.book, h), Href: "/ho/" + h.ID.String()}
		})},
		{code: "address", label: c.Text("f.address"), cell: c.ofHousehold(func(h *population.Household) localui.Cell { return localui.Cell{Text: h.Address} })},
		{code: "number", label: c.Text("f.number"), class: "mono", cell: c.ofPerson(func(p *population.Person) string { return localui.Mask(p.Number) })},
	}
	if subject != query.Households {
		columns = append(columns,
			column{code: "head-name", label: c.Text("asklist.head"), cell: c.ofHousehold(func(h *population.Household) localui.Cell { return c.name(h.Head) })},
			column{code: "mother", label: c.Text("asklist.mother"), cell: c.mother},
			column{code: "relation", label: c.Text("f.relation"), cell: c.ofPerson(func(p *population.Person) string { return c.Code("relation", p.Relation) })})
	}
	if subject == query.Persons {
		columns = append(columns, column{code: dueColumn, label: c.Text("asklist.due"), class: "mono", cell: c.due, order: c.dueOrder})
	}
	if subject == query.Events {
		columns = append(columns, column{code: "date", label: c.Text("asklist.date"), class: "mono",
			cell: func(it query.Item) localui.Cell { return localui.Cell{Text: it.Date.Vi()} }, order: func(it query.Item) string { return it.Date.String() }})
	}
	for _, f := range query.Fields(subject) {
		if !slices.Contains([]string{"commune", "urban", "quarter", "year", "relation"}, f.Code) { // the same in every row, or shown by another column
			columns = append(columns, column{code: f.Code, label: f.Label.In(c.Lang), field: f})
		}
	}
	return columns
}

// remarkColumn returns the column that marks the persons whose age is uncertain.
func remarkColumn(w localui.Localizer) column {
	return column{code: "remark", label: w.Text("asklist.remark"), cell: func(it query.Item) localui.Cell {
		if !it.Undecided {
			return localui.Cell{}
		}
		return localui.Cell{Text: w.Text("asklist.maybe"), Tag: true}
	}}
}

// defaultColumns returns the codes of the columns that a list has until the user chooses others.
func defaultColumns(q query.Question) []string {
	codes := map[query.Subject][]string{
		query.Persons:    {"born", "sex", "household", "hamlet"},
		query.Households: {"household", "address", "household-size", "hamlet"},
		query.Events:     {"born", "sex", "household", "date", "event", "hamlet"},
	}[q.Subject]
	for _, f := range q.Fields() {
		codes = append(codes, strings.TrimSuffix(f.Code, "-has")) // "address-has" shows the address
	}
	if q.Filter("age-months") != nil { // an invitation for a small child goes to its family
		codes = append(codes, "mother", "head-name")
	}
	if slices.Contains(q.Filter("pregnant"), "yes") {
		codes = append(codes, dueColumn)
	}
	if slices.Contains(q.Filter("method"), "none") { // a pregnant woman needs no method
		codes = append(codes, "pregnant")
	}
	return codes
}

func revealsHealth(q query.Question, columns []*query.Field) bool {
	return q.Health() || slices.ContainsFunc(columns, func(f *query.Field) bool { return f.Health })
}
