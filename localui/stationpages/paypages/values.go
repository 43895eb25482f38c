package paypages

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tramxa/appliance/access"
	"tramxa/appliance/lib/smallsort"
	"tramxa/appliance/population"
	"tramxa/appliance/population/territory"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/pay"
	"tramxa/appliance/reporting/report"
	"tramxa/localui"
	"tramxa/localui/stationpages/pagekit"
)

// An editor is what the two pages with forms share.
type editor struct {
	Action, Back string
	Period       string // of the list at Back
	Error        string
	Saved        bool
	CanWrite     bool
	Wait         string // why the data level allows no changes
	Tap          bool   // set in the practice commune
}

// A valueTable lists stored values, each with a button that removes it.
type valueTable struct {
	*editor
	Lines []valueLine
}

type valueLine struct {
	From     population.Period
	Text, Of string
	Names    string // of the values, separated by spaces
}

// add adds v. Hamlets with the same class and month share a line.
func (t *valueTable) add(v pay.Value, text, of string) {
	i := slices.IndexFunc(t.Lines, func(l valueLine) bool { return l.From == v.From && l.Text == text })
	if i < 0 {
		t.Lines = append(t.Lines, valueLine{v.From, text, of, v.Name()})
		return
	}
	t.Lines[i].Of += ", " + of
	t.Lines[i].Names += " " + v.Name()
}

// newEditor returns the editor of the requested page. refusal is the error of its form, or nil.
func (s *Pages) newEditor(r *http.Request, v *localui.Visit, refusal error) (e *editor, status int) {
	request := s.request(r)
	e = &editor{Action: href(r.URL.Path, request), Back: href(pagekit.PayPath, request), Error: errorText(v.Localizer, refusal),
		Saved: r.URL.Query().Has("da-luu"), CanWrite: pagekit.MayWrite(v.User), Tap: s.InPractice}
	e.Period = v.PeriodName(request.Months)
	if !s.CanRecord(population.KindSettingChanged) {
		e.CanWrite, e.Wait = false, s.DataLevelMessage(v.Localizer)
	}
	if refusal != nil {
		return e, http.StatusUnprocessableEntity
	}
	return e, http.StatusOK
}

// errorText returns the message for an error in the user's input, or "" for any other.
func errorText(w localui.Localizer, err error) string {
	switch {
	case errors.Is(err, pay.ErrMonths):
		return w.Text("pay.bad_months", "n", pay.MaxMonths)
	case errors.Is(err, pay.ErrNoArrears):
		return w.Text("pay.bad_old")
	case errors.Is(err, pay.ErrRate):
		return w.Text("pay.bad_rate")
	case errors.Is(err, pay.ErrAmount):
		return w.Text("pay.bad_amount")
	case errors.Is(err, pay.ErrHamlets):
		return w.Text("pay.bad_hamlets")
	case errors.Is(err, pay.ErrReason):
		return w.Text("pay.bad_reason", "n", pay.MaxReason)
	}
	return ""
}

// A showFunc renders a page with forms. refusal is the error of a form, or nil.
type showFunc func(w http.ResponseWriter, r *http.Request, v *localui.Visit, refusal error) error

// post saves or removes the values of a form. collaborator is 0 on the page of the commune's values.
func (s *Pages) post(w http.ResponseWriter, r *http.Request, v *localui.Visit, collaborator uint32, show showFunc) error {
	if err := s.RequireDataLevel(population.KindSettingChanged); err != nil {
		return err
	}
	var err error
	clerk := pay.Clerk{Station: s.Actions(v), Registrar: s.Registrar, By: v.Caller()}
	if r.PostForm.Has("bo") {
		err = clerk.Remove(r.Context(), strings.Fields(r.PostForm.Get("bo")))
	} else {
		err = clerk.Save(r.Context(), formInput(r, collaborator))
	}
	switch {
	case errorText(v.Localizer, err) != "":
		return show(w, r, v, err)
	case errors.Is(err, pay.ErrUnknown):
		return localui.ErrBadInput
	case err != nil:
		return err
	}
	return localui.Redirect(w, r, href(r.URL.Path, s.request(r))+"&da-luu=1")
}

func formInput(r *http.Request, collaborator uint32) pay.Input {
	f := r.PostForm
	in := pay.Input{
		Kind:   pay.Kind(f.Get("loai")),
		Months: report.Months{From: parseMonth(f.Get("thang")), To: parseMonth(cmp.Or(strings.TrimSpace(f.Get("thang-cuoi")), f.Get("thang")))},
		Rate:   f.Get("muc"), Higher: f.Get("muc-cao"),
		Class: pay.Class(f.Get("dien")), Others: f.Has("chua-ghi"),
		Collaborator: collaborator, Reason: localui.CleanLine(f.Get("ly-do")),
	}
	for _, text := range f["thon"] {
		id, _ := strconv.ParseUint(text, 10, 64) // no hamlet has the id 0
		in.Hamlets = append(in.Hamlets, territory.HamletID(id))
	}
	return in
}

type valuesBody struct {
	*editor
	Salaries, Rates, Classes    valueTable
	HamletOptions, ClassOptions []localui.OptionView
}

func (s *Pages) valuesPage(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.showValues(w, r, v, nil)
}

func (s *Pages) valuesPost(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return s.post(w, r, v, 0, s.showValues)
}

// showValues renders the base salaries, the province's rates and the hamlets' classes.
func (s *Pages) showValues(w http.ResponseWriter, r *http.Request, v *localui.Visit, refusal error) error {
	e, status := s.newEditor(r, v, refusal)
	b := valuesBody{editor: e, Salaries: valueTable{editor: e}, Rates: valueTable{editor: e}, Classes: valueTable{editor: e}}
	for _, c := range []pay.Class{pay.Village, pay.Difficult, pay.Quarter, pay.Large, pay.Small} {
		b.ClassOptions = append(b.ClassOptions, localui.OptionView{Value: string(c), Label: pagekit.PayClassText(v.Localizer, c)})
	}
	err := s.Actions(v).Read(r.Context(), v.Caller(), access.WholeBook, func(book *register.View) error {
		tables := map[pay.Kind]*valueTable{pay.Salary: &b.Salaries, pay.Province: &b.Rates, pay.HamletClass: &b.Classes, pay.HamletSize: &b.Classes}
		values := pay.Values(book)
		smallsort.StableFunc(values, func(a, b pay.Value) int {
			return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(localui.SortKey(a.Text), localui.SortKey(b.Text)))
		})
		for _, value := range values {
			if t := tables[value.Kind]; t != nil {
				t.add(value, pagekit.PayValueText(v.Localizer, value), value.Text)
			}
		}
		for _, h := range book.Territory().AllHamlets() {
			o := localui.OptionView{Value: strconv.FormatUint(uint64(h.ID), 10), Label: h.Name(territory.Now)}
			if o.Label == "" {
				continue
			}
			if last := h.LastDay(); !last.IsZero() {
				o.Label = v.Text("pay.former_hamlet", "name", o.Label, "date", v.Date(last))
			}
			b.HamletOptions = append(b.HamletOptions, o)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.Show(w, v, status, "pay-values", v.Text("pay.values"), b)
}
