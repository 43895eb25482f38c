package checkpages

import (
	"net/http"
	"net/url"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/tablewriter"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/completeness"
	"tramxa/appliance/reporting/facts"
	"tramxa/appliance/reporting/shortfall"
	"tramxa/localui"
	"tramxa/localui/qualityview"
	"tramxa/localui/stationpages/pagekit"
)

// qualityListPath lists the persons behind a count of the quality page. The parameter "muc" names the count, and
// "noi" the area of a count of reported events.
const qualityListPath = pagekit.QualityPath + "/danh-sach"

// signNames holds the values of "muc" for the shares.
var signNames = map[completeness.Sign]string{
	completeness.MissingAny:       "thieu",
	completeness.MissingNumber:    "so-dinh-danh",
	completeness.MissingBorn:      "ngay-sinh",
	completeness.MissingEthnicity: "dan-toc",
	completeness.MissingEducation: "hoc-van",
	completeness.MissingMarital:   "hon-nhan",
	completeness.Late:             "bao-muon",
}

// reportedKinds holds the values of "muc" for an area's reported events.
var reportedKinds = map[string]facts.Kind{"sinh": facts.Birth, "chet": facts.Death}

// eventKeys holds the locale keys of the events that can be late.
var eventKeys = map[facts.Kind]string{
	facts.Birth: "quality.event.births", facts.Death: "quality.event.deaths",
	facts.Arrival: "quality.event.arrivals", facts.Departure: "quality.event.departures",
	facts.Marriage: "quality.event.marriages", facts.Divorce: "quality.event.divorces",
}

func signURL(sign completeness.Sign) string { return qualityListPath + "?muc=" + signNames[sign] }

// reportedURL returns the URL of the persons behind an area's count, or "" if there are none.
func reportedURL(name string, area population.ID, c shortfall.Count) string {
	if c.Reported == 0 {
		return ""
	}
	return qualityListPath + "?muc=" + name + "&noi=" + area.String()
}

func (s *Pages) qualityListPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	q := r.URL.Query()
	b := pagekit.ListBody{Empty: v.Text("list.none")}
	err := s.View(r.Context(), func(book *register.View) error {
		title, l, err := s.qualityList(v.Localizer, book, q)
		b.Title = title
		if err != nil || l.Count == 0 {
			return err
		}
		which := url.Values{"muc": {q.Get("muc")}}
		if q.Has("noi") {
			which.Set("noi", q.Get("noi"))
		}
		b.List = l.View(v.Localizer, qualityListPath, which, q, "")
		b.About = v.Text("qualitylist.count", "n", v.Num(b.List.Total))
		for name, values := range l.Params(q) {
			which[name] = values
		}
		b.Save = s.DownloadButton(v.Localizer, "chat-luong", which)
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.LogAccess(r.Context(), v, access.List("quality"), 0); err != nil {
		return err
	}
	return s.Show(w, v, http.StatusOK, "list", b.Title, b)
}

func (s *Pages) writeQualityList(r *http.Request, v *localui.Visit, out tablewriter.Writer) (string, error) {
	err := s.View(r.Context(), func(book *register.View) error {
		_, l, err := s.qualityList(v.Localizer, book, r.PostForm)
		if err != nil {
			return err
		}
		return l.Write(v.Localizer, r.PostForm, out)
	})
	return "chat-luong-" + r.PostForm.Get("muc") + "-" + s.Today().String(), err
}

// qualityList returns the list that q names.
func (s *Pages) qualityList(w localui.Localizer, book *register.View, q url.Values) (title string, _ *localui.List, _ error) {
	for sign, name := range signNames {
		if name == q.Get("muc") {
			l, err := s.caseList(w, book, sign)
			return qualityview.SignName(w, sign), l, err
		}
	}
	kind, known := reportedKinds[q.Get("muc")]
	area, err := population.ParseID(q.Get("noi"))
	if !known || err != nil || book.Area(area) == nil {
		return "", nil, localui.ErrNotFound
	}
	ids, err := shortfall.Reported(book, s.Today(), area, kind)
	title = w.Text("qualitylist.reported", "event", w.Text(eventKeys[kind]), "area", areaName(book, w, area))
	return title, s.PersonList(w, book, ids), err
}

// caseList returns the residents who lack a value, or a row for each late event.
func (s *Pages) caseList(w localui.Localizer, book *register.View, sign completeness.Sign) (*localui.List, error) {
	from, to := completeness.Months(s.Today())
	cases, err := completeness.Cases(book, from, to, sign)
	if err != nil {
		return nil, err
	}
	ids := make([]population.ID, len(cases))
	areas := make(map[population.ID]string)
	for i, c := range cases {
		ids[i] = c.Person
		if _, named := areas[c.Area]; !named {
			areas[c.Area] = pagekit.AreaNameOn(w, book, c.Area, territory.Now)
		}
	}
	l := s.PersonList(w, book, ids)
	l.Filters = []localui.Filter{{Name: "diaban", Label: "f.area", Of: func(i int) string { return areas[cases[i].Area] }}}
	if sign != completeness.Late {
		return l, nil
	}
	l.Columns = append(l.Columns, localui.Column{Label: "quality.list_event"}, localui.Column{Label: "qualitylist.counted", Class: "mono"})
	person := l.Row
	l.Row = func(i int) []localui.Cell {
		cells, e := person(i), cases[i].Event
		if cells == nil {
			return nil
		}
		return append(cells, localui.Cell{Text: w.Text(eventKeys[e.Kind]) + " " + w.Date(e.Date)}, localui.Cell{Text: w.Period(e.Period)})
	}
	return l, nil
}
