package report

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
)

// A DueEdition is a signed report that needs a new edition, because its figures differ from the register.
type DueEdition struct {
	Months
	Signed *Report // the latest edition
	Now    *Report // the new edition, in the same layout; it assumes that the earlier due editions are signed too
}

// A ChangedFigure is a figure that a new edition changes.
type ChangedFigure struct {
	Code    string // of the form's row; "" for a line of the population balance
	Vi, En  string
	Was, Is string // as Row.Cell formats them; "" is blank
}

// Compare orders periods for signing: by their last month, and then month, quarter, year.
func (m Months) Compare(o Months) int {
	return cmp.Or(cmp.Compare(m.To, o.To), cmp.Compare(o.From, m.From))
}

// LatestEditions returns the latest edition of each signed month, quarter and year.
func LatestEditions(v *register.View) map[Months]*population.StoredReport {
	latest := make(map[Months]*population.StoredReport)
	for _, k := range v.SignedReports() {
		if m := (Months{k.From, k.To}); k.Form == m.Form() {
			latest[m] = &k
		}
	}
	return latest
}

// DueEditions returns the signed months, quarters and years that have [DueEdition.Changes], in signing
// order. Signing each Now leaves nothing due, and signing only the first few leaves the rest due.
//
// DueEditions recounts every signed report, because an entry of any month can change what is known about
// earlier ones. It omits reports that [FromSigned] cannot read, which have no figures to compare.
func DueEditions(v *register.View) ([]DueEdition, error) { return DueEditionsAt(v, CountingLevel) }

// DueEditionsAt is like [DueEditions], with the new editions that a station at the given data level signs.
// The level does not decide what is due: each report is recounted under the rules that it was signed with.
func DueEditionsAt(v *register.View, level int) ([]DueEdition, error) {
	v = v.Whole()
	latest := LatestEditions(v)
	var due []DueEdition
	for _, m := range slices.SortedFunc(maps.Keys(latest), Months.Compare) {
		layout, err := layoutNamed(v, latest[m].Layout)
		if err != nil {
			continue
		}
		d := DueEdition{Months: m}
		if d.Signed, err = fromSigned(v, latest[m], layout, ""); err != nil { // v keeps a read error
			continue
		}
		if d.Now, err = computeAfter(v, m, layout, due, d.Signed.countedUnder()); err != nil {
			return nil, err
		}
		if len(d.Changes()) == 0 {
			continue
		}
		if version := versionAt(level); version > d.Signed.countedUnder() {
			if d.Now, err = computeAfter(v, m, layout, due, version); err != nil {
				return nil, err
			}
		}
		d.Signed.Unit, due = d.Now.Unit, append(due, d)
	}
	return due, v.Err()
}

// ComputeAfter returns the whole commune's report for m as a station at the given data level signs it
// after the editions in due.
func ComputeAfter(v *register.View, m Months, layout Layout, due []DueEdition, level int) (*Report, error) {
	return computeAfter(v, m, layout, due, versionAt(level))
}

func computeAfter(v *register.View, m Months, layout Layout, due []DueEdition, version int) (*Report, error) {
	o, t := Options{From: m.From, To: m.To}, newTally(layout)
	if err := o.check(); err != nil {
		return nil, err
	}
	t.version = version
	t.afterReissue = slices.ContainsFunc(due, func(d DueEdition) bool { return d.Months == m.Step(-1) })
	if err := t.countAll(v, &o, Subset{}); err != nil {
		return nil, err
	}
	return t.report(v, o, layout, Subset{}), v.Err()
}

// Changes returns the rows of the form and the lines of the population balance that differ between d.Signed and
// d.Now. The split by age is not compared; the next report's correction lines absorb a change in it.
func (d DueEdition) Changes() (list []ChangedFigure) {
	listed := make(map[string]bool) // by formula, since forms repeat some lines of the balance
	for i, was := range d.Signed.Rows {
		is := d.Now.Rows[i]
		completed := was.Blank && !is.Blank || was.Incomplete && !is.Incomplete
		if valueDiffers(was, is) || completed && was.Cell() != is.Cell() {
			list, listed[was.Formula] = append(list, ChangedFigure{was.Code, was.Vi, was.En, was.Cell(), is.Cell()}), true
		}
	}
	add := func(vi, en string, was, is int) {
		if was != is {
			list = append(list, ChangedFigure{"", vi, en, strconv.Itoa(was), strconv.Itoa(is)})
		}
	}
	for what := range balanceTerms {
		a := what.info()
		was, is := d.Signed.Line(a.name), d.Now.Line(a.name)
		switch {
		case what == termCorrectedIn || what == termCorrectedOut: // the other lines imply their net
		case was.Total == is.Total:
			add(a.vi+", nam", a.en+", male", was.Male, is.Male)
			add(a.vi+", nữ", a.en+", female", was.Female, is.Female)
		case !listed[a.name]:
			add(a.vi, a.en, was.Total, is.Total)
		}
	}
	return list
}

// SameForm reports whether two editions print the same figures. The printed form omits the population balance.
func SameForm(a, b *Report) bool {
	return a.Layout == b.Layout && slices.EqualFunc(a.Rows, b.Rows, func(x, y Row) bool { return x.Cell() == y.Cell() && x.Remark() == y.Remark() })
}

// OmitsCorrected reports whether r, the whole commune's report, was counted below [CountingLevel], and its rows
// therefore lack persons whose sex or birth date was corrected later.
func OmitsCorrected(v *register.View, r *Report) bool {
	if r == nil || r.countedUnder() != statedVersion {
		return false
	}
	current := *r
	current.setVersion(markedVersion)
	was, err1 := Recount(v.Whole(), r)
	is, err2 := Recount(v.Whole(), &current)
	return err1 == nil && err2 == nil && !SameForm(was, is)
}

// KeepsPrint reports whether the edition k has the [SameForm] as the one before it.
func KeepsPrint(v *register.View, k *population.StoredReport) bool {
	if k.Issue < 2 {
		return false
	}
	previous := SignedEdition(v, k.Form, Months{k.From, k.To}, int(k.Issue)-1)
	if previous == nil {
		return false
	}
	was, err1 := FromSigned(v, previous)
	is, err2 := FromSigned(v, k)
	return err1 == nil && err2 == nil && SameForm(was, is)
}
