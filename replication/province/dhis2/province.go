package dhis2

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tramxa/appliance/lib/i18n"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/replication/docstore"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/agency"
	"tramxa/replication/province/borders"
	"tramxa/replication/province/staff"
	"tramxa/replication/province/submissions"
)

const (
	mappings    docstore.Collection[Mapping]   = "dhis2"
	addresses   docstore.Collection[string]    = "dhis2-address"
	failures    docstore.Collection[time.Time] = "dhis2-failure"
	provinceKey                                = "province" // document key in each collection
)

// EditableMapping returns the mapping for a user to edit: a line for each commune that exists today or
// existed a year ago and for each report row, with any stored ids.
func EditableMapping(o agency.Service) (all Mapping, err error) {
	err = o.Hub.View(func(v *fsm.View) error {
		kept, err1 := mappings.Get(v, provinceKey)
		now, err2 := borders.MapOn(o.Hub, v, o.Today())
		then, err3 := borders.MapOn(o.Hub, v, o.Today().AddDays(-366))
		forms, err4 := layouts(o.Hub, v)
		if err := cmp.Or(err1, err2, err3, err4); err != nil {
			return err
		}
		for _, l := range append(blank(slices.Concat(now.Communes, then.Communes), forms), kept.Value...) {
			k := kept.Value.find(l.Kind, l.Key)
			if all.find(l.Kind, l.Key).Kind == "" {
				l.ID, l.Combo = cmp.Or(k.ID, l.ID), k.Combo
				all = append(all, l)
			}
		}
		return nil
	})
	return all, err
}

func blank(communes []borders.Commune, forms []report.Layout) Mapping {
	m := Mapping{
		{Kind: kindScheme, Key: kindUnit, Name: "Xã ghi bằng uid hay code", ID: "uid"},
		{Kind: kindScheme, Key: kindRow, Name: "Chỉ tiêu và biểu ghi bằng uid hay code", ID: "uid"},
	}
	for _, c := range communes {
		m = append(m, Line{Kind: kindUnit, Key: c.Code, Name: c.Title()})
	}
	for _, l := range forms {
		m = append(m, Line{Kind: kindSet, Key: l.ID, Name: l.TitleVi, form: l.Form})
		for _, r := range l.Rows {
			if !r.Heading {
				m = append(m, Line{Kind: kindRow, Key: l.ID + " " + r.Code, Name: r.Vi, form: l.Form})
			}
		}
	}
	return m
}

type layoutsKey struct{}

// layouts returns the built-in report layouts and those that stations adopted, newest first.
func layouts(h *hub.Hub, v *fsm.View) (list []report.Layout, err error) {
	all, err1 := report.Layouts()
	books, err2 := hub.Books(v)
	for _, s := range books {
		known, err := hub.CachedResult(h, v, s, layoutsKey{}, func(book *register.View) ([]report.Layout, error) {
			known, _ := report.AllLayouts(book) // skip unreadable layouts
			return known, nil
		})
		if err != nil {
			return nil, err
		}
		all = slices.Concat(all, known)
	}
	for _, l := range all {
		if slices.Contains(report.Forms(), l.Form) && !slices.ContainsFunc(list, func(o report.Layout) bool { return o.ID == l.ID }) {
			list = append(list, l)
		}
	}
	smallsort.StableFunc(list, func(a, b report.Layout) int { return cmp.Compare(b.From, a.From) })
	return list, cmp.Or(err1, err2)
}

// ImportMapping replaces the stored DHIS2 ids with those in file. Any invalid line rejects the whole file.
func ImportMapping(ctx context.Context, o agency.Service, by string, file []byte) (Mapping, error) {
	offered, err := EditableMapping(o)
	if err != nil {
		return nil, err
	}
	m, err := parse(file, offered)
	if err != nil {
		return nil, err
	}
	if units, rows := m.Filled(); units+rows == 0 {
		return nil, i18n.Errorf("Cột dhis2_id còn trống. Hãy điền, lưu tệp rồi nạp lại.", "the column dhis2_id is empty: fill it in, save the file and import it again")
	}
	return m, docstore.Write(ctx, o.Hub, mappings.Set(provinceKey, m), staff.Entry{At: o.Now(), Who: by, What: "dhis2.mapping"}.Edit())
}

// BuildExport returns the data value set for a month, quarter or year; "" means last month. If
// the set is empty, it returns an error together with the Export, which lists the omissions.
func BuildExport(ctx context.Context, o agency.Service, period string) (Export, error) {
	m, err1 := o.ParsePeriod(period)
	mapping, err2 := EditableMapping(o)
	if err := cmp.Or(err1, err2); err != nil {
		return Export{}, err
	}
	for i := range mapping { // earlier releases stored mappings without this check
		if f := mapping.checkPeriodType(i, mapping); f != nil {
			return Export{}, i18n.Errorf("Hãy sửa bảng mã: %[1]s", "correct the mapping: %[2]s", f.Vi, f.En)
		}
	}
	noForm := i18n.Errorf("Kỳ %s không có biểu. Hãy chọn một tháng, quý hoặc năm khác.", "%s has no form: choose another month, quarter or year", m)
	if m.Form() == "" {
		return Export{}, noForm
	}
	sum, err := submissions.Aggregate(ctx, o.Sums(), submissions.Query{Form: m.Form(), Months: m})
	if errors.Is(err, report.ErrLayout) {
		err = noForm
	}
	if err != nil {
		return Export{}, err
	}
	e := mapping.export(m, sum)
	if e.Values == 0 {
		return e, e.nothingToSend()
	}
	return e, nil
}

// LastAddress returns the address of the DHIS2 server that last responded, or "".
func LastAddress(h docstore.Hub) (string, error) {
	d, err := addresses.Read(h, provinceKey)
	return d.Value, err
}

// Push writes an audit log entry and sends a period's reports to the DHIS2 server s. An empty s.Address
// means the previous one. Push is idempotent. Communes that DHIS2 rejects are reported in the
// Outcome, not as an error.
func Push(ctx context.Context, o agency.Service, by, period string, s Server, dryRun bool) (Export, error) {
	before, err1 := LastAddress(o.Hub)
	s.Address = cmp.Or(s.Address, before)
	to, err2 := s.endpoint()
	e, err3 := BuildExport(ctx, o, period)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return e, err
	}
	line := staff.Entry{At: o.Now(), Who: by, What: "dhis2.push", About: fmt.Sprintf("%s %d/%d %s", e.Period, e.Taken, e.Communes, to.Host)}
	if dryRun {
		line.What = "dhis2.try"
	}
	if err := staff.Record(ctx, o.Hub, line); err != nil {
		return e, err
	}
	outcome, err := s.send(ctx, e, dryRun)
	if !dryRun {
		var failed time.Time
		if err != nil || outcome.Refused {
			failed = o.Now().UTC()
		}
		_ = docstore.Write(ctx, o.Hub, failures.Set(provinceKey, failed)) // the user sees the outcome anyway
	}
	if err != nil {
		return e, err
	}
	e.Outcome = &outcome
	if s.Address != before {
		_ = docstore.Write(ctx, o.Hub, addresses.Set(provinceKey, s.Address)) // on failure the user re-enters the address
	}
	return e, nil
}

// LastFailure returns the time of the last push if it failed or had refused values, and otherwise zero.
func LastFailure(h docstore.Hub) (time.Time, error) {
	d, err := failures.Read(h, provinceKey)
	return d.Value, err
}
