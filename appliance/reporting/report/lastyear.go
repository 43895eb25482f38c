package report

import (
	"slices"

	"tramxa/appliance/register"
)

// PreviousYear returns the report for the same months one year earlier. It uses the layout of
// r, so that the rows can be compared. It returns nil if no row has data.
func PreviousYear(v *register.View, r *Report) (*Report, error) {
	o := Options{From: r.From - 12, To: r.To - 12, Scope: r.Scope}
	if err := o.check(); err != nil {
		return nil, err
	}
	layout, err := layoutNamed(v, r.Layout)
	if err != nil {
		return nil, err
	}
	if k := SignedReport(v, r.Form, Months{o.From, o.To}); k != nil && k.Layout == r.Layout && r.Scope.Whole() {
		return FromSigned(v, k)
	}
	was, err := computeWithLayout(v, o, layout)
	if err != nil || v.Opening().Period == 0 || !slices.ContainsFunc(was.Rows, func(r Row) bool { return r.Cell() != "" }) {
		return nil, err
	}
	return was, nil
}
