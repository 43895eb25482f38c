package query

import (
	"context"
	"slices"
	"strconv"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/timeline"
)

// Limits on the size of a Table.
const (
	MaxCells   = 100_000
	MaxColumns = 300
	// maxCounters bounds the combinations of all values, most of which a table omits.
	maxCounters = 4 << 20
)

var errTooLarge = i18n.Errorf("Bảng quá lớn (hơn %s ô hoặc %s cột). Hãy bớt một cách chia, chia nhóm rộng hơn hoặc thêm điều kiện.",
	"the table is too large (more than %s cells or %s columns); remove a group, use wider classes or add a filter", formatCount(MaxCells), formatCount(MaxColumns))

// A plan is a question compiled for one Region.
type plan struct {
	q        Question
	today    population.Date
	ageDay   population.Date
	from, to population.Period
	region   *Region
	register *register.View // nil at a hub
	texts    *register.View // register without its callback; nil unless a filter reads texts
	limit    *limit         // nil if the user reads the whole book

	books      []*bookPlan
	slots      []*slot                // in display order
	placeNames map[string][]i18n.Text // by field: the places that filters select

	filters []rowFilter
	groups  []rowGroup
	axes    []*axis // the row groups, then the column group
	size    int     // of the array of counts
	reads   []*Field
}

// A column is a field with its reader.
type column struct {
	code string
	read reader
}

// A rowFilter is a filter on a field that is not a place.
type rowFilter struct {
	column
	verdicts []verdict // by raw value
	bit      uint64    // by position in Question.Filters

	seen, kept int64 // numbers of rows in batches so far
}

// A rowGroup is a group by a field that is not a place.
type rowGroup struct {
	column
	offsets []int32 // by raw value
}

// load returns a plan that has only its question, books and slots. Slots tell areas apart only if byArea
// is set or the question needs it.
func load(ctx context.Context, src Source, q Question, byArea bool) (_ *plan, err error) {
	p := &plan{today: src.Today, register: src.register, placeNames: make(map[string][]i18n.Text)}
	if p.q, err = q.Normalize(); err != nil {
		return nil, err
	}
	if p.from, p.to, err = p.q.Months(src.Today); err != nil {
		return nil, err
	}
	p.ageDay = p.q.AgeDay(src.Today)
	if p.region, err = src.Load(ctx, p.from, p.to); err != nil {
		return nil, err
	}
	p.reads = p.q.Fields()
	if i := slices.IndexFunc(p.reads, func(f *Field) bool { return f.Local && (p.region.AtHub || f.Kind == Text && p.register == nil) }); i >= 0 {
		return nil, i18n.Errorf("“%s” chỉ hỏi được ở trạm. Hãy bỏ tiêu chí này.", "only a station has the field %[2]q; remove it", p.reads[i].Label, p.reads[i].Code)
	}
	// Within drops the view's callback: counting shows no person.
	v := src.register
	if src.Limited() {
		if p.limit, err = newLimit(v.Within(v.OnlyAreas()), p.region.Books[0].Facts, p.from, p.to); err != nil {
			return nil, err
		}
	}
	p.addBooks(byArea || p.limit != nil || p.uses("hamlet", "area", "former-commune"))
	return p, nil
}

func newPlan(ctx context.Context, src Source, q Question, byArea bool) (*plan, error) {
	p, err := load(ctx, src, q, byArea)
	if err != nil {
		return nil, err
	}
	for i, filter := range p.q.Filters {
		if filter.selectsPopulation() {
			continue
		}

		f := FieldOf(p.q.Subject, filter.Field)
		if f.Kind == Text { // these come last, so they read only the rows that pass the other filters
			p.texts = p.register.Whole()
			if src.Limited() {
				p.texts = p.register.Within(p.register.OnlyAreas())
			}
			p.filters = append(p.filters, rowFilter{column: column{f.Code, f.textReader(p.texts, filter.Values)}, verdicts: f.verdicts(filter.Values), bit: 1 << i})
		} else if !f.isPlace() {
			p.filters = append(p.filters, rowFilter{column: column{f.Code, readerOf(p.q.Subject, f)}, verdicts: f.verdicts(filter.Values), bit: 1 << i})
		} else if err := p.filterPlaces(i, f, filter.Values); err != nil {
			return nil, err
		}
	}
	// As in reports, a method that was already in use is not a start, unless a filter asks for those.
	if p.q.Subject == Events && !slices.Contains(p.q.Filter("start-type"), strconv.Itoa(int(timeline.HowInUse))) {
		f := FieldOf(Events, "start-type")
		verdicts := slices.Repeat([]verdict{pass}, f.rawSize())
		verdicts[rawCode(timeline.HowInUse)] = fail
		p.filters = append(p.filters, rowFilter{column: column{f.Code, readerOf(Events, f)}, verdicts: verdicts})
	}
	p.size = 1
	for _, g := range slices.Backward(p.q.groups()) {
		a, places := p.axisOf(g)
		a.stride = p.size
		if int64(p.size)*int64(len(a.values)) > maxCounters {
			return nil, errTooLarge
		}
		p.size *= len(a.values)
		p.axes = slices.Insert(p.axes, 0, a)
		for n, i := range places {
			p.slots[n].offset += int(i) * a.stride
		}
		if a.index != nil {
			offsets := make([]int32, len(a.index))
			for raw, i := range a.index {
				offsets[raw] = i * int32(a.stride)
			}
			p.groups = append(p.groups, rowGroup{column{a.field.Code, readerOf(p.q.Subject, a.field)}, offsets})
		}
	}
	return p, nil
}

// axisOf returns the axis of a normalized group and, for a place, the index of each of p.slots on it.
func (p *plan) axisOf(g Group) (*axis, []int32) {
	switch f := FieldOf(p.q.Subject, g.Field()); {
	case f.isPlace():
		return p.placeAxis(f)
	case f.Kind == Number:
		return numberAxis(f, g, p.q.Filter(f.Code)), nil
	case f.Kind == Time:
		return timeAxis(f, p.from, p.to), nil
	default:
		return choiceAxis(f, p.q.Filter(f.Code)), nil
	}
}

// uses reports whether the plan reads any of the fields.
func (p *plan) uses(codes ...string) bool {
	return slices.ContainsFunc(p.reads, func(f *Field) bool { return slices.Contains(codes, f.Code) })
}

// selectsPopulation reports whether f asks for the usual residents and nobody else. A question counts them anyway, so
// their codes need no test. A test would lose a lodger in the months before his stay was found to be a long one.
func (f Filter) selectsPopulation() bool {
	return f.Field == "residence" && slices.Equal(f.Values, []string{usualResidents})
}

// countsVisitors reports whether the question asks for persons who are not usual residents.
func (p *plan) countsVisitors() bool {
	if p.q.Subject != Persons {
		return false
	}
	verdicts := FieldOf(Persons, "residence").verdicts(p.q.Filter("residence"))
	return verdicts[rawCode(population.ResTemporary)] == pass || verdicts[rawCode(population.ResVisitor)] == pass
}

// indexAt returns the index of the value on a that an offset in the array of counts has.
func (a *axis) indexAt(offset int) int { return offset / a.stride % len(a.values) }
