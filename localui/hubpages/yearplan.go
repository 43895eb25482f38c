package hubpages

import (
	"errors"
	"net/http"
	"strconv"

	"tramxa/localui"
	"tramxa/localui/dashboard"
	"tramxa/replication/province/yearplan"
)

type yearPlanBody struct {
	Year           int
	Items          []yearplan.Item
	Input          map[string]string // by the item's code
	Error, Invalid string            // Invalid is the code of the item that Error is about
	Done, May      bool
}

// yearPlan shows and saves the province's targets for a year.
func (h *hubPages) yearPlan(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := yearPlanBody{Year: h.currentMonth().Year(), Items: yearplan.Items, Input: make(map[string]string),
		Done: r.URL.Query().Has("xong"), May: h.may(v, manage)}
	if text := r.FormValue("nam"); text != "" {
		b.Year, _ = strconv.Atoi(text) // Read rejects 0
	}
	plan, err := yearplan.Read(h.o.Hub, b.Year)
	if _, ok := errors.AsType[*yearplan.InputError](err); ok {
		return localui.ErrNotFound
	} else if err != nil {
		return err
	}
	v.OfferPeriods(localui.PeriodChoice{Path: "/ke-hoach", Kinds: localui.Years, Shown: wholeYear(b.Year), First: firstMonth, Last: h.currentMonth() + 12})
	if b.Year > h.currentMonth().Year() { // no other page can show this year
		v.Picker.DropFromMenu()
	}
	for _, i := range b.Items {
		b.Input[i.Code] = yearplan.Format(plan.Targets[i.Code], v.Lang)
		if r.PostForm.Has(i.Code) {
			b.Input[i.Code] = r.PostForm.Get(i.Code)
		}
	}
	status := http.StatusOK
	if r.Method == http.MethodPost {
		err := yearplan.Set(r.Context(), h.o.Hub, actorOf(r, v), b.Year, b.Input)
		if err == nil {
			return localui.Redirect(w, r, "/ke-hoach?nam="+strconv.Itoa(b.Year)+"&xong")
		}
		if wrong, ok := errors.AsType[*yearplan.InputError](err); ok {
			b.Error, b.Invalid, status = wrong.In(v.Lang), wrong.Code, http.StatusUnprocessableEntity
		} else {
			b.Error, status = h.formError(v, err)
		}
	}
	return h.Show(w, v, status, "year-plan", v.Text("yearplan.title"), b)
}

// targetsOf returns the dashboard.Data.Plan for read, which may be nil.
func targetsOf(read func(year int) (yearplan.Plan, error)) func(int) ([]dashboard.Target, error) {
	if read == nil {
		return nil
	}
	return func(year int) (list []dashboard.Target, err error) {
		plan, err := read(year)
		for _, i := range yearplan.Items {
			if target := plan.Targets[i.Code]; target > 0 {
				list = append(list, dashboard.Target{Code: i.Code, Row: i.Row, Name: i.Name, Unit: i.Unit, Value: target})
			}
		}
		return list, err
	}
}
