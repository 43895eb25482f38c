package dashboard

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/reporting/indicator"
	"tramxa/localui/rates"
)

// A Concern is something that needs attention, with its figure and a link to the page on which to act.
type Concern struct {
	Urgency      Urgency
	Figure, Text string // Text continues from Figure
	Action, Href string
}

// Urgency ranks concerns. Missing reports come before the figures that they distort.
type Urgency int

// The values of Urgency, from the lowest.
const (
	Routine    Urgency = iota // worth a look when nothing else is
	Incomplete                // a figure lacks data
	Deviation                 // a figure is off its goal, or has changed, by more than chance
	Unreported                // reports are missing
	Overdue                   // a deadline has passed
)

const maxConcerns = 3

// concerns returns the most urgent of the site's own concerns and of those that the figures raise.
func (v *view) concerns() ([]Concern, error) {
	var list []Concern
	if v.land.Concerns != nil {
		var err error
		if list, err = v.land.Concerns(v.place.Code, v.months); err != nil {
			return nil, err
		}
	}
	if !v.empty() {
		list = slices.Concat(list, v.coverageConcerns(), v.goalConcerns(), v.changeConcerns(), v.dataConcerns())
	}
	smallsort.StableFunc(list, func(a, b Concern) int { return cmp.Compare(b.Urgency, a.Urgency) })
	return list[:min(len(list), maxConcerns)], nil
}

func (v *view) coverageConcerns() (list []Concern) {
	if v.hamlets {
		return nil
	}
	href := v.coverageLink().Href
	e := v.sum(v.place, v.months).Extent
	if e.Silent > 0 {
		list = append(list, Concern{Incomplete, v.Num(e.Silent), v.Text("atlas.concern_silent"), v.Text("atlas.coverage_list"), href + "#partial"})
	}
	if e.WithGaps > 0 {
		list = append(list, Concern{Incomplete, v.Num(e.WithGaps), v.Text("atlas.concern_gaps"), v.Text("atlas.coverage_list"), href + "#partial"})
	}
	if c := v.cover.States; c.NotJoined > c.PaperOnly && v.place.Code == "" {
		list = append(list, Concern{Unreported, v.Num(c.NotJoined-c.PaperOnly) + "/" + v.Num(c.Total()), v.Text("atlas.concern_not_joined"), v.Text("atlas.coverage_list"), href + "#not_joined"})
	}
	return list
}

// about returns a concern that links to the table of indicator i by commune or hamlet.
func (v *view) about(i indicator.Indicator, u Urgency, figure, text string) Concern {
	return Concern{u, figure, text, v.either("atlas.see_communes", "atlas.see_hamlets"), v.href(tablePath, "chi-so", i.Code)}
}

// brief formats a figure with its unit, unless that is a word.
func (v *view) brief(i indicator.Indicator, f indicator.Figure) string {
	text, _, _ := strings.Cut(v.amount(i, f.Value), " ")
	if f.Small {
		text += "*"
	}
	return text
}

// replacementLevel is the total fertility rate at which a generation replaces itself.
const replacementLevel = 2.1

// minCases is the smallest number of cases from which a concern shows a rate.
const minCases = 20

// fewCases reports whether f rests on fewer than minCases: the persons that a health service is meant for,
// or else the counted events.
func fewCases(i indicator.Indicator, f indicator.Figure) bool {
	if i.Health {
		return f.Of < minCases
	}
	return f.Count < minCases
}

// goalConcerns returns the concerns about indicators that miss their goals, and checks that are behind their targets.
// A miss that may be chance is only Routine.
func (v *view) goalConcerns() (list []Concern) {
	comparisons := 1 // the whole region is not picked out of many
	if v.place.Code != "" {
		comparisons = v.comparisons(v.shown())
	}
	for _, i := range v.shown() {
		f, goal := v.current(i), v.goal(i)
		add := func(certain bool, key string) {
			u := Deviation
			text := v.Text(key, "name", strings.ToLower(v.shortLabel(i)), "goal", v.target(goal.value))
			if !certain {
				u = Routine
				text += " " + v.Text("atlas.concern_chance")
			}
			list = append(list, v.about(i, u, v.brief(i, f), text))
		}
		switch {
		case !f.Known, v.minor(i, v.place):
		case i.Code == "early_marriage" && f.Count > 0 && f.Of < minCases:
			list = append(list, v.about(i, Deviation, v.Num(f.Count), v.Text("atlas.concern_early_count")))
		case i.Code != "early_marriage" && fewCases(i, f):
		case goal.isMissedBy(i, f):
			add(v.goalMark(i, v.withSource(i, v.place, f), comparisons) == missed, goal.concernKey(i))
		case i.Code == "fertility" && f.Value < replacementLevel:
			add(rates.AgainstGoal(i, rates.Figure{Figure: f}, replacementLevel, comparisons) == rates.Below, "atlas.concern_fertility")
		case i.Code == "early_marriage" && f.Count > 0:
			add(true, "atlas.concern_early")
		}
	}
	for check, code := range checkCodes {
		if p := v.progress(v.place, check); p.behind {
			c := v.about(named(code), Deviation, v.Num(p.reached)+"/"+v.Num(p.target), v.Text("atlas.concern_target", "name", v.targetName(check)))
			c.Href += "#" + targetsID
			list = append(list, c)
		}
	}
	return list
}

// changeConcerns returns the concerns about rates whose confidence intervals do not overlap those of the year before.
func (v *view) changeConcerns() (list []Concern) {
	for _, code := range []string{"death_rate", "birth_rate", "net_migration"} {
		i := named(code)
		c := v.compare(i, v.place, v.yearBefore())
		enoughCases := !c.now.Small && !c.then.Small
		disjoint := c.now.Low > c.then.High || c.now.High < c.then.Low
		if enoughCases && disjoint && !v.minor(i, v.place) && !v.tooOpen(i, v.place, v.months) {
			key := "atlas.concern_change"
			if c.narrowed {
				key = "atlas.concern_change_same"
			}
			list = append(list, v.about(i, Deviation, v.amount(i, c.now.Value), v.Text(key, "name", v.inSentence(i), "before", v.amount(i, c.then.Value))))
		}
	}
	return list
}

// dataConcerns returns the concerns about unrecorded or unknown data, and about elderly persons without a check.
func (v *view) dataConcerns() (list []Concern) {
	for _, code := range []string{
		"any_method", "elderly_share", "sex_ratio", "young_mothers", "third_births",
		"prenatal_screening", "newborn_screening", "premarital_check", "elderly_check",
	} {
		i := named(code)
		f := v.current(i)
		name := strings.ToLower(v.shortLabel(i))
		u := Routine
		if code == "any_method" || f.Unknown*20 > int(f.Of) { // over 5% unknown
			u = Incomplete
		}
		switch {
		case f.Unrecorded > 0 && v.hamlets:
			list = append(list, v.about(i, u, dash, v.Text("atlas.concern_never", "name", name)))
		case f.Unrecorded > 0:
			list = append(list, v.about(i, u, v.Num(f.Unrecorded), v.Text("atlas.concern_unrecorded", "name", name)))
		case f.Unknown > 0:
			list = append(list, v.about(i, u, v.Num(f.Unknown), v.Text("atlas.concern_unknown", "name", name)))
		default:
			continue
		}
		if action, ok := v.land.Remedies[code]; ok {
			c := &list[len(list)-1]
			c.Action, c.Href = v.Text(action.Key), v.remedyHref(action)
		}
	}
	if i := named("elderly_check"); v.current(i).Known && !v.minor(i, v.place) {
		if f := v.current(i); f.Count < int(f.Of) {
			list = append(list, v.about(i, Routine, v.Num(int(f.Of)-f.Count), v.Text("atlas.concern_elderly")))
		}
	}
	return list
}

// A Remedy is a page that lists or takes the missing data of an indicator.
type Remedy struct {
	Key, Href string // Key is the locale key of the link's text
	Question  bool   // Href is a free question, to which the dashboard adds its period and hamlet
}

func (v *view) remedyHref(r Remedy) string {
	if !r.Question {
		return r.Href
	}
	params := url.Values{"when": {v.months.From.String() + ".." + v.end().String()}}
	if v.place.Code != v.land.Place.Code {
		params.Set("hamlet", v.place.Code)
	}
	return r.Href + "&" + params.Encode()
}
