package report

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
)

// ErrOptions indicates invalid report options.
var ErrOptions = errors.New("invalid report options")

const maxMonths = 120

// Options selects the months, scope and layout of a report.
type Options struct {
	From, To population.Period // inclusive; a zero To means From
	Scope    Scope             // zero for the whole commune
	Layout   string            // a form name, or the id of any layout; default 01-DSX
	Issue    int               // for Read: an edition of the signed report; 0 for the latest
}

// check validates the range of months. It sets a zero To to From.
func (o *Options) check() error {
	o.To = cmp.Or(o.To, o.From)
	valid := o.From != 0 && o.From.Valid() && o.To.Valid()
	if !valid || o.To < o.From || o.To-o.From >= maxMonths {
		return fmt.Errorf("%w: the range must be 1 to %d months", ErrOptions, maxMonths)
	}
	return nil
}

// Count is a number of persons, by sex.
type Count struct {
	Total   int `json:"total"`
	Male    int `json:"male"`
	Female  int `json:"female"`
	Unknown int `json:"unknown,omitempty"`
}

func (c Count) plus(o Count, sign int) Count {
	return Count{c.Total + sign*o.Total, c.Male + sign*o.Male, c.Female + sign*o.Female, c.Unknown + sign*o.Unknown}
}

// Row is one row of a report, with its labels and computed value.
type Row struct {
	ID          string `json:"id,omitempty"` // the same in every layout that counts the same thing; see rowID
	Code        string `json:"code"`
	Vi          string `json:"vi"`
	En          string `json:"en"`
	UnitVi      string `json:"unit_vi"`
	UnitEn      string `json:"unit_en"`
	Formula     string `json:"formula"`
	Value       int    `json:"value"`
	Heading     bool   `json:"heading,omitempty"` // a heading, which has no value
	Provisional bool   `json:"provisional,omitempty"`

	Blank        bool   `json:"blank,omitempty"`        // there is no data: Value is 0 and prints blank
	Incomplete   bool   `json:"incomplete,omitempty"`   // data is missing for part of the period or some communes
	Carried      int    `json:"carried,omitempty"`      // the part of Value that was reported before the register opened
	Paper        int    `json:"paper,omitempty"`        // the part of Value that comes from paper reports
	Unclassified int    `json:"unclassified,omitempty"` // persons who may or may not belong in the row
	Lacks        string `json:"lacks,omitempty"`        // their missing facts, such as "sex,born"; see gapNames
	Unknown      bool   `json:"unknown,omitempty"`      // the row has only unclassified persons: Value is 0 and prints blank

	// SaysIncluded is set if the remark says that Value includes the unclassified persons. Editions of releases up
	// to 0.7.0 lack it, and so print as they were sent.
	SaysIncluded bool `json:"includes_unclassified,omitempty"`
}

// markUnknown sets r.Unknown from the counts.
func (r *Row) markUnknown() { r.Unknown = r.Value == 0 && r.Unclassified > 0 && !r.Blank }

// countsCommunes reports whether the row counts communes rather than persons; each counts at most once.
func (r Row) countsCommunes() bool { return r.UnitVi == "xã" }

// Line is one line of the population balance. Sign is +1 for an increase, −1 for a decrease,
// and 0 for the start and end.
type Line struct {
	Term string `json:"term"`
	Vi   string `json:"vi"`
	En   string `json:"en"`
	Sign int    `json:"sign"`
	Count
}

// AgeBalance is the population balance of one age group: Start + In − Out + Ageing = End. In and Out
// sum the increases and decreases, by age at the end of the months. Ageing is the net change
// from persons growing into and out of the group.
type AgeBalance struct {
	From   int   `json:"from"` // completed years; −1 unknown
	To     int   `json:"to"`   // −1 open or unknown
	Start  Count `json:"start"`
	In     Count `json:"in"`
	Out    Count `json:"out"`
	Ageing Count `json:"ageing"`
	End    Count `json:"end"`
}

// Label returns the name of the age group: "0-4", "80+", or "?" for unknown ages.
func (a AgeBalance) Label() string {
	switch {
	case a.From < 0:
		return "?"
	case a.To < 0:
		return fmt.Sprintf("%d+", a.From)
	}
	return fmt.Sprintf("%d-%d", a.From, a.To)
}

// Hamlet is the population of a hamlet at the end of the report's months.
type Hamlet struct {
	ID         territory.HamletID `json:"id,omitempty"`
	Name       string             `json:"name"` // "" for households without an area
	Areas      int                `json:"areas"`
	Households int                `json:"households"`
	Count
}

// Report is the result of counting a register for a range of months.
type Report struct {
	Form          string            `json:"form"`
	Layout        string            `json:"layout"`
	TitleVi       string            `json:"title_vi"`
	TitleEn       string            `json:"title_en"`
	Provisional   bool              `json:"provisional"`
	Station       journal.Station   `json:"station"` // 0 in a roll-up
	Unit          string            `json:"unit"`    // commune code, five digits; "" unknown or several
	From          population.Period `json:"from"`
	To            population.Period `json:"to"`
	Scope         Scope             `json:"scope"`
	AsOf          journal.Seq       `json:"as_of"`                     // newest record counted; 0 in a roll-up
	Opened        population.Date   `json:"opened,omitzero"`           // the opening date, if the months begin before it
	NoData        bool              `json:"no_data,omitempty"`         // the months end before the opening: only carried, paper and manual rows have values
	Unreported    bool              `json:"unreported,omitempty"`      // no month is closed or has a birth, death, move or carried total; set by Read
	PartOfCommune bool              `json:"part_of_commune,omitempty"` // other stations hold the rest of the commune
	Rows          []Row             `json:"rows"`
	Balance       []Line            `json:"balance"`
	Ages          []AgeBalance      `json:"ages"`
	Households    int               `json:"households"` // with at least one resident at the end
	Families      int               `json:"families"`   // family households (hộ gia đình) among them
	Hamlets       []Hamlet          `json:"hamlets,omitempty"`
	Parts         []StationSummary  `json:"parts,omitempty"`  // the stations of a roll-up
	Signed        *Signature        `json:"signed,omitempty"` // nil unless read from a signed report
	Cover         *Cover            `json:"cover,omitempty"`  // nil unless the caller sets it; see CoverOf

	version int // of the counting rules, if they are older than countingVersion; otherwise 0
}

// OpensBook reports whether the book opened in r's period. The population at the start is then unknown,
// and the balance begins at 0.
func (r *Report) OpensBook() bool {
	return r.Line("start").Total == 0 && r.Line("registered").Total > 0
}

// Line returns the count of the balance line with the given term, or zero if the line is omitted.
func (r *Report) Line(term string) Count {
	for _, l := range r.Balance {
		if l.Term == term {
			return l.Count
		}
	}
	return Count{}
}

// Total returns the row that has the given ID or formula, such as "births". ok is false if its value is
// unknown or the form lacks it.
func (r *Report) Total(id string) (row Row, ok bool) {
	for _, row := range r.Rows {
		if !row.Heading && (row.ID == id || row.Formula == id) {
			return row, !row.Blank && !row.Unknown
		}
	}
	return Row{Blank: true}, false
}

// Compute counts the register and returns the report that o selects. The same register state
// and options always give the same report. Unlike [Read], it never returns a signed report.
func Compute(v *register.View, o Options) (*Report, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	layout, err := layoutFor(v, o.Layout, o.To)
	if err != nil {
		return nil, err
	}
	return computeWithLayout(v, o, layout)
}

func computeWithLayout(v *register.View, o Options, layout Layout) (*Report, error) {
	return ComputeSubset(v, o, layout, Subset{})
}

// ComputeSubset is like [Compute] but uses the given layout and counts only the households in p.
func ComputeSubset(v *register.View, o Options, layout Layout, p Subset) (*Report, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	t := newTally(layout)
	t.keepsCensus = true
	if err := t.countAll(v, &o, p); err != nil {
		return nil, err
	}
	return t.report(v, o, layout, p), v.Err()
}

// report returns the report with the counts in t.
func (t *tally) report(v *register.View, o Options, layout Layout, p Subset) *Report {
	r := &Report{
		Form: layout.Form, Layout: layout.ID, TitleVi: layout.TitleVi, TitleEn: layout.TitleEn, Provisional: layout.Provisional,
		Station: v.Station(), Unit: unitOf(t.places.Areas), From: o.From, To: o.To, Scope: o.Scope, AsOf: v.Applied(),
		Rows: rows(layout, t), Balance: balance(t), Ages: ages(t),
		Households: t.values[termHouseholds], Families: t.values[termFamilies], Hamlets: hamlets(o.Scope.areas(t.places.Territory, o.To.Last()), t),
	}
	if p.Contains != nil {
		r.Hamlets = nil
	}
	r.PartOfCommune = communepart.Read(v, 0).On(o.To.Last())
	r.setVersion(t.version)
	r.finishRows(v, t.f.Opening, layout, p)
	return r
}

// finishRows adds the carried totals to the counted rows, and marks those that are unknown.
func (r *Report) finishRows(v *register.View, o register.Opening, layout Layout, p Subset) {
	r.carryIn(v, o, layout, p)
	for i := range r.Rows {
		r.Rows[i].markUnknown()
	}
	r.keepRemarksOf(r.countedUnder())
}

// unitOf returns the commune code of the open areas, or "" if they have none or several.
func unitOf(areas []*population.Area) string {
	var unit uint32
	for _, a := range areas {
		switch {
		case a.Unit == 0 || a.Closed || a.Unit == unit:
		case unit != 0:
			return ""
		default:
			unit = a.Unit
		}
	}
	if unit == 0 {
		return ""
	}
	return fmt.Sprintf("%05d", unit)
}

// rows returns the rows of l with the values that t has counted.
func rows(l Layout, t *tally) []Row {
	list := make([]Row, 0, len(l.Rows))
	for i, r := range l.Rows {
		row := Row{
			Code: r.Code, Vi: r.Vi, En: r.En, UnitVi: r.UnitVi, UnitEn: r.UnitEn,
			Formula: r.Formula, Heading: r.Heading, Provisional: r.Provisional,
		}
		if !r.Heading {
			what := l.termOf(i)
			row.ID = t.rowIDs[i]
			row.Value = t.value(what)
			row.Unclassified = t.unclassified[what].persons
			row.Lacks = t.unclassified[what].why.String()
			if g := t.figureStatus[what]; g != nil && t.measures[i] == Figure {
				row.Blank = !g.some
				row.Incomplete = g.some && g.lacking
			}
			if t.uncounted[i] {
				row.setValues([]int64{0, flagBlank})
			}
			if row.countsCommunes() { // one commune counts at most once
				row.Value = min(row.Value, 1)
				row.Incomplete = row.Incomplete && row.Value == 0
			}
		}
		list = append(list, row)
	}
	return list
}

func (c *cells) group(g int) Count {
	n := Count{Male: c[population.Male][g], Female: c[population.Female][g], Unknown: c[population.SexUnknown][g]}
	n.Total = n.Male + n.Female + n.Unknown
	return n
}

func (c *cells) sum() Count {
	var n Count
	for g := range ageGroups {
		n = n.plus(c.group(g), 1)
	}
	return n
}

func balance(t *tally) []Line {
	list := make([]Line, 0, balanceTerms)
	for what := range balanceTerms {
		a := what.info()
		if (what == termCorrectedIn || what == termCorrectedOut) && t.terms[what].sum() == (Count{}) {
			continue
		}
		list = append(list, Line{Term: a.name, Vi: a.vi, En: a.en, Sign: a.sign, Count: t.terms[what].sum()})
	}
	return list
}

func ages(t *tally) []AgeBalance {
	list := make([]AgeBalance, 0, ageGroups)
	for g := range ageGroups {
		a := AgeBalance{From: g * 5, To: g*5 + 4, Start: t.terms[termStart].group(g), End: t.terms[termEnd].group(g), Ageing: t.ageing.group(g)}
		switch g {
		case ageOpen:
			a.To = -1
		case ageUnknown:
			a.From, a.To = -1, -1
		}
		for what := range balanceTerms {
			switch what.info().sign {
			case 1:
				a.In = a.In.plus(t.terms[what].group(g), 1)
			case -1:
				a.Out = a.Out.plus(t.terms[what].group(g), 1)
			}
		}
		list = append(list, a)
	}
	return list
}

// hamlets groups the final population by hamlet, in order of area number.
func hamlets(areas []territory.Area, t *tally) []Hamlet {
	var list []Hamlet
	at := make(map[territory.HamletID]int)
	known := make(map[population.ID]bool)
	put := func(id territory.HamletID, name string, c *areaCount, areas int) {
		i, ok := at[id]
		if !ok {
			i = len(list)
			at[id] = i
			list = append(list, Hamlet{ID: id, Name: name})
		}
		h := &list[i]
		h.Areas += areas
		if c != nil {
			h.Households += c.households
			h.Count = h.Count.plus(Count{c.sexes[0] + c.sexes[1] + c.sexes[2], c.sexes[1], c.sexes[2], c.sexes[0]}, 1)
		}
	}
	for _, a := range areas {
		known[a.ID] = true
		if c := t.areas[a.ID]; c != nil || !a.Closed && a.Opened {
			put(a.Hamlet.ID, a.HamletName, c, 1)
		}
	}
	var lost []population.ID // undefined areas, including area 0
	for id := range t.areas {
		if !known[id] {
			lost = append(lost, id)
		}
	}
	slices.Sort(lost)
	for _, id := range lost {
		put(0, "", t.areas[id], 0)
	}
	return list
}
