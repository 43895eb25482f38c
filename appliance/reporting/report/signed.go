package report

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/journal"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/register/communepart"
)

// A signed report stores each row of its layout as a population.SignedRow with the row's code.
// A row has one value, or five if it has remarks: value, flags, carried, unclassified and gaps.
// In a hub's sum, a sixth value is the part from paper reports.
// Extra rows store the rest of the Report:
//
//	b:TERM    a balance line: total, male, female, unknown
//	a:N       age group N: those four for each of start, in, out, ageing, end
//	homes     households, and the families among them
//	opened    year, month and day of Report.Opened, if it is set
//	counting  countingVersion; reports without this row are legacy

// countingVersion is the version of the counting rules. Version 1 counted visitors, and counted
// entries in their stored month regardless of their date. Version 2 counted a person in a row by sex or age
// only if she also met it before later corrections, so the rows could have fewer women than the balance.
// Version 3 counted a couple as examined only if the report of the wedding was marked so. It also left out the birth of a
// temporary resident without calling it unclassified.
const (
	countingVersion = 4
	markedVersion   = 3
	statedVersion   = 2
)

// CountingLevel is the data level from which reports are signed under the current version. Below it, a hub or the
// release before an update may recount them, and would find a difference.
const CountingLevel = 8

// versionAt returns the counting version under which a station at the given data level signs.
func versionAt(level int) int {
	if level < CountingLevel {
		return statedVersion
	}
	return countingVersion
}

// countedUnder returns the version of the rules under which r is recounted.
func (r *Report) countedUnder() int { return cmp.Or(r.version, countingVersion) }

// setVersion notes that r was counted under a version. It takes the nearest one that this release can count.
func (r *Report) setVersion(version int) {
	r.version = 0
	if version < countingVersion {
		r.version = max(version, statedVersion)
	}
}

// The flags of a signed row.
const (
	flagBlank = 1 << iota
	flagIncomplete
	flagUnknown // stored, because a report that was signed with a 0 must keep it
)

// isLegacy reports whether the signed report k was computed with version 1 of the counting rules.
func isLegacy(k *population.StoredReport) bool {
	return !slices.ContainsFunc(k.Rows, func(r population.SignedRow) bool { return r.Code == countingRow })
}

const (
	openedRow   = "opened"
	countingRow = "counting"
	balanceRow  = "b:"
	agesRow     = "a:"
	homesRow    = "homes"
)

// ErrSigned indicates that the stored rows of a signed report are inconsistent.
var ErrSigned = errors.New("signed report has invalid rows")

// Signature records the revision number, date and signers of a signed report.
type Signature struct {
	Issue   int             `json:"issue"`
	Record  uint64          `json:"record"` // sequence number of the ReportSigned entry
	Date    population.Date `json:"date"`
	Signers []Signer        `json:"signers"`
	Legacy  bool            `json:"-"` // signed by an earlier release; must print as it did then
}

// Name returns the name of the signer with the given role, or "".
func (s *Signature) Name(as population.Code) string {
	if i := slices.IndexFunc(s.Signers, func(by Signer) bool { return by.As == as }); i >= 0 {
		return s.Signers[i].Name
	}
	return ""
}

// Signer is a person who signed a report.
type Signer struct {
	As   population.Code `json:"as"` // role, from codelist.Signer
	Name string          `json:"name"`
}

// Sign returns the entry that stores r, a report of the whole commune. The caller sets Issue,
// Date and Signers.
func Sign(r *Report) population.ReportSigned {
	e := population.ReportSigned{Form: r.Form, Layout: r.Layout, From: r.From, To: r.To, AsOf: uint64(r.AsOf)}
	add := func(code string, values ...int64) {
		e.Rows = append(e.Rows, population.SignedRow{Code: code, Values: values})
	}
	for _, row := range r.Rows {
		if !row.Heading {
			add(row.Code, row.values()...)
		}
	}
	for _, l := range r.Balance {
		add(balanceRow+l.Term, l.values()...)
	}
	for i, a := range r.Ages {
		add(agesRow+strconv.Itoa(i), slices.Concat(a.Start.values(), a.In.values(), a.Out.values(), a.Ageing.values(), a.End.values())...)
	}
	add(homesRow, int64(r.Households), int64(r.Families))
	if d := r.Opened; !d.IsZero() {
		add(openedRow, int64(d.Year), int64(d.Month), int64(d.Day))
	}
	add(countingRow, int64(r.countedUnder()))
	return e
}

func (r Row) values() []int64 {
	var flags int64
	if r.Blank {
		flags |= flagBlank
	}
	if r.Incomplete {
		flags |= flagIncomplete
	}
	if r.Unknown {
		flags |= flagUnknown
	}
	if flags == 0 && r.Carried == 0 && r.Unclassified == 0 && r.Paper == 0 {
		return []int64{int64(r.Value)}
	}
	n := []int64{int64(r.Value), flags, int64(r.Carried), int64(r.Unclassified), int64(parseGap(r.Lacks))}
	if r.Paper != 0 { // only in a hub's sums, which no station signs
		n = append(n, int64(r.Paper))
	}
	return n
}

func (r *Row) setValues(n []int64) {
	n = append(slices.Clone(n), make([]int64, 6)...)
	r.Paper = int(n[5])
	r.Value, r.Blank, r.Incomplete = int(n[0]), n[1]&flagBlank != 0, n[1]&flagIncomplete != 0
	r.Carried, r.Unclassified, r.Lacks, r.Unknown = int(n[2]), int(n[3]), gap(n[4]).String(), n[1]&flagUnknown != 0
}

func (c Count) values() []int64 {
	return []int64{int64(c.Total), int64(c.Male), int64(c.Female), int64(c.Unknown)}
}

// Read returns the signed report for o, or calls [Compute] if there is none. Only the whole
// commune has signed reports. If o names a layout, a report signed with another layout is not
// used.
func Read(v *register.View, o Options) (*Report, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	o.Layout = cmp.Or(o.Layout, Form01DSX)
	form, _, pinned := strings.Cut(o.Layout, "/")
	if k := SignedEdition(v, form, Months{o.From, o.To}, o.Issue); k != nil && o.Scope.Whole() && (!pinned || k.Layout == o.Layout) {
		return FromSigned(v, k)
	}
	if o.Issue != 0 {
		return nil, fmt.Errorf("%w: the report has no edition %d", ErrOptions, o.Issue)
	}
	r, err := Compute(v, o)
	if err != nil {
		return nil, err
	}
	return r, r.markUnreported(v)
}

// FromSigned rebuilds a Report from its ReportSigned entry. The result has no Hamlets. An error
// wraps ErrSigned or ErrLayout.
func FromSigned(v *register.View, k *population.StoredReport) (*Report, error) {
	layout, err := layoutNamed(v, k.Layout)
	if err != nil {
		return nil, err
	}
	return fromSigned(v, k, layout, unitOf(v.Areas()))
}

func fromSigned(v *register.View, k *population.StoredReport, layout Layout, unit string) (*Report, error) {
	r := &Report{Form: k.Form, Layout: k.Layout, TitleVi: layout.TitleVi, TitleEn: layout.TitleEn, Provisional: layout.Provisional,
		Station: v.Station(), Unit: unit, From: k.From, To: k.To, AsOf: journal.Seq(k.AsOf),
		Signed: &Signature{Issue: int(k.Issue), Record: k.Seq, Date: k.Date, Legacy: isLegacy(k)}}
	r.PartOfCommune = communepart.Read(v, k.Seq).On(k.To.Last()) // as of signing, because a signed PDF is compared with a new print
	for _, by := range k.Signers {
		r.Signed.Signers = append(r.Signed.Signers, Signer{by.As, by.Name})
	}
	values := make(map[string][]int64)
	for _, row := range k.Rows {
		values[row.Code] = row.Values
	}
	r.setVersion(versionIn(values))
	r.fill(layout, values, func(row Row) []int64 { return values[row.Code] })
	if err := r.Check(); err != nil {
		return nil, fmt.Errorf("%w: entry %d: %w", ErrSigned, k.Seq, err)
	}
	return r, v.Err()
}

// versionIn returns the counting version of a report's stored values.
func versionIn(values map[string][]int64) int {
	if version := values[countingRow]; len(version) > 0 {
		return int(version[0])
	}
	return statedVersion
}

// fill sets the rows, balance, ages and households of r from stored values. ofRow returns those of a row.
func (r *Report) fill(layout Layout, values map[string][]int64, ofRow func(Row) []int64) {
	blank := newTally(layout)
	for _, row := range rows(layout, blank) {
		if !row.Heading {
			row.setValues(ofRow(row))
		}
		r.Rows = append(r.Rows, row)
	}
	r.keepRemarksOf(versionIn(values))

	for what := range balanceTerms {
		a := what.info()
		if n, ok := values[balanceRow+a.name]; ok {
			r.Balance = append(r.Balance, Line{a.name, a.vi, a.en, a.sign, countOf(n)})
		}
	}
	for i, a := range ages(blank) {
		n := append(slices.Clone(values[agesRow+strconv.Itoa(i)]), make([]int64, 20)...)
		a.Start, a.In, a.Out, a.Ageing, a.End = countOf(n), countOf(n[4:]), countOf(n[8:]), countOf(n[12:]), countOf(n[16:])
		r.Ages = append(r.Ages, a)
	}
	if n := values[openedRow]; len(n) == 3 {
		r.Opened, _ = population.NewDate(int(n[0]), int(n[1]), int(n[2]))
		r.NoData = r.To < population.PeriodOf(r.Opened)
	}
	homes := append(slices.Clone(values[homesRow]), 0, 0)
	r.Households, r.Families = int(homes[0]), int(homes[1])
}

func countOf(n []int64) Count {
	if len(n) < 4 {
		return Count{}
	}
	return Count{int(n[0]), int(n[1]), int(n[2]), int(n[3])}
}

// ChangesSinceSigning returns the sequence numbers of the entries that affect the months of report k
// and were amended, annulled, restored or entered late after k was signed. They are in order of change.
func ChangesSinceSigning(v *register.View, k *population.StoredReport) (seqs []uint64, err error) {
	err = v.ChangesSince(k.AsOf, func(c register.Change) bool {
		for _, seq := range c.Affected {
			if concerns(v, seq, c, k) && !slices.Contains(seqs, seq) {
				seqs = append(seqs, seq)
			}
		}
		return true
	})
	return seqs, err
}

func concerns(v *register.View, seq uint64, c register.Change, k *population.StoredReport) bool {
	e := v.OriginalEntry(seq)
	if e == nil || population.GroupOf(e) == population.Office {
		return false
	}
	if seq == c.Seq {
		happened := population.PeriodOf(e.When())
		return e.Counted() <= k.To || happened >= k.From && happened <= k.To
	}
	return e.Counted() <= k.To
}

// Difference is a row of a signed report whose current value is different.
type Difference struct {
	Code string
	Now  int
}

// Differences returns the rows whose values differ between a signed report and its recount. It
// returns nil if the layouts differ.
func Differences(signed, now *Report) (list []Difference) {
	if len(signed.Rows) != len(now.Rows) || signed.Layout != now.Layout {
		return nil
	}
	for i, row := range signed.Rows {
		if valueDiffers(row, now.Rows[i]) {
			list = append(list, Difference{row.Code, now.Rows[i].Value})
		}
	}
	return list
}

// valueDiffers reports whether a recount changes the value of a signed row. A row that this release cannot
// count keeps its signed value.
func valueDiffers(signed, now Row) bool {
	return signed.Value != now.Value && (!now.Blank || LayoutRow{Formula: signed.Formula}.uncountedKind() == 0)
}
