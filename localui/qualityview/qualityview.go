// Package qualityview formats a register's error rates, missing values, late events and completeness. It
// holds the texts and the templates that the station's and the province's pages share.
package qualityview

import (
	"embed"
	"strconv"
	"strings"

	"tramxa/appliance/fieldwork/sample"
	"tramxa/appliance/reporting/completeness"
	"tramxa/localui"
)

//go:embed templates/*.html locale
var files embed.FS

func init() { localui.RegisterTemplates(files) }

// A Figure is a labeled percentage.
type Figure struct {
	Label string
	Value string // "3,2%", or the text for unknown
	Note  string // its interval, or its count and total
	Href  string // lists the persons whom Note counts; "" if there is no such page
}

// Percent formats a percentage with one decimal. A value that would round to zero shows as "< 0,1%".
func Percent(w localui.Localizer, x float64) string {
	if x > 0 && x < 0.05 {
		return "< " + decimal(w, 0.1) + "%"
	}
	return decimal(w, x) + "%"
}

func decimal(w localui.Localizer, x float64) string {
	return strings.Replace(strconv.FormatFloat(x, 'f', 1, 64), ".", w.Text("num.point"), 1)
}

// A LabeledRate is an error rate with its name. Rate is nil if it is unknown.
type LabeledRate struct {
	Label string
	Rate  *sample.Rate
}

// ListRates returns the rates of s in the order in which they are shown. If s is nil, all are unknown.
func ListRates(w localui.Localizer, s *sample.Summary) []LabeledRate {
	var r sample.Rates
	if s != nil {
		r = s.Rates
	}
	return []LabeledRate{{w.Text("quality.all"), r.All}, {w.Text("quality.missed"), r.Missed}, {w.Text("quality.duplicated"), r.Duplicated},
		{w.Text("quality.out"), r.OutOfScope}, {w.Text("quality.wrong"), r.WrongData}}
}

// Rates is like ListRates but formats the rates.
func Rates(w localui.Localizer, s *sample.Summary) (list []Figure) {
	for _, r := range ListRates(w, s) {
		f := Figure{Label: r.Label, Value: w.Text("quality.unknown")}
		if r.Rate != nil {
			f.Value, f.Note = Percent(w, r.Rate.Value), decimal(w, r.Rate.Low)+"–"+decimal(w, r.Rate.High)
		}
		list = append(list, f)
	}
	return list
}

// A LabeledShare is a share of missing values or late events with its name.
type LabeledShare struct {
	Label string
	Sign  completeness.Sign
	completeness.Share
}

// ListShares returns the shares of c in the order in which they are shown: any missing value, late
// events, then each kind of missing value. If c is nil, all are unknown.
func ListShares(w localui.Localizer, c *completeness.Counts) []LabeledShare {
	if c == nil {
		c = new(completeness.Counts)
	}
	var list []LabeledShare
	for _, sign := range []completeness.Sign{completeness.MissingAny, completeness.Late, completeness.MissingNumber, completeness.MissingBorn,
		completeness.MissingEthnicity, completeness.MissingEducation, completeness.MissingMarital} {
		list = append(list, LabeledShare{SignName(w, sign), sign, c.Share(sign)})
	}
	return list
}

var signKeys = [...]string{
	completeness.MissingAny:       "quality.missing",
	completeness.MissingNumber:    "quality.no_number",
	completeness.MissingBorn:      "quality.no_born",
	completeness.MissingEthnicity: "quality.no_ethnicity",
	completeness.MissingEducation: "quality.no_education",
	completeness.MissingMarital:   "quality.no_marital",
	completeness.Late:             "quality.late",
}

// SignName returns the label of a share.
func SignName(w localui.Localizer, sign completeness.Sign) string { return w.Text(signKeys[sign]) }

// Shares is like ListShares but formats the shares.
func Shares(w localui.Localizer, c *completeness.Counts) []Figure {
	return LinkedShares(w, c, func(completeness.Sign) string { return "" })
}

// LinkedShares is like Shares, but links each count above zero to the URL that href returns.
func LinkedShares(w localui.Localizer, c *completeness.Counts, href func(completeness.Sign) string) (list []Figure) {
	for _, s := range ListShares(w, c) {
		f := Figure{Label: s.Label, Value: w.Text("quality.unknown")}
		if x, ok := s.Percent(); ok {
			f.Value, f.Note = Percent(w, x), w.Num(s.Count)+"/"+w.Num(s.Of)
		}
		if s.Count > 0 {
			f.Href = href(s.Sign)
		}
		list = append(list, f)
	}
	return list
}

// Progress describes how much of a sample is done.
func Progress(w localui.Localizer, s *sample.Summary) string {
	text := w.Text("quality.progress", "homes", w.Num(s.Resolved)+"/"+w.Num(s.Households), "walks", w.Num(s.Walked)+"/"+w.Num(s.Segments))
	if s.Absent > 0 {
		text += "; " + w.Text("quality.absent", "n", w.Num(s.Absent))
	}
	if s.NotFound > 0 {
		text += "; " + w.Text("quality.not_found", "n", w.Num(s.NotFound))
	}
	return text
}

// Caveat says why the rates of s are not final. It returns "" if they are, or if there are none.
func Caveat(w localui.Localizer, s *sample.Summary) string {
	switch {
	case s.Rates.Duplicated == nil:
		return ""
	case !s.Representative:
		return w.Text("quality.too_few", "n", sample.MinResponse)
	case !s.Finished:
		return w.Text("quality.provisional")
	}
	return ""
}
